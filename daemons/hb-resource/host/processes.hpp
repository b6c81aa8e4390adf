// The processes of a service, by the path of its control group. Only /proc and /sys are read, so
// none of this waits for a disk. A control group that is not there has no processes.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace hb::resource {

// Returns the empty text if systemd has no control group for the unit. systemd itself is not asked,
// because it may hang with the disk.
[[nodiscard]] std::string cgroup_of_unit(const std::string& unit);

// Of the control group and those below it.
[[nodiscard]] std::set<std::uint64_t> cgroup_ids(const std::string& path);

// Whether the service ends with these processes. That is not so if there are none, or if one of
// them only controls a container.
[[nodiscard]] bool holds_whole_service(const std::string& path);

// Returns a mark for each thread in one of these states, which are the letters of ps(1). A thread
// gets another mark whenever it has run.
[[nodiscard]] std::set<std::string> waiting_threads(const std::set<std::string>& paths,
                                                    std::string_view states);

// Returns true if none of them can run again. A process that is stuck in the kernel stays, but
// meets its SIGKILL before its next instruction.
[[nodiscard]] bool kill_for_good(const std::string& path);

}  // namespace hb::resource
