// Profiles with routed addresses. Their clusters have a witness or a quorum, as the manual asks.
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile routed();
[[nodiscard]] Profile routed_and_power_failures();
[[nodiscard]] Profile routed_and_one_way_cuts();
[[nodiscard]] Profile routed_and_lost_sessions();

}  // namespace hb::sim::profiles
