// The `health` lines beside haresources: groups that do not exist, and checks that can never fail
// or never pass. Pure.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

void check_health_lines(const Settings& settings, Diagnostics& diagnostics);

// The resource of haresources that a check on all nodes evidently asks, although it runs on one
// node only. Empty: there is none.
[[nodiscard]] std::string managed_resource_of(const Settings& settings, const HealthCheck& check);

}  // namespace hb::config
