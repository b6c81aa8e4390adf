// The sentence and the advice for each kind of HostTrouble. Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"
#include "common/model/host_trouble.hpp"
#include "common/status/problem.hpp"

namespace hb {

// The problem is about `node`, the name of the host that has the trouble.
[[nodiscard]] Problem problem_of(const HostTrouble& trouble, const std::string& node);
[[nodiscard]] Problem open_change_on(const ClusterStatus& status, const std::string& node);

}  // namespace hb
