#include "daemons/lib/shared/tree_access.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <utility>

#include "common/base/text.hpp"
#include "common/model/own_lines.hpp"
#include "common/runtime/privileges.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::master {

using runtime::UniqueFd;

Result<runtime::Identity> identity_of_user(const std::string& user) {
    std::optional<runtime::Identity> who = runtime::login_of(user);
    if (!who) return failure(fmt::format("this host has no user {}", user));
    return std::move(*who);
}

ActingUser::~ActingUser() {
    back_to_root();
}

void ActingUser::back_to_root() {
    if (!who_) return;
    if (::seteuid(0) != 0 || ::setegid(0) != 0 || ::setgroups(0, nullptr) != 0) ::_exit(1);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // each change of the user clears it
    who_.reset();
    user_.clear();
}

Result<void> ActingUser::become(const std::string& user) {
    if (user == user_) return {};
    back_to_root();
    if (user.empty()) return {};
    Result<runtime::Identity> who = identity_of_user(user);
    if (!who) return std::unexpected(who.error());
    who_ = *who;
    if (::setgroups(who->groups.size(), who->groups.data()) != 0 || ::setegid(who->gid) != 0 ||
        ::seteuid(who->uid) != 0)
        return errno_failure("cannot act as the user " + user);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    user_ = user;
    return {};
}

std::string last_name_of(const std::string& path) {
    return path.substr(path.rfind('/') + 1);
}

Result<UniqueFd> open_parent(const std::string& root, const std::string& path) {
    constexpr int kDirectory = O_PATH | O_DIRECTORY | O_CLOEXEC;
    const std::string above = parent_of(root);
    Result<UniqueFd> directory = runtime::open_trusted(above, kDirectory);
    if (!directory) return failure(above + ": " + directory.error().text);
    std::string_view rest = std::string_view(path).substr(root.rfind('/') + 1);
    while (rest.contains('/')) {
        const std::string name(take_until(rest, '/'));
        UniqueFd next(::openat(directory->get(), name.c_str(), kDirectory | O_NOFOLLOW));
        if (!next) return errno_failure(parent_of(path));
        *directory = std::move(next);
    }
    return directory;
}

Result<std::string> read_rest(int fd, std::size_t most) {
    std::string text;
    std::array<char, 16384> buffer{};
    for (;;) {
        const ssize_t got = ::read(fd, buffer.data(), buffer.size());
        if (got == 0) return text;
        if (got < 0) return failure(std::strerror(errno));
        text.append(buffer.data(), static_cast<std::size_t>(got));
        errno = EFBIG;
        if (text.size() > most) return failure(std::strerror(errno));
    }
}

bool write_whole(int fd, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(fd, text.data(), text.size());
        if (written < 0) return false;
        text.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

Result<std::optional<std::string>> read_own_file(const std::string& path) {
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file && (errno == ENOENT || errno == ENOTDIR)) return std::nullopt;
    if (!file) return errno_failure(path);
    Result<std::string> text = read_rest(file.get(), limits::kLetterBytes);
    if (!text) return failure(path + ": " + text.error().text);
    return std::move(*text);
}

Result<void> make_own_directories(const std::string& path) {
    if (::access(path.c_str(), F_OK) == 0) return {};
    const std::string above = parent_of(path);
    if (Result<void> made = make_own_directories(above); !made) return made;
    if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return errno_failure(path);
    return {};
}

Result<std::string> read_entry(int directory, const std::string& path, TreeEntry::Kind kind) {
    const std::string name = last_name_of(path);
    if (kind == TreeEntry::Kind::kLink) {
        std::array<char, limits::kTreePathBytes + 1> target{};
        const ssize_t size = ::readlinkat(directory, name.c_str(), target.data(), target.size());
        if (size < 0) return errno_failure(path);
        errno = ENAMETOOLONG;
        if (std::cmp_equal(size, target.size())) return errno_failure(path);
        return std::string(target.data(), static_cast<std::size_t>(size));
    }
    const UniqueFd file(::openat(directory, name.c_str(),
                                 O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
    struct stat found{};
    if (!file || ::fstat(file.get(), &found) != 0) return errno_failure(path);
    errno = ENOENT;  // it has been replaced
    if (!S_ISREG(found.st_mode)) return errno_failure(path);
    Result<std::string> content = read_rest(file.get(), limits::kTreeBytes);
    if (!content) return errno_failure(path);
    return content;
}

Result<std::string> read_shared_part(int directory, const std::string& path, TreeEntry::Kind kind,
                                     const config::FilesLine& line) {
    Result<std::string> content = read_entry(directory, path, kind);
    if (content && kind == TreeEntry::Kind::kFile && config::is_driver_file(line, path))
        return part_own_lines(*content).others;
    return content;
}

}  // namespace hb::master
