// Changes of the configuration with a restart of all nodes (docs/internals/protocol.md, section
// 15).
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

// The nodes go to another port, and sometimes lose a group, while faults strike.
[[nodiscard]] Profile changes();

}  // namespace hb::sim::profiles
