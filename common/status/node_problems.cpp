#include "common/status/node_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/status/host_problems.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {

namespace {

constexpr std::uint32_t kEnoughFrames = 50;
constexpr std::uint32_t kManyLost = 10;  // percent
constexpr std::uint32_t kFlaps = 3;

class NodeSearch {
  public:
    NodeSearch(const ClusterStatus& status, NodeId node, Problems& out)
        : status_(status),
          node_(status.nodes.at(rank(node))),
          id_(node),
          is_self_(node == status.self),
          out_{out, node_.name} {}

    void run() {
        const std::string& n = node_.name;
        if (node_.status == NodeStatus::kDead) return look_at_absence();
        look_at_membership();
        look_at_willingness();
        look_at_files();
        look_at_checks();
        for (const HostTrouble& trouble : node_.troubles)
            if (!is_local_data(trouble)) out_.all.push_back(problem_of(trouble, n));
        if (is_open(node_.record.change_phase)) out_.all.push_back(open_change_on(status_, n));
        if (!is_self_ && status_.view)
            for (const LinkStatus& link : node_.links)
                look_at(link);
    }

  private:
    void look_at_absence() {
        const std::string& n = node_.name;
        if (status_.witness && status_.witness->peer_ignores_vote)
            out_.add(
                "node-runs-apart",
                fmt::format("{} is cut off from this node, and may be running the same groups", n),
                fmt::format("switch {} off until the network between the nodes works", n));
        if (node_.leaving && node_.is_shut_down && refused().empty()) {
            out_.add("node-stopped", fmt::format("{} was shut down, and has not come back yet", n),
                     fmt::format("unless {} is still rebooting, switch it on, and check that it "
                                 "runs ha-suite",
                                 n));
            return;
        }
        if (node_.leaving) {
            // Rejected packets suggest that it has started again, with other files.
            out_.add("node-stopped", fmt::format("ha-suite was stopped on {}{}", n, refused()),
                     refused().empty() ? fmt::format("run 'systemctl start ha-suite' on {}", n)
                                       : compare_files());
            return;
        }
        if (is_only_cut_off(status_)) {
            out_.add("node-dead",
                     fmt::format("{} is unreachable, but the witness hears it{}", n, refused()),
                     start_or_give_up(status_));
            return;
        }
        const bool is_unrecorded = node_.is_lost && status_.witness && !status_.witness->bars_peer;
        out_.add(
            "node-dead",
            fmt::format("{} is unreachable{}{}", n,
                        is_unrecorded ? ", and the witness has not recorded its loss" : "",
                        refused()),
            node_.is_lost
                ? fmt::format("start {0} only while it can reach this node, or run 'hactl "
                              "node replace {0}'",
                              n)
                : fmt::format("check that {} is on and runs ha-suite. If so, run 'hactl net'", n));
        out_.all.back().details =
            is_unrecorded ? how_to_record_loss(*status_.witness) : split_warning();
    }

    // Without a vote, a dead peer looks like a broken network. The status does not say whether the
    // peer was fenced.
    [[nodiscard]] std::string split_warning() const {
        const auto runs_here = [this](const GroupSummary& group) {
            return group.owner == status_.self && group.state == GroupState::kRunning;
        };
        if (status_.quorum || status_.witness || std::ranges::none_of(status_.groups, runs_here))
            return {};
        return fmt::format(
            "if only the network between the nodes has failed, and {0} was not fenced, {0} may "
            "still be running the same groups as {1}",
            node_.name, status_.nodes.at(rank(status_.self)).name);
    }

    void look_at_membership() {
        const std::string& n = node_.name;
        // During a change, the nodes have different lists of nodes on purpose.
        const bool is_changing = is_open(status_.nodes.at(rank(status_.self)).record.change_phase);
        if (node_.status == NodeStatus::kInit && !is_self_ && !refused().empty() && !is_changing) {
            out_.add("node-dead", fmt::format("{} is unreachable{}", n, refused()),
                     compare_files());
            return;
        }
        if (!status_.view || (node_.in_view && node_.status == NodeStatus::kActive)) return;
        if (node_.leaving) return;  // it is heard for a moment after it has left
        out_.add("node-apart", fmt::format("{} has not joined this cluster yet", n),
                 fmt::format("run 'hactl status' on {}, and 'hactl net' on this node", n))
            .allow(kStepTime, n + " is joining");
    }

    // A node that is being stopped reports a standby until its groups are gone, which a database
    // may delay for minutes (D29).
    [[nodiscard]] bool hands_data_over() const {
        return std::ranges::any_of(status_.data, [this](const DataSummary& data) {
            const CopySummary* const primary = data.primary();
            return primary != nullptr && primary->node == id_ && primary->report->is_leaving;
        });
    }

    void look_at_willingness() {
        const std::string& n = node_.name;
        const bool is_leaving = node_.leaving || (node_.standby && hands_data_over());
        if (node_.is_shut_down)
            out_.add("node-standby",
                     fmt::format("{} is being shut down, so it will not take over any group", n),
                     fmt::format("wait until {} has booted again", n));
        else if (node_.standby || is_leaving)
            out_.add(
                "node-standby",
                fmt::format("{} is {}, so it will not take over any group", n,
                            is_leaving ? "being stopped" : "on standby"),
                is_leaving
                    ? fmt::format(
                          "to start ha-suite again later, run 'systemctl start ha-suite' on {}", n)
                    : "run " + command_for(status_, id_, "active"));
        if (node_.isolated) {
            out_.add("node-isolated",
                     fmt::format("{} cannot reach any other node, and has stopped its groups", n),
                     fmt::format("run 'hactl net' on {}", n));
        } else if (node_.no_ping_answers) {
            out_.add("node-no-ping",
                     fmt::format(
                         "{} cannot reach any ping node, so it would not take over any group", n),
                     fmt::format("run 'hactl net' on {}", n))
                .allow(kStepTime, n + " is waiting for its ping nodes to answer");
        }
        if (!node_.fence_trouble.empty()) cannot_fence();
    }

    void cannot_fence() {
        std::vector<std::string> tests;
        for (const NodeSummary& target : status_.nodes)
            if (&target != &node_)
                tests.push_back(fmt::format("'hactl fence test {}'", target.name));
        if (node_.has_false_device) {
            out_.add("fence-false",
                     fmt::format("{} no longer believes one of its fence devices: {}", node_.name,
                                 node_.fence_trouble),
                     fmt::format("make the device's line in ha.cf name the right machine, then run "
                                 "{} on {}",
                                 fmt::join(tests, " or "), node_.name));
            return;
        }
        if (node_.has_slow_device) {
            out_.add("fence-slow",
                     fmt::format("a fence device that {} uses is so slow that two nodes "
                                 "could switch each other off: {}",
                                 node_.name, node_.fence_trouble),
                     fmt::format("use 'hactl edit ha.cf' to set fence_timeout above that time, and "
                                 "in a pair without a witness also fence_delay. If you have "
                                 "repaired the device instead, run {} on {}",
                                 fmt::join(tests, " or "), node_.name));
            return;
        }
        out_.add("fence-trouble",
                 fmt::format("a fence device that {} uses is not responding: {}", node_.name,
                             node_.fence_trouble),
                 fmt::format("repair the device, then run {} on {}", fmt::join(tests, " or "),
                             node_.name));
    }

    void look_at_checks() {
        for (const CheckState& check : node_.checks)
            if (check.is_untried && check.fails)
                out_.add(
                    "health-never-passed",
                    fmt::format("the health check '{}' has never passed, so it restarts nothing. "
                                "On {} it reports: {}",
                                check.check, node_.name, check.said),
                    "correct its line with 'hactl edit ha.cf', or repair the service");
        for (const CheckState& check : node_.checks)
            if (check.stale.contains(" does not listen on "))
                out_.add("health-port-gone", fmt::format("on {}, {}", node_.name, check.stale),
                         "give the service that port again, or write its new port into the "
                         "'health' line with 'hactl edit ha.cf'");
            else if (!check.stale.empty())
                out_.add("health-stale",
                         fmt::format("the health check '{}' has no recent result on {}: {}",
                                     check.check, node_.name, check.stale),
                         fmt::format("run 'hactl health test' on {}", node_.name));
    }

    void look_at_files() {
        const std::string& n = node_.name;
        if (node_.config_differs.any()) {
            out_.add("files-differ",
                     fmt::format("{1} does not have the same configuration ({0}) as this node",
                                 to_string(node_.config_differs), n),
                     fmt::format(
                         "run 'hactl diff {}' to see the differences, then run 'hactl apply' "
                         "on the node that has the correct files",
                         n))
                .allow(
                    kStepTime,
                    fmt::format(
                        "the configuration files of {} still differ from those on this node", n));
        }
        if (const std::string why = why_too_old(node_); !why.empty())
            out_.add("node-too-old", why, kHowToUpgradeOldNodes);
        if (!node_.leftover.empty()) {
            out_.add(
                "leftover",
                fmt::format(
                    "{} may still be running resources that were removed from haresources: {}", n,
                    node_.leftover),
                "stop those resources by hand, then run " + command_for(status_, id_, "cleanup"));
        } else if (node_.is_removing) {
            const std::string step =
                fmt::format("{} is stopping resources that were removed from haresources", n);
            out_.add("leftover",
                     fmt::format("{} has been stopping resources for more than {}. These resources "
                                 "were removed from haresources",
                                 n, to_string(kLongCall)),
                     fmt::format("run 'journalctl -u ha-suite' on {}", n))
                .allow(kLongCall, step);
        }
    }

    // "; this node rejects the packets from 10.0.0.2: wrong key 1"; empty: it rejects none.
    [[nodiscard]] std::string refused() const {
        for (const LinkStatus& link : node_.links)
            if (!link.refused.empty()) return "; " + link.refused;
        return {};
    }

    [[nodiscard]] std::string compare_files() const {
        return fmt::format(
            "check that {} runs with the same authkeys and ha.cf as this node; for details, run "
            "'hactl net'",
            node_.name);
    }

    void look_at(const LinkStatus& link) {
        const std::string what = fmt::format("link {} to {}", link.name, node_.name);
        const std::uint32_t lost = std::max(link.quality.judged >= kEnoughFrames
                                                ? link.quality.lost * 100 / link.quality.judged
                                                : 0,
                                            link.quality.lost_there.value_or(0));
        const std::string& why = link.refused.empty() ? link.state.detail : link.refused;
        if (!link.state.up)
            out_.add("link-dead", fmt::format("{} is dead{}{}", what, why.empty() ? "" : "; ", why),
                     "hactl net");
        else if (link.state.flaps >= kFlaps)
            out_.add("link-flaps",
                     fmt::format("{} is flapping: it has gone down {} times recently", what,
                                 link.state.flaps),
                     "check the link's cable and switch port");
        else if (lost >= kManyLost)
            out_.add("link-loses", fmt::format("{} is losing {} % of its packets", what, lost),
                     "hactl net");
    }

    const ClusterStatus& status_;
    const NodeSummary& node_;
    const NodeId id_;
    const bool is_self_;
    ProblemsOf out_;
};

}  // namespace

void add_node_problems(const ClusterStatus& status, NodeId node, Problems& out) {
    NodeSearch(status, node, out).run();
}

}  // namespace hb
