#include "daemons/hb-master/file_store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "common/config/secrets.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::master {

namespace {

using config::SharedFile;

constexpr const char* kBeforeApply = ".before-apply";
// All that the suite may have written beside a file.
constexpr std::array kCopySuffixes = {kBeforeApply, ".before-join"};
constexpr mode_t kOwnerAndGroup = 0660;

std::string path_in(const std::string& state_dir) {
    return state_dir + "/files";
}

// The group whose members can read the file; empty if there is none, or if it is not that simple.
std::string reading_group(const std::string& path) {
    const auto found = runtime::access_of(path);
    const std::optional<runtime::FileAccess> access = found.value_or(std::nullopt);
    if (!access || !access->group || !access->acl.empty() || (access->mode & S_IRGRP) == 0 ||
        !runtime::all_can_reach(path))
        return {};
    const group* const entry = ::getgrgid(*access->group);
    const std::string name = entry == nullptr ? "" : entry->gr_name;
    return name.find_first_of(" \n") == std::string::npos ? name : std::string();
}

// The most that the copy may have. Within that, a file that is there keeps its mode.
mode_t widest_mode(const std::string& path, const SharedFile& file) {
    if (file.name == config::kAuthkeysFile || file.name == config::kWitnessKeyFile)
        return runtime::kClosedFile;
    if (!file.is_closed)
        return ::access(path.c_str(), F_OK) == 0 ? ACCESSPERMS : runtime::kOpenFile;
    return !file.group.empty() && file.group == reading_group(path) ? kOwnerAndGroup
                                                                    : runtime::kClosedFile;
}

bool is_step_of_rotation(const std::string& path, const SharedFile& file) {
    if (file.name != config::kAuthkeysFile) return false;
    std::string before = runtime::read_state_file(path).value_or(std::nullopt).value_or("");
    const bool has_mark =
        before.contains(config::kRotationMark) || file.text.contains(config::kRotationMark);
    config::wipe(before);
    return has_mark;
}

Result<void> put_in_place(const std::string& config_dir, const SharedFile& file) {
    const std::string path = fmt::format("{}/{}", config_dir, file.name);
    if (!is_step_of_rotation(path, file))
        return runtime::replace_keeping(path, file.text, kBeforeApply, widest_mode(path, file));
    for (const char* suffix : kCopySuffixes)
        if (::unlink((path + suffix).c_str()) != 0 && errno != ENOENT)
            return errno_failure(path + suffix);
    return runtime::rewrite_file(path, file.text, widest_mode(path, file));
}

Result<void> try_writing_beside(const std::string& path, std::size_t bytes) {
    const std::string trial = path + ".trial";
    Result<void> done = runtime::replace_durably(trial, std::string(bytes, '\n'));
    ::unlink(trial.c_str());
    return done;
}

// A rename fails on these although the directory can be written.
Result<void> expect_replaceable(const std::string& path) {
    struct statx status{};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE, &status) != 0) return {};
    if (S_ISDIR(status.stx_mode)) return failure(path + " is a directory");
    if ((status.stx_attributes & (STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND)) != 0)
        return failure(path + " is immutable");
    if ((status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0)
        return failure(path + " is a mount point: mount its directory instead");
    return {};
}

}  // namespace

Result<config::FileSet> read_config_files(const std::string& config_dir) {
    config::FileSet set;
    for (const std::string_view name : config::kSharedFiles) {
        const std::string path = fmt::format("{}/{}", config_dir, name);
        struct stat status{};
        if (::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode))
            return failure(path + ": it has to be a plain file");
        auto read = runtime::read_state_file(path);
        if (!read) return std::unexpected(read.error());
        std::optional<std::string>& text = *read;
        if (!text) continue;
        const bool is_closed = runtime::mode_for_copy(path) == runtime::kClosedFile;
        set.put({.name = std::string(name),
                 .text = std::move(*text),
                 .is_closed = is_closed,
                 .group = is_closed ? reading_group(path) : std::string(),
                 .edited_ms = std::int64_t{status.st_mtim.tv_sec} * 1000 +
                              status.st_mtim.tv_nsec / 1'000'000});
    }
    return set;
}

Result<config::FileSet> read_stored_files(const std::string& state_dir) {
    const auto read = runtime::read_state_file(path_in(state_dir));
    if (!read) return std::unexpected(read.error());
    const std::optional<std::string>& text = *read;
    if (!text) return config::FileSet{};
    auto set = config::parse_file_set(*text);
    if (!set) return failure(fmt::format("{}: {}", path_in(state_dir), set.error().text));
    return set;
}

Result<void> store_files(const std::string& state_dir, const std::string& config_dir,
                         config::FileSet set) {
    if (auto kept = runtime::replace_durably(path_in(state_dir), to_text(set)); !kept) return kept;
    if (is_in_place(set)) return {};
    for (const SharedFile& file : set.files)
        if (file.is_pending)
            if (auto done = put_in_place(config_dir, file); !done) return done;
    mark_in_place(set);
    return runtime::replace_durably(path_in(state_dir), to_text(set));
}

Result<void> try_storing_files(const std::string& state_dir, const std::string& config_dir,
                               const config::FileSet& set) {
    if (auto done = try_writing_beside(path_in(state_dir), to_text(set).size()); !done) return done;
    for (const SharedFile& file : set.files) {
        if (!file.is_pending) continue;
        const std::string path = fmt::format("{}/{}", config_dir, file.name);
        std::error_code error;
        const std::string behind_links = std::filesystem::weakly_canonical(path, error);
        if (error) return failure(fmt::format("{}: {}", path, error.message()));
        for (const std::string& place : {behind_links, path + kBeforeApply})
            if (auto done = expect_replaceable(place); !done) return done;
        // The backup is written beside the link, the new text beside what it leads to.
        for (const std::string& place : {path, behind_links})
            if (auto done = try_writing_beside(place, 2 * file.text.size() + 1); !done) return done;
    }
    return {};
}

bool is_in_place(const config::FileSet& set) {
    return std::ranges::none_of(set.files, &SharedFile::is_pending);
}

void mark_in_place(config::FileSet& set) {
    for (SharedFile& file : set.files)
        file.is_pending = false;
}

}  // namespace hb::master
