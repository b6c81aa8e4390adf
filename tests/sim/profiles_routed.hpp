// Profiles with routed addresses. With BGP, their clusters have a witness or a quorum, as the
// manual asks. With a provider, half of the pairs have none.
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile draining();
[[nodiscard]] Profile routed();
[[nodiscard]] Profile routed_and_power_failures();
[[nodiscard]] Profile routed_and_one_way_cuts();
[[nodiscard]] Profile routed_and_lost_sessions();
[[nodiscard]] Profile provider();
[[nodiscard]] Profile provider_and_split_brains();
[[nodiscard]] Profile provider_that_is_not_asked();

}  // namespace hb::sim::profiles
