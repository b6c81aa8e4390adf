#include "common/status/cluster_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "common/base/text.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/files_problems.hpp"
#include "common/status/group_problems.hpp"
#include "common/status/host_problems.hpp"
#include "common/status/node_problems.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"
#include "common/status/route_problems.hpp"
#include "common/status/slow_stops.hpp"

namespace hb {

namespace {

// The findings on the cluster as a whole.
class Search {
  public:
    explicit Search(const ClusterStatus& status) : status_(status) {}

    [[nodiscard]] Problems run() {
        // The other nodes have left this one behind, so it knows nothing about them.
        if (const NodeSummary& self = status_.nodes.at(rank(status_.self)); self.record.is_removed)
            return {make_problem(
                "node-removed", self.name,
                fmt::format("{} is being removed from the cluster, and ha-suite will stop "
                            "there automatically",
                            self.name),
                "run 'hactl status' on one of the remaining nodes")};
        look_at_view();
        for (const GroupSummary& group : status_.groups)
            add_group_problems(status_, group, found_);
        for (const DataSummary& data : status_.data)
            add_data_problems(status_, data, found_);
        for (const GroupSummary& group : status_.groups)
            add_files_problems(status_, group, found_);
        add_route_problems(status_, found_);
        add_slow_stop_problems(status_, found_);
        look_at_maintenance();
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            add_node_problems(status_, node_id(r), found_);
        add_local_data_problems(status_, found_);
        for (const GroupSummary& group : status_.groups)
            add_spare_problems(status_, group, found_);
        look_at_size();
        look_at_evidence();
        drop_hidden();
        std::ranges::stable_partition(found_, &Problem::is_critical);
        std::ranges::stable_partition(found_, &Problem::is_outage);
        look_at_own_cables();
        return std::move(found_);
    }

  private:
    Problem& add(ProblemId id, const std::string& about, std::string text, std::string remedy) {
        return ProblemsOf{found_, about}.add(id, std::move(text), std::move(remedy));
    }
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }

    void drop_hidden() {
        std::set<std::tuple<std::string_view, std::string, std::optional<NodeId>>> hidden;
        for (const Problem& problem : found_)
            for (const std::string_view id : split(problem_row(problem.id).hides, ' '))
                if (!id.empty()) hidden.emplace(id, problem.about, problem.node);
        std::erase_if(found_, [&](const Problem& problem) {
            return !problem.is_outage && hidden.contains({problem.id, problem.about, problem.node});
        });
    }

    void is_starting() {
        const std::string& self = name(status_.self);
        const std::vector<NodeId> unheard = unheard_nodes(status_);
        if (unheard.empty()) {
            add("starting", self, self + " is starting", "wait a moment");
            return;
        }
        // Whether these allow a start is known only when the wait is over.
        const bool needs_more = status_.quorum || status_.witness || !status_.data.empty();
        add("starting", self, fmt::format("{} is starting, and {}", self, first_wait_text(status_)),
            needs_more ? start_or_give_up(status_)
                       : fmt::format("start {}, or wait until {} goes on alone",
                                     listed_nodes(status_, unheard), self));
        found_.back().details = fmt::format(
            "initdead in ha.cf sets this wait. After it, {} fences the missing nodes if fencing is "
            "configured. {}",
            self,
            needs_more ? "It starts a group only if quorum, the witness and the state of the data "
                         "allow that"
                       : "It then starts the groups");
    }

    void look_at_view() {
        if (!status_.view) return is_starting();
        if (!status_.quorum || status_.quorum->held()) return;
        const std::string count = fmt::format(
            "there is no quorum, because only {} of {} nodes are connected ({} are needed)",
            status_.quorum->present, status_.nodes.size(), status_.quorum->needed);
        if (status_.quorum->ignored)
            add("quorum-ignored", "", count + ", but an admin has allowed groups to run",
                "bring the missing nodes back. Quorum is ignored only until a node joins or "
                "leaves");
        else
            add("no-quorum", "", count + "; no group can run here", start_or_give_up(status_));
    }

    // This finding comes first, because the others follow from it.
    void look_at_own_cables() {
        std::set<std::string_view> unplugged;
        for (const NodeSummary& node : status_.nodes)
            for (const LinkStatus& link : node.links) {
                if (link.state.fault != ipc::LinkFault::kNoCarrier) return;
                unplugged.insert(link.name);
            }
        if (unplugged.empty()) return;
        const std::string& self = name(status_.self);
        Problem cause = make_problem(
            "node-unplugged", self,
            fmt::format("{} has no carrier on any of its heartbeat interfaces ({})", self,
                        fmt::join(unplugged, ", ")),
            fmt::format("check the network cables and the switch ports of {}. A direct cable also "
                        "loses its carrier when the other node is off",
                        self));
        cause.is_outage = !found_.empty() && found_.front().is_outage;
        if (cause.is_outage) cause.harm = Harm::kOutage;
        found_.insert(found_.begin(), std::move(cause));
    }

    // Also with all of its nodes, a cluster may be unable to lose one.
    void look_at_size() {
        if (status_.groups.empty()) return;
        if (status_.nodes.size() == 1)
            add("no-spare", "", "the cluster has only one node, so failover is not possible",
                "add a second node ('hactl node add HOST')");
        else if (status_.quorum && status_.quorum->held() &&
                 status_.quorum->needed == status_.nodes.size())
            add("no-spare", "",
                "if either node fails, the other one loses quorum and stops all groups",
                "add a third node. Alternatively, turn quorum off and add a witness");
    }

    void look_at_maintenance() {
        const auto maintained = std::ranges::count_if(status_.groups, &GroupSummary::maintenance);
        // A change of all nodes ends its own maintenance, and is a finding of its own.
        if (maintained > 0 && !has_open_change(status_))
            add("maintenance", "",
                fmt::format("{} in maintenance: the cluster will not start, stop or move {}",
                            counted(static_cast<std::size_t>(maintained), "group"),
                            maintained == 1 ? "it" : "them"),
                "hactl maintenance off");
    }

    void look_at_evidence() {
        for (const PingSummary& ping : status_.pings)
            if (ping.status == PingState::kDead)
                add("ping-dead", ping.name,
                    fmt::format("ping node {} does not answer{}{}", ping.name,
                                ping.quality.detail.empty() ? "" : ": ", ping.quality.detail),
                    "check that the ping node is on, and check the network cable");
        if (status_.witness && !status_.witness->heard) silence_of(*status_.witness);
        if (status_.witness) doubt_of(*status_.witness);
    }

    void silence_of(const WitnessSummary& witness) {
        const auto lost = [&](const char* why, std::string remedy) {
            add("witness-lost", witness.host,
                fmt::format("the witness {} is unreachable{}", witness.host, why),
                std::move(remedy));
        };
        switch (witness.silence) {
            case WitnessSilence::kUnknown:
                return lost("", "run 'systemctl status hb-witness' on the witness");
            case WitnessSilence::kNoName:
                return lost(": its name cannot be resolved",
                            "check the name with 'getent hosts " + witness.host +
                                "' on this node, or replace the name in ha.cf with the witness's "
                                "IP address");
            case WitnessSilence::kNoRoute:
                return lost(": this node cannot send packets to it",
                            "look at the routes and the firewall of this node");
            case WitnessSilence::kNotListening:
                return lost(": nothing is listening on the witness's port",
                            "run 'systemctl status hb-witness' on the witness");
            case WitnessSilence::kNoAnswer:
                lost(": it does not answer",
                     "check that the witness host is on, and that no firewall blocks its UDP port");
                found_.back().details = fmt::format(
                    "a witness that lacks this cluster's key is silent too. If it was reinstalled, "
                    "run 'hactl witness add {}' to get the command that restores its key",
                    witness.host);
                return;
        }
    }

    void doubt_of(const WitnessSummary& witness) {
        const auto unfit = [&](const std::string& why, std::string remedy) {
            add("witness-unfit", witness.host,
                fmt::format("the witness {} cannot vote: {}", witness.host, why),
                std::move(remedy));
        };
        if (witness.cannot_write) {
            add("witness-disk", witness.host,
                fmt::format("the witness {} cannot write to its disk, so it cannot vote",
                            witness.host),
                "run 'journalctl -u hb-witness' on the witness");
            return;
        }
        switch (witness.doubt.value_or(WitnessDoubt::kNone)) {
            case WitnessDoubt::kNone:
                if (witness.heard && !witness.counts() && status_.view &&
                    std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
                    add("witness-aside", witness.host,
                        fmt::format("the witness {} cannot vote yet", witness.host),
                        "wait until both nodes have had steady contact with the witness; this "
                        "takes at most five minutes");
                return;
            case WitnessDoubt::kTooFar:
                return unfit(fmt::format("its answers take longer than {} ms",
                                         to_ms(witness.longest_round_trip)),
                             "use a witness with lower network latency. Alternatively, set a "
                             "longer deadtime or a shorter keepalive in ha.cf");
            case WitnessDoubt::kByGroup:
                add("witness-behind-group", witness.host,
                    fmt::format(
                        "the route from {0} to the witness {1} goes through a floating address. If "
                        "the other node fails, {0} will lose contact with the witness too",
                        name(status_.self), witness.host),
                    fmt::format(
                        "give {} a route to the witness that does not use a floating address",
                        name(status_.self)));
                return;
            case WitnessDoubt::kOtherNode:
                return unfit(
                    "the other node receives the witness's replies too late, or does not receive "
                    "them at all",
                    "run 'hactl status' on " + name(node_id(rank(status_.self) == 0 ? 1 : 0)));
        }
    }

    const ClusterStatus& status_;
    Problems found_;
};

}  // namespace

Problems all_findings(const ClusterStatus& status) {
    return Search(status).run();
}

}  // namespace hb
