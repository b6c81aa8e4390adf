// The recorded share of the rounds that have met each limit, for each workload.
// docs/internals/chaos.md says how to record them anew.
#pragma once

#include "tests/ha-lab/chaos/limits.hpp"
#include "tests/ha-lab/lab/ceiling.hpp"

namespace hb::chaos {

inline const std::vector<lab::Shares> kRecordedShares = {
    {"services",
     87,
     {{limit::kOtherFault, 4},
      {limit::kNoArbiter, 1},
      {limit::kFrozenOwner, 5},
      {limit::kStrayCopy, 3}}},
    {"postgresql",
     103,
     {{limit::kLastCopy, 2},
      {limit::kTakenBack, 1},
      {limit::kOtherFault, 10},
      {limit::kNoArbiter, 4},
      {limit::kFrozenOwner, 6},
      {limit::kPairWaits, 1}}},
    {"shared-disk", 57, {{limit::kHiddenLie, 1}, {limit::kPausedWatchdog, 1}}},
    {"on-both",
     55,
     {{limit::kBrokenByFault, 24},
      {limit::kDrainStands, 1},
      {limit::kNoArbiter, 2},
      {limit::kFrozenOwner, 2},
      {limit::kStrayCopy, 2}}},
};

}  // namespace hb::chaos
