// The sections of the status page about the past: the bar of seven days, and the incidents. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "daemons/reporters/hb-web/incidents.hpp"

namespace hb::web {

[[nodiscard]] std::string history_sections(const ClusterStatus& status, const Incidents& incidents,
                                           std::int64_t now_ms);

}  // namespace hb::web
