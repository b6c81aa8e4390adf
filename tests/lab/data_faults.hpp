// The stories of a replicated PostgreSQL that `ha-lab chaos` cannot tell: the table of
// docs/reference/promises.md, which says who goes on and who waits, and faults inside the driver's
// work. Each begins with a whole database.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tests/lab/fault_play.hpp"

namespace hb::lab {

struct DataFault {
    std::string name;
    void (*play)(FaultPlay&);
    std::set<Arbiter> arbiters;  // with which it is played
    unsigned variants = 1;       // the product of the choices that it picks from
};
[[nodiscard]] const std::vector<DataFault>& data_faults();

}  // namespace hb::lab
