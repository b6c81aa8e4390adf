// The plan of a history: rounds of steps that overlap and repeat. Each round begins with a cluster
// at rest, and repairs all that it breaks.
//
// A plan is a pure function of profile, seed and theme. More rounds leave the first ones as they
// are.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/kinds.hpp"

namespace hb::chaos {

// What a round is built around.
enum class Theme {
    kAny,       // each round draws one
    kPlain,     // steps at random
    kCut,       // a cut of any length, and a second fault right after its repair
    kRollback,  // a disk goes back or is missing, most often while the other nodes are away too
    kRescue,    // the admin gives a host up, replaces it, or restores the database, among faults
    kStrain,    // the database is large or full, alone or among faults
    kFencing,   // a node has to be switched off or reset, often while a fence device is faulty
    kPlanned,   // the admin moves groups, and stops or reboots one node; nothing fails
};

struct Plan {
    Profile profile;
    std::uint64_t seed = 0;
    bool auto_failback = true;              // `hactl init` writes `off`
    std::vector<std::vector<Step>> rounds;  // the steps of each in the order of their beginnings
};

[[nodiscard]] Plan make_plan(const Profile& profile, std::uint64_t seed, unsigned rounds,
                             Theme theme = Theme::kAny);

// The same plan after one more round for each of these kinds that suits its profile. In such a
// round nothing keeps the step from taking effect.
[[nodiscard]] Plan beginning_with(Plan plan, const std::vector<std::string>& names);

// The same plan without the steps of these kinds; the others keep their times.
[[nodiscard]] Plan without(Plan plan, const std::vector<std::string>& names);

}  // namespace hb::chaos
