#include "daemons/hb-master/hb-files/tree_switch.hpp"

#include <fcntl.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/model/own_lines.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/hb-files/tree_scan.hpp"
#include "daemons/lib/shared/tree_access.hpp"
#include "proto/codec.hpp"

namespace hb::master {
namespace {

using EntryKind = TreeEntry::Kind;
using runtime::UniqueFd;

// For more files, one flush of the whole file system is quicker.
constexpr std::size_t kMostSingleFlushes = 16;

bool only_changes_access(const TreeStep& step) {
    return step.before && step.after && step.after->kind == EntryKind::kDirectory;
}

struct Owners {
    uid_t user = ::geteuid();
    gid_t group = ::getegid();
};

Result<Owners> owners_of(const TreeEntry& entry) {
    const auto unknown = [&](const char* what, const std::string& name) {
        return failure(fmt::format("{} belongs to the {} {}, which this host does not have",
                                   entry.path, what, name));
    };
    Owners owners;
    if (const std::string& owner = entry.owner.empty() ? entry.needed_owner : entry.owner;
        !owner.empty()) {
        const passwd* const user = ::getpwnam(owner.c_str());
        const auto id = user != nullptr ? user->pw_uid : whole_number<uid_t>(owner);
        if (!id) return unknown("user", owner);
        owners.user = *id;
    }
    if (const std::string& name = entry.group.empty() ? entry.needed_group : entry.group;
        !name.empty()) {
        const group* const members = ::getgrnam(name.c_str());
        const auto id = members != nullptr ? members->gr_gid : whole_number<gid_t>(name);
        if (!id) return unknown("group", name);
        owners.group = *id;
    }
    return owners;
}

Result<UniqueFd> open_directory(int parent, const std::string& path) {
    UniqueFd fd(::openat(parent, last_name_of(path).c_str(),
                         O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (!fd) return errno_failure(path);
    return fd;
}

bool is_foreign_directory(int fd) {
    struct stat found{};
    return ::geteuid() != 0 &&
           (::fstat(fd, &found) != 0 || (S_ISDIR(found.st_mode) && found.st_uid != ::geteuid()));
}

// Remembers what has to be flushed, and flushes each directory or file system once.
class Flushes {
  public:
    explicit Flushes(std::size_t files) : is_bulk_(files > kMostSingleFlushes) {}

    [[nodiscard]] bool file(int fd) const { return is_bulk_ || ::fsync(fd) == 0; }
    void directory(int fd) {
        struct stat found{};
        if (::fstat(fd, &found) != 0) return;
        UniqueFd& known = waiting_[{found.st_dev, is_bulk_ ? 0 : found.st_ino}];
        if (!known) known.reset(::openat(fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    }
    [[nodiscard]] Result<void> finish() {
        for (const auto& [where, fd] : std::exchange(waiting_, {}))
            if (fd && (is_bulk_ ? ::syncfs(fd.get()) : ::fsync(fd.get())) != 0)
                return errno_failure("the files cannot be flushed to disk");
        return {};
    }

  private:
    bool is_bulk_;
    std::map<std::pair<dev_t, ino_t>, UniqueFd> waiting_;
};

// The places of one step, opened as its user.
class StepPlaces {
  public:
    StepPlaces(const TreeStep& step, std::size_t number, ActingUser& user)
        : step_(step),
          user_(user),
          name_(last_name_of(step.path())),
          fresh_(fmt::format("{}.new", number)),
          old_(fmt::format("{}.old", number)) {}

    [[nodiscard]] Result<void> prepare(Flushes& flushes) {
        if (Result<void> opened = open_staging(true); !opened) return opened;
        flushes.directory(staging_.get());
        if (!step_.after) return {};
        const TreeEntry& entry = *step_.after;
        const Result<Owners> owners = owners_of(entry);
        if (!owners) return std::unexpected(owners.error());
        if (only_changes_access(step_)) return {};
        if (entry.kind == EntryKind::kFile) return write_file(entry, flushes);
        if (entry.kind == EntryKind::kLink)
            return checked(::symlinkat(entry.mark.c_str(), staging_.get(), fresh_.c_str()) == 0 &&
                           ::fchownat(staging_.get(), fresh_.c_str(), owners->user, owners->group,
                                      AT_SYMLINK_NOFOLLOW) == 0);
        return stage_directory(fresh_, entry);
    }

    [[nodiscard]] Result<void> forward(Flushes& flushes) {
        if (Result<void> opened = open_staging(false); !opened) return opened;
        if (Result<void> opened = open_place(flushes); !opened) return opened;
        if (step_.before ? !holds(*step_.before) : exists())
            return failure(fmt::format("another program has changed {} meanwhile", step_.path()));
        if (only_changes_access(step_)) return set_access(*step_.after);
        // With a second name for the old file, a service that runs never finds its path empty.
        if (step_.before && !(step_.after && ::linkat(place_.get(), name_.c_str(), staging_.get(),
                                                      old_.c_str(), 0) == 0))
            if (::renameat(place_.get(), name_.c_str(), staging_.get(), old_.c_str()) != 0)
                return errno == EXDEV && step_.before->kind == EntryKind::kDirectory
                           ? remove_directory(*step_.before, flushes)
                           : checked(false);
        return checked(!step_.after || ::renameat(staging_.get(), fresh_.c_str(), place_.get(),
                                                  name_.c_str()) == 0);
    }

    // It leaves alone what another program has put there since, which then shows as a difference.
    [[nodiscard]] Result<void> back(Flushes& flushes) {
        Result<void> opened = open_staging(false);
        if (opened) opened = open_place(flushes);
        if (!opened) return errno == ENOENT || errno == ENOTDIR ? Result<void>() : opened;
        if (only_changes_access(step_)) {
            const Result<UniqueFd> directory = open_directory(place_.get(), step_.path());
            if (!directory || is_foreign_directory(directory->get())) return {};
            return give_access(directory->get(), *step_.before);
        }
        if (exists() && !(step_.after && holds(*step_.after))) return {};
        if (step_.before)
            return checked(::renameat(staging_.get(), old_.c_str(), place_.get(), name_.c_str()) ==
                               0 ||
                           errno == ENOENT);
        const int kind = step_.after->kind == EntryKind::kDirectory ? AT_REMOVEDIR : 0;
        return checked(::unlinkat(place_.get(), name_.c_str(), kind) == 0 || errno == ENOENT ||
                       errno == ENOTEMPTY);
    }

    void tidy() {
        if (!open_staging(false)) return;
        for (const std::string& name : {fresh_, old_})
            if (::unlinkat(staging_.get(), name.c_str(), 0) != 0)
                ::unlinkat(staging_.get(), name.c_str(), AT_REMOVEDIR);
        ::unlinkat(above_staging_.get(), last_name_of(step_.staging).c_str(), AT_REMOVEDIR);
    }

  private:
    [[nodiscard]] Result<void> checked(bool is_done) const {
        return is_done ? Result<void>() : errno_failure(step_.path());
    }

    // Only root can give an entry to another owner, or to a group that the user is not in.
    [[nodiscard]] Result<void> with_rights_for(const TreeEntry& entry,
                                               const std::function<bool()>& act) const {
        if (entry.needed_owner.empty() && entry.needed_group.empty()) return checked(act());
        Result<void> done = user_.become({});
        if (done) done = checked(act());
        const Result<void> returned = user_.become(step_.user);
        return done ? returned : done;
    }

    [[nodiscard]] Result<void> give_access(int fd, const TreeEntry& entry) const {
        const Result<Owners> owners = owners_of(entry);
        if (!owners) return std::unexpected(owners.error());
        if (is_foreign_directory(fd))
            return failure(
                fmt::format("{} does not belong to {}, who would have to change its mode",
                            entry.path, step_.user));
        return with_rights_for(entry, [&] {
            return ::fchown(fd, owners->user, owners->group) == 0 && ::fchmod(fd, entry.mode) == 0;
        });
    }

    [[nodiscard]] Result<void> stage_directory(const std::string& name,
                                               const TreeEntry& entry) const {
        if (::mkdirat(staging_.get(), name.c_str(), 0700) != 0) return checked(false);
        const Result<UniqueFd> made = open_directory(staging_.get(), name);
        return made ? give_access(made->get(), entry) : std::unexpected(made.error());
    }

    // An overlay cannot rename a directory of its lower layer. That directory is empty by now, so
    // a new one can stand in for it if the switch is undone.
    [[nodiscard]] Result<void> remove_directory(const TreeEntry& entry,
                                                const Flushes& flushes) const {
        if (Result<void> made = stage_directory(old_, entry); !made) return made;
        return checked(flushes.file(staging_.get()) &&
                       ::unlinkat(place_.get(), name_.c_str(), AT_REMOVEDIR) == 0);
    }

    [[nodiscard]] Result<void> open_staging(bool may_make) {
        const bool is_inside = config::is_below(step_.staging, step_.root);
        Result<UniqueFd> above = open_parent(step_.root, is_inside ? step_.staging : step_.root);
        if (!above) return std::unexpected(above.error());
        above_staging_ = std::move(*above);
        if (may_make &&
            ::mkdirat(above_staging_.get(), last_name_of(step_.staging).c_str(), 0700) != 0 &&
            errno != EEXIST)
            return errno_failure("cannot write in " + parent_of(step_.staging));
        Result<UniqueFd> staging = open_directory(above_staging_.get(), step_.staging);
        if (!staging) return std::unexpected(staging.error());
        staging_ = std::move(*staging);
        // In a sticky directory, another user may have made it first.
        struct stat found{};
        errno = EPERM;
        if (::fstat(staging_.get(), &found) != 0 || found.st_uid != ::geteuid())
            return errno_failure(step_.staging);
        return {};
    }

    [[nodiscard]] Result<void> open_place(Flushes& flushes) {
        Result<UniqueFd> place = open_parent(step_.root, step_.path());
        if (!place) return std::unexpected(place.error());
        place_ = std::move(*place);
        flushes.directory(place_.get());
        return {};
    }

    // Returns the present text, unless the listing has all of it. Then no line is a driver's.
    [[nodiscard]] std::string text_with_own_lines() const {
        if (!step_.before) return {};
        const Result<UniqueFd> place = open_parent(step_.root, step_.path());
        const std::string text =
            place ? read_entry(place->get(), step_.path(), EntryKind::kFile).value_or("") : "";
        return hash_of(text) == step_.before->mark ? "" : text;
    }

    [[nodiscard]] Result<void> write_file(const TreeEntry& entry, const Flushes& flushes) const {
        if (!entry.content) return failure(entry.path + " has arrived without its content");
        // A database that read its settings without these lines would stop waiting for its replica.
        const std::string text = with_own_lines_of(text_with_own_lines(), *entry.content);
        const timespec modified{static_cast<time_t>(entry.modified / 1'000'000'000),
                                static_cast<long>(entry.modified % 1'000'000'000)};
        const std::array times = {modified, modified};
        UniqueFd file;
        // The user must never be able to open a file for writing that will belong to another one.
        Result<void> done = with_rights_for(entry, [&] {
            file.reset(::openat(staging_.get(), fresh_.c_str(),
                                O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
            return file && write_whole(file.get(), text) &&
                   ::futimens(file.get(), times.data()) == 0;
        });
        if (done) done = give_access(file.get(), entry);
        return done ? checked(flushes.file(file.get())) : done;
    }

    [[nodiscard]] Result<void> set_access(const TreeEntry& entry) const {
        const Result<UniqueFd> directory = open_directory(place_.get(), entry.path);
        return directory ? give_access(directory->get(), entry)
                         : std::unexpected(directory.error());
    }

    [[nodiscard]] bool exists() const {
        struct stat found{};
        return ::fstatat(place_.get(), name_.c_str(), &found, AT_SYMLINK_NOFOLLOW) == 0;
    }

    [[nodiscard]] bool holds(const TreeEntry& entry) const {
        if (entry.kind == EntryKind::kDirectory)
            return open_directory(place_.get(), entry.path).has_value();
        const Result<std::string> text = read_entry(place_.get(), entry.path, entry.kind);
        if (!text) return false;
        if (entry.kind == EntryKind::kLink) return *text == entry.mark;
        // The journal does not say which files are a driver's.
        return hash_of(*text) == entry.mark || hash_of(part_own_lines(*text).others) == entry.mark;
    }

    const TreeStep& step_;
    ActingUser& user_;
    const std::string name_, fresh_, old_;
    UniqueFd above_staging_, staging_, place_;
};

using StepPart = Result<void> (StepPlaces::*)(Flushes&);

Result<void> go_through(const std::vector<TreeStep>& steps, StepPart part, Flushes& flushes) {
    ActingUser user;
    for (std::size_t n = 0; n < steps.size(); ++n) {
        const std::size_t number = part == &StepPlaces::back ? steps.size() - 1 - n : n;
        Result<void> done = user.become(steps[number].user);
        if (done) done = (StepPlaces(steps[number], number, user).*part)(flushes);
        if (!done) return done;
    }
    return flushes.finish();
}

Result<void> place_steps(std::vector<TreeStep>& steps, const FilesLines& lines, std::uint64_t key) {
    std::set<std::string> replaced_roots;
    for (TreeStep& step : steps) {
        const std::optional<TreePlace> place = place_of(step.path(), lines);
        if (!place) return failure(step.path() + " is not among the paths of the files line");
        if (step.before && !step.after && step.before->hides_others)
            return failure(step.path() +
                           " would be removed, but has files that belong to this host. Move them "
                           "away first");
        step.root = place->root;
        step.user = place->line->user;
        if (step.path() == step.root && !only_changes_access(step))
            replaced_roots.insert(step.root);
    }
    for (TreeStep& step : steps)
        step.staging = fmt::format(
            "{}/{}{:016x}{}", replaced_roots.contains(step.root) ? parent_of(step.root) : step.root,
            config::kStagingPrefix, key, step.user);
    return {};
}

Result<void> save_copies(const TreeChange& change, const FilesLines& lines, Flushes& flushes) {
    Tree old;
    for (const TreeStep& step : change.steps)
        if (step.before && step.before->kind != EntryKind::kDirectory)
            old.entries.push_back(*step.before);
    std::vector<TreeEntry*> all;
    for (TreeEntry& entry : old.entries)
        all.push_back(&entry);
    if (Result<void> done = read_contents(lines, all); !done) return done;
    for (const TreeEntry& entry : old.entries) {
        const std::string path = change.kept + entry.path;
        if (Result<void> made = make_own_directories(parent_of(path)); !made) return made;
        if (!entry.content) {
            if (::symlink(entry.mark.c_str(), path.c_str()) != 0) return errno_failure(path);
            continue;
        }
        const UniqueFd file(
            ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, entry.mode & 0777));
        if (!file || !write_whole(file.get(), *entry.content) || !flushes.file(file.get()))
            return errno_failure(path);
    }
    if (const UniqueFd top(::open(change.kept.c_str(), O_PATH | O_CLOEXEC)); top)
        flushes.directory(top.get());
    return {};
}

}  // namespace

TreeStore::TreeStore(std::string state_dir, std::uint64_t key)
    : state_dir_(std::move(state_dir)), key_(key) {}

std::string TreeStore::journal_path() const {
    return config::files_directory(state_dir_, key_) + "/journal";
}

std::string TreeStore::copies_directory() const {
    return state_dir_ + "/replaced-files";
}

TreeRecord TreeStore::record() const {
    const auto text = read_own_file(config::files_record_path(state_dir_, key_));
    return proto::decode<TreeRecord>(text.value_or(std::nullopt).value_or(""))
        .value_or(TreeRecord{});
}

Result<std::optional<TreeChange>> TreeStore::journal() const {
    const auto text = read_own_file(journal_path());
    if (!text) return std::unexpected(text.error());
    if (!*text) return std::nullopt;
    Result<TreeChange> change = proto::decode<TreeChange>(**text);
    if (!change)
        return failure(journal_path() +
                       " is damaged. Check that the group's files are complete, and remove it");
    return std::move(*change);
}

Result<void> TreeStore::stage(TreeChange change, const FilesLines& lines, bool keeps_copies) const {
    // The staging directory must be empty, because the steps are known there by their numbers.
    if (const Result<bool> ended = recover(); !ended) return std::unexpected(ended.error());
    if (Result<void> placed = place_steps(change.steps, lines, key_); !placed) return placed;
    const runtime::WallTime now = runtime::wall_time();
    if (keeps_copies)
        change.kept =
            fmt::format("{}/{:%Y-%m-%dT%H:%M:%S}.{:06}Z", copies_directory(),
                        fmt::gmtime(static_cast<std::time_t>(now.seconds)), now.nanoseconds / 1000);
    TreeChange noted = change;
    for (TreeStep& step : noted.steps)
        if (step.after) step.after->content.reset();
    Flushes flushes(change.steps.size());
    Result<void> done = make_own_directories(parent_of(journal_path()));
    if (done) done = runtime::replace_durably(journal_path(), proto::encode(noted));
    if (done && keeps_copies) done = save_copies(change, lines, flushes);
    return done ? go_through(change.steps, &StepPlaces::prepare, flushes) : done;
}

Result<void> TreeStore::switch_over() const {
    const auto change = journal();
    if (!change) return std::unexpected(change.error());
    if (!*change) return failure(journal_path() + " has been removed");
    Flushes flushes((*change)->steps.size());
    return go_through((*change)->steps, &StepPlaces::forward, flushes);
}

Result<void> TreeStore::keep(const TreeRecord& record) const {
    const std::string path = config::files_record_path(state_dir_, key_);
    Result<void> done = make_own_directories(parent_of(path));
    if (done) done = runtime::replace_durably(path, proto::encode(record));
    if (done) std::ignore = recover();  // it only tidies up, as the next one would
    return done;
}

Result<bool> TreeStore::recover() const {
    const auto read = journal();
    if (!read) return std::unexpected(read.error());
    if (!*read) return false;
    const TreeChange& change = **read;
    const bool is_undone = record() != change.record;
    if (is_undone) {
        Flushes flushes(change.steps.size());
        if (Result<void> done = go_through(change.steps, &StepPlaces::back, flushes); !done)
            return std::unexpected(done.error());
        std::error_code ignored;
        if (!change.kept.empty()) std::filesystem::remove_all(change.kept, ignored);
    }
    {
        ActingUser user;
        for (std::size_t number = 0; number < change.steps.size(); ++number)
            if (user.become(change.steps[number].user))
                StepPlaces(change.steps[number], number, user).tidy();
    }
    // A journal that came back after a later record would undo files that were kept.
    const UniqueFd directory(::open(parent_of(journal_path()).c_str(), O_RDONLY | O_CLOEXEC));
    if (::unlink(journal_path().c_str()) != 0 || ::fsync(directory.get()) != 0)
        return errno_failure(journal_path());
    return is_undone;
}

void TreeStore::remove_old_copies() const {
    namespace fs = std::filesystem;
    std::error_code ignored;
    std::set<fs::path> all;
    for (const fs::directory_entry& one : fs::directory_iterator(copies_directory(), ignored))
        all.insert(one.path());
    const std::int64_t oldest = runtime::wall_time().seconds - (std::chrono::days(kKeptDays) / 1s);
    std::size_t newer = 0;
    for (const fs::path& one : std::views::reverse(all))
        if (struct stat made{};
            ++newer > kMostKept || (::stat(one.c_str(), &made) == 0 && made.st_mtime < oldest))
            fs::remove_all(one, ignored);
}

}  // namespace hb::master
