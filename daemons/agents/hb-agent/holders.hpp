// What keeps a mount busy: processes with something open, mapped, or as their directory on it, and
// what the kernel itself has there (swap, loop devices).
//
// A holder holds a mount, by its id, never a device: a bind mount and the file system below it
// share their device, and so do the subvolumes of a btrfs. A copy of the mount in another mount
// namespace counts where it is unmounted together with it.
//
// The walk through /proc is made by a child that is given up when it takes too long, and asks a
// file system that may have lost its server nothing.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "daemons/lib/shared/mount_table.hpp"

namespace hb::agent {

struct Holder {
    pid_t pid = 0;
    std::uint64_t begun = 0;  // its start, in ticks: another process may get its pid
    // Not process 1, not this process or one that it comes from, not one of the suite.
    bool may_be_ended = false;
    std::string command;
    std::string user;
    std::string how;  // "/srv/data/log", "its directory is /srv", "maps /srv/lib.so"
    bool operator==(const Holder&) const = default;
};

[[nodiscard]] std::vector<Holder> find_holders(const MountEntry& mount, Duration patience);

// Processes with something open on a file system that is mounted nowhere, as after `umount -l`. To
// be named, not to be ended.
[[nodiscard]] std::vector<Holder> find_users(std::uint64_t device, Duration patience);

// "swap file /srv/swap"
[[nodiscard]] std::vector<std::string> find_kernel_holders(const MountEntry& mount);

// Nothing is sent to a holder that may not be ended, or that is gone.
void send_signal(const Holder& holder, int number);

// What another mount namespace has mounted, and a process in that namespace.
struct Copy {
    Holder where;  // `how`: the mount point there
    MountEntry mount;
};
// Of all other mount namespaces, what `is_meant` and is mounted on it, in the order in which it can
// be unmounted.
[[nodiscard]] std::vector<Copy> find_copies(const std::function<bool(const MountEntry&)>& is_meant);

// "postgres (pid 812, user postgres: /srv/data/base), ..."
[[nodiscard]] std::string describe(const std::vector<Holder>& holders);

}  // namespace hb::agent
