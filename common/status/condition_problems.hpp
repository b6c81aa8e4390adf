// The problems that follow from a single condition, without any reasoning. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_condition_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

}  // namespace hb
