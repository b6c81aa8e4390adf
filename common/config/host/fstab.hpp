// The lines of /etc/fstab by which a boot would mount a file system of a group. A standby would
// then write to the disk beside its owner, and no fencing would prevent that.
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
        kNoauto,    // the line surely names the group's disk, and that option is enough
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

// Adds the option and a comment to that line, and keeps every other byte.
[[nodiscard]] std::string with_noauto(std::string_view fstab, unsigned line);

}  // namespace hb::config
