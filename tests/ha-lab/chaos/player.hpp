// Plays one plan against the real programs, round by round, and has the record judged after each.
// The first round with a violation is the last one; nothing is played twice.
//
// It needs root, and a process that has no other lab.
#pragma once

#include <string>

#include "tests/ha-lab/chaos/judges.hpp"
#include "tests/ha-lab/chaos/plan.hpp"
#include "tests/ha-lab/chaos/programs.hpp"

namespace hb::chaos {

struct History {
    Record record;
    Violations violations;  // a lab that fails is one, too
    std::string log;        // all that the programs said
    bool is_played = true;  // false: the lab failed, or the cluster did not start
};

[[nodiscard]] History play(const Plan& plan, const Programs& programs);

}  // namespace hb::chaos
