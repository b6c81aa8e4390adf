// Finds the node that would be promoted beside a restore of the data. Pure.
#pragma once

#include <optional>

#include "common/model/cluster_status.hpp"

namespace hb::hactl {

// Maintenance lets a start go on that has begun, although that node is not the primary yet.
[[nodiscard]] inline std::optional<NodeId> rival_of_restore(const ClusterStatus& status,
                                                            const GroupName& name) {
    for (const GroupSummary& group : status.groups)
        for (const auto& [node, state] : group.by_node)
            if (group.name == name && node != status.self && state == GroupState::kStarting)
                return node;
    return std::nullopt;
}

}  // namespace hb::hactl
