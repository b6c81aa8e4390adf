// The findings on routed addresses: what each routing daemon announces, beside where each group
// runs. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_route_problems(const ClusterStatus& status, Problems& out);

}  // namespace hb
