// HostNetwork: the media, the sockets for ARP, NDP and pings, and the keys of a real host.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/events.hpp"
#include "common/wire/key_ring.hpp"
#include "common/wire/reassembly.hpp"
#include "daemons/hb-comm/compat/short_way.hpp"
#include "daemons/hb-comm/links/bad_frames.hpp"
#include "daemons/hb-comm/links/peer_keys.hpp"
#include "daemons/hb-comm/links/peer_ways.hpp"
#include "daemons/hb-comm/media/interface_watch.hpp"
#include "daemons/hb-comm/media/medium.hpp"
#include "daemons/hb-comm/media/witness_socket.hpp"
#include "daemons/hb-comm/network.hpp"
#include "daemons/hb-comm/probes/probe_sockets.hpp"
#include "daemons/lib/shared/network/ping_hosts.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::comm {

class HostNetwork final : public Network {
  public:
    // Throws std::runtime_error: no keys, no packet socket, no netlink.
    HostNetwork(skeleton::Process& process, const ipc::Setup& setup);

    [[nodiscard]] const std::vector<LinkPlan>& links() const override { return plans_; }
    [[nodiscard]] Session session() const override { return session_; }
    void open(OnInput on_input) override;
    void read_all() override;
    void carry_out(SendFrame action, MonoTime lacking_since) override;
    void carry_out(const SendArpProbe& action) override { probes_.carry_out(action); }
    void carry_out(const SendHolderQuestion& action) override { probes_.carry_out(action); }
    void carry_out(const SendArpAnswer& action) override { probes_.carry_out(action); }
    void carry_out(const AskControl& action) override { probes_.carry_out(action); }
    void carry_out(const SendPing& action) override;
    void carry_out(const SendToWitness& action) override {
        if (witness_) witness_->send(action.header, action.frame);
    }
    void listen_for(const ipc::Watch& watch) override { probes_.listen_for(watch); }
    void link_changed(const ipc::LinkChanged& link) override;
    void line_opened(const std::string& device, runtime::UniqueFd line,
                     const std::string& problem) override;
    [[nodiscard]] std::string prepare_settings(const ipc::Setup& fresh) override;
    void adopt_settings(const ipc::Setup& before) override;

  private:
    [[nodiscard]] std::string keys_cut_off(const wire::KeyRing& fresh) const;
    void datagrams(LinkId link, std::span<const Datagram> datagrams);
    void datagram(LinkId link, const Datagram& arrived);
    void old_heartbeat(LinkId link, std::string_view bytes, std::optional<IpAddress> from);
    void part(LinkId link, std::optional<IpAddress> from, wire::OpenedPart part);
    void ping_answered(const PingAsked& asked, int interface);
    [[nodiscard]] MediumContext media_context();
    void open_media(const std::string& interface);
    void prepare_socket(int socket);
    void interface_changed(const std::string& interface);
    void bad_frame(LinkId link, const std::optional<IpAddress>& from, const std::string& why);
    void tell_bad_frames() noexcept;
    void say_refused(const std::vector<Event>& events);

    SealedFrame datagrams_of(const SendFrame& frame, MonoTime lacking_since);
    SealedFrame seal(const FrameHeader& header, const FrameBody& body);
    void say_short_way();

    skeleton::Process& process_;
    const ipc::Setup& setup_;
    OnInput on_input_;
    NodeId self_;
    std::vector<std::string> node_names_;
    std::uint32_t cluster_;
    Session session_;
    wire::KeyRing keys_;
    PeerKeys peer_keys_;
    PeerWays peer_ways_;
    wire::Reassembler reassembler_;
    ShortWay short_way_;
    std::vector<LinkPlan> plans_;
    DatagramReader reader_;
    const bool logs_bad_frames_;  // log_badpack
    BadFrames bad_frames_;
    runtime::Timer bad_frames_timer_;
    InterfaceWatch interfaces_;
    ProbeSockets probes_;
    PingHosts pings_;
    std::optional<WitnessSocket> witness_;  // none is configured
    const MediumContext media_context_;
    std::vector<std::unique_ptr<Medium>> media_;  // by LinkId
};

}  // namespace hb::comm
