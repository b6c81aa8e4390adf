// What is mounted, as the kernel says it: /proc/PID/mountinfo, read by libmount. Nothing here
// touches a mounted file system, so a dead NFS server hangs no reader.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/result.hpp"

namespace hb {

struct MountEntry {
    int id = 0;  // of one mount, on the whole host; fdinfo and statx name it too
    int parent = 0;
    std::uint64_t device = 0;  // st_dev of what is on it
    std::string root;          // the part of the file system that is mounted: "/", "/sub"
    std::string target;
    std::string fstype;
    std::string source;               // "/dev/sdb1", "host:/path", "tmpfs"
    std::string mount_options;        // of this mount: "rw,relatime"
    std::string super_options;        // of the file system, all its mounts: "rw,errors=remount-ro"
    std::uint64_t source_device = 0;  // of a source that is a block device: its own number
    std::string image;                // of a loop device: the file behind it
    std::string uuid;                 // of a file system that may have several devices
    int peers = 0;                    // mounts of one number pass on to each other what is mounted
    int master = 0;                   // the number of the peers that pass it on to this one
    bool operator==(const MountEntry&) const = default;
};
using MountTable = std::vector<MountEntry>;  // in the order in which they were mounted

// pid 0: of this process's mount namespace.
[[nodiscard]] Result<MountTable> read_mount_table(int pid = 0);

// The UUID of the mounted file system that has the block device as one of several. Empty: none.
[[nodiscard]] std::string uuid_of_member(std::uint64_t device);

}  // namespace hb
