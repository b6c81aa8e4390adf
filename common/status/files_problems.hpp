// The findings on the files of a group (docs/guide/files.md). Pure.
#pragma once

#include "common/base/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_files_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

}  // namespace hb
