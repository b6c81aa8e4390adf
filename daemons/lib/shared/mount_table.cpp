#include "daemons/lib/shared/mount_table.hpp"

#include <fmt/format.h>
#include <libmount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string_view>

namespace hb {
namespace {

struct ReleaseTable {
    void operator()(libmnt_table* table) const { ::mnt_unref_table(table); }
    void operator()(libmnt_iter* iter) const { ::mnt_free_iter(iter); }
};

std::string text(const char* value) {
    return value == nullptr ? std::string() : std::string(value);
}

// /dev and /sys are never on a server that may be dead.
void look_behind(MountEntry& entry) {
    if (!entry.source.starts_with("/dev/")) return;
    struct stat status{};
    if (::stat(entry.source.c_str(), &status) != 0 || !S_ISBLK(status.st_mode)) return;
    entry.source_device = status.st_rdev;
    if (entry.fstype == "btrfs") entry.uuid = uuid_of_member(entry.source_device);
    if (!entry.source.starts_with("/dev/loop")) return;
    std::ifstream file("/sys/block/" + entry.source.substr(5) + "/loop/backing_file");
    std::getline(file, entry.image);
}

// "shared:12 master:3": the number behind a word; 0: it is not there.
int number_behind(std::string_view word, const std::string& fields) {
    const std::size_t at = fields.find(word);
    return at == std::string::npos ? 0 : std::atoi(fields.c_str() + at + word.size());
}

MountEntry entry_of(libmnt_fs* fs) {
    const std::string fields = text(::mnt_fs_get_optional_fields(fs));
    MountEntry entry = {.id = ::mnt_fs_get_id(fs),
                        .parent = ::mnt_fs_get_parent_id(fs),
                        .device = ::mnt_fs_get_devno(fs),
                        .root = text(::mnt_fs_get_root(fs)),
                        .target = text(::mnt_fs_get_target(fs)),
                        .fstype = text(::mnt_fs_get_fstype(fs)),
                        .source = text(::mnt_fs_get_source(fs)),
                        .mount_options = text(::mnt_fs_get_vfs_options(fs)),
                        .super_options = text(::mnt_fs_get_fs_options(fs)),
                        .source_device = 0,
                        .image = "",
                        .uuid = "",
                        .peers = number_behind("shared:", fields),
                        .master = number_behind("master:", fields)};
    look_behind(entry);
    return entry;
}

}  // namespace

Result<MountTable> read_mount_table(int pid) {
    const std::string path =
        pid == 0 ? "/proc/self/mountinfo" : fmt::format("/proc/{}/mountinfo", pid);
    const std::unique_ptr<libmnt_table, ReleaseTable> table(::mnt_new_table());
    const std::unique_ptr<libmnt_iter, ReleaseTable> iter(::mnt_new_iter(MNT_ITER_FORWARD));
    if (!table || !iter) return failure("out of memory");
    if (const int rc = ::mnt_table_parse_file(table.get(), path.c_str()); rc != 0)
        return failure(fmt::format("{}: {}", path, std::strerror(rc < 0 ? -rc : EIO)));
    MountTable result;
    libmnt_fs* fs = nullptr;
    while (::mnt_table_next_fs(table.get(), iter.get(), &fs) == 0)
        result.push_back(entry_of(fs));
    return result;
}

std::string uuid_of_member(std::uint64_t device) {
    namespace fs = std::filesystem;
    const std::string number = fmt::format("{}:{}", major(device), minor(device));
    std::error_code ignored;
    for (const auto& each : fs::directory_iterator("/sys/fs/btrfs", ignored))
        for (const auto& member : fs::directory_iterator(each.path() / "devices", ignored)) {
            std::ifstream file(member.path() / "dev");
            std::string line;
            if (std::getline(file, line) && line == number) return each.path().filename();
        }
    return {};
}

}  // namespace hb
