// The links by which systemd starts a unit at boot. A unit of a group must have none, or a node
// that boots would run the service beside its owner.
#pragma once

#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/find_agent.hpp"

namespace hb::config {

[[nodiscard]] std::vector<std::string> boot_links(const std::string& unit,
                                                  const AgentDirectories& directories);

// Removes the links of all units of groups, and returns what to log. `systemctl disable` would also
// remove aliases and linked unit files, by which haresources may know the unit.
[[nodiscard]] std::vector<Event> remove_boot_links(const Settings& settings,
                                                   const AgentDirectories& directories);

}  // namespace hb::config
