#include "tools/control/wish.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "common/base/text.hpp"
#include "common/status/group_down.hpp"
#include "common/status/remedies.hpp"

namespace hb::control {

namespace {

bool in_scope(const GroupSummary& group, NodeId self, ipc::Scope scope, const GroupName& name) {
    switch (scope) {
        case ipc::Scope::kAll:
            return true;
        case ipc::Scope::kLocal:
            return group.preferred == self;
        case ipc::Scope::kForeign:
            return group.preferred != self;
        case ipc::Scope::kGroup:
            return group.name == name;
    }
    return false;
}

GroupState state_here(const GroupSummary& group, NodeId self) {
    const auto it = group.by_node.find(self);
    return it == group.by_node.end() ? GroupState::kUnknown : it->second;
}

// Also what is stopping, or has failed to stop, is hit by a reboot.
bool is_here(const GroupSummary& group, NodeId self) {
    const GroupState state = state_here(group, self);
    return state != GroupState::kStopped && state != GroupState::kUnknown;
}

bool moves_groups(ipc::RequestKind kind) {
    using enum ipc::RequestKind;
    return kind == kStandby || kind == kTakeover || kind == kMove || kind == kMoveBack;
}

bool runs_or_stops(ipc::RequestKind kind) {
    using enum ipc::RequestKind;
    return kind == kStop || kind == kStart || kind == kRestart;
}

bool is_at_rest(const GroupSummary& group) {
    return group.state == GroupState::kRunning || group.state == GroupState::kStopped;
}

std::string where_it_is(const GroupSummary& group, const ClusterStatus& now) {
    if (group.owner &&
        (group.state == GroupState::kStarting || group.state == GroupState::kStopping))
        return fmt::format("{} is {} on {}", group.shown(), to_string(group.state),
                           now.nodes.at(rank(*group.owner)).name);
    if (group.state != GroupState::kRunning || !group.owner)
        return fmt::format("{} is not running on any node", group.shown());
    return fmt::format("{} runs on {}", group.shown(), now.nodes.at(rank(*group.owner)).name);
}

std::string state_and_reason(const GroupSummary& group, const ClusterStatus& now) {
    std::string text = "the group " + group.shown();
    if (group.state == GroupState::kFailed)
        text += " has failed";
    else if (group.state == GroupState::kUnknown)
        text += " is in an unknown state";
    else
        text += fmt::format(" is {}", to_string(group.state));
    if (group.owner) text += " on " + now.nodes.at(rank(*group.owner)).name;
    return group.reason.empty() ? text : text + ". Reason: " + group.reason;
}

// What keeps the group from that node, as far as the status shows it. Empty: nothing.
std::string obstacle(const GroupSummary& group, NodeId node, const ClusterStatus& now) {
    const Conditions found = spare_conditions(now, group, node);
    const Condition* const first =
        found.forbid() ? found.first(Outlook::kForbidden) : found.first_repelling();
    if (first == nullptr) return {};
    return now.nodes.at(rank(node)).name + " " + in_words(*first);
}

// A node that has just died still counts as available when the stop is accepted.
std::string who_may_miss(const ipc::AdminRequest& request, const ClusterStatus& now) {
    const auto away = std::ranges::find(now.nodes, false, &NodeSummary::in_view);
    if (request.kind != ipc::RequestKind::kStop || away == now.nodes.end()) return {};
    return fmt::format(
        "{0} is unreachable and may not know of the stop, so it could start the group. It learns "
        "of the stop when it reaches this node",
        away->name);
}

}  // namespace

Wish::Wish(const ipc::AdminRequest& request, const ClusterStatus& before, bool waits_drained)
    : request_(request), waits_drained_(waits_drained), node_(request.node.value_or(before.self)) {
    for (const GroupSummary& g : before.groups) {
        if (!in_scope(g, node_, request.scope, request.group)) continue;
        if (g.is_stopped && ipc::names_a_destination(request.kind)) continue;
        // Its preferred node is away: it was only unpinned.
        if (request.kind == ipc::RequestKind::kMoveBack &&
            !before.nodes.at(rank(g.preferred)).in_view)
            continue;
        groups_[g.name] = {g.shown(), is_here(g, node_), g.transition, g.owner};
    }
}

// A standby is also about a group that a reload has added since.
bool Wish::is_open(const GroupSummary& group, NodeId self) const {
    const bool is_meant = request_.kind == ipc::RequestKind::kStandby
                              ? in_scope(group, self, request_.scope, request_.group)
                              : groups_.contains(group.name);
    return is_meant && (!is_fulfilled(group, self) || awaits_drain(group));
}

bool Wish::awaits_drain(const GroupSummary& group) const {
    if (waits_drained_)
        return groups_.contains(group.name) && is_fulfilled(group, node_) &&
               group.has(ConditionKind::kDraining);
    return request_.kind == ipc::RequestKind::kStandby &&
           in_scope(group, node_, request_.scope, request_.group) &&
           group.on(node_).has(ConditionKind::kDraining);
}

bool Wish::moves(const GroupSummary& group) const {
    return moves_groups(request_.kind) && groups_.contains(group.name) &&
           !is_fulfilled(group, node_);
}

bool Wish::is_fulfilled(const GroupSummary& group, NodeId self) const {
    const GroupState here = state_here(group, self);
    switch (request_.kind) {
        case ipc::RequestKind::kStandby: {
            const auto meant = groups_.find(group.name);
            const bool was_here = meant != groups_.end() && meant->second.was_here;
            const bool runs_elsewhere =
                group.owner && *group.owner != self && group.state == GroupState::kRunning;
            return here == GroupState::kStopped && (runs_elsewhere || !was_here);
        }
        case ipc::RequestKind::kTakeover:
            return here == GroupState::kRunning && group.owner == self;
        case ipc::RequestKind::kCleanup:
            return here != GroupState::kFailed && here != GroupState::kUnknown &&
                   here != GroupState::kStopping;
        case ipc::RequestKind::kMove:
            return group.owner == request_.target && group.state == GroupState::kRunning;
        case ipc::RequestKind::kMoveBack:
            return group.owner == group.preferred && group.state == GroupState::kRunning;
        case ipc::RequestKind::kMaintenanceOn:
            return group.maintenance && group.maintenance_known;
        case ipc::RequestKind::kMaintenanceOff:
            return !group.maintenance && group.maintenance_known;
        case ipc::RequestKind::kStop:
            return group.is_stopped && group.order_known && group.state == GroupState::kStopped;
        case ipc::RequestKind::kStart:
            return !group.is_stopped && group.order_known && group.state == GroupState::kRunning;
        case ipc::RequestKind::kRestart:
            return group.state == GroupState::kRunning &&
                   group.owner == groups_.at(group.name).owner &&
                   group.transition != groups_.at(group.name).transition;
        case ipc::RequestKind::kLost:
        case ipc::RequestKind::kPrepare:
        case ipc::RequestKind::kActive:
        case ipc::RequestKind::kQuorumIgnore:
        case ipc::RequestKind::kFence:
        case ipc::RequestKind::kFenceConfirm:
        case ipc::RequestKind::kFenceTest:
        case ipc::RequestKind::kFenceHistory:
        case ipc::RequestKind::kDataRebuild:
        case ipc::RequestKind::kDataForce:
        case ipc::RequestKind::kDataRestart:
        case ipc::RequestKind::kDataPart:
        case ipc::RequestKind::kDataRebuildInPlace:
            return true;
    }
    return true;
}

std::optional<NodeId> Wish::destination(const GroupSummary& group, NodeId self) const {
    if (request_.kind == ipc::RequestKind::kTakeover) return self;
    if (request_.kind == ipc::RequestKind::kMoveBack) return group.preferred;
    if (request_.kind == ipc::RequestKind::kMove) return request_.target;
    return std::nullopt;
}

// Only for a request that names its group. A group that is gone has left this node as well.
std::string Wish::removed(const ClusterStatus& now) const {
    if (request_.scope != ipc::Scope::kGroup || request_.kind == ipc::RequestKind::kStandby)
        return {};
    const auto meant = groups_.find(request_.group);
    if (meant == groups_.end() ||
        std::ranges::find(now.groups, request_.group, &GroupSummary::name) != now.groups.end())
        return {};
    return fmt::format("{} was removed from haresources in the meantime", meant->second.shown);
}

std::string Wish::failed_start(const GroupSummary& group, const ClusterStatus& now) const {
    if (group.state != GroupState::kRunning || !group.owner) return {};
    std::vector<NodeId> wanted;
    if (const std::optional<NodeId> to = destination(group, node_))
        wanted.push_back(*to);
    else
        for (std::size_t r = 0; r < now.nodes.size(); ++r)
            if (node_id(r) != node_ && now.nodes[r].in_view) wanted.push_back(node_id(r));
    if (wanted.empty() || !std::ranges::all_of(wanted, [&](NodeId node) {
            return group.on(node).has(ConditionKind::kStartFailed);
        }))
        return {};
    return fmt::format("{0} could not start {1}: {3}. The group is now running on {2}",
                       now.nodes.at(rank(wanted[0])).name, group.shown(),
                       now.nodes.at(rank(*group.owner)).name,
                       group.on(wanted[0]).detail(ConditionKind::kStartFailed));
}

// hb-resource drops a wish when the table grants it, and when it gives up. It is judged only when
// the group has come to rest, so that a failed start is told as one, or when a later request has
// pinned it.
bool Wish::is_cancelled(const GroupSummary& group, const ClusterStatus& now) const {
    if (request_.stay) return !now.nodes.at(rank(node_)).standby;
    // The course shows only the wishes of the node that was asked.
    if (!group.course || node_ != now.self) return false;
    const bool has_arrived = is_at_rest(group) && group.owner == group.course->destination;
    if (!has_arrived && !(group.course->pinned && !group.has(ConditionKind::kStartFailed)))
        return false;
    const GroupCourse& course = *group.course;
    const std::optional<NodeId> to = destination(group, node_);
    if (!to)
        return course.destination == node_ && group.state == GroupState::kRunning &&
               !course.move_away && !course.move_to && !now.nodes.at(rank(node_)).standby;
    const bool stands = course.move_to == to || (course.wanted && *to == node_);
    if (stands || course.destination == *to || group.on(*to).has(ConditionKind::kStartFailed))
        return false;
    // A group that is not pinned goes home by auto_failback, without a wish.
    return request_.kind != ipc::RequestKind::kMoveBack || course.pinned ||
           !obstacle(group, *to, now).empty();
}

std::string Wish::why_cancelled(const GroupSummary& group, const ClusterStatus& now) const {
    if (request_.stay)
        return fmt::format("Someone ran 'hactl active' on {} in the meantime",
                           now.nodes.at(rank(node_)).name);
    const std::optional<NodeId> to = destination(group, node_);
    std::vector<std::string> obstacles;
    for (std::size_t r = 0; r < now.nodes.size(); ++r) {
        if (to ? node_id(r) != *to : node_id(r) == node_) continue;
        obstacles.push_back(obstacle(group, node_id(r), now));
        if (obstacles.back().empty())
            return fmt::format("Run 'hactl why {}' to see what the cluster decided instead",
                               shell_word(group.shown()));
    }
    return fmt::format("Reason: {}", fmt::join(obstacles, "; "));
}

// A node that is allowed another attempt is eligible again, but still reports its error.
std::string Wish::last_start_error(const GroupSummary& group, const ClusterStatus& now) const {
    if (request_.stay) return {};
    const std::optional<NodeId> to = destination(group, node_);
    for (const auto& [node, error] : group.nodes_with(ConditionKind::kFailedBefore))
        if ((to ? node == *to : node != node_) && obstacle(group, node, now).empty())
            return fmt::format("the request did not succeed, and {}. At the last attempt on {}, {}",
                               where_it_is(group, now), now.nodes.at(rank(node)).name, error);
    return {};
}

std::string Wish::failed_order(const GroupSummary& group, const ClusterStatus& now) const {
    const bool stops = request_.kind == ipc::RequestKind::kStop;
    if (group.is_stopped != stops)
        return fmt::format("someone has {} {} in the meantime", stops ? "started" : "stopped",
                           group.shown());
    if (request_.kind == ipc::RequestKind::kRestart && group.state == GroupState::kRunning &&
        group.owner != groups_.at(group.name).owner)
        return "the group did not start again on its node; " + state_and_reason(group, now);
    if (stops || !group.has(ConditionKind::kStartFailed) ||
        group.nodes_with(ConditionKind::kStartFailed).size() < group.by_node.size())
        return {};
    const Problem down = why_down(now, group);
    return down.text + "\n  " + down.remedy;
}

std::string Wish::failed(const ClusterStatus& now) const {
    if (std::string gone = removed(now); !gone.empty()) return gone;
    if (std::string doubt = who_may_miss(request_, now); !doubt.empty()) return doubt;
    for (const GroupSummary& g : now.groups) {
        if (!is_open(g, node_) || awaits_drain(g)) continue;
        if (request_.kind == ipc::RequestKind::kCleanup &&
            state_here(g, node_) == GroupState::kFailed)
            return fmt::format(
                "the group {} is still blocked on {}: {}. Fix the cause, then run 'hactl cleanup' "
                "again",
                g.shown(), now.nodes.at(rank(node_)).name, g.reason);
        if (!moves_groups(request_.kind) && !runs_or_stops(request_.kind)) continue;
        for (const auto& [node, state] : g.by_node)
            if (state == GroupState::kFailed)
                return fmt::format("{0} could not stop {1}: {2}. Fix the cause, then run {3}",
                                   now.nodes.at(rank(node)).name, g.shown(), g.reason,
                                   command_for(now, node, "cleanup"));
        if (runs_or_stops(request_.kind)) return failed_order(g, now);
        if (std::string why = failed_start(g, now); !why.empty()) return why;
        if (g.maintenance && is_at_rest(g))
            return fmt::format(
                "{}. The group cannot be moved while it is in maintenance: run 'hactl maintenance "
                "off' first",
                where_it_is(g, now));
        if (!is_cancelled(g, now)) continue;
        if (std::string error = last_start_error(g, now); !error.empty()) return error;
        return fmt::format("the request was cancelled, and {}. {}", where_it_is(g, now),
                           why_cancelled(g, now));
    }
    return {};
}

std::vector<std::string> Wish::missing(const ClusterStatus& now) const {
    std::vector<std::string> missing;
    const std::string& self = now.nodes.at(rank(node_)).name;
    const bool is_on_standby = now.nodes.at(rank(node_)).standby;
    if (request_.kind == ipc::RequestKind::kActive && is_on_standby)
        missing.push_back(self + " is still on standby");
    if (request_.stay && !is_on_standby) missing.push_back(self + " is not on standby yet");
    if (request_.persist && !now.nodes.at(rank(node_)).standby_persists)
        missing.push_back("the standby of " + self + " does not persist yet");
    const bool is_for_all =
        request_.kind == ipc::RequestKind::kStop || request_.kind == ipc::RequestKind::kStart;
    for (const NodeSummary& node : now.nodes)
        if (node.in_view && node.has_unsaved_orders &&
            (is_for_all || (request_.persist && node.name == self)))
            missing.push_back(node.name + " has not saved the order to its disk yet");
    if (request_.kind == ipc::RequestKind::kFence && request_.target) {
        const NodeSummary& node = now.nodes.at(rank(*request_.target));
        if (node.status != NodeStatus::kDead)
            missing.push_back(
                fmt::format("{} has not been declared dead yet (its status is '{}'). Check the log "
                            "for the result of the fencing",
                            node.name, to_string(node.status)));
    }
    if (std::string gone = removed(now); !gone.empty()) missing.push_back(std::move(gone));
    if (std::string doubt = who_may_miss(request_, now); !doubt.empty())
        missing.push_back(std::move(doubt));
    std::size_t still_known = 0;
    for (const GroupSummary& g : now.groups) {
        still_known += groups_.count(g.name);
        if (!is_open(g, node_)) continue;
        missing.push_back(state_and_reason(g, now));
    }
    if (request_.kind == ipc::RequestKind::kStandby &&
        (node_ == now.self ? now.is_removing : now.nodes.at(rank(node_)).is_removing) &&
        (request_.scope == ipc::Scope::kAll || still_known < groups_.size()))
        missing.push_back(self +
                          " has not yet stopped the resources that were removed from haresources");
    return missing;
}

}  // namespace hb::control
