// Where the files of each type of file system really are. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace hb::config {

// A server has the files.
[[nodiscard]] inline bool is_network_type(std::string_view type) {
    constexpr auto kTypes = std::to_array<std::string_view>(
        {"9p",           "afs",         "beegfs",    "ceph",           "cifs",
         "coda",         "cvfs",        "efs",       "fuse.ceph-fuse", "fuse.glusterfs",
         "fuse.juicefs", "fuse.rclone", "fuse.s3fs", "fuse.sshfs",     "glusterfs",
         "lustre",       "ncpfs",       "nfs",       "nfs4",           "rozofs",
         "smb3",         "smbfs"});
    return std::ranges::contains(kTypes, type);
}

// Several hosts may mount the same disk at once.
[[nodiscard]] inline bool is_cluster_type(std::string_view type) {
    constexpr auto kTypes =
        std::to_array<std::string_view>({"cvfs", "gfs", "gfs2", "lustre", "ocfs2"});
    return std::ranges::contains(kTypes, type);
}

// Only this host has the files, and they outlive a reboot.
[[nodiscard]] inline bool is_lasting_local_type(std::string_view type) {
    constexpr auto kOthers = std::to_array<std::string_view>(
        {"autofs", "devtmpfs", "hugetlbfs", "ramfs", "tmpfs", "virtiofs"});
    return !is_network_type(type) && !is_cluster_type(type) &&
           !std::ranges::contains(kOthers, type);
}

}  // namespace hb::config
