// The findings on one group: whether it is served once, is watched, and would survive the failure
// of its owner. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_group_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

// A group without an able spare always has a problem. This adds one if `out` has none on the
// group or its spares that explains it.
void add_spare_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

}  // namespace hb
