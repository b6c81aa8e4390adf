#include "common/status/obstacle.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace hb {
namespace {

constexpr std::array kObstacleTexts = {
    std::pair(Obstacle::kNoData, &GroupSummary::no_data),
    std::pair(Obstacle::kStartFailed, &GroupSummary::cannot_run),
    std::pair(Obstacle::kFailedBefore, &GroupSummary::failed_before),
    std::pair(Obstacle::kIll, &GroupSummary::ill)};

}  // namespace

Obstacles obstacles(const ClusterStatus& status, const GroupSummary& group, NodeId node) {
    using enum Obstacle;
    const NodeSummary& there = status.nodes.at(rank(node));
    const bool lacks_session = std::ranges::count(group.no_session, node) > 0;
    const auto state = group.by_node.find(node);
    Obstacles all = Obstacles(kAway, there.status != NodeStatus::kActive || !there.in_view) |
                    Obstacles(kLeaving, there.leaving) | Obstacles(kStandby, there.standby) |
                    Obstacles(kIsolated, there.isolated) |
                    Obstacles(kNoPing, there.no_ping_answers) |
                    Obstacles(kNoSession, lacks_session) |
                    Obstacles(kNoCarrier, !lacks_session && group.cut_off.contains(node)) |
                    Obstacles(kUnchecked, std::ranges::count(group.unchecked, node) > 0) |
                    Obstacles(kNotReported, state == group.by_node.end() ||
                                                state->second != GroupState::kStopped);
    for (const auto& [kind, texts] : kObstacleTexts)
        all |= Obstacles(kind, (group.*texts).contains(node));
    for (const ObstacleOn& other : group.obstacles)
        all |= Obstacles(other.kind, other.node == node);
    return all.without(kGivesAway);
}

std::string detail_of(Obstacle obstacle, const GroupSummary& group, NodeId node) {
    for (const auto& [kind, texts] : kObstacleTexts)
        if (kind == obstacle && (group.*texts).contains(node)) return (group.*texts).at(node);
    for (const ObstacleOn& other : group.obstacles)
        if (other.kind == obstacle && other.node == node) return other.detail;
    return {};
}

}  // namespace hb
