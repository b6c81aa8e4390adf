#include "common/base/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"

namespace hb {

namespace {

constexpr std::uint32_t kEnoughFrames = 50;
constexpr std::uint32_t kManyLost = 10;  // percent
constexpr std::uint32_t kFlaps = 3;

class Search {
  public:
    explicit Search(const ClusterStatus& status) : status_(status) {}

    [[nodiscard]] std::vector<Problem> run() {
        look_at_view();
        for (const GroupSummary& group : status_.groups)
            look_at(group);
        look_at_maintenance();
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            look_at(status_.nodes[r], r == rank(status_.self));
        look_at_evidence();
        std::ranges::stable_partition(found_, &Problem::is_outage);
        return std::move(found_);
    }

  private:
    void outage(std::string id, const std::string& about, std::string text, std::string remedy) {
        found_.push_back({std::move(id), about, std::move(text), std::move(remedy), true});
    }
    void warn(std::string id, const std::string& about, std::string text, std::string remedy) {
        found_.push_back({std::move(id), about, std::move(text), std::move(remedy), false});
    }
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }

    void look_at_view() {
        const std::string& self = name(status_.self);
        if (!status_.view) {
            std::vector<std::string_view> unheard;
            for (const NodeSummary& node : status_.nodes)
                if (!node.heard_ago && node.status == NodeStatus::kInit && node.name != self)
                    unheard.push_back(node.name);
            outage("starting", self,
                   unheard.empty() ? fmt::format("{} is starting", self)
                                   : fmt::format("{} is starting, and waits for {}", self,
                                                 fmt::join(unheard, ", ")),
                   "it begins alone after initdead");
            return;
        }
        if (!status_.quorum || status_.quorum->held()) return;
        const std::string count =
            fmt::format("{} of {} nodes are together, {} are needed", status_.quorum->present,
                        status_.nodes.size(), status_.quorum->needed);
        if (status_.quorum->ignored)
            warn("quorum-ignored", "", count + ": groups run here all the same",
                 "an admin asked for it, until the next change of nodes");
        else
            outage("no-quorum", "", count + ": no group runs here",
                   "start the other nodes; 'hactl quorum ignore' only if you know that they are "
                   "off");
    }

    void look_at(const GroupSummary& group) {
        const std::string& shown = group.shown();
        if (group.maintenance) return;
        const std::string where =
            group.owner ? " on " + name(*group.owner) : std::string(" on no node");
        switch (group.state) {
            case GroupState::kStarting:
            case GroupState::kStopping:
                return;
            case GroupState::kRunning:
                if (group.unreachable)
                    outage("group-unreachable", group.name,
                           fmt::format("{} runs{}, and no client reaches it: the cable of its "
                                       "network is out there",
                                       shown, where),
                           "put the cable in, or: hactl move " + shown + " NODE");
                look_for_spare_nodes(group);
                break;
            case GroupState::kFailed:
                outage("group-failed", group.name,
                       fmt::format("{} has failed{}: {}", shown, where, group.reason),
                       fmt::format("mend the cause, then there: hactl cleanup {}", shown));
                return;
            case GroupState::kStopped:
            case GroupState::kUnknown:
                if (status_.view)  // else that was said
                    outage("group-down", group.name,
                           fmt::format("{} runs on no node that is heard: {}", shown, group.reason),
                           group.cannot_run.empty()
                               ? "hactl why " + shown
                               : fmt::format("journalctl -u ha-suite there has what it said; mend "
                                             "that, then: hactl cleanup {}",
                                             shown));
                return;
        }
        if (group.may_run_twice)
            warn("may-run-twice", group.name,
                 fmt::format("if the nodes lose sight of each other, both may run {}", shown),
                 "hactl witness add HOST, or a fence device (stonith_host)");
        if (!group.shares.empty())
            warn("shared-resource", group.name,
                 fmt::format("{} is in several groups: when {} leaves a node, it stops there for "
                             "all",
                             group.shares, shown),
                 "put what needs it on one line of haresources");
    }

    void look_for_spare_nodes(const GroupSummary& group) {
        std::vector<std::string_view> running;
        // (In a move the new owner begins when the old one has stopped.)
        for (const auto& [node, state] : group.by_node)
            if (state == GroupState::kRunning || state == GroupState::kStopping)
                running.push_back(name(node));
        if (running.size() > 1)
            outage("group-twice", group.name,
                   fmt::format("{} runs on {}", group.shown(), fmt::join(running, " and ")),
                   "hactl why " + group.shown());
        for (const auto& [node, why] : group.ill)
            if (node == group.owner)
                outage("health-fails", group.name,
                       fmt::format("{} runs on {}, where its health check fails, as on every node "
                                   "that could have it: {}",
                                   group.shown(), name(node), why),
                       "mend the service");
            else
                warn("health-fails", group.name,
                     fmt::format("{} will not go to {}, where its health check fails: {}",
                                 group.shown(), name(node), why),
                     "mend the service there");
        for (const auto& [node, why] : group.cannot_run)
            if (node != group.owner)
                warn("no-takeover", group.name,
                     fmt::format("{} could not start {} and will not take it over: {}", name(node),
                                 group.shown(), why),
                     fmt::format("mend the cause, then on {}: hactl cleanup {}", name(node),
                                 group.shown()));
    }

    void look_at_maintenance() {
        const auto maintained = std::ranges::count_if(status_.groups, &GroupSummary::maintenance);
        if (maintained > 0)
            warn("maintenance", "",
                 fmt::format("{} in maintenance: nothing starts, stops or moves {}",
                             counted(static_cast<std::size_t>(maintained), "group"),
                             maintained == 1 ? "it" : "them"),
                 "hactl maintenance off");
    }

    void look_at(const NodeSummary& node, bool is_self) {
        const std::string& n = node.name;
        if (node.status == NodeStatus::kDead) {
            if (node.leaving)
                warn("node-stopped", n, fmt::format("ha-suite was stopped on {}", n),
                     fmt::format("on {}: systemctl start ha-suite", n));
            else
                warn("node-dead", n, fmt::format("{} is not heard{}", n, refused_of(node)),
                     "is it on? There: systemctl status ha-suite; here: hactl net");
            return;
        }
        if (node.status == NodeStatus::kInit && !is_self && !refused_of(node).empty())
            warn("node-dead", n, fmt::format("{} is not heard{}", n, refused_of(node)),
                 "compare authkeys of both nodes: hactl net");
        if (node.standby)
            warn("node-standby", n, fmt::format("{} is on standby and takes no group", n),
                 fmt::format("on {}: hactl active", n));
        if (node.isolated)
            warn("node-isolated", n,
                 fmt::format("{} reaches no other node, and has let go of its groups", n),
                 fmt::format("on {}: hactl net", n));
        if (!node.fence_trouble.empty())
            warn("fence-trouble", n,
                 fmt::format("a fence device of {} does not answer: {}", n, node.fence_trouble),
                 "hactl fence test NODE");
        if (node.config_differs.any())
            warn("files-differ", n,
                 fmt::format("{} of {} is not the same as here", to_string(node.config_differs), n),
                 fmt::format("hactl diff {}; then, where the right files are: hactl apply", n));
        if (!is_self && status_.view)
            for (const LinkStatus& link : node.links)
                look_at(node, link);
    }

    // ": frames of 10.0.0.2 are refused: wrong key 1"; empty: none are.
    [[nodiscard]] static std::string refused_of(const NodeSummary& node) {
        for (const LinkStatus& link : node.links)
            if (!link.refused.empty()) return ": " + link.refused;
        return {};
    }

    void look_at(const NodeSummary& node, const LinkStatus& link) {
        const std::string what = fmt::format("link {} to {}", link.name, node.name);
        const std::uint32_t lost = std::max(link.quality.judged >= kEnoughFrames
                                                ? link.quality.lost * 100 / link.quality.judged
                                                : 0,
                                            link.quality.lost_there.value_or(0));
        const std::string& why = link.refused.empty() ? link.state.detail : link.refused;
        if (!link.state.up)
            warn("link-dead", node.name,
                 fmt::format("{} is dead{}{}", what, why.empty() ? "" : ": ", why), "hactl net");
        else if (link.state.flaps >= kFlaps)
            warn("link-flaps", node.name,
                 fmt::format("{} came and went {} times", what, link.state.flaps),
                 "look at its cable and its switch port");
        else if (lost >= kManyLost)
            warn("link-loses", node.name, fmt::format("{} loses {} % of the frames", what, lost),
                 "hactl net");
    }

    void look_at_evidence() {
        for (const PingSummary& ping : status_.pings)
            if (ping.status == PingState::kDead)
                warn("ping-dead", ping.name,
                     fmt::format("ping node {} does not answer{}{}", ping.name,
                                 ping.quality.detail.empty() ? "" : ": ", ping.quality.detail),
                     "is it on, and is the cable of its network in?");
        if (status_.witness && !status_.witness->heard)
            warn("witness-lost", status_.witness->host,
                 fmt::format("the witness {} is not heard", status_.witness->host),
                 "there: systemctl status hb-witness");
        if (status_.witness) doubt_of(*status_.witness);
    }

    void doubt_of(const WitnessSummary& witness) {
        const auto unfit = [&](const std::string& why, std::string remedy) {
            warn("witness-unfit", witness.host,
                 fmt::format("the witness {} does not count: {}", witness.host, why),
                 std::move(remedy));
        };
        switch (witness.doubt.value_or(WitnessDoubt::kNone)) {
            case WitnessDoubt::kNone:
                if (witness.heard && !witness.counts() && status_.view &&
                    std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
                    warn("witness-aside", witness.host,
                         fmt::format("the witness {} does not count yet", witness.host),
                         "it counts when both nodes have heard it without a gap for a while, five "
                         "minutes at most");
                return;
            case WitnessDoubt::kTooFar:
                return unfit(fmt::format("its answers take longer than {} ms",
                                         to_ms(witness.longest_round_trip)),
                             "use a nearer witness, a longer deadtime or a shorter keepalive");
            case WitnessDoubt::kByGroup:
                return warn("witness-behind-group", witness.host,
                            fmt::format("this node reaches the witness {} through an address of a "
                                        "group, and would lose it together with the other node",
                                        witness.host),
                            "give this node a route to it that works without the other node");
            case WitnessDoubt::kOtherNode:
                return unfit("the other node does not get its answers in time",
                             "there: hactl status");
        }
    }

    const ClusterStatus& status_;
    std::vector<Problem> found_;
};

}  // namespace

std::vector<Problem> find_problems(const ClusterStatus& status) {
    return Search(status).run();
}

std::string verdict(const ClusterStatus& status, const std::vector<Problem>& problems) {
    if (!problems.empty()) return counted(problems.size(), "problem") + ":";
    return fmt::format("All well: {}, {}.", counted(status.nodes.size(), "node"),
                       counted(status.groups.size(), "group"));
}

}  // namespace hb
