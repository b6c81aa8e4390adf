// What starts a service of a group at boot. Nothing should, or a node that boots would run the
// service beside its owner.
//
// Only systemd knows which units a boot pulls in. The caller runs systemctl, because a daemon must
// not wait for it, and passes its output as `answer`. Without an answer, only the targets at which
// a boot begins are looked at.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"

namespace hb::config {

// The links that `systemctl enable` has made for the unit, whether or not a boot follows them.
[[nodiscard]] std::vector<std::string> enabling_links(const UnitFile& unit,
                                                      const AgentDirectories& directories);
// Includes the units behind init scripts. There are none unless systemd runs.
[[nodiscard]] std::vector<UnitFile> units_of_groups(const Settings& settings,
                                                    const AgentDirectories& directories);
// The command whose output is the answer.
[[nodiscard]] std::vector<std::string> boot_question();

struct BootStart {
    GroupName group;
    Position at;
    std::string service;             // a unit, or the path of an init script
    std::vector<std::string> links;  // that the suite takes away; none: the admin has to act
    std::string warning;
};
[[nodiscard]] std::vector<BootStart> boot_starts(const Settings& settings,
                                                 const AgentDirectories& directories,
                                                 std::string_view answer = {});

// Warns of a socket, timer or path unit that could start a unit of a group on a standby, and of a
// timer in a group. The suite changes neither, because other programs may rely on them.
void check_triggers(const Settings& settings, const AgentDirectories& directories,
                    std::string_view answer, Diagnostics& to);

// Returns what to log. `systemctl disable` would also remove aliases and linked unit files, by
// which haresources may know the unit, and links that have nothing to do with a boot.
[[nodiscard]] std::vector<Event> remove_boot_links(const std::vector<BootStart>& starts);

}  // namespace hb::config
