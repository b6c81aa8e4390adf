// Plans and histories as text for people, one line for each thing that happens. Pure.
#pragma once

#include <string>

#include "tests/ha-lab/chaos/judges.hpp"
#include "tests/ha-lab/chaos/plan.hpp"

namespace hb::chaos {

// The times count from the beginning of each round.
[[nodiscard]] std::string tell_plan(const Plan& plan);

// What was done, what the cluster did (indented), and the violations, in the order of time.
[[nodiscard]] std::string tell_history(const Record& record, const Violations& violations);

}  // namespace hb::chaos
