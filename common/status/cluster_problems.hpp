// The search for problems: those of the cluster as a whole, and the order of all the others. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

// Also those that are still steps of a change. Outages first; else in the order of the status.
[[nodiscard]] Problems all_findings(const ClusterStatus& status);

}  // namespace hb
