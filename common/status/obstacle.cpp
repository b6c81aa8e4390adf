#include "common/status/obstacle.hpp"

#include <algorithm>

#include "common/base/words.hpp"

namespace hb {

Obstacle obstacle(const ClusterStatus& status, const GroupSummary& group, NodeId node) {
    const NodeSummary& there = status.nodes.at(rank(node));
    if (there.status != NodeStatus::kActive || !there.in_view) return Obstacle::kAway;
    if (there.leaving) return Obstacle::kLeaving;
    if (there.standby) return Obstacle::kStandby;
    if (there.isolated) return Obstacle::kIsolated;
    if (there.no_ping_answers) return Obstacle::kNoPing;
    if (group.cannot_run.contains(node) || group.failed_before.contains(node))
        return Obstacle::kStartFailed;
    if (group.ill.contains(node)) return Obstacle::kIll;
    if (std::ranges::count(group.no_session, node) > 0) return Obstacle::kNoSession;
    if (group.cut_off.contains(node)) return Obstacle::kNoCarrier;
    if (group.no_data.contains(node)) return Obstacle::kNoData;
    if (std::ranges::count(group.unchecked, node) > 0) return Obstacle::kUnchecked;
    const auto state = group.by_node.find(node);
    const bool is_ready = state != group.by_node.end() && state->second == GroupState::kStopped;
    return is_ready ? Obstacle::kNone : Obstacle::kNotReported;
}

const char* to_string(Obstacle obstacle) {
    using enum Obstacle;
    return word_of(obstacle, {{kNone, "can take it over"},
                              {kAway, "is not available"},
                              {kStandby, "is on standby"},
                              {kLeaving, "is leaving"},
                              {kIsolated, "is isolated"},
                              {kNoPing, "cannot reach any ping node"},
                              {kStartFailed, "could not start the group"},
                              {kIll, "has a failing health check"},
                              {kNoCarrier, "has no carrier on the group's network interface"},
                              {kNoSession, "has no BGP session"},
                              {kNoData, "has no up-to-date copy of the data"},
                              {kUnchecked, "has no health check result yet"},
                              {kNotReported, "has not reported that it is ready"}});
}

}  // namespace hb
