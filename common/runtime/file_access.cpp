#include "common/runtime/file_access.hpp"

#include <linux/limits.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

namespace hb::runtime {

namespace {

constexpr const char* kAclName = "system.posix_acl_access";
constexpr mode_t kAllRead = S_IRUSR | S_IRGRP | S_IROTH;
constexpr mode_t kAllPass = S_IXUSR | S_IXGRP | S_IXOTH;
constexpr auto kSameOwner = static_cast<uid_t>(-1);
constexpr auto kSameGroup = static_cast<gid_t>(-1);

bool errno_says_no_acl() {
    return errno == ENODATA || errno == ENOTSUP;
}

// An access control list can shut out single users whom the mode lets in.
bool allows_all(const std::string& path, mode_t bits) {
    struct stat status{};
    return ::stat(path.c_str(), &status) == 0 && (status.st_mode & bits) == bits &&
           ::getxattr(path.c_str(), kAclName, nullptr, 0) < 0 && errno_says_no_acl();
}

// A new file inherits the default list of its directory, whose users get in with the group's bits.
bool give_acl(int fd, const std::string& acl) {
    if (!acl.empty()) return ::fsetxattr(fd, kAclName, acl.data(), acl.size(), 0) == 0;
    return ::fremovexattr(fd, kAclName) == 0 || errno_says_no_acl();
}

}  // namespace

Result<std::optional<FileAccess>> access_of(const std::string& path) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) {
        if (errno == ENOENT) return std::optional<FileAccess>();
        return errno_failure(path);
    }
    if (!S_ISREG(status.st_mode)) return failure(path + ": must be a regular file");
    std::string acl(XATTR_SIZE_MAX, '\0');
    const ssize_t size = ::getxattr(path.c_str(), kAclName, acl.data(), acl.size());
    if (size < 0 && !errno_says_no_acl()) return errno_failure(path);
    acl.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
    return FileAccess{status.st_mode & ACCESSPERMS, status.st_uid, status.st_gid, acl};
}

FileAccess narrowed(FileAccess access, mode_t most) {
    if ((most & S_IROTH) == 0) access.owner.reset();
    // Setting a list sets the mode that it was made for, so it cannot go with a narrower one.
    if (!access.acl.empty() && (access.mode & ~most) != 0) {
        access.acl.clear();
        access.mode &= S_IRWXU;
    }
    access.mode &= most;
    return access;
}

bool give_access(int fd, const FileAccess& access) {
    const bool has_group = !access.group || ::fchown(fd, kSameOwner, *access.group) == 0;
    // Without its group, a file is no more open only if its group had no rights of its own.
    const bool group_is_like_others =
        access.acl.empty() && ((access.mode & S_IRWXG) >> 3) == (access.mode & S_IRWXO);
    const bool opens = (access.mode & (S_IRWXG | S_IRWXO)) != 0 &&
                       (has_group || group_is_like_others) && give_acl(fd, access.acl);
    if (::fchmod(fd, opens ? access.mode : access.mode & S_IRWXU) != 0) return false;
    // A maker who may not give the file away keeps it, and knows its text anyway.
    return !access.owner || ::fchown(fd, *access.owner, kSameGroup) == 0 || errno == EPERM ||
           errno == EINVAL;
}

bool all_can_reach(const std::string& path) {
    std::error_code error;
    std::filesystem::path place = std::filesystem::canonical(path, error);
    while (!error && place.has_relative_path()) {
        place = place.parent_path();
        if (!allows_all(place.string(), kAllPass)) return false;
    }
    return !error;
}

mode_t mode_for_copy(const std::string& path) {
    return allows_all(path, kAllRead) && all_can_reach(path) ? kOpenFile : kClosedFile;
}

}  // namespace hb::runtime
