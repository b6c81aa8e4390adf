// The two forms of a service, for the stories that must hold in both.
#pragma once

#include <cstdint>

namespace hb::lab {

enum class ServiceForm : std::uint8_t { kMoves, kOnAllHosts };

// The nodes have no systemd. These commands put their shell where it would put the unit
// web.service, and the check of such a unit does not ask systemd while the port answers.
inline constexpr const char* kEnterWebUnit =
    "unit=/sys/fs/cgroup/system.slice/web.service; mkdir -p $unit; echo $$ >$unit/cgroup.procs; ";
inline constexpr const char* kCheckOfWebUnit =
    "health web interval=1s timeout=2s fall=4 service web.service 127.0.0.1:80";

}  // namespace hb::lab
