// Which processes a simulated node runs.
#pragma once

#include <cstddef>

#include "common/model/program.hpp"
#include "daemons/hb-master/core/topology.hpp"

namespace hb::sim {

using Kind = ipc::Program;
// Those on which the groups of a node rest.
inline constexpr Kind kKinds[] = {Kind::kComm, Kind::kMembership, Kind::kResource};
inline constexpr std::size_t kKindCount = 3;
// All that a node may run, in the order of their start.
inline constexpr auto& kAllKinds = master::kStartOrder;
[[nodiscard]] constexpr std::size_t index(Kind k) {
    return static_cast<std::size_t>(k) - static_cast<std::size_t>(Kind::kComm);
}

}  // namespace hb::sim
