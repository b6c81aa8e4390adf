// The verdict on a ClusterStatus, with which `hactl status` begins. Pure.
//
// "All well" means that every group is served, and that the failure of any one node would be
// survived, as far as fresh evidence shows. Each of these conditions is checked for each group, and
// missing evidence is a problem. The other findings explain why one does not hold.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

// Also those that are still steps of a change.
[[nodiscard]] Problems all_findings(const ClusterStatus& status);

// Without steps of a change. Outages first; else in the order of the status.
[[nodiscard]] Problems find_problems(const ClusterStatus& status);

// Sentences on the steps of changes that are under way.
[[nodiscard]] std::vector<std::string> in_progress(const ClusterStatus& status);

// "All well: 2 nodes, 3 groups.", "In progress: web is starting on node2.", "2 problems:"
[[nodiscard]] std::string verdict(const ClusterStatus& status, const Problems& problems);

}  // namespace hb
