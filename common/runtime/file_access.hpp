// FileAccess: the owner, group, mode and access control list of a file. A copy that gets the
// FileAccess of its original can be read by the same users. If the process cannot set all of it,
// only that process's user can read the copy.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <optional>
#include <string>

#include "common/base/result.hpp"

namespace hb::runtime {

inline constexpr mode_t kClosedFile = 0600;
inline constexpr mode_t kOpenFile = 0644;

struct FileAccess {
    mode_t mode = kClosedFile;
    std::optional<uid_t> owner;  // none: the user of this process
    std::optional<gid_t> group;
    std::string acl;  // as the kernel keeps it; empty: the mode says it all
};

// None: there is no such file. Links are followed; anything but a plain file is an error.
[[nodiscard]] Result<std::optional<FileAccess>> access_of(const std::string& path);

// Without what `most` does not allow. The owner loses a file that is not for everybody to read: the
// new text may be a secret that the old one was not.
[[nodiscard]] FileAccess narrowed(FileAccess access, mode_t most);

// `fd` is a file that its maker alone can open. At no moment is it open to more than `access` says.
// False: errno says why.
[[nodiscard]] bool give_access(int fd, const FileAccess& access);

// Whether every user can pass all directories that lead to the file, behind its links.
[[nodiscard]] bool all_can_reach(const std::string& path);

// For a copy in another place or on another host, where a group may have other members: kOpenFile
// if every user can read the original, else kClosedFile.
[[nodiscard]] mode_t mode_for_copy(const std::string& path);

}  // namespace hb::runtime
