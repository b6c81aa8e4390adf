// The problems of a database's servers that have nothing to do with replication: what would spoil a
// takeover, and what waits for a restart. Pure.
#pragma once

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_server_problems(const ClusterStatus& status, const DataSummary& data, Problems& out);

}  // namespace hb
