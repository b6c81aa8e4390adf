// A simulated hb-comm, and its way to the simulated networks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-comm/network.hpp"
#include "tests/sim/process.hpp"
#include "tests/sim/service_net.hpp"
#include "tests/sim/sim_network.hpp"
#include "tests/sim/slow_link.hpp"

namespace hb::sim {

class NodeNetwork final : public comm::Network {
  public:
    NodeNetwork(Node& node, skeleton::Host& host);

    // ---- for its node
    void frame(LinkId link, const FramePtr& frame);
    void arp(const ArpPacket& packet);
    void pong(const Pong& pong);
    void witness(const FrameHeader& header, const WitnessFrame& frame) {
        on_input_(comm::WitnessArrived{header, frame});
    }
    void carrier(const std::string& interface, bool carrier) {
        on_input_(comm::CarrierChanged{interface, carrier});
    }
    void old_heartbeat(const comm::OldHeartbeat& frame) {
        on_input_(comm::OldHeartbeatSeen{.frame = frame, .link = link_id(0), .from = std::nullopt});
    }

    // ---- for its daemon
    [[nodiscard]] const std::vector<comm::LinkPlan>& links() const override { return links_; }
    [[nodiscard]] Session session() const override { return session_; }
    void open(OnInput on_input) override;
    void read_all() override {}
    void carry_out(comm::SendFrame action, MonoTime lacking_since) override;
    void carry_out(const comm::SendArpProbe& action) override;
    void carry_out(const comm::SendHolderQuestion& action) override;
    void carry_out(const comm::SendArpAnswer& action) override;
    void carry_out(const comm::AskControl& action) override;
    void carry_out(const comm::SendPing& action) override;
    void carry_out(const comm::SendToWitness& action) override;

  private:
    [[nodiscard]] bool acts() const;
    void pump_line();

    Node& node_;
    skeleton::Host& host_;
    OnInput on_input_;
    std::vector<comm::LinkPlan> links_;
    Session session_;
    std::optional<SlowLink> line_;  // the last link, if it is one
    runtime::Timer line_timer_;
};

class CommProcess final : public Process {
  public:
    CommProcess(Node& node, ipc::Setup given);

    void hear(Kind from, ipc::Message message) override;
    void neighbour_gone(Kind who) override;

    [[nodiscard]] NodeNetwork& network() { return *network_; }
    // What it defends: the newest Watch that it was given.
    [[nodiscard]] const ipc::Watch& watch() const { return watch_; }

  private:
    NodeNetwork* network_ = nullptr;  // of its shell
    ipc::Watch watch_;
};

}  // namespace hb::sim
