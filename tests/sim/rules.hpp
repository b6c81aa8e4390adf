// Every rule of docs/internals/protocol.md that can be dropped, and under which faults its absence
// shows. `ha-sim --drop NAME`; a standing test finds each within a bounded number of seeds.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/scenario.hpp"

namespace hb::sim {

struct Rule {
    std::string name;     // begins with the rule
    std::string without;  // what happens then
    std::string shows;    // the property that is violated without it (others may be, too)
    std::function<void(ClusterConfig&)> drop;
    Profile (*profile)();
    std::uint64_t from = 1;  // a seed that showed it: there the search begins
};

[[nodiscard]] const std::vector<Rule>& rules();
[[nodiscard]] const Rule* find_rule(std::string_view name);

}  // namespace hb::sim
