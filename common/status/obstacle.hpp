// The obstacles of common/model/obstacle.hpp, as far as a status shows them. Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"

namespace hb {

// What keeps the node from taking the group over. Having given it away does not last.
[[nodiscard]] Obstacles obstacles(const ClusterStatus& status, const GroupSummary& group,
                                  NodeId node);

// What the node has said about it; may be empty.
[[nodiscard]] std::string detail_of(Obstacle obstacle, const GroupSummary& group, NodeId node);

}  // namespace hb
