// Player: carries the steps of a rehearsal out, one at a time, and watches the groups meanwhile. A
// step ends when the cluster is well again, or with the first finding.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "common/config/settings.hpp"
#include "daemons/lib/control/client.hpp"
#include "tools/rehearsal/host.hpp"
#include "tools/rehearsal/outage_meter.hpp"
#include "tools/rehearsal/rehearse.hpp"
#include "tools/rehearsal/report.hpp"

namespace hb::rehearsal {

class Player {
  public:
    Player(const hactl::Options& options, const config::Settings& settings, ClusterStatus status,
           int master);

    [[nodiscard]] StepResult play(const Step& step);

  private:
    using Found = std::optional<Finding>;
    struct Answer {
        unsigned http_status = 0;
        NodeId node{};                // the first one that gave it
        bool may_be_private = false;  // only this host has asked, and no firewall lay between
    };
    struct Service {
        std::optional<IpAddress> address;
        bool is_probed = false;                        // the address answers host_answers()
        std::map<std::uint16_t, unsigned> ports_with;  // of this host while the group runs here
        std::optional<Ports> ports_without;            // and while it does not
        std::map<std::uint16_t, Answer> answers;
        Ports visited;  // by other hosts since the last move, although this one is shut out
        OutageMeter meter{MonoTime{}};
    };

    [[nodiscard]] Found ask_witness();
    [[nodiscard]] Found ask_fence_device(NodeId node);
    [[nodiscard]] Found send_message() const;
    [[nodiscard]] Found silence_link(std::uint32_t link);
    [[nodiscard]] Found kill_daemon(const std::string& name);
    [[nodiscard]] Found move(const GroupName& group, NodeId node);
    [[nodiscard]] Found ask_service(const GroupName& group, NodeId node, std::string& asked);
    [[nodiscard]] bool is_open_to_clients(const GroupName& group, std::uint16_t port);
    [[nodiscard]] Found by_hand(const Step& step);

    // Returns whether `holds` has come to hold. It is asked only of a fresh status.
    bool watch(Duration patience, const std::function<bool()>& holds);
    [[nodiscard]] bool look();
    void restart_meters();
    [[nodiscard]] Found settle(Duration patience);
    [[nodiscard]] Found any_moved(const ClusterStatus& before) const;
    [[nodiscard]] control::Outcome<ipc::AdminAnswer> ask(const ipc::AdminRequest& request) const;
    // Returns nothing if the port takes no connection, and else the front page's status or 0.
    [[nodiscard]] std::optional<unsigned> ask_port(const IpAddress& address,
                                                   std::uint16_t port) const;
    void note_ports(const GroupSummary& group);
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }

    const hactl::Options& options_;
    const config::Settings& settings_;
    Duration patience_;
    int master_;
    ClusterStatus status_;  // the newest
    std::map<GroupName, Service> services_;
    GroupName moving_;  // only this group is measured; empty: all
};

}  // namespace hb::rehearsal
