// The findings on the files of a group (docs/guide/files.md). Pure.
#pragma once

#include <string>
#include <vector>

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_files_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

// One sentence for each path of a `files` line that no node has. It is no problem of the cluster,
// because such a path may be meant for later.
[[nodiscard]] std::vector<std::string> paths_that_no_node_has(const ClusterStatus& status);

}  // namespace hb
