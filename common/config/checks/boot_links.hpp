// What starts a service of a group at boot. Nothing should, or a node that boots would run the
// service beside its owner.
//
// Only systemd knows which units a boot pulls in. The caller runs systemctl, because a daemon must
// not wait for it, and passes its output as `answer`. Without an answer, only the targets at which
// a boot begins are looked at.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"

namespace hb::config {

using UnitNames = std::set<std::string>;

struct ShownUnit {
    std::string id;
    UnitNames names;
    UnitNames pulls_in;
    UnitNames pulled_in_by;
    UnitNames triggered_by;
    UnitNames stops_with;
    std::set<std::string> files;
    bool is_active = false;
};
// Reads the output of `systemctl show`.
[[nodiscard]] std::vector<ShownUnit> shown_units(std::string_view answer);
// systemd remembers a link that the suite has removed, until it reloads its files.
[[nodiscard]] bool still_pulls_in(const ShownUnit& wanter, const std::string& unit,
                                  const AgentDirectories& directories);
// The resource's unit, also behind an init script. There is none unless systemd runs.
[[nodiscard]] std::optional<UnitFile> unit_behind(const Resource& resource,
                                                  const AgentDirectories& directories);

// The links that `systemctl enable` has made for the unit, whether or not a boot follows them.
[[nodiscard]] std::vector<std::string> enabling_links(const UnitFile& unit,
                                                      const AgentDirectories& directories);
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
