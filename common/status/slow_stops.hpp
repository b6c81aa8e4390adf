// Compares the stop times that the nodes report with the time that the configuration allows (L12).
#pragma once

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

// Fills `slow_stop` of each group. A slow stop that is no problem becomes a remark on its group.
void note_slow_stops(ClusterStatus& status, const StatusView& view,
                     const config::Settings& settings);

void add_slow_stop_problems(const ClusterStatus& status, Problems& out);

}  // namespace hb
