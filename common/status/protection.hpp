// Whether a proof protects each group against two owners, and whether a standby would get it.
#pragma once

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

// Comes after the summary of the witness.
void note_protection(ClusterStatus& status, const StatusView& view,
                     const config::Settings& settings);

// For a group that runs, or is about to.
void add_protection_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out);

}  // namespace hb
