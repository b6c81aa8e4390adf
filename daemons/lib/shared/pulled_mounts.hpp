// The disks that systemd would mount because a unit needs them, whichever node runs their group.
// Only systemd knows those dependencies. The search waits for systemctl, so it is for hactl and for
// a child of hb-master. It changes nothing.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/checks/boot_links.hpp"

namespace hb {

struct PulledMount {
    // True: the group lists the mount, and `unit` is not the group's. False: the reverse.
    bool is_listed = false;
    std::string unit;
    std::string mount;      // "srv-data.mount"
    std::string directory;  // "/srv/data"
    std::string group;      // as people know it
    config::Position at;    // of the group's resource

    [[nodiscard]] std::string text() const;
};

// Returns the output of `systemctl show` for these units, or nothing if systemd does not answer.
using ShowUnits = std::function<std::string(const config::UnitNames&)>;
[[nodiscard]] std::string show_dependencies(const config::UnitNames& units);

// A mount that a group does not list appears once, with the first unit of the group that needs it.
[[nodiscard]] Result<std::vector<PulledMount>> find_pulled_mounts(
    const config::Settings& settings, const config::AgentDirectories& directories,
    const ShowUnits& show = show_dependencies);

// The text of the state file `unlisted-mounts`, by which hb-master tells hb-resource of them.
[[nodiscard]] std::string unlisted_mounts_text(const std::vector<PulledMount>& all);
// The mount units to stop after this unit. The settings may be newer than the text.
[[nodiscard]] std::vector<std::string> mounts_to_release(std::string_view text,
                                                         const std::string& unit,
                                                         const config::Settings& settings);

}  // namespace hb
