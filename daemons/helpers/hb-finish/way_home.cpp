#include "daemons/helpers/hb-finish/way_home.hpp"

#include <algorithm>

namespace hb::finish {

WayHome way_home(const std::vector<config::GroupPlace>& places, const ClusterStatus& status) {
    WayHome way;
    for (const config::GroupPlace& place : places) {
        const auto group = std::ranges::find(status.groups, place.group, &GroupSummary::name);
        const auto node = std::ranges::find(status.nodes, place.node, &NodeSummary::name);
        if (group == status.groups.end() || node == status.nodes.end()) continue;
        const NodeId home = node_id(static_cast<std::size_t>(node - status.nodes.begin()));
        const std::optional<GroupCourse>& course = group->course;
        const bool is_at_rest = course && !course->move_to &&
                                group->state == GroupState::kRunning &&
                                group->owner == course->destination;
        const bool is_unpinned = !place.is_pinned && group->preferred == home;
        if (is_at_rest && group->owner == home && !(is_unpinned && course->pinned)) continue;
        way.away.push_back(group->shown());
        if (!is_at_rest) continue;
        way.requests.push_back(
            {.kind = is_unpinned ? ipc::RequestKind::kMoveBack : ipc::RequestKind::kMove,
             .scope = ipc::Scope::kGroup,
             .group = place.group,
             .target = is_unpinned ? std::nullopt : std::optional(home)});
    }
    return way;
}

}  // namespace hb::finish
