// Histories that once went wrong, as scripts. The number of a seed would not do, because it plays
// another history as soon as a profile changes. `ha-sim --profile NAME` plays one of them.
#pragma once

#include <span>

#include "tests/sim/scenario.hpp"

namespace hb::sim {

struct NamedProfile {
    const char* name;
    Profile (*profile)();
};

[[nodiscard]] std::span<const NamedProfile> regressions();

}  // namespace hb::sim
