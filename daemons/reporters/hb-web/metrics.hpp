// The status as Prometheus reads it (common/status/metric_table.hpp has the names). Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"
#include "daemons/reporters/hb-web/incidents.hpp"

namespace hb::web {

[[nodiscard]] std::string metrics(const ClusterStatus& status, const Incidents& incidents);
// These change with the time, even if the status does not.
[[nodiscard]] std::string outage_metrics(const ClusterStatus& status, std::int64_t now_ms);

}  // namespace hb::web
