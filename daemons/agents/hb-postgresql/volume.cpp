#include "daemons/agents/hb-postgresql/volume.hpp"

#include <mntent.h>

#include <algorithm>

namespace hb::postgresql {
namespace {

// A link into a missing volume dangles, and weakly_canonical() alone does not follow such a link.
Path without_links(const Path& path, int links_left = 8) {
    Path walked;
    for (const auto& name : path) {
        if (name.empty()) continue;
        std::error_code no_link;
        const auto target = std::filesystem::read_symlink(walked / name, no_link);
        if (!no_link && links_left > 0)
            walked = without_links(walked / target, links_left - 1);
        else if (name == "..")
            walked = walked.parent_path();
        else if (name != ".")
            walked /= name;
    }
    return walked;
}

// Returns the innermost mount point of the table that holds the directory. Only the names are
// compared, because a look at another mount point could hang.
Path innermost_in(const char* table, const Path& directory) {
    Path found = "/";
    FILE* const file = ::setmntent(table, "re");
    if (file == nullptr) return found;
    while (const mntent* const entry = ::getmntent(file)) {
        const auto point = (Path(entry->mnt_dir) / "").lexically_normal().parent_path();
        if (std::ranges::mismatch(point, directory).in1 == point.end() &&
            point.native().size() > found.native().size())
            found = point;
    }
    ::endmntent(file);
    return found;
}

}  // namespace

Path mount_point_of(const Path& directory) {
    return innermost_in("/proc/self/mounts", without_links(directory));
}

std::optional<Path> unmounted_volume_of(const Path& directory) {
    auto listed = innermost_in("/etc/fstab", without_links(directory));
    if (listed == "/" || listed.native().size() <= mount_point_of(directory).native().size())
        return std::nullopt;
    return listed;
}

}  // namespace hb::postgresql
