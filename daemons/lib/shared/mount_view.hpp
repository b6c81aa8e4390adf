// MountView: finds the file that a process means by a path. A container and a unit with a sandbox
// have mounts of their own, so their paths may be none of the host. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemons/lib/shared/mount_table.hpp"

namespace hb {

// Returns null if the table has no mount above the path, as in a chroot.
[[nodiscard]] const MountEntry* mount_with(const MountTable& table, std::string_view path);
// The host's paths for what `mount` shows at `path`. A bind mount gives a file several of them. The
// path itself comes first if it is one, and otherwise the one on the mount that shows the most.
[[nodiscard]] std::vector<std::string> paths_on_host(const MountTable& host,
                                                     const MountEntry& mount,
                                                     std::string_view path);

class MountView {
  public:
    // `root` is the process's root directory, to which the mount points in `own` are relative.
    MountView(const MountTable& host, MountTable own, std::string root);

    // Whether the process has a root file system of its own.
    [[nodiscard]] bool is_container() const { return is_container_; }
    // Takes a path as the links in /proc show it. Returns nothing for a file that only the process
    // can see, such as one in its own tmpfs or in the image of its container.
    [[nodiscard]] std::optional<std::string> on_host(std::string_view path) const;

    struct Given {
        std::string path;    // on the host
        std::string volume;  // its name, or its mount point if it has none; empty: a bind mount
    };
    // The writable mounts that the process has, and the host has not.
    [[nodiscard]] std::vector<Given> given_mounts() const;

  private:
    const MountTable& host_;
    MountTable own_;
    std::string root_;
    bool is_container_ = false;
};

}  // namespace hb
