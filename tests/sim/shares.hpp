// The recorded share of the histories that have met each limit and each excuse, for the runs that
// tools/check plays. docs/internals/simulator.md says how to record them anew.
#pragma once

#include "tests/ha-lab/lab/ceiling.hpp"

namespace hb::sim {

// The name is the options of ha-sim that choose the run.
inline const std::vector<lab::Shares> kRecordedShares = {
    {"",
     6000,
     {{"lost-host-boots-alone", 15}, {"accepted-data-loss", 25}, {"forced-copy-prevails", 2},
      {"risky-failover", 2},         {"unrevealed-lie", 1},      {"metric-unknown", 3},
      {"restored-data", 98},         {"force-behind-cut", 5},    {"no-arbiter", 235},
      {"paused-node", 126},          {"slow-release", 26},       {"disturbed-thaw", 3},
      {"disturbed-handover", 1},     {"old-files", 3},           {"forgotten-stop", 1},
      {"unwarned-lost-node", 78},    {"unnoticed-death", 7},     {"no-fit-node", 120},
      {"disturbed-rest", 20},        {"hidden-fault", 132}}},
    {"--matrix",
     3000,
     {{"no-arbiter", 119}, {"paused-node", 79}, {"slow-release", 8}, {"hidden-fault", 227}}},
    {"--nodes 5",
     300,
     {{"no-arbiter", 3},
      {"paused-node", 3},
      {"slow-release", 3},
      {"unwarned-lost-node", 1},
      {"hidden-fault", 5}}},
    {"--profile losses",
     1000,
     {{"lost-host-boots-alone", 7},
      {"forced-copy-prevails", 2},
      {"metric-unknown", 3},
      {"restored-data", 53},
      {"force-behind-cut", 7},
      {"no-arbiter", 20},
      {"paused-node", 12},
      {"slow-release", 4},
      {"unwarned-lost-node", 9},
      {"no-fit-node", 37},
      {"disturbed-rest", 11},
      {"hidden-fault", 29}}},
    {"--profile changes", 600, {{"no-arbiter", 6}, {"hidden-fault", 34}}},
    {"--profile many-groups",
     100,
     {{"no-arbiter", 17}, {"paused-node", 13}, {"unnoticed-death", 1}, {"hidden-fault", 10}}},
};

}  // namespace hb::sim
