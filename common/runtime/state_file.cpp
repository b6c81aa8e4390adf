#include "common/runtime/state_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "common/runtime/file_access.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {

namespace {

constexpr std::size_t kMostBytes = 4 * 1024 * 1024;
constexpr off_t kReservedBytes = off_t{32} * 1024;

bool write_all(int fd, std::string_view text) {
    while (!text.empty()) {
        const ssize_t n = ::write(fd, text.data(), text.size());
        if (n < 0 && errno != EINTR) return false;
        if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
    }
    return true;
}

std::string directory_of_file(const std::string& path) {
    return path.substr(0, path.rfind('/') + 1);
}

std::string spare_of(const std::string& path) {
    return directory_of_file(path) + kReserveDirectory + "/" + path.substr(path.rfind('/') + 1);
}

// A rename is on disk only when the directory is.
Result<void> sync_directory_of(const std::string& path) {
    const std::string directory = directory_of_file(path);
    const UniqueFd folder(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!folder || ::fsync(folder.get()) != 0) return errno_failure(directory);
    return {};
}

// The old file becomes the next spare. Deleting a file to make room would not do, because the
// program that has filled the disk would take that room first.
bool write_into_spare(const std::string& path, std::string_view text, const FileAccess& access) {
    const std::string spare = spare_of(path);
    const UniqueFd fd(::open(spare.c_str(), O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
    if (!fd || !write_all(fd.get(), text) ||
        ::ftruncate(fd.get(), static_cast<off_t>(text.size())) != 0 ||
        !give_access(fd.get(), access) || ::fsync(fd.get()) != 0)
        return false;
    if (::renameat2(AT_FDCWD, spare.c_str(), AT_FDCWD, path.c_str(), RENAME_EXCHANGE) != 0 &&
        ::rename(spare.c_str(), path.c_str()) != 0)
        return false;
    return sync_directory_of(path) && sync_directory_of(spare);
}

Result<void> write_durably(const std::string& path, std::string_view text,
                           const FileAccess& access) {
    const std::string fresh = path + ".new";
    // One that was left behind may be open to others, or held open by them.
    ::unlink(fresh.c_str());
    UniqueFd fd(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kClosedFile));
    if (!fd || !write_all(fd.get(), text) || !give_access(fd.get(), access) ||
        ::fsync(fd.get()) != 0) {
        const bool is_full = errno == ENOSPC || errno == EDQUOT;
        const auto why = errno_failure(fresh);
        if (fd) ::unlink(fresh.c_str());
        if (is_full && write_into_spare(path, text, access)) return {};
        return why;
    }
    fd.reset();
    if (::rename(fresh.c_str(), path.c_str()) != 0) {
        const auto why = errno_failure(path);
        ::unlink(fresh.c_str());
        return why;
    }
    return sync_directory_of(path);
}

// The file that a name means, and who may read the one that takes its place.
struct RewriteTarget {
    std::string path;
    FileAccess access;
    bool is_too_open = false;  // more may read it now
};

Result<RewriteTarget> target_of(const std::string& name, mode_t most) {
    std::error_code error;
    std::string path = name;
    if (std::filesystem::is_symlink(name, error)) {
        path = std::filesystem::canonical(name, error).string();
        if (error) return failure(name + ": cannot follow this symbolic link: " + error.message());
    }
    const auto found = access_of(path);
    if (!found) return std::unexpected(found.error());
    const std::optional<FileAccess>& access = *found;
    if (!access) return RewriteTarget{path, {.mode = most}};
    return RewriteTarget{path, narrowed(*access, most),
                         (access->mode & ~most & (S_IRGRP | S_IROTH)) != 0};
}

}  // namespace

Result<std::optional<std::string>> read_state_file(const std::string& path) {
    const UniqueFd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd && errno == ENOENT) return std::optional<std::string>();
    if (!fd) return errno_failure(path);
    std::string text;
    char part[16 * 1024];
    for (;;) {
        const ssize_t n = ::read(fd.get(), part, sizeof part);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return errno_failure(path);
        if (n == 0) return text;
        text.append(part, static_cast<std::size_t>(n));
        if (text.size() > kMostBytes) return failure(path + ": the file is too large");
    }
}

Result<void> replace_state_file(const std::string& path, std::string_view text) {
    if (text.empty()) {
        if (::unlink(path.c_str()) < 0 && errno != ENOENT) return errno_failure(path);
        return {};
    }
    const std::string fresh = path + ".new";
    // The text may have the arguments of resources, and a file that was left behind may be open.
    ::unlink(fresh.c_str());
    const UniqueFd fd(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kClosedFile));
    if (!fd) return errno_failure(fresh);
    if (!write_all(fd.get(), text)) return errno_failure(fresh);
    if (::rename(fresh.c_str(), path.c_str()) < 0) return errno_failure(path);
    return {};
}

Result<void> replace_durably(const std::string& path, std::string_view text, mode_t mode) {
    return write_durably(path, text, {.mode = mode});
}

Result<void> replace_durably(const std::string& path, std::string_view text,
                             const FileAccess& access) {
    return write_durably(path, text, access);
}

bool reserve_room(const std::string& path) {
    const std::string spare = spare_of(path);
    if (::mkdir(directory_of_file(spare).c_str(), 0700) != 0 && errno != EEXIST) return false;
    const UniqueFd fd(
        ::open(spare.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, kClosedFile));
    struct stat found{};
    if (!fd || ::fstat(fd.get(), &found) != 0) return false;
    struct stat file{};
    const off_t room =
        std::max(kReservedBytes, ::stat(path.c_str(), &file) == 0 ? 2 * file.st_size : 0);
    // The size stays as it is, because a writer may be putting this very file in place.
    return found.st_blocks * S_BLKSIZE >= room ||
           ::fallocate(fd.get(), FALLOC_FL_KEEP_SIZE, 0, room) == 0;
}

Result<void> rewrite_file(const std::string& path, std::string_view text, mode_t mode) {
    const auto target = target_of(path, mode);
    if (!target) return std::unexpected(target.error());
    return write_durably(target->path, text, target->access);
}

Result<void> replace_keeping(const std::string& path, std::string_view text,
                             std::string_view suffix, mode_t mode) {
    const auto target = target_of(path, mode);
    if (!target) return std::unexpected(target.error());
    const auto before = read_state_file(target->path);
    if (!before) return std::unexpected(before.error());
    const std::optional<std::string>& old_text = *before;
    if (old_text == text && !target->is_too_open) return {};
    const std::string kept = path + std::string(suffix);
    // An earlier backup may have the secret for which the file is being closed.
    if (old_text == text && ::chmod(kept.c_str(), kClosedFile) != 0 && errno != ENOENT)
        return errno_failure(kept);
    if (old_text && *old_text != text) {
        // The directory behind a link may be all that protects the file, and the backup is not in
        // it.
        const bool is_hidden = target->path != path && !all_can_reach(target->path);
        const bool was_closed =
            ::access(kept.c_str(), F_OK) == 0 && mode_for_copy(kept) == kClosedFile;
        const FileAccess access =
            is_hidden || was_closed ? narrowed(target->access, kClosedFile) : target->access;
        if (auto done = write_durably(kept, *old_text, access); !done) return done;
    }
    return write_durably(target->path, text, target->access);
}

}  // namespace hb::runtime
