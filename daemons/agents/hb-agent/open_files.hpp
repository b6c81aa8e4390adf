// Which mounts a process holds: by what it has open, mapped, bound as a socket, as its directory,
// its root, or as its program.
//
// The kernel tells the id of the mount of each open file (/proc/PID/fdinfo). The links of /proc are
// opened by O_PATH for it, which asks a local file system nothing; what is on a network file system
// is not touched, and judged by its path.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "daemons/lib/shared/mount_table.hpp"

namespace hb::agent {

// What a symbolic link says. Empty: nothing.
[[nodiscard]] std::string link_text(const std::string& path);

// How a process holds a file on the device, if it does.
[[nodiscard]] std::optional<std::string> file_on_device(pid_t pid, std::uint64_t device);

class OpenFiles {
  public:
    // Of the mount namespace of the processes in question.
    explicit OpenFiles(MountTable table) : table_(std::move(table)) {}

    // How the process holds one of the mounts, if it does: "its directory is /srv".
    [[nodiscard]] std::optional<std::string> on_mount(pid_t pid, const std::set<int>& ids);

  private:
    [[nodiscard]] int mount_behind(const std::string& link, const std::string& path);
    [[nodiscard]] int mount_of_socket(pid_t pid, const std::string& name, const std::string& path);
    [[nodiscard]] std::optional<std::string> among_open(pid_t pid, const std::set<int>& ids);
    [[nodiscard]] std::optional<std::string> among_mapped(pid_t pid, const std::set<int>& ids);
    [[nodiscard]] const MountEntry* by_path(const std::string& path);

    MountTable table_;
    std::map<std::string, const MountEntry*> by_path_;  // libraries are asked for again and again
    // Of each network namespace: the sockets that have a path, by their inode.
    std::map<std::string, std::map<std::string, std::string>> sockets_;
};

}  // namespace hb::agent
