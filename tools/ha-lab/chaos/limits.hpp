// The cases in which the manual promises nothing, by the names under which a campaign counts them.
// docs/internals/chaos.md says where the manual states each one, and how it is recognized.
#pragma once

#include <string_view>

namespace hb::chaos::limit {

inline constexpr std::string_view kStrayCopy = "two runs: started by another program";
inline constexpr std::string_view kKilledOwner = "two runs: all daemons killed";
inline constexpr std::string_view kFrozenOwner = "two runs: paused or frozen owner";
inline constexpr std::string_view kForgottenMaintenance = "two runs: state lost in maintenance";
inline constexpr std::string_view kNoArbiter = "two runs: cut without witness or quorum";
inline constexpr std::string_view kSlowStop = "two runs: stop slower than handover";
inline constexpr std::string_view kForgottenVote = "two primaries: restored votes";
inline constexpr std::string_view kLastCopy = "commits: last copy erased or given up";
inline constexpr std::string_view kUnsaved = "commits: rewound after a rollback";
inline constexpr std::string_view kPairWaits = "writes wait: pair without a witness";
inline constexpr std::string_view kFullVolume = "writes fail: full volume of the primary";
inline constexpr std::string_view kHiddenLie = "two owners: lie that nothing could reveal";
inline constexpr std::string_view kPausedWatchdog = "two owners: paused guest and watchdog";

}  // namespace hb::chaos::limit
