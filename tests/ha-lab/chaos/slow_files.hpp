// The files and words by which the lab and slow_shim.cpp understand each other.
#pragma once

namespace hb::chaos {

inline constexpr const char* kRecoveryWork = "recovery";
inline constexpr const char* kCheckpointWork = "checkpoint";
// Such work is slow while the file whose path is this and its name is not empty.
inline constexpr const char* kSlowConditions = "/var/lib/chaos/slow-";
inline constexpr long kMillisecondsOfPage = 80;

// A line has the milliseconds of the uptime, the process, the work, and one of these words.
inline constexpr const char* kWorkDiary = "/var/lib/chaos/work.diary";
inline constexpr const char* kWorkPauses = "pauses";
inline constexpr const char* kWorkGoesOn = "goes-on";
inline constexpr const char* kWorkQuits = "quits";  // the process exits, and not with 0

}  // namespace hb::chaos
