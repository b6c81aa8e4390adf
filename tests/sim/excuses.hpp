// The causes for which a checker lets a broken property pass. Unlike a limit (limits.hpp), an
// excuse does not end the history. ha-sim counts both, and docs/internals/simulator.md explains
// them.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

namespace hb::sim {

enum class Excuse : std::uint8_t {
    kRestoredData,
    kForceBehindCut,
    kNoArbiter,
    kPausedNode,
    kKeptInMaintenance,
    kSlowRelease,
    kDisturbedThaw,
    kDisturbedHandover,
    kOldFiles,
    kForgottenStop,
    kUnwarnedLostNode,
    kUnnoticedDeath,
    kUnknownReach,
    kNoFitNode,
    kDisturbedRest,
    kHiddenFault,
    kSlowDevice,
};

// In the order of the enumerators.
inline constexpr auto kExcuseNames = std::to_array<std::string_view>(
    {"restored-data", "force-behind-cut", "no-arbiter", "paused-node", "kept-in-maintenance",
     "slow-release", "disturbed-thaw", "disturbed-handover", "old-files", "forgotten-stop",
     "unwarned-lost-node", "unnoticed-death", "unknown-reach", "no-fit-node", "disturbed-rest",
     "hidden-fault", "slow-device"});
static_assert(kExcuseNames.size() == static_cast<std::size_t>(Excuse::kSlowDevice) + 1);

using Excuses = std::bitset<kExcuseNames.size()>;

[[nodiscard]] constexpr std::optional<Excuse> excuse_if(bool has_cause, Excuse excuse) {
    return has_cause ? std::optional(excuse) : std::nullopt;
}

}  // namespace hb::sim
