// Histories that are written down step by step, because each shows a known fault of a release. They
// do not change when the planner or the table of kinds does. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "tests/ha-lab/chaos/plan.hpp"

namespace hb::chaos {

struct Script {
    std::string_view name;
    std::string_view release;  // its commit
    std::string_view judge;    // the violation that the release has to show
    Plan plan;
};

[[nodiscard]] const std::vector<Script>& scripts();

}  // namespace hb::chaos
