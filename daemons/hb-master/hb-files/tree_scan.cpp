#include "daemons/hb-master/hb-files/tree_scan.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/config/files_lines.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/trusted_path.hpp"
#include "daemons/lib/shared/tree_access.hpp"

namespace hb::master {
namespace {

constexpr int kScanAttempts = 3;

std::uint64_t unix_ns(std::int64_t seconds, std::int64_t nanoseconds) {
    return static_cast<std::uint64_t>((std::max<std::int64_t>(seconds, 0) * 1'000'000'000) +
                                      nanoseconds);
}

// A file that has just been written may be written again within the same tick of its file system's
// clock, and would keep its stamp.
std::uint64_t stamp_of(const struct stat& file, std::uint64_t now) {
    const std::uint64_t tick = file.st_ctim.tv_nsec == 0 ? 2'000'000'000 : 20'000'000;
    const std::uint64_t changed = unix_ns(file.st_ctim.tv_sec, file.st_ctim.tv_nsec);
    if (changed + tick > now && changed < now + tick) return 0;
    return fingerprint64(
        fmt::format("{} {} {} {}", file.st_dev, file.st_ino, file.st_size, changed));
}

std::string path_of_fd(int fd) {
    return fmt::format("/proc/self/fd/{}", fd);
}

class TreeScan {
  public:
    // Unless the files are to be copied, it only looks who can write them, and lists none.
    TreeScan(const Tree& earlier, int watches, bool is_to_copy = true)
        : earlier_(earlier), watches_(watches), is_to_copy_(is_to_copy) {}

    [[nodiscard]] Result<Tree> run(const FilesLines& lines) {
        for (const config::FilesLine& line : lines) {
            line_ = &line;
            if (Result<void> done = user_.become(line.user); !done)
                return std::unexpected(done.error());
            for (const std::string& root : line.paths)
                if (Result<void> done = list_root(root); !done)
                    return std::unexpected(done.error());
        }
        if (Result<void> done = user_.become({}); !done) return std::unexpected(done.error());
        std::ranges::sort(tree_.entries, {}, &TreeEntry::path);
        if (Result<void> done = hash_files(lines); !done) return std::unexpected(done.error());
        return std::move(tree_);
    }

  private:
    void watch(int directory) const {
        constexpr unsigned kEvents =
            IN_CREATE | IN_DELETE | IN_MOVE | IN_MODIFY | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF;
        // Without a watch, the next look at rest finds the change.
        if (watches_ >= 0) ::inotify_add_watch(watches_, path_of_fd(directory).c_str(), kEvents);
    }

    // A missing directory may come at any time, as that of a new replica does. The second attempt
    // finds one that has come just before the watch.
    [[nodiscard]] Result<runtime::UniqueFd> open_or_await_parent(const std::string& path) const {
        Result<runtime::UniqueFd> parent = open_parent(path, path);
        if (parent || errno != ENOENT || watches_ < 0 || path == "/") return parent;
        if (const Result<runtime::UniqueFd> above = open_or_await_parent(parent_of(path)))
            ::inotify_add_watch(watches_, path_of_fd(above->get()).c_str(),
                                IN_CREATE | IN_MOVED_TO | IN_MASK_ADD);
        return open_parent(path, path);
    }

    [[nodiscard]] Result<void> list_root(const std::string& root) {
        if (const auto weak = runtime::weak_part_of(parent_of(root)); weak && line_->user.empty())
            return failure(fmt::format(
                "a user other than root can replace {}. Run '{} {}', or name that user with user= "
                "in the files line",
                root, weak->remedy, weak->path));
        const Result<runtime::UniqueFd> parent = open_or_await_parent(root);
        if (!parent) return errno == ENOENT ? Result<void>() : std::unexpected(parent.error());
        struct stat found{};
        const bool exists =
            ::fstatat(parent->get(), last_name_of(root).c_str(), &found, AT_SYMLINK_NOFOLLOW) == 0;
        if (exists && S_ISLNK(found.st_mode))
            return failure(root + " is a link. Name the path that it leads to in the files line");
        if (!exists || !S_ISDIR(found.st_mode)) watch(parent->get());
        return list(parent->get(), root, !runtime::all_can_reach(root));
    }

    [[nodiscard]] Result<void> list(int directory, const std::string& path, bool is_hidden) {
        struct stat found{};
        if (::fstatat(directory, last_name_of(path).c_str(), &found, AT_SYMLINK_NOFOLLOW) != 0)
            return errno == ENOENT ? Result<void>() : errno_failure(path);
        if (S_ISSOCK(found.st_mode)) return {};  // it belongs to a process of this host
        Result<TreeEntry> entry = describe(directory, path, found);
        if (!entry) return std::unexpected(entry.error());
        entry->is_private =
            is_hidden || (found.st_mode & (S_ISDIR(found.st_mode) ? S_IXOTH : S_IROTH)) == 0;
        if (is_to_copy_) {
            files_ += S_ISDIR(found.st_mode) ? 0U : 1U;
            bytes_ += entry->size;
        } else {
            entry->mode &= ACCESSPERMS;
        }
        for (std::string why : {why_too_large(files_, tree_.entries.size() + 1, bytes_),
                                why_not_allowed(*entry, *line_), why_unsafe_link(*entry)})
            if (!why.empty()) return failure(std::move(why));
        tree_.entries.push_back(std::move(*entry));
        Result<void> done = S_ISDIR(found.st_mode)
                                ? list_directory(directory, tree_.entries.size() - 1)
                                : Result<void>();
        if (done && !is_to_copy_) tree_.entries.pop_back();
        return done;
    }

    [[nodiscard]] Result<void> list_directory(int parent, std::size_t place) {
        const std::string path = tree_.entries[place].path;
        const int fd = ::openat(parent, last_name_of(path).c_str(),
                                O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0) return errno_failure(path);
        const std::unique_ptr<DIR, int (*)(DIR*)> directory(::fdopendir(fd), ::closedir);
        if (!directory) return errno_failure(path);
        watch(fd);
        for (;;) {
            errno = 0;
            const dirent* const next = ::readdir(directory.get());
            if (next == nullptr) return errno == 0 ? Result<void>() : errno_failure(path);
            const std::string_view name = static_cast<const char*>(next->d_name);
            if (name == "." || name == "..") continue;
            const std::string inner = fmt::format("{}/{}", path, name);
            if (config::is_excepted(*line_, inner))
                tree_.entries[place].hides_others = true;
            else if (Result<void> done = list(fd, inner, tree_.entries[place].is_private); !done)
                return done;
        }
    }

    [[nodiscard]] Result<TreeEntry> describe(int directory, const std::string& path,
                                             const struct stat& found) {
        using enum TreeEntry::Kind;
        if (path.size() > limits::kTreePathBytes)
            return failure(fmt::format("a path below {} is longer than {} bytes",
                                       path.substr(0, 200), limits::kTreePathBytes));
        TreeEntry entry{.path = path,
                        .mode = found.st_mode & 07777,
                        .owner = owner_of(found.st_uid),
                        .group = group_of(found.st_gid),
                        .modified = unix_ns(found.st_mtim.tv_sec, found.st_mtim.tv_nsec),
                        .stamp = stamp_of(found, now_)};
        if (S_ISLNK(found.st_mode)) {
            Result<std::string> target = read_entry(directory, path, kLink);
            if (!target) return std::unexpected(target.error());
            entry.kind = kLink;
            entry.mark = std::move(*target);
            return entry;
        }
        if (is_to_copy_ && !S_ISDIR(found.st_mode) && !S_ISREG(found.st_mode))
            return failure(path + " is a device or a pipe. Leave it out with except=");
        entry.kind = S_ISDIR(found.st_mode) ? kDirectory : kFile;
        note_needed_owners(entry, found);
        if (entry.kind == kFile) entry.size = static_cast<std::uint64_t>(found.st_size);
        const auto known = std::ranges::lower_bound(earlier_.entries, path, {}, &TreeEntry::path);
        if (known != earlier_.entries.end() && known->path == path && entry.stamp != 0 &&
            known->stamp == entry.stamp) {
            entry.mark = known->mark;
            entry.size = known->size;
            return entry;
        }
        // An access control list lets nobody write unless the group's bits do.
        if (!is_to_copy_ && ((found.st_mode & S_IWGRP) == 0 || !line_->user.empty())) return entry;
        // A copy without the list would give its rights to the file's group.
        const std::string own_path = path_of_fd(directory) + "/" + last_name_of(path);
        if (::lgetxattr(own_path.c_str(), "system.posix_acl_access", nullptr, 0) > 0)
            return failure(path +
                           " has an access control list, which cannot be copied. Grant that access "
                           "through a group, and remove the list with 'setfacl -b'");
        return entry;
    }

    // The test follows links, so it would obey whoever can write their targets.
    [[nodiscard]] std::string why_unsafe_link(const TreeEntry& entry) const {
        if (entry.kind != TreeEntry::Kind::kLink || !line_->user.empty() || line_->test.empty())
            return {};
        const std::string target = std::filesystem::path(parent_of(entry.path)) / entry.mark;
        const auto weak = runtime::weak_part_of(target);
        if (!weak) return {};
        return fmt::format(
            "the link {} leads through {}, which a user other than root can write. Run '{} {}', or "
            "remove test= from the files line",
            entry.path, weak->path, weak->remedy, weak->path);
    }

    // A user can create only files of its own, so its line does not compare owners.
    [[nodiscard]] std::string owner_of(uid_t uid) {
        return user_.identity() != nullptr ? "" : user_name(uid);
    }

    [[nodiscard]] std::string user_name(uid_t uid) {
        const auto [name, is_new] = owners_.try_emplace(uid, std::to_string(uid));
        if (const passwd* const user = is_new ? ::getpwuid(uid) : nullptr)
            name->second = user->pw_name;
        return name->second;
    }

    [[nodiscard]] std::string group_of(gid_t gid) {
        if (const runtime::Identity* const who = user_.identity();
            who != nullptr && (gid == who->gid || !std::ranges::contains(who->groups, gid)))
            return {};
        return group_name(gid);
    }

    // PostgreSQL accepts a key with the mode 0640 only if it belongs to root, and a web server may
    // read a file through a group that the line's user is not in.
    void note_needed_owners(TreeEntry& entry, const struct stat& found) {
        const runtime::Identity* const who = user_.identity();
        if (who == nullptr) return;
        if (S_ISREG(found.st_mode) && found.st_uid != who->uid && (entry.mode & S_IROTH) == 0)
            entry.needed_owner = user_name(found.st_uid);
        const bool group_may_do_more = ((entry.mode >> 3U) & ~entry.mode & S_IRWXO) != 0;
        if (entry.group.empty() && found.st_gid != who->gid && group_may_do_more)
            entry.needed_group = group_name(found.st_gid);
    }

    [[nodiscard]] std::string group_name(gid_t gid) {
        const auto [name, is_new] = groups_.try_emplace(gid, std::to_string(gid));
        if (const group* const members = is_new ? ::getgrgid(gid) : nullptr)
            name->second = members->gr_name;
        return name->second;
    }

    [[nodiscard]] Result<void> hash_files(const FilesLines& lines) {
        std::vector<TreeEntry*> unread;
        for (TreeEntry& entry : tree_.entries)
            if (entry.kind == TreeEntry::Kind::kFile && entry.mark.empty())
                unread.push_back(&entry);
        if (Result<void> done = read_contents(lines, unread); !done) return done;
        for (TreeEntry* entry : unread)
            entry->content.reset();
        return {};
    }

    const Tree& earlier_;
    const int watches_;
    const bool is_to_copy_;
    const std::uint64_t now_ = [] {
        const runtime::WallTime now = runtime::wall_time();
        return unix_ns(now.seconds, now.nanoseconds);
    }();
    const config::FilesLine* line_ = nullptr;
    ActingUser user_;
    Tree tree_;
    std::size_t files_ = 0;
    std::size_t bytes_ = 0;
    std::map<uid_t, std::string> owners_;
    std::map<gid_t, std::string> groups_;
};

}  // namespace

Result<Tree> scan_tree(const FilesLines& lines, const Tree& earlier, int watches) {
    // A file may vanish or grow between the listing and the reading.
    Result<Tree> tree = TreeScan(earlier, watches).run(lines);
    for (int attempt = 1; !tree && attempt < kScanAttempts; ++attempt)
        tree = TreeScan(earlier, watches).run(lines);
    return tree;
}

Result<void> check_writers(const FilesLines& lines) {
    const Tree none;
    return TreeScan(none, -1, /*is_to_copy=*/false).run(lines).transform([](const Tree&) {});
}

Result<void> read_contents(const FilesLines& lines, const std::vector<TreeEntry*>& entries) {
    ActingUser user;
    std::string opened;
    runtime::UniqueFd directory;
    for (TreeEntry* entry : entries) {
        const std::optional<TreePlace> place = place_of(entry->path, lines);
        if (!place || entry->kind != TreeEntry::Kind::kFile) continue;
        if (Result<void> done = user.become(place->line->user); !done) return done;
        if (std::string parent = parent_of(entry->path); parent != opened) {
            Result<runtime::UniqueFd> next = open_parent(place->root, entry->path);
            if (!next) return std::unexpected(next.error());
            directory = std::move(*next);
            opened = std::move(parent);
        }
        Result<std::string> content =
            read_shared_part(directory.get(), entry->path, entry->kind, *place->line);
        if (!content) return std::unexpected(content.error());
        std::string hash = hash_of(*content);
        if (content->size() > entry->size || (!entry->mark.empty() && entry->mark != hash))
            return failure(entry->path + " keeps changing");
        entry->size = content->size();
        entry->mark = std::move(hash);
        entry->content = std::move(*content);
    }
    return {};
}

}  // namespace hb::master
