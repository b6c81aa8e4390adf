// The recorded share of the rounds that have met each limit, for each workload.
// docs/internals/chaos.md says how to record them anew.
#pragma once

#include "tools/ha-lab/chaos/limits.hpp"
#include "tools/ha-lab/lab/ceiling.hpp"

namespace hb::chaos {

inline const std::vector<lab::Shares> kRecordedShares = {
    {"services", 1, {}},
    {"postgresql", 1, {}},
    {"shared-disk", 1, {}},
    {"on-both", 1, {}},
};

}  // namespace hb::chaos
