// The disks that a line of haresources names. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::config {

// A disk that all nodes may see, and that two writers would destroy.
struct SharedDisk {
    std::string name;  // as written, but "LABEL=data" for -Ldata
    std::string path;  // of its block device; empty: that is not known
    // An earlier resource of the group may provide it, as a volume group does.
    bool needs_group = false;
    Position position;

    // udev links a label only once it has seen it, and mount(8) finds the disk without the link.
    [[nodiscard]] bool may_lack_path() const { return needs_group || path != name; }
};
// A group with replicated data has none, because the rules for its copies ask for their own proofs.
// DRBD that no built-in driver runs has no such rules, so it counts as a shared disk.
[[nodiscard]] std::vector<SharedDisk> shared_disks(const Group& group);

// G19. Why the files rule out a reservation for a group with shared disks; empty: they do not.
[[nodiscard]] std::string why_not_reserved(const Settings& settings, const Group& group);

// For a disk without a proof. The status, `hactl check`, `init`, `apply` and the package say the
// same.
[[nodiscard]] std::string why_disk_waits(const std::string& group, const std::string& disk);
inline constexpr const char* kHowToProtectDisks =
    "add fence devices ('stonith_host') to ha.cf, or else a witness and watchdogs with "
    "'watchdog_evidence on'. To fail over without a proof, at the risk that both hosts write and "
    "data is lost, write 'accept_disk_risk on'";

// Whether the group mounts any file system, also one over the network.
[[nodiscard]] bool mounts_file_system(const Group& group);
// Whether it has storage that only an orderly stop or a power-off releases (H5).
[[nodiscard]] bool holds_storage(const Group& group);

}  // namespace hb::config
