#include "daemons/hb-master/host_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "common/base/assert.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::master {

namespace {

mode_t permissions_of(Disk::Mode mode) {
    switch (mode) {
        case Disk::Mode::kClosed:
            return runtime::kClosedFile;
        case Disk::Mode::kOwnerAndGroup:
            return 0660;
        case Disk::Mode::kOpen:
            return runtime::kOpenFile;
        case Disk::Mode::kAny:
            return ACCESSPERMS;
    }
    HB_UNREACHABLE();
}

class HostDisk final : public Disk {
  public:
    [[nodiscard]] Entry look_at(const std::string& path) const override {
        struct stat status{};
        if (::stat(path.c_str(), &status) != 0) return {};
        struct statx more{};
        const bool knows_more = ::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE, &more) == 0;
        const std::uint64_t attributes = knows_more ? more.stx_attributes : 0;
        return {.kind = S_ISREG(status.st_mode)   ? Kind::kPlain
                        : S_ISDIR(status.st_mode) ? Kind::kDirectory
                                                  : Kind::kOther,
                .is_immutable = (attributes & (STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND)) != 0,
                .is_mount_point = (attributes & STATX_ATTR_MOUNT_ROOT) != 0,
                .edited_ms = std::int64_t{status.st_mtim.tv_sec} * 1000 +
                             status.st_mtim.tv_nsec / 1'000'000};
    }

    [[nodiscard]] Result<std::string> behind_links(const std::string& path) const override {
        std::error_code error;
        std::string target = std::filesystem::weakly_canonical(path, error);
        if (error) return failure(fmt::format("{}: {}", path, error.message()));
        return target;
    }

    [[nodiscard]] bool is_closed(const std::string& path) const override {
        return runtime::mode_for_copy(path) == runtime::kClosedFile;
    }

    [[nodiscard]] std::string reading_group(const std::string& path) const override {
        const auto found = runtime::access_of(path);
        const std::optional<runtime::FileAccess> access = found.value_or(std::nullopt);
        if (!access || !access->group || !access->acl.empty() || (access->mode & S_IRGRP) == 0 ||
            !runtime::all_can_reach(path))
            return {};
        const group* const entry = ::getgrgid(*access->group);
        const std::string name = entry == nullptr ? "" : entry->gr_name;
        return name.find_first_of(" \n") == std::string::npos ? name : std::string();
    }

    [[nodiscard]] Result<std::optional<std::string>> read(const std::string& path) const override {
        return runtime::read_state_file(path);
    }

    [[nodiscard]] Result<void> replace(const std::string& path, std::string_view text) override {
        return runtime::replace_durably(path, text);
    }

    [[nodiscard]] Result<void> rewrite(const std::string& path, std::string_view text,
                                       Mode mode) override {
        return runtime::rewrite_file(path, text, permissions_of(mode));
    }

    [[nodiscard]] Result<void> rewrite_keeping(const std::string& path, std::string_view text,
                                               std::string_view suffix, Mode mode) override {
        return runtime::replace_keeping(path, text, suffix, permissions_of(mode));
    }

    [[nodiscard]] Result<void> remove(const std::string& path) override {
        if (::unlink(path.c_str()) != 0 && errno != ENOENT) return errno_failure(path);
        return {};
    }
};

}  // namespace

Disk& host_disk() {
    static HostDisk disk;
    return disk;
}

}  // namespace hb::master
