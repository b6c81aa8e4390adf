// What the files of systemd's mount units mount. A line of fstab has such a file too.
//
// systemctl cannot tell this. While a unit is mounted, it shows the kernel's view, in which a bind
// mount has the disk below it as its source. The owner and the standby would then disagree.
#pragma once

#include <string>
#include <vector>

#include "common/config/host/find_agent.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {

struct MountUnit {
    std::string path;  // of its file
    Mount mount;
    bool is_from_fstab = false;
};
// A unit without a file mounts nothing. Drop-ins count.
[[nodiscard]] MountUnit read_mount_unit(const std::string& name,
                                        const AgentDirectories& directories);
[[nodiscard]] std::vector<MountUnit> all_mount_units(const AgentDirectories& directories);

// Gives each mount unit of a group its device, if that is a shared disk.
void read_mount_units(Settings& settings, const AgentDirectories& directories);
// Whether a `local_data` line names this very mount point.
[[nodiscard]] bool has_own_disks(const Settings& settings, const std::string& directory);

// The fields of a mount unit or of a line of fstab. A link to a block device becomes that device,
// and a bind mount has none.
[[nodiscard]] Mount mount_from(std::string source, std::string_view directory, std::string type,
                               std::string_view options);
// Whether both name one block device, by whatever names. Only one host may mount it.
[[nodiscard]] bool is_same_disk(const Mount& one, const Mount& other);

}  // namespace hb::config
