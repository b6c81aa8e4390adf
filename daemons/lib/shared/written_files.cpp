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
constexpr std::size_t kMostFollowedLinks = 100;
constexpr std::size_t kMostOlderFiles = 200;  // about which the package manager is asked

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
    WriteSearch(const ServiceAtWork& work, const SearchScope& scope, std::optional<FileTime> since,
                bool with_older_state)
        : work_(work),
          scope_(scope),
          since_(since),
          with_older_state_(with_older_state),
          places_(work.places.begin(), work.places.end()) {
        for (const MountEntry& mount : scope.mounts)
            if (!scope.stays_behind(mount.target)) others_.insert(mount.target);
    }

    // A directory comes before the files in it, so its name stands for them.
    [[nodiscard]] std::vector<WrittenPlace> run() {
        std::vector<WrittenPlace> all;
        std::set<std::string> named;
        for (std::size_t next = 0; next < places_.size(); ++next) {  // a search may add to them
            if (is_below_any(places_[next].path, named)) continue;
            if (auto found = search(places_[next])) {
                named.insert(found->path);
                all.push_back(std::move(*found));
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

    // The name has to hold when the service makes tomorrow's directory beside that of today.
    static std::string name_for(const WorkPlace& place, const std::filesystem::path& file) {
        if (place.kind == WorkPlace::Kind::kOpenFile || file == place.path)
            return place.kind == WorkPlace::Kind::kBound || is_common_directory(file.parent_path())
                       ? file
                       : file.parent_path();
        if (place.kind != WorkPlace::Kind::kWorking || place.is_state ||
            file.parent_path() == place.path)
            return place.path;
        return place.path / *file.lexically_relative(place.path).begin();
    }

    std::optional<WrittenPlace> search(const WorkPlace& place) {
        using enum WorkPlace::Kind;
        const bool may_be_deployed = place.kind == kWorking || place.kind == kBound;
        const bool takes_older = with_older_state_ && place.is_state;
        if (!since_ && !takes_older) return std::nullopt;
        WrittenPlace found{.volume = place.volume, .is_bound = place.kind == kBound};
        const auto note = [&](const std::string& file) {
            const std::string name = name_for(place, file);
            found.path = found.path.empty() ? name : common_parent(found.path, name);
            found.example = file;
        };
        std::set<std::string> older;
        std::deque<Pending> pending = {
            {place.path, may_be_deployed ? last_checkout_above(place.path) : FileTime()}};
        for (; !pending.empty() && older.size() < kMostOlderFiles; pending.pop_front()) {
            const auto& [path, checkout] = pending.front();
            if ((!found.path.empty() && config::is_below(path.native(), found.path)) ||
                is_left_out(path))
                continue;
            const std::optional<struct statx> file = facts_of_file(path);
            if (!file) continue;
            if (S_ISDIR(file->stx_mode))
                list(path, may_be_deployed ? checkout_in(path).value_or(checkout) : checkout,
                     pending);
            if (S_ISLNK(file->stx_mode)) follow(path, place);
            if (!S_ISREG(file->stx_mode) || !can_be_written(*file, place) ||
                time_of_stamp(file->stx_mtime) <= checkout)
                continue;
            const bool is_new = since_ && last_write(*file) >= since_;
            if (!(is_new || takes_older) || is_only_a_mark(path, *file) || is_log_file(path))
                continue;
            if (is_new)
                note(path);
            else
                older.insert(path);
        }
        if (found.path.empty())
            for (const std::string& brought : runtime::untouched_among(older))
                older.erase(brought);
        if (found.path.empty() && !older.empty()) note(*older.begin());
        return found.path.empty() ? std::nullopt : std::optional(found);
    }

    // An application that is deployed in releases has links to the directories that outlive them.
    // A link in a container would mean another file on the host.
    void follow(const std::filesystem::path& link, const WorkPlace& from) {
        if (from.kind == WorkPlace::Kind::kBound || !from.volume.empty() ||
            followed_ >= kMostFollowedLinks)
            return;
        const auto is_further = [&](const std::string& path) {
            const auto holds_it = [&](const WorkPlace& one) {
                return config::is_below(path, one.path);
            };
            return !holds_it(from) && scope_.stays_behind(path) && !is_common_directory(path) &&
                   !config::is_below(path, scope_.settings) && !is_below_any(path, work_.passing) &&
                   std::ranges::none_of(places_, holds_it);
        };
        // The first look is at the words alone, because the link may lead to a server that hangs.
        std::error_code gone;
        if (!is_further((link.parent_path() / std::filesystem::read_symlink(link, gone))
                            .lexically_normal()))
            return;
        if (const std::string path = without_links(link); is_further(path)) {
            places_.push_back(
                {path, WorkPlace::Kind::kWorking, false, {}, from.users, from.groups});
            followed_++;
        }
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
    const std::optional<FileTime> since_;
    const bool with_older_state_;
    std::deque<WorkPlace> places_;
    std::set<std::string> others_;  // mount points of network file systems and the like
    std::size_t listed_ = 0;
    std::size_t followed_ = 0;
};

}  // namespace

std::vector<WrittenPlace> written_places(const ServiceAtWork& work, const SearchScope& scope,
                                         std::optional<FileTime> since, bool with_older_state) {
    return WriteSearch(work, scope, since, with_older_state).run();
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
            *other = {common_parent(other->path, place.path),
                      {},
                      other->is_bound || place.is_bound,
                      other->example};
    }
    return joined;
}

}  // namespace hb
