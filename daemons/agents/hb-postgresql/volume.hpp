// The file system on which a directory lies, and the one on which it should lie. The directory need
// not exist. These functions change nothing.
#pragma once

#include <optional>

#include "daemons/agents/hb-postgresql/files.hpp"

namespace hb::postgresql {

[[nodiscard]] Path mount_point_of(const Path& directory);
// Returns the mount point of a volume for this directory that /etc/fstab lists in vain.
[[nodiscard]] std::optional<Path> unmounted_volume_of(const Path& directory);

}  // namespace hb::postgresql
