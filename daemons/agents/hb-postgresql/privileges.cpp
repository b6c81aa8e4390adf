#include "daemons/agents/hb-postgresql/privileges.hpp"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

#include <array>
#include <climits>
#include <deque>

#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

// The owner of a link decides where it leads, and must not gain the rights of the target's owner.
// Each name is looked up once, so a name that is swapped meanwhile cannot lead past such a link.
uid_t controlling_user(const Path& path) {
    constexpr int kMostLinks = 40;  // as in the kernel
    std::deque<Path> names(path.begin(), path.end());
    runtime::UniqueFd directory;  // the first name is "/", which needs none
    struct stat found{};
    for (int links = 0; !names.empty();) {
        const Path name = names.front().empty() ? Path(".") : names.front();
        names.pop_front();
        runtime::UniqueFd entry(
            ::openat(directory.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
        if (!entry || ::fstat(entry.get(), &found) != 0) return 0;
        if (!S_ISLNK(found.st_mode)) {
            directory = std::move(entry);
            continue;
        }
        if (found.st_uid != 0) break;
        std::array<char, PATH_MAX + 1> text{};
        if (++links > kMostLinks || ::readlinkat(entry.get(), "", text.data(), PATH_MAX) < 0)
            return 0;
        const Path target(text.data());
        names.insert(names.begin(), target.begin(), target.end());
    }
    return found.st_uid;
}

// Only root can have put this name into its directory, and only root can replace it.
bool is_fixed_by_root(int directory, const Path& name) {
    struct stat parent{};
    struct stat entry{};
    return ::fstat(directory, &parent) == 0 && parent.st_uid == 0 &&
           (parent.st_mode & (S_IWGRP | S_IWOTH)) == 0 &&
           ::fstatat(directory, name.c_str(), &entry, AT_SYMLINK_NOFOLLOW) == 0 &&
           entry.st_uid == 0;
}

void make_as_root(const Path& directory, const passwd& user) {
    constexpr int kFlags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
    runtime::UniqueFd parent(::open("/", kFlags));
    Path walked = "/";
    for (const auto& name : directory.relative_path()) {
        walked /= name;
        const bool is_last = walked == directory;
        const bool made = ::mkdirat(parent.get(), name.c_str(), 0700) == 0;
        if (!made && errno != EEXIST) fail_with_errno("make the directory", walked);
        const int links = is_fixed_by_root(parent.get(), name) ? 0 : O_NOFOLLOW;
        runtime::UniqueFd next(::openat(parent.get(), name.c_str(), kFlags | links));
        if (!next)
            fail(
                "{} must be a directory, not a file or a symbolic link that a non-root user could "
                "change. Create {} as a directory owned by {}",
                walked.string(), directory.string(), user.pw_name);
        if (made && ((is_last ? ::fchown(next.get(), user.pw_uid, user.pw_gid)
                              : ::fchmod(next.get(), 0755)) != 0 ||
                     ::fsync(parent.get()) != 0))
            fail_with_errno("change the owner of", walked);
        parent = std::move(next);
    }
}

bool make_as_user(const Path& directory, const passwd& user) {
    if (::setegid(user.pw_gid) != 0 || ::seteuid(user.pw_uid) != 0)
        fail_with_errno("become the user", user.pw_name);
    std::error_code error;
    if (std::filesystem::create_directories(directory, error))
        sync_directory(directory.parent_path());
    if (::seteuid(0) != 0) fail_with_errno("become the user", "root");
    return !error;
}

}  // namespace

std::string owner_of(const std::vector<Path>& paths) {
    for (const auto& path : paths) {
        const uid_t owner = controlling_user(path);
        if (owner == 0) continue;
        if (const passwd* user = ::getpwuid(owner)) return user->pw_name;
        fail("{} is owned by UID {}, which has no user account", path.string(), owner);
    }
    return "postgres";
}

bool become(const std::string& user, const std::vector<Path>& directories) {
    const passwd* found = ::getpwnam(user.c_str());
    if (found == nullptr) return false;
    passwd account = *found;
    std::string name = user;  // the next lookup overwrites the texts of `found`
    account.pw_name = name.data();
    if (account.pw_uid == 0)
        fail("PostgreSQL cannot run as root. Set the user= option to an unprivileged account");
    if (::geteuid() == account.pw_uid) return true;
    if (::initgroups(user.c_str(), account.pw_gid) != 0) fail_with_errno("become the user", user);
    for (const auto& directory : directories)
        if (!is_present(directory) && !make_as_user(directory, account))
            make_as_root(directory, account);
    if (::setgid(account.pw_gid) != 0 || ::setuid(account.pw_uid) != 0)
        fail_with_errno("become the user", user);
    return true;
}

}  // namespace hb::postgresql
