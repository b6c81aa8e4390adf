#include "common/config/shared_disks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/resolved.hpp"

namespace hb::config {

std::vector<SharedDisk> shared_disks(const Group& group) {
    std::vector<SharedDisk> disks;
    bool needs_group = false;
    for (const Resource& resource : group.resources) {
        const ResourceRole role = role_of(resource);
        if (role == ResourceRole::kReplicated) return {};
        const std::optional<Mount> mount = mount_of(resource);
        const bool is_disk = mount && mount->is_exclusive();
        // Opening a device of DRBD fails on a secondary, or else promotes it.
        if (is_disk && mount->device.starts_with("/dev/drbd"))
            disks.push_back({mount->device, "", true, resource.position});
        // systemd may first have to provide the device of a unit, as with a line of crypttab.
        else if (is_disk && is_mount_unit(resource))
            disks.push_back(
                {mount->directory, mount->device_path(), needs_group, resource.position});
        else if (is_disk)
            disks.push_back({mount->device, mount->device_path(), needs_group, resource.position});
        else if (role == ResourceRole::kVolumes || role == ResourceRole::kDrbdScript)
            disks.push_back({resource.word, "", true, resource.position});
        needs_group = needs_group || !(is_disk || is_address(resource));
    }
    return disks;
}

std::string why_not_reserved(const Settings& settings, const Group& group) {
    if (!settings.reserve_disks) return "ha.cf has 'reserve_disks off'";
    if (settings.nodes.size() != 2) return "only a pair reserves disks";
    if (settings.accept_disk_risk) return "ha.cf has 'accept_disk_risk on'";
    if (settings.watchdog_evidence || !settings.fencing.devices.empty())
        return "a cluster with fence devices or 'watchdog_evidence' reserves no disks";
    for (const SharedDisk& disk : shared_disks(group))
        if (disk.path.empty() || disk.needs_group)
            return "the disk belongs to LVM, RAID or DRBD, or follows a resource that may provide "
                   "it";
    return {};
}

std::string why_disk_waits(const std::string& group, const std::string& disk) {
    return fmt::format(
        "if its owner fails, {} will wait until an admin runs 'hactl lost', because nothing proves "
        "that the owner no longer writes to {}",
        group, disk);
}

bool mounts_file_system(const Group& group) {
    return std::ranges::contains(group.resources, ResourceRole::kFileSystem, role_of);
}

bool holds_storage(const Group& group) {
    return std::ranges::any_of(group.resources, [](const Resource& resource) {
        const ResourceRole role = role_of(resource);
        return role == ResourceRole::kFileSystem || role == ResourceRole::kVolumes ||
               role == ResourceRole::kDrbdScript || resource.is_drbd;
    });
}

}  // namespace hb::config
