// The sentence and the advice for each kind of HostTrouble. Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"
#include "common/model/host_trouble.hpp"
#include "common/status/problem.hpp"

namespace hb {

// The problem is about `node`, the name of the host that has the trouble.
[[nodiscard]] Problem problem_of(const HostTrouble& trouble, const std::string& node);
[[nodiscard]] bool is_local_data(const HostTrouble& trouble);
// A place that several nodes report is one problem, because one line of ha.cf covers it on all.
void add_local_data_problems(const ClusterStatus& status, Problems& out);
[[nodiscard]] Problem open_change_on(const ClusterStatus& status, const std::string& node);

}  // namespace hb
