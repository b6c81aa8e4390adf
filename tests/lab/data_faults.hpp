// The faults of a campaign against a replicated PostgreSQL. Each begins with a whole database,
// strikes at a random instant, and checks that writes go on or wait as docs/replication.md says.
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
};
[[nodiscard]] const std::vector<DataFault>& data_faults();

}  // namespace hb::lab
