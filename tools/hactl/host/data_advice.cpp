#include "tools/hactl/host/data_advice.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/script_environment.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/lexer.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/regroup.hpp"
#include "common/runtime/program.hpp"
#include "daemons/shared/unit_processes.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

constexpr std::size_t kMostPlacesNamed = 6;
constexpr std::array kPassingPlaces = {"/dev",     "/etc",     "/proc",    "/run",
                                       "/sys",     "/tmp",     "/var/log", "/var/cache",
                                       "/var/tmp", "/var/run", "/var/lock"};
constexpr std::array kPassingEndings = {".log", ".pid", ".lock"};

std::string without_links(const std::string& path) {
    std::error_code unreadable;
    const std::string real = std::filesystem::weakly_canonical(path, unreadable);
    return config::plain_path(unreadable ? path : real);
}

std::vector<config::Mount> mounts_in(const config::Group& group) {
    std::vector<config::Mount> all;
    for (const config::Resource& resource : group.resources)
        if (auto mount = config::mount_of(resource); mount && !mount->directory.empty())
            all.push_back(std::move(*mount));
    return all;
}

// ---- where a service writes

bool is_on_other_machine(const std::string& path) {
    struct statfs found{};
    if (::statfs(path.c_str(), &found) != 0) return false;
    constexpr std::array<std::uint32_t, 6> kShared = {NFS_SUPER_MAGIC,   CIFS_SUPER_MAGIC,
                                                      SMB2_SUPER_MAGIC,  CEPH_SUPER_MAGIC,
                                                      OCFS2_SUPER_MAGIC, V9FS_MAGIC};
    return std::ranges::count(kShared, static_cast<std::uint32_t>(found.f_type)) > 0;
}

bool is_open_for_writing(const std::filesystem::path& fdinfo) {
    std::ifstream words(fdinfo);
    std::string word;
    while (words >> word && word != "flags:") {
    }
    return words >> word && (whole_number<int>(word, 8).value_or(0) & O_ACCMODE) != O_RDONLY;
}

std::vector<DataPlace> places_of_unit(const std::string& unit) {
    UnitProperties said = properties_of_unit(unit, "ControlGroup,StateDirectory");
    std::vector<DataPlace> all;
    for (std::string_view name : split(said["StateDirectory"], ' ')) {
        const std::string path = fmt::format("/var/lib/{}", take_until(name, ':'));
        if (!path.ends_with('/')) all.push_back({path, path});
    }
    for (const std::filesystem::path& process : processes_in_cgroup(said["ControlGroup"]))
        std::ranges::move(places_open_in(process), std::back_inserter(all));
    return all;
}

std::vector<DataPlace> places_of_containers(const config::FoundAgent& agent,
                                            const std::string& instance,
                                            const std::vector<std::string>& environment) {
    constexpr const char* kListData = "list-data";
    constexpr auto kForListing = 60s;
    std::vector<std::string> words = {"timeout", std::to_string(kForListing.count()), agent.path};
    words.insert(words.end(), agent.args.begin(), agent.args.end());
    words.emplace_back(kListData);
    std::vector<DataPlace> all;
    const auto take = [&](std::string_view line) {
        const std::string path(take_until(line, '\t'));
        if (!line.empty()) all.push_back({path, std::string(line)});
        return true;
    };
    // If the engine does not answer, validate-all says so.
    std::ignore = runtime::follow_program(
        {.words = std::move(words),
         .bond = runtime::Invocation::Bond::kDiesWithCaller,
         .environment = config::ocf_environment(environment, {.provider = agent.provider,
                                                              .type = agent.type,
                                                              .instance = instance,
                                                              .parameters = agent.parameters,
                                                              .action = kListData,
                                                              .timeout = kForListing,
                                                              .interval = {}})},
        take);
    return all;
}

std::vector<DataPlace> places_of_service(const config::Resource& resource,
                                         const config::Group& group,
                                         const config::Settings& settings,
                                         const std::string& config_dir) {
    const auto agent = config::find_agent(resource, config::agent_directories(config_dir));
    if (agent && config::is_container_agent(*agent))
        return places_of_containers(
            *agent, config::instance_of(group.name, resource),
            config::script_environment(
                settings, settings.find_node(config::own_node_name(config_dir)).value_or(NodeId{}),
                config_dir));
    const std::string unit = config::unit_of(resource);
    return unit.empty() || !has_systemd() ? std::vector<DataPlace>() : places_of_unit(unit);
}

// ---- what a mount hides

// Empty directories are no data. Packages make them, and so does the agent for a mount below.
bool has_any_file(const std::string& directory) {
    namespace fs = std::filesystem;
    std::error_code unreadable;
    for (fs::recursive_directory_iterator at(directory, unreadable), end; at != end;
         at.increment(unreadable))
        if (!fs::is_directory(at->symlink_status(unreadable))) return true;
    return false;
}

// Nobody can open a DRBD device while it is secondary. Its data lies at the start of its disk.
std::string disk_below(const std::string& device) {
    constexpr std::string_view kDrbd = "/dev/drbd";
    if (!device.starts_with(kDrbd)) return device;
    std::string said;
    runtime::run_program({"drbdadm", "sh-ll-dev", "minor-" + device.substr(kDrbd.size())}, &said);
    for (const std::string_view line : split(said, '\n'))
        if (line.starts_with("/dev/")) return std::string(line);
    return device;
}

// It is not mounted for this, because another host may have it. Returns nothing if it cannot tell.
std::optional<bool> disk_has_files(const config::Mount& mount) {
    if (mount.device_path().empty()) return std::nullopt;
    const std::string disk = disk_below(without_links(mount.device_path()));
    std::error_code absent;
    if (std::filesystem::is_directory(disk, absent)) return has_any_file(disk);
    std::string said;
    // Another host or DRBD writes past this host's cache of a device.
    runtime::run_program(
        {"timeout", "10", runtime::find_in_path("debugfs"),
         std::filesystem::is_block_file(disk, absent) ? "-cD" : "-c", "-R", "ls -p /", disk},
        &said);
    return lists_any_file(said);
}

}  // namespace

std::vector<std::string> places_left_behind(std::vector<DataPlace> places,
                                            const config::Settings& settings,
                                            const config::Group& group) {
    std::vector<std::string> covered(kPassingPlaces.begin(), kPassingPlaces.end());
    for (const config::Mount& mount : mounts_in(group))
        covered.push_back(without_links(mount.directory));
    for (const config::FilesLine& line : settings.files)
        std::ranges::transform(line.paths, std::back_inserter(covered), without_links);
    for (DataPlace& place : places)
        if (!place.path.empty()) place.path = without_links(place.path);
    std::ranges::stable_sort(places, {}, &DataPlace::path);
    std::vector<std::string> left;
    for (const DataPlace& place : places) {
        const auto holds_it = [&](const std::string& directory) {
            return config::is_below(place.path, directory);
        };
        if (!place.path.empty()) {
            if (std::ranges::any_of(covered, holds_it) || is_on_other_machine(place.path)) continue;
            covered.push_back(place.path);
        }
        left.push_back(config::printable(place.words));
    }
    return left;
}

std::vector<DataPlace> places_open_in(const std::string& process) {
    namespace fs = std::filesystem;
    std::vector<DataPlace> all;
    std::error_code gone;
    for (fs::directory_iterator at(process + "/fd", gone), end; at != end; at.increment(gone)) {
        const fs::path file = fs::read_symlink(at->path(), gone);
        struct stat found{};
        if (!file.is_absolute() || std::ranges::count(kPassingEndings, file.extension()) > 0 ||
            !is_open_for_writing(process / ("fdinfo" / at->path().filename())) ||
            ::stat(at->path().c_str(), &found) != 0 || !S_ISREG(found.st_mode) ||
            found.st_nlink == 0)
            continue;
        all.push_back({file.parent_path(), file.parent_path()});
    }
    // Postfix and Redis work in the directory of their data, and keep no file there open.
    if (const std::string directory = fs::read_symlink(process + "/cwd", gone);
        directory.starts_with("/var/lib/") || directory.starts_with("/var/spool/"))
        all.push_back({directory, directory});
    return all;
}

// A line has the form /INODE/MODE/USER/GROUP/NAME/SIZE/.
std::optional<bool> lists_any_file(std::string_view listing) {
    constexpr std::size_t kName = 5;
    std::optional<bool> has_any;
    for (const std::string_view line : split(listing, '\n')) {
        const std::vector<std::string_view> fields = split(line, '/');
        if (fields.size() <= kName || whole_number<unsigned>(fields[1]).value_or(0) == 0) continue;
        const std::string_view name = fields[kName];
        if (name != "." && name != ".." && name != "lost+found") return true;
        has_any = false;
    }
    return has_any;
}

void name_data_left_behind(const config::Settings& settings, const config::Settings& before,
                           const std::string& config_dir, config::Diagnostics& to) {
    for (const config::Group& group : settings.groups) {
        const config::Group* const old = config::same_group_in(before, group, settings);
        for (const config::Resource& resource : group.resources) {
            const bool is_known =
                old != nullptr && mounts_in(*old) == mounts_in(group) &&
                std::ranges::count(old->resources, resource.word, &config::Resource::word) > 0;
            if (is_known || !config::runs_processes(resource)) continue;
            std::vector<std::string> left = places_left_behind(
                places_of_service(resource, group, settings, config_dir), settings, group);
            if (left.empty()) continue;
            if (const std::size_t count = left.size(); count > kMostPlacesNamed) {
                left.resize(kMostPlacesNamed - 1);
                left.push_back(fmt::format("and {} more", count - left.size()));
            }
            to.warning(
                resource.position,
                fmt::format("{} writes to places that do not move with {}: {}. After a move "
                            "or a failover, it would run without that data. Unless it is "
                            "only a cache, put it on a disk of the group, as guide/drbd.md "
                            "shows",
                            config::runs_containers(resource) ? "a container"
                                                              : config::shown_name_of(resource),
                            group.shown(), fmt::join(left, ", ")));
        }
    }
}

std::string name_hidden_data(const config::Settings& settings, const config::Settings& before,
                             config::Diagnostics& to) {
    std::vector<std::string> known;
    for (const config::Group& group : before.groups)
        for (const config::Mount& mount : mounts_in(group))
            known.push_back(mount.directory);
    std::string consequences;
    for (const config::Group& group : settings.groups)
        for (const config::Resource& resource : group.resources) {
            const auto mount = config::mount_of(resource);
            if (!mount || std::ranges::count(known, mount->directory) > 0 ||
                is_mount_point(mount->directory) || !has_any_file(mount->directory))
                continue;
            const std::optional<bool> has_files = disk_has_files(*mount);
            if (has_files == true) continue;
            const std::string directory = config::printable(mount->directory);
            to.warning(
                resource.position,
                fmt::format("{} has files, which the new mount would hide. {} stop the service, "
                            "and copy them to that file system first, as guide/drbd.md shows",
                            directory,
                            has_files.has_value() ? "The file system is empty, so"
                                                  : "Unless the file system has them already,"));
            consequences += fmt::format("This will hide the files in {}.\n", directory);
        }
    return consequences;
}

}  // namespace hb::hactl
