// Draining as values: after a planned move, open TCP connections finish on the old host
// (docs/internals/protocol.md, K4 to K6).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb {

inline constexpr Duration kLongestDrain = 10min;
inline constexpr Duration kLongestMoveDrain = 1h;

// The old host keeps the addresses on an interface of this name, with a number behind it.
inline constexpr std::string_view kDrainInterface = "ha-drain";

// What a node says about its part in the drain of one group.
struct DrainReport {
    // The numbers travel between nodes, so a new step goes to the end.
    enum class Step : std::uint8_t {
        kUnknown,  // a later version knows it
        kAsks,     // the old host still serves, and asks `peer` to forward
        kDrains,   // the old host has only its open connections
        kForwards,
        kRefuses,
    };

    Step step = Step::kUnknown;
    NodeId peer{};
    MacAddress mac;        // of this node, on the network of the group
    std::string why = {};  // it refuses, for people
    Duration longest{};    // it forwards for so long after an admin's move; zero: only for `drain`
    HB_FIELDS(DrainReport, HB_F(step, OrUnknown{}), HB_F(peer), HB_F(mac), HB_F(why, Shared{}),
              HB_F(longest))
};
HB_VALUES(DrainReport::Step, kUnknown, kRefuses)

// Each side of a drain is one process of hb-drain.
enum class DrainSide : std::uint8_t { kOldHost, kNewHost };

// The first byte of each message from hb-drain to hb-resource. A failure has its reason behind it.
// kOpen has the number of the old host's connections behind it, which is at most kMostCounted.
enum class DrainWord : char { kReady = 'r', kFinished = 'e', kFailed = 'f', kOpen = 'o' };
inline constexpr std::size_t kMostCounted = 100;

// The same for hb-graceful (K7). kPossible has the servers' stop timeout behind it, in nanoseconds.
// hb-graceful then waits for any message, before it reloads them.
enum class ReloadWord : char { kPossible = 'p', kDone = 'd', kFailed = 'f' };
// All processes of hb-graceful get the same file here, and lock it while they reload a server.
inline constexpr int kReloadLockFd = 5;
inline constexpr Duration kReloadTime = 10s;

}  // namespace hb
