// Paths that an admin has named, and of which another user may control a part. Root and the user of
// this process are trusted.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {

// As open(2), but it follows no symbolic link that another user has made. In a directory that
// another user can change, the file itself must be no link at all, symbolic or hard; O_DIRECTORY
// lifts this. Each step holds its directory open, so a link that appears meanwhile is not followed.
// After a failure errno is set, to ELOOP if a link was refused.
[[nodiscard]] Result<UniqueFd> open_trusted(const std::string& path, int flags, mode_t mode = 0);

// A file or directory by which another user can change what a path means or contains.
struct WeakPart {
    std::string path;
    std::string remedy;  // a command that takes the path: "chmod o-w"
};
// Returns the first one on the way, also behind links, as far as the path exists.
[[nodiscard]] std::optional<WeakPart> weak_part_of(const std::string& path);

}  // namespace hb::runtime
