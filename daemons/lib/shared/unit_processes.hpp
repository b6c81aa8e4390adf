// Asks systemd about a unit, and the kernel about its processes. It waits for systemctl, so it is
// for hactl and hb-agent.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace hb {

// A property that systemd has not given reads as empty.
using UnitProperties = std::map<std::string, std::string>;
// `names` has commas between them. The values of a property with several lines are joined.
[[nodiscard]] UnitProperties properties_of_unit(const std::string& unit, const std::string& names);

// Their directories in /proc, also of those in control groups below this one.
[[nodiscard]] std::vector<std::filesystem::path> processes_in_cgroup(const std::string& cgroup);
// Those that have the same mounts as the process with this number, as in one container.
[[nodiscard]] std::vector<std::filesystem::path> processes_beside(const std::string& number);

}  // namespace hb
