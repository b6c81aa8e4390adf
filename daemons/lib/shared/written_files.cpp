#include "daemons/lib/shared/written_files.hpp"

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <deque>
#include <fstream>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/runtime/package_manager.hpp"

namespace hb {
namespace {

constexpr std::size_t kMostSearchedFiles = 1'000'000;  // of one service, those near the top first
constexpr std::size_t kMostOlderFiles = 200;           // about which the package manager is asked

FileTime time_of_stamp(const statx_timestamp& stamp) {
    return FileTime(std::chrono::seconds(stamp.tv_sec) + std::chrono::nanoseconds(stamp.tv_nsec));
}

std::optional<struct statx> facts_of_file(const std::filesystem::path& path) {
    struct statx file{};
    if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT,
                STATX_BASIC_STATS | STATX_BTIME, &file) != 0)
        return std::nullopt;
    return file;
}

// dpkg, tar and rsync give a new file the time of its original, which is before its own birth.
std::optional<FileTime> last_write(const struct statx& file) {
    const FileTime modified = time_of_stamp(file.stx_mtime);
    if ((file.stx_mask & STATX_BTIME) != 0 && modified < time_of_stamp(file.stx_btime))
        return std::nullopt;
    return std::min(modified, time_of_stamp(file.stx_ctime));
}

// Git writes its index after the files of a checkout, and has a lock until then.
std::optional<FileTime> checkout_in(const std::filesystem::path& directory) {
    if (facts_of_file(directory / ".git/index.lock")) return FileTime::max();
    return facts_of_file(directory / ".git/index").transform([](const struct statx& index) {
        return time_of_stamp(index.stx_mtime);
    });
}

FileTime last_checkout_above(std::filesystem::path path) {
    for (; !is_common_directory(path); path = path.parent_path())
        if (const auto time = checkout_in(path)) return *time;
    return {};
}

bool can_be_written(const struct statx& file, const WorkPlace& place) {
    return place.users.empty() || place.users.contains(0) || place.users.contains(file.stx_uid) ||
           (place.groups.contains(file.stx_gid) && (file.stx_mode & S_IWGRP) != 0) ||
           (file.stx_mode & S_IWOTH) != 0;
}

// The name alone proves nothing, because Kafka and RocksDB keep their data in files named *.log.
bool is_log_file(const std::filesystem::path& path) {
    const auto is_named = [](const std::filesystem::path& part) {
        std::string name = part.filename();
        std::ranges::replace_if(name, [](char c) { return c == '_' || c == '-'; }, '.');
        const auto words = split(name, '.');
        return std::ranges::contains(words, "log") || std::ranges::contains(words, "logs");
    };
    if (!is_named(path) && !is_named(path.parent_path())) return false;
    std::array<char, 256> start{};
    const auto count = std::ifstream(path).read(start.data(), start.size()).gcount();
    return path.extension() == ".gz" ||
           !std::string_view(start.data(), static_cast<std::size_t>(count)).contains('\0');
}

bool is_only_a_mark(const std::filesystem::path& path, const struct statx& file) {
    constexpr std::size_t kLongestMark = 256;
    return file.stx_size == 0 || (file.stx_size <= kLongestMark &&
                                  (path.extension() == ".pid" || path.extension() == ".lock"));
}

std::string common_parent(std::filesystem::path one, const std::string& other) {
    while (!config::is_below(other, one.native()))
        one = one.parent_path();
    return one;
}

class WriteSearch {
  public:
    WriteSearch(const ServiceAtWork& work, const SearchScope& scope, const Writes& writes)
        : work_(work), scope_(scope), writes_(writes) {
        for (const MountEntry& mount : scope.mounts)
            if (!scope.stays_behind(mount.target)) others_.insert(mount.target);
    }

    // A directory comes before the files in it, so its name stands for them.
    [[nodiscard]] std::vector<WrittenPlace> run() {
        std::vector<WrittenPlace> all;
        std::set<std::string> named;
        for (const WorkPlace& place : work_.places) {
            if (is_below_any(place.path, named)) continue;
            if (const auto path = search(place)) {
                named.insert(*path);
                all.push_back({*path, place.volume, place.kind == WorkPlace::Kind::kBound});
            }
        }
        return by_common_parents(std::move(all));
    }

  private:
    struct Pending {
        std::filesystem::path path;
        FileTime checkout;
    };

    [[nodiscard]] bool is_left_out(const std::filesystem::path& path) const {
        const auto fits = [&](const std::string& pattern) {
            return ::fnmatch(pattern.c_str(), path.filename().c_str(), 0) == 0;
        };
        return path.filename() == ".git" || std::ranges::any_of(work_.remade, fits) ||
               std::ranges::any_of(
                   std::array{&others_, &scope_.covered, &scope_.passing, &work_.passing},
                   [&](const std::set<std::string>* paths) { return paths->contains(path); });
    }

    // A place that is given to the service as a whole is named as a whole.
    static std::string name_for(const WorkPlace& place, const std::filesystem::path& file) {
        const bool is_whole = place.kind == WorkPlace::Kind::kWorking
                                  ? place.is_state
                                  : place.kind != WorkPlace::Kind::kOpenFile;
        if (is_whole) return place.path;
        return is_common_directory(file.parent_path()) ? file : file.parent_path();
    }

    std::optional<std::string> search(const WorkPlace& place) {
        using enum WorkPlace::Kind;
        const bool may_be_deployed = place.kind == kWorking || place.kind == kBound;
        const std::optional<FileTime> since = place.kind == kStore && writes_.in_stores_since
                                                  ? writes_.in_stores_since
                                                  : writes_.since;
        const bool takes_older = writes_.with_older_state && place.is_state;
        if (!since && !takes_older) return std::nullopt;
        std::optional<std::string> found;
        std::set<std::string> older;
        std::deque<Pending> pending = {
            {place.path, may_be_deployed ? last_checkout_above(place.path) : FileTime()}};
        for (; !pending.empty() && found != place.path && older.size() < kMostOlderFiles;
             pending.pop_front()) {
            const auto& [path, checkout] = pending.front();
            if (is_left_out(path) || (found && config::is_below(path.native(), *found))) continue;
            const std::optional<struct statx> file = facts_of_file(path);
            if (file && S_ISDIR(file->stx_mode))
                list(path, may_be_deployed ? checkout_in(path).value_or(checkout) : checkout,
                     pending);
            if (!file || !S_ISREG(file->stx_mode) || !can_be_written(*file, place) ||
                time_of_stamp(file->stx_mtime) <= checkout)
                continue;
            const bool is_new = since && last_write(*file) >= since;
            if (!(is_new || takes_older) || is_only_a_mark(path, *file) || is_log_file(path))
                continue;
            if (is_new)
                found = common_parent(found.value_or(name_for(place, path)), name_for(place, path));
            else
                older.insert(path);
        }
        if (!found && !older.empty() && runtime::untouched_among(older) != older)
            return name_for(place, *older.begin());
        return found;
    }

    // The tag is that of the Cache Directory Tagging Specification, which tar and rsync obey too.
    void list(const std::filesystem::path& directory, FileTime checkout, std::deque<Pending>& to) {
        if (facts_of_file(directory / "CACHEDIR.TAG")) return;
        std::error_code gone;
        for (std::filesystem::directory_iterator at(directory, gone), end;
             at != end && listed_++ < kMostSearchedFiles; at.increment(gone))
            to.push_back({at->path(), checkout});
    }

    const ServiceAtWork& work_;
    const SearchScope& scope_;
    const Writes& writes_;
    std::set<std::string> others_;  // mount points of network file systems and the like
    std::size_t listed_ = 0;
};

}  // namespace

std::vector<WrittenPlace> written_places(const ServiceAtWork& work, const SearchScope& scope,
                                         const Writes& writes) {
    return WriteSearch(work, scope, writes).run();
}

std::vector<WrittenPlace> by_common_parents(std::vector<WrittenPlace> places) {
    std::vector<WrittenPlace> joined;
    for (WrittenPlace& place : places) {
        const auto belongs = [&](const WrittenPlace& other) {
            if (!place.volume.empty() || !other.volume.empty()) return place.volume == other.volume;
            return !is_common_directory(common_parent(other.path, place.path));
        };
        const auto other = std::ranges::find_if(joined, belongs);
        if (other == joined.end())
            joined.push_back(std::move(place));
        else if (other->volume.empty())
            *other = {
                common_parent(other->path, place.path), {}, other->is_bound || place.is_bound};
    }
    return joined;
}

}  // namespace hb
