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
inline constexpr std::string_view kSlowDevice = "both off: slow device and all links cut";
inline constexpr std::string_view kBrokenByFault = "connections: a fault or a stop";
inline constexpr std::string_view kMovedAgain = "connections: the group moved again";
inline constexpr std::string_view kNodeCameOrWent = "connections: another node joined or left";
inline constexpr std::string_view kDrainStands = "long drain: frozen or killed suite";
inline constexpr std::string_view kTakenBack = "commits: taken back by a restore";
inline constexpr std::string_view kSilentStart = "no answer: start on a hanging disk";

// These are limits of the judges, which cannot tell what would have been right.
inline constexpr std::string_view kOtherFault = "late: another fault in the round";
inline constexpr std::string_view kOvertaken = "exit code: overtaken by a fault or a command";
inline constexpr std::string_view kReadLate = "two runs: the lab read the address late";
inline constexpr std::string_view kLostNeighbours = "witness aside: lost carrier";

}  // namespace hb::chaos::limit
