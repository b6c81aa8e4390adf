// The reading of the diary in which slow_shim.cpp notes a node's slow recoveries and checkpoints.
// Pure.
//
// Slow work spends nearly all its time in pauses. So it was killed if its last pause has no end, or
// if its process gave up right after that pause.
#pragma once

#include <string>
#include <vector>

#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

// `began` is the uptime at which the history began. No work may be slow any more.
[[nodiscard]] std::vector<Work> read_work_diary(const std::string& diary, unsigned node,
                                                Time began);

}  // namespace hb::chaos
