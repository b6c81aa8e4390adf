#include "daemons/lib/shared/work_places.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <systemd/sd-path.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/file_system_types.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/known_programs.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/shared/mount_view.hpp"
#include "daemons/lib/shared/unit_processes.hpp"

namespace hb {
namespace {

std::string system_directory(std::uint64_t which, const std::string& below = {}) {
    char* found = nullptr;
    if (::sd_path_lookup(which, below.empty() ? nullptr : below.c_str(), &found) < 0) return {};
    const std::string path = found;
    std::free(found);
    return without_links(path);
}

std::string link_in_proc(const std::filesystem::path& link) {
    std::error_code gone;
    return std::filesystem::read_symlink(link, gone);
}

std::optional<FileTime> start_of_process(const std::filesystem::path& process) {
    constexpr std::size_t kStartTime = 20;  // of the fields behind the program's name
    std::ifstream file(process / "stat");
    std::string line;
    std::getline(file, line);
    const auto fields = split(std::string_view(line).substr(line.rfind(')') + 1), ' ');
    const auto ticks =
        fields.size() > kStartTime ? whole_number<std::int64_t>(fields[kStartTime]) : std::nullopt;
    if (!ticks) return std::nullopt;
    // The kernel rounds down, which would count the last write of a unit's ExecStartPre=.
    const Duration age = runtime::now().time_since_epoch() -
                         std::chrono::milliseconds((*ticks + 1) * 1000 / ::sysconf(_SC_CLK_TCK));
    return file_time_now() - age;
}

// Returns a place that has only the account of the process.
WorkPlace account_of_process(const std::filesystem::path& process) {
    WorkPlace account;
    std::ifstream lines(process / "status");
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line);
        std::string name;
        words >> name;
        if (uid_t real = 0, effective = 0; name == "Uid:" && words >> real >> effective)
            account.users = {effective};
        if (name == "Gid:" || name == "Groups:")
            for (gid_t group = 0; words >> group;)
                account.groups.insert(group);
    }
    return account;
}

class WorkFinder {
  public:
    WorkFinder(const SearchScope& scope, bool has_disk) : scope_(scope), has_disk_(has_disk) {}

    void add_unit(const std::string& unit, bool with_parts) {
        if (!note_program(unit)) return;
        UnitProperties said = properties_of_unit(
            unit,
            "ControlGroup,ConsistsOf,User,WorkingDirectory,StateDirectory,CacheDirectory,"
            "LogsDirectory");
        for (const auto& [name, parent] : {std::pair("CacheDirectory", SD_PATH_SYSTEM_STATE_CACHE),
                                           {"LogsDirectory", SD_PATH_SYSTEM_STATE_LOGS}})
            work_.passing.insert_range(directories(said[name], parent));
        for (const std::string& path :
             directories(said["StateDirectory"], SD_PATH_SYSTEM_STATE_PRIVATE))
            add({.path = path, .kind = WorkPlace::Kind::kStore, .is_state = true});
        const auto processes = processes_in_cgroup(said["ControlGroup"]);
        const std::string& working = said["WorkingDirectory"];  // it may begin with a mark
        for (const std::filesystem::path& process : processes)
            add_process(process, working.substr(std::min(working.find('/'), working.size())));
        // Many servers give up root by themselves, for the account that has their name.
        for (const std::string& name : {said["User"], unit.substr(0, unit.find_first_of("@."))})
            if (const passwd* const user = ::getpwnam(name.c_str());
                user != nullptr && processes.empty())
                add_home(user->pw_uid);
        // The units of Postfix and PostgreSQL only stand for those of their instances.
        for (const std::string_view part : split(said["ConsistsOf"], ' '))
            if (with_parts && processes.empty() && !part.empty())
                add_unit(std::string(part), false);
    }

    void add_process(const std::filesystem::path& process, const std::string& working = {}) {
        const std::optional<FileTime> started = start_of_process(process);
        if (!started) return;
        work_.started = std::min(*started, work_.started.value_or(*started));
        const std::string program = std::filesystem::path(link_in_proc(process / "exe")).filename();
        if (!note_program(program)) return;
        const MountView& view = view_of(process);
        const WorkPlace account = account_of_process(process);
        const auto add_own = [&](const std::string& path, WorkPlace::Kind kind, bool is_state,
                                 const std::string& volume = {}) {
            add({path, kind, is_state, volume, account.users, account.groups});
        };
        using enum WorkPlace::Kind;
        for (const auto& [path, volume] : view.given_mounts())
            if (volume.empty())
                add_own(path, view.is_container() ? kBound : kWorking, false);
            else
                add_own(path, kStore, true, volume);
        if (!view.is_container()) {
            for (const std::string& directory : {link_in_proc(process / "cwd"), working})
                if (const auto path = directory.empty() ? std::nullopt : view.on_host(directory))
                    add_working(*path, account);
            if (const char* const directory = config::known_program(program).works_in;
                directory != nullptr && !account.users.contains(0))
                add_working(without_links(directory), account);
            for (const uid_t user : account.users)
                add_home(user);
        }
        add_open_files(process, view);
    }

    [[nodiscard]] ServiceAtWork result() && {
        for (auto& [path, place] : places_)
            if (!is_below_any(path, work_.passing)) work_.places.push_back(std::move(place));
        return std::move(work_);
    }

  private:
    static std::vector<std::string> directories(std::string_view names, std::uint64_t parent) {
        std::vector<std::string> all;
        for (std::string_view name : split(names, ' '))
            if (!name.empty())
                all.push_back(system_directory(parent, std::string(take_until(name, ':'))));
        return all;
    }

    // Returns whether the program can have data.
    bool note_program(const std::string& name) {
        const std::string_view remakes = config::known_program(name).remakes;
        if (remakes == "*") return false;
        for (const std::string_view word : split(remakes, ' '))
            if (!word.empty()) (word.starts_with('/') ? work_.passing : work_.remade).emplace(word);
        return true;
    }

    const MountView& view_of(const std::filesystem::path& process) {
        const std::string space = link_in_proc(process / "ns/mnt");
        std::pair key(space, space == own_space_ ? "/" : link_in_proc(process / "root"));
        if (const auto known = views_.find(key); known != views_.end()) return known->second;
        // An empty table leaves each path as it is.
        const int number = whole_number<int>(process.filename().native()).value_or(0);
        MountTable own =
            space == own_space_ ? MountTable() : read_mount_table(number).value_or(MountTable());
        return views_.try_emplace(key, scope_.mounts, std::move(own), key.second).first->second;
    }

    void add(const WorkPlace& place) {
        if (scope_.stays_behind(place.path)) keep(place);
    }

    void keep(const WorkPlace& place) {
        if (is_common_directory(place.path) || config::is_below(place.path, scope_.settings))
            return;
        const auto [at, is_new] = places_.try_emplace(place.path, place);
        if (is_new) return;
        WorkPlace& known = at->second;
        known.is_state |= place.is_state;
        known.kind = std::min(known.kind, place.kind);
        if (known.users.empty()) return;
        known.users.insert_range(place.users);
        known.groups.insert_range(place.groups);
    }

    // BIND works in /var/cache/bind, and may keep dynamic zones there. So a working directory is a
    // cache only if its unit says so.
    void add_working(const std::string& path, WorkPlace place) {
        place.path = path;
        place.is_state = is_below_any(path, scope_.states);
        if (config::is_below(path, scope_.caches) && scope_.is_uncovered(path))
            keep(place);
        else
            add(place);
    }

    void add_home(uid_t number) {
        const passwd* const user = number == 0 ? nullptr : ::getpwuid(number);
        if (user == nullptr || !homes_.insert(number).second) return;
        for (const std::string& parent : scope_.states)
            add({.path = without_links(parent + "/" + user->pw_name),
                 .kind = WorkPlace::Kind::kStore,
                 .is_state = !has_disk_,
                 .users = {number},
                 .groups = {user->pw_gid}});
    }

    [[nodiscard]] std::optional<std::string> lasting_path(const MountView& view,
                                                          const std::string& seen) const {
        const std::optional<std::string> path = view.on_host(seen);
        return path && scope_.stays_behind(*path) ? path : std::nullopt;
    }

    // A service may have a hundred thousand of them, so each directory is judged only once.
    void add_open_files(const std::filesystem::path& process, const MountView& view) {
        std::map<std::string, bool, std::less<>> matters;
        std::error_code gone;
        for (std::filesystem::directory_iterator at(process / "fd", gone), end; at != end;
             at.increment(gone)) {
            const std::string file = link_in_proc(at->path());
            if (!file.starts_with('/')) continue;
            const auto [directory, is_new] =
                matters.try_emplace(file.substr(0, std::max<std::size_t>(file.rfind('/'), 1)));
            if (is_new) directory->second = lasting_path(view, directory->first).has_value();
            // The link has the permissions with which the file was opened.
            struct stat link{};
            if (!directory->second || ::lstat(at->path().c_str(), &link) != 0 ||
                (link.st_mode & S_IWUSR) == 0)
                continue;
            const auto path = lasting_path(view, file);
            if (!path) continue;
            if (at->path().filename() == "1" || at->path().filename() == "2")
                work_.passing.insert(*path);
            else
                places_.try_emplace(*path, WorkPlace{*path, WorkPlace::Kind::kOpenFile, true});
        }
    }

    const SearchScope& scope_;
    const bool has_disk_;
    const std::string own_space_ = link_in_proc("/proc/self/ns/mnt");
    std::map<std::pair<std::string, std::string>, MountView> views_;
    std::set<uid_t> homes_;
    std::map<std::string, WorkPlace> places_;
    ServiceAtWork work_;
};

}  // namespace

FileTime file_time_now() {
    const runtime::WallTime wall = runtime::wall_time();
    return FileTime(std::chrono::seconds(wall.seconds) + Duration(wall.nanoseconds));
}

bool SearchScope::is_uncovered(const std::string& path) const {
    if (is_below_any(path, covered)) return false;
    const MountEntry* const mount = mount_with(mounts, path);
    return mount == nullptr || config::is_lasting_local_type(mount->fstype);
}

bool SearchScope::stays_behind(const std::string& path) const {
    return !is_below_any(path, passing) && is_uncovered(path);
}

SearchScope scope_of_host() {
    SearchScope scope{.mounts = read_mount_table().value_or(MountTable()),
                      .passing = {"/dev", "/proc", "/sys"},
                      .settings = system_directory(SD_PATH_SYSTEM_CONFIGURATION),
                      .caches = system_directory(SD_PATH_SYSTEM_STATE_CACHE),
                      .states = {system_directory(SD_PATH_SYSTEM_STATE_PRIVATE),
                                 system_directory(SD_PATH_SYSTEM_STATE_SPOOL)}};
    for (const auto which : {SD_PATH_TEMPORARY, SD_PATH_TEMPORARY_LARGE, SD_PATH_SYSTEM_RUNTIME,
                             SD_PATH_SYSTEM_STATE_LOGS, SD_PATH_SYSTEM_STATE_CACHE})
        scope.passing.insert(system_directory(which));
    return scope;
}

ServiceAtWork work_of_processes(const std::vector<std::filesystem::path>& processes,
                                const SearchScope& scope) {
    WorkFinder finder(scope, /*has_disk=*/false);
    for (const std::filesystem::path& process : processes)
        finder.add_process(process);
    return std::move(finder).result();
}

ServiceAtWork work_of_unit(const std::string& unit, bool has_disk, const SearchScope& scope) {
    WorkFinder finder(scope, has_disk);
    finder.add_unit(unit, /*with_parts=*/true);
    return std::move(finder).result();
}

bool is_common_directory(const std::filesystem::path& path) {
    constexpr std::array kCommon = {
        "/",          "/boot",    "/etc",       "/home",    "/media",        "/mnt",
        "/opt",       "/root",    "/srv",       "/usr",     "/usr/lib",      "/usr/local",
        "/usr/share", "/var",     "/var/cache", "/var/lib", "/var/lib/misc", "/var/lib/private",
        "/var/local", "/var/opt", "/var/spool", "/var/tmp"};
    return std::ranges::contains(kCommon, path.native()) || path.parent_path() == "/home";
}

bool is_below_any(std::string_view path, const std::set<std::string>& directories) {
    for (; !path.empty(); path = path.substr(0, path.contains('/') ? path.rfind('/') : 0))
        if (directories.contains(std::string(path))) return true;
    return directories.contains("/");
}

std::string without_links(const std::string& path) {
    std::error_code unreadable;
    const std::string real = std::filesystem::weakly_canonical(path, unreadable);
    return config::plain_path(unreadable ? path : real);
}

}  // namespace hb
