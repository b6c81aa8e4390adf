// An Obstacle keeps a node from taking a group over, as far as a status shows it. Pure.
#pragma once

#include <cstdint>

#include "common/base/cluster_status.hpp"

namespace hb {

enum class Obstacle : std::uint8_t {
    kNone,
    kAway,
    kStandby,
    kLeaving,
    kIsolated,
    kNoPing,
    kStartFailed,
    kIll,
    kNoCarrier,
    kNoSession,
    kNoData,
    kUnchecked,
    kNotReported,
};
HB_VALUES(Obstacle, kNone, kNotReported)

[[nodiscard]] Obstacle obstacle(const ClusterStatus& status, const GroupSummary& group,
                                NodeId node);

// The words that follow the name of the node: "is on standby".
[[nodiscard]] const char* to_string(Obstacle obstacle);

}  // namespace hb
