// The lines of /etc/fstab by which systemd would mount a file system of a group. A standby would
// then write to the disk beside its owner, and no fencing would prevent that. The option noauto is
// no cure, because systemd still mounts such a line for any unit that needs a path below it.
//
// These functions change nothing. They look at the host only to compare two names of a device.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::config {

inline constexpr const char* kFstab = "/etc/fstab";

struct BootMount {
    enum class Cure : std::uint8_t {
        kComment,   // the line has the disk and the mount point of a Filesystem resource
        kNoauto,    // a mount unit of a group is made from the line, so it has to stay
        kByAdmin,   // the disk is in danger, but the suite does not know the right edit
        kOptional,  // several hosts may mount that file system
    };
    Cure cure{};
    unsigned line = 0;
    std::string why;  // "it mounts /srv at boot"
    Position at;      // of the resource
};
// A line appears at most once.
[[nodiscard]] std::vector<BootMount> boot_mounts(const Settings& settings, std::string_view fstab);

// Applies the cure kComment or kNoauto, and keeps every other byte.
[[nodiscard]] std::string with_cure(std::string_view fstab, const BootMount& mount);

[[nodiscard]] bool has_line_for(std::string_view fstab, const std::string& directory);

}  // namespace hb::config
