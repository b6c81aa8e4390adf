// The findings on one node and on its links: whether it is there, and would take groups over. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_node_problems(const ClusterStatus& status, NodeId node, Problems& out);

}  // namespace hb
