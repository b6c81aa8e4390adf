#include "daemons/hb-membership/history/outages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace hb::membership {

namespace {

std::string in_words(Duration d) {
    const double ms = std::chrono::duration<double, std::milli>(d).count();
    return ms < 1000 ? fmt::format("{:.0f} ms", ms) : fmt::format("{:.2f} s", ms / 1000);
}

}  // namespace

void Outages::turn(NodeId node, Group& group, bool is_running, MonoTime now) {
    if (is_running == group.on.contains(node)) return;
    if (!is_running) {
        group.on.erase(node);
        if (group.on.empty()) group.gone = Gone{node, now, false};
        return;
    }
    const std::optional<Gone> gone = std::exchange(group.gone, std::nullopt);
    const bool is_failover = gone && gone->with_its_node && gone->from != node;
    group.taken_from = is_failover ? std::optional(gone->from) : std::nullopt;
    group.on.insert(node);
}

// It may have been this node that was cut off, while the other one served the clients. The length
// of the silence then says nothing about an outage.
void Outages::found_after_silence(NodeId node, Group& group, GroupState state) {
    group.unseen.erase(node);
    if (state != GroupState::kRunning && state != GroupState::kStopping) return;
    group.on.insert(node);
    group.gone.reset();
    group.taken_from.reset();
}

// Only the first report after a silence is compared, and only with our own state, because both are
// current. What a third node last said may be out of date. A group without a transition was not
// started by the cluster: the peer found it running, for example after a boot.
bool Outages::ends_split_brain(NodeId node, const Group& group, const GroupReport& said) const {
    return group.unseen.contains(node) && group.on.contains(self_) &&
           said.state == GroupState::kRunning && static_cast<bool>(said.transition);
}

Event Outages::split_brain(NodeId peer, const GroupName& name, const std::string& shown) const {
    return {"split-brain",
            Level::kError,
            fmt::format("split brain: {} was running on both {} and {}, because the nodes had lost "
                        "contact. Check the group's data. A witness or fencing prevents this",
                        shown, nodes_.at(rank(std::min(self_, peer))),
                        nodes_.at(rank(std::max(self_, peer)))),
            {{"HB_GROUP", name}, {"HB_NODE", nodes_.at(rank(peer))}}};
}

bool Outages::is_lost(NodeId node) const {
    return std::ranges::all_of(groups_,
                               [&](const auto& each) { return each.second.unseen.contains(node); });
}

bool Outages::is_gone_with_its_node(const GroupName& name) const {
    const auto found = groups_.find(name);
    return found != groups_.end() && found->second.gone.value_or(Gone{}).with_its_node;
}

void Outages::lost(NodeId node, MonoTime last_heard) {
    for (auto& [name, group] : groups_) {
        group.unseen.insert(node);
        if (!group.on.contains(node)) continue;
        group.on.erase(node);
        if (group.on.empty()) group.gone = Gone{node, last_heard, true};
    }
}

void Outages::explain(ClusterStatus& status) const {
    for (GroupSummary& summary : status.groups) {
        const auto found = groups_.find(summary.name);
        if (summary.state != GroupState::kRunning || found == groups_.end()) continue;
        if (const std::optional<NodeId> from = found->second.taken_from)
            add_remark(summary, fmt::format("the group failed over when {} became unreachable",
                                            nodes_.at(rank(*from))));
    }
}

Event Outages::runs(NodeId node, const GroupName& name, const std::string& shown,
                    const TransitionId& transition, MonoTime now) const {
    const std::string& on = nodes_.at(rank(node));
    Event event{node == self_ ? "group-runs" : "group-runs-there",
                Level::kNotice,
                fmt::format("{} runs on {}", shown, on),
                {{"HB_GROUP", name}, {"HB_NODE", on}}};
    if (transition) event.fields.emplace_back("HB_TRANSITION", to_string(transition));
    const std::optional<Gone>& gone = groups_.at(name).gone;
    if (!gone) return event;
    const Duration away = now - gone->since;
    const std::string& from = nodes_.at(rank(gone->from));
    event.text += fmt::format(", {} after {}", in_words(away),
                              gone->with_its_node  ? from + " was lost"
                              : gone->from != node ? from + " released it"
                              : node == self_      ? "it stopped here"
                                                   : "it stopped there");
    event.fields.emplace_back("HB_AFTER", gone->with_its_node  ? "loss"
                                          : gone->from != node ? "move"
                                                               : "stop");
    event.fields.emplace_back(
        "HB_INTERVAL_MS",
        fmt::format("{}", std::chrono::duration_cast<std::chrono::milliseconds>(away).count()));
    return event;
}

}  // namespace hb::membership
