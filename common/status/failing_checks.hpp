// The names of health checks, and which check keeps a group from being served. Pure. No name
// contains an argument of a program, or anything else that may be a secret.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"

namespace hb {

// The names in the status and the metrics, such as "web user=nagios tcp 127.0.0.1:80". If lines
// would have the same name, the later ones get " #2", " #3" and so on.
[[nodiscard]] std::vector<std::string> names_of_checks(
    const std::vector<config::HealthCheck>& checks);

// Fills GroupSummary::failing_checks.
void note_failing_checks(ClusterStatus& status, const config::Settings& settings);

}  // namespace hb
