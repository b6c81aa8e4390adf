#include "common/runtime/trusted_path.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <deque>
#include <filesystem>
#include <utility>

namespace hb::runtime {
namespace {

bool has_trusted_owner(const struct stat& entry) {
    return entry.st_uid == 0 || entry.st_uid == ::geteuid();
}

// Null: no other user can change it. In a sticky directory, the owner of each entry decides.
const char* remedy_for(const struct stat& entry) {
    if (!has_trusted_owner(entry)) return S_ISLNK(entry.st_mode) ? "chown -h root" : "chown root";
    const bool is_plain_directory = S_ISDIR(entry.st_mode) && (entry.st_mode & S_ISVTX) == 0;
    if (!S_ISREG(entry.st_mode) && !is_plain_directory) return nullptr;
    if ((entry.st_mode & S_IWOTH) != 0) return "chmod o-w";
    return (entry.st_mode & S_IWGRP) != 0 && entry.st_gid != 0 ? "chmod g-w" : nullptr;
}

// Resolves a path name by name. After a step that has returned false, errno says why.
class PathWalk {
  public:
    explicit PathWalk(const std::filesystem::path& path) : names_(path.begin(), path.end()) {
        std::erase(names_, std::filesystem::path());
        if (!path.is_absolute()) names_.emplace_front(".");
    }

    // Looks at the next name, without following it.
    [[nodiscard]] bool look() {
        name_ = std::move(names_.front());
        names_.pop_front();
        entry_fd_ = open(O_PATH | O_NOFOLLOW, 0);
        return entry_fd_ && ::fstat(entry_fd_.get(), &entry_) == 0;
    }
    // Goes into that directory, or along that link.
    [[nodiscard]] bool enter() {
        if (is_link()) return follow();
        if (S_ISLNK(entry_.st_mode)) entry_fd_ = open(O_PATH, 0);
        directory_fd_ = std::move(entry_fd_);
        walked_ /= name_;
        return directory_fd_ && ::fstat(directory_fd_.get(), &directory_) == 0;
    }
    [[nodiscard]] UniqueFd open(int flags, mode_t mode) const {
        const int from = directory_fd_ ? directory_fd_.get() : AT_FDCWD;
        return UniqueFd(::openat(from, name_.c_str(), flags | O_CLOEXEC, mode));
    }

    // Only the kernel can follow the links in /proc, such as the one behind /dev/stdout.
    [[nodiscard]] bool is_in_proc() const {
        struct statfs system{};
        return directory_fd_ && ::fstatfs(directory_fd_.get(), &system) == 0 &&
               system.f_type == PROC_SUPER_MAGIC;
    }
    [[nodiscard]] bool is_link() const {
        return entry_fd_ && S_ISLNK(entry_.st_mode) && !is_in_proc();
    }
    [[nodiscard]] bool is_last() const { return names_.empty(); }
    [[nodiscard]] const struct stat& entry() const { return entry_; }
    [[nodiscard]] const struct stat& directory() const { return directory_; }
    [[nodiscard]] std::string place() const { return (walked_ / name_).lexically_normal(); }

  private:
    [[nodiscard]] bool follow() {
        constexpr int kMostLinks = 40;  // as in the kernel
        std::array<char, PATH_MAX> text{};
        errno = ELOOP;
        if (++links_ > kMostLinks ||
            ::readlinkat(entry_fd_.get(), "", text.data(), text.size() - 1) <= 0)
            return false;
        const std::filesystem::path target(text.data());
        names_.insert(names_.begin(), target.begin(), target.end());
        std::erase(names_, std::filesystem::path());
        return true;
    }

    std::deque<std::filesystem::path> names_;
    std::filesystem::path walked_, name_;
    UniqueFd directory_fd_, entry_fd_;
    struct stat directory_{};
    struct stat entry_{};
    int links_ = 0;
};

Result<UniqueFd> refuse_link(const PathWalk& walk) {
    std::string why = fmt::format(
        "{} is a link that a user other than root controls. Remove the link, or use the path that "
        "it leads to",
        walk.place());
    errno = ELOOP;
    return failure(std::move(why));
}

Result<UniqueFd> open_last_name(const PathWalk& walk, int flags, mode_t mode) {
    // Nothing is cut off before the file is known to be the right one.
    UniqueFd fd = walk.open((flags & ~O_TRUNC) | (walk.is_in_proc() ? 0 : O_NOFOLLOW), mode);
    struct stat file{};
    if (!fd || ::fstat(fd.get(), &file) != 0) return failure(std::strerror(errno));
    if (!S_ISREG(file.st_mode)) return fd;
    const bool others_add_names =
        remedy_for(walk.directory()) != nullptr || (walk.directory().st_mode & S_ISVTX) != 0;
    if (file.st_nlink > 1 && others_add_names) return refuse_link(walk);
    if ((flags & O_TRUNC) != 0 && ::ftruncate(fd.get(), 0) != 0)
        return failure(std::strerror(errno));
    return fd;
}

}  // namespace

Result<UniqueFd> open_trusted(const std::string& path, int flags, mode_t mode) {
    for (PathWalk walk(path);;) {
        const bool exists = walk.look();
        if (walk.is_last() && !walk.is_link()) return open_last_name(walk, flags, mode);
        // Whoever can change the directory can give any of root's links the name of the file.
        const bool may_be_moved =
            walk.is_last() && (flags & O_DIRECTORY) == 0 && remedy_for(walk.directory()) != nullptr;
        if (walk.is_link() && (!has_trusted_owner(walk.entry()) || may_be_moved))
            return refuse_link(walk);
        if (!exists || !walk.enter()) return failure(std::strerror(errno));
    }
}

std::optional<WeakPart> weak_part_of(const std::string& path) {
    for (PathWalk walk(path); !walk.is_last() && walk.look();) {
        if (const char* const remedy = remedy_for(walk.entry()))
            return WeakPart{walk.place(), remedy};
        if (!walk.enter()) break;
    }
    return std::nullopt;
}

}  // namespace hb::runtime
