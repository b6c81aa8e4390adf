// The recorded share of the histories that have met each limit and each excuse, for the runs that
// tools/check plays. docs/internals/simulator.md says how to record them anew.
#pragma once

#include "tools/ha-lab/lab/ceiling.hpp"

namespace hb::sim {

// The name is the options of ha-sim that choose the run.
inline const std::vector<lab::Shares> kRecordedShares = {};

}  // namespace hb::sim
