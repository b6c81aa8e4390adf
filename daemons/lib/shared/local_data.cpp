#include "daemons/lib/shared/local_data.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "common/base/secret_values.hpp"
#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/load.hpp"
#include "common/config/host/script_environment.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/lexer.hpp"
#include "common/config/local_data_line.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/regroup.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/cgroup_tree.hpp"
#include "common/runtime/program.hpp"
#include "daemons/lib/shared/unit_processes.hpp"

namespace hb {
namespace {

// The last row is where Debian's web servers and PHP keep their temporary files.
// clang-format off
constexpr std::array kPassingPlaces = {
    "/dev", "/etc", "/proc", "/run", "/sys", "/tmp",
    "/var/cache", "/var/lock", "/var/log", "/var/run", "/var/tmp",
    "/var/lib/apache2", "/var/lib/haproxy", "/var/lib/nginx", "/var/lib/php/sessions"};
// clang-format on
constexpr std::array kPassingEndings = {".log", ".pid", ".lock"};

std::vector<config::Mount> mounts_in(const config::Group& group) {
    std::vector<config::Mount> all;
    for (const config::Resource& resource : group.resources)
        if (auto mount = config::mount_of(resource); mount && !mount->directory.empty())
            all.push_back(std::move(*mount));
    return all;
}

bool is_on_other_machine(const std::string& path) {
    struct statfs found{};
    if (::statfs(path.c_str(), &found) != 0) return false;
    constexpr std::array<std::uint32_t, 6> kShared = {NFS_SUPER_MAGIC,   CIFS_SUPER_MAGIC,
                                                      SMB2_SUPER_MAGIC,  CEPH_SUPER_MAGIC,
                                                      OCFS2_SUPER_MAGIC, V9FS_MAGIC};
    return std::ranges::contains(kShared, static_cast<std::uint32_t>(found.f_type));
}

bool is_open_for_writing(const std::filesystem::path& fdinfo) {
    std::ifstream words(fdinfo);
    std::string word;
    while (words >> word && word != "flags:") {
    }
    return words >> word && (whole_number<int>(word, 8).value_or(0) & O_ACCMODE) != O_RDONLY;
}

// A worker of PHP is in the directory of its script during each request.
bool is_worker(const std::string& process) {
    std::ifstream words(process + "/status");
    std::string parent;
    while (words >> parent && parent != "PPid:") {
    }
    std::error_code gone;
    return words >> parent &&
           std::filesystem::equivalent(process + "/exe", process + "/../" + parent + "/exe", gone);
}

// Mosquitto opens its database only to save it, and a stopped service has nothing open at all.
// Subdirectories do not count, because a disk of the group may be mounted there.
bool is_home_with_data(const std::string& directory) {
    struct stat found{};
    if (::stat(directory.c_str(), &found) != 0 || found.st_uid == 0) return false;
    std::error_code unreadable;
    return std::ranges::any_of(std::filesystem::directory_iterator(directory, unreadable),
                               [&](const std::filesystem::directory_entry& entry) {
                                   return entry.is_regular_file(unreadable) &&
                                          !entry.path().filename().native().starts_with('.');
                               });
}

std::vector<DataPlace> places_of_unit(const std::string& unit, const config::Group& group) {
    UnitProperties said = properties_of_unit(unit, "ControlGroup,StateDirectory,User");
    std::vector<DataPlace> all;
    for (std::string_view name : split(said["StateDirectory"], ' ')) {
        const std::string path = fmt::format("/var/lib/{}", take_until(name, ':'));
        if (!path.ends_with('/')) all.push_back({path, path, {}, true});
    }
    const auto processes = processes_in_cgroup(said["ControlGroup"]);
    for (const std::filesystem::path& process : processes)
        std::ranges::move(places_open_in(process), std::back_inserter(all));
    // The data may have been copied to a disk of the group, which shows only while the unit runs.
    const auto may_have_data = [&](const config::Mount& mount) {
        return processes.empty() || std::ranges::any_of(all, [&](const DataPlace& place) {
                   return config::is_below(place.path, without_links(mount.directory));
               });
    };
    if (std::ranges::any_of(mounts_in(group), may_have_data)) return all;
    for (const std::string& name : {unit.substr(0, unit.find_first_of("@.")), said["User"]})
        if (const std::string home = "/var/lib/" + name; is_home_with_data(home))
            all.push_back({home, home});
    return all;
}

std::vector<DataPlace> places_of_containers(const config::FoundAgent& agent,
                                            const std::string& instance,
                                            const std::vector<std::string>& environment) {
    constexpr const char* kListData = "list-data";
    constexpr auto kForListing = 60s;
    std::vector<std::string> command = {"timeout", std::to_string(kForListing.count()), agent.path};
    command.append_range(agent.args);
    command.emplace_back(kListData);
    std::vector<DataPlace> all;
    const auto take = [&](std::string_view line) {
        const std::string path(take_until(line, '\t'));
        const std::string words(take_until(line, '\t'));
        if (!words.empty()) all.push_back({path, words, std::string(line)});
        return true;
    };
    // If the engine does not answer, validate-all says so.
    std::ignore = runtime::follow_program(
        {.words = std::move(command),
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
    const config::AgentDirectories directories = config::agent_directories(config_dir);
    std::error_code absent;
    const bool is_unit =
        agent && !unit.empty() &&
        (agent->kind == config::AgentKind::kUnit || config::is_init_script(*agent, directories)) &&
        std::filesystem::exists(directories.systemd_runs, absent);
    return is_unit ? places_of_unit(unit, group) : std::vector<DataPlace>();
}

// A replicated database has its own rules, and its server may be among these processes.
std::vector<DataPlace> places_of_scripts(const config::Group& group, const std::string& tree) {
    std::vector<DataPlace> all;
    const auto is_database = [](const config::Resource& one) {
        return config::is_replicated(one) && !one.is_drbd;
    };
    if (tree.empty() || std::ranges::any_of(group.resources, is_database)) return all;
    std::ifstream processes(runtime::group_cgroup(tree, log::without_secret_values(group.name)) +
                            "/cgroup.procs");
    for (std::string process; processes >> process;)
        std::ranges::move(places_open_in("/proc/" + process), std::back_inserter(all));
    return all;
}

std::string word_for(const DataPlace& place) {
    if (!place.volume.empty())
        return config::local_data_word(std::string(config::kVolumePrefix) + place.volume);
    std::filesystem::path path = place.path;
    while (!config::can_be_local_data(path.native()))
        path = path.parent_path();
    return config::local_data_word(path);
}

}  // namespace

std::string without_links(const std::string& path) {
    std::error_code unreadable;
    const std::string real = std::filesystem::weakly_canonical(path, unreadable);
    return config::plain_path(unreadable ? path : real);
}

bool has_any_file(const std::string& directory) {
    namespace fs = std::filesystem;
    std::error_code unreadable;
    for (fs::recursive_directory_iterator at(directory, unreadable), end; at != end;
         at.increment(unreadable))
        if (const fs::file_status kind = at->symlink_status(unreadable);
            fs::is_regular_file(kind) || fs::is_symlink(kind))
            return true;
    return false;
}

std::vector<DataPlace> places_left_behind(std::vector<DataPlace> places,
                                          const config::Settings& settings,
                                          const config::Group& group) {
    std::vector<std::string> covered(kPassingPlaces.begin(), kPassingPlaces.end());
    for (const config::Mount& mount : mounts_in(group))
        covered.push_back(without_links(mount.directory));
    for (const config::FilesLine& line : settings.files)
        std::ranges::transform(line.paths, std::back_inserter(covered), without_links);
    for (const std::string& accepted : settings.local_data)
        covered.push_back(accepted.starts_with('/') ? without_links(accepted) : accepted);
    for (DataPlace& place : places)
        if (!place.path.empty()) place.path = without_links(place.path);
    std::ranges::stable_sort(places, {}, &DataPlace::path);
    std::vector<DataPlace> left;
    for (const DataPlace& place : places) {
        const auto holds_it = [&](const std::string& one) {
            return one.starts_with('/') ? config::is_below(place.path, one)
                                        : one == std::string(config::kVolumePrefix) + place.volume;
        };
        if (std::ranges::any_of(covered, holds_it) || is_on_other_machine(place.path)) continue;
        if (place.may_be_empty && !has_any_file(place.path)) continue;
        if (!place.path.empty()) covered.push_back(place.path);
        left.push_back(place);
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
        if (!file.is_absolute() || std::ranges::contains(kPassingEndings, file.extension()) ||
            !is_open_for_writing(process / ("fdinfo" / at->path().filename())) ||
            ::stat(at->path().c_str(), &found) != 0 || !S_ISREG(found.st_mode) ||
            found.st_nlink == 0)
            continue;
        all.push_back({file.parent_path(), file.parent_path()});
    }
    // Postfix and Redis work in the directory of their data, and keep no file there open.
    if (const std::string directory = fs::read_symlink(process + "/cwd", gone);
        (directory.starts_with("/var/lib/") || directory.starts_with("/var/spool/")) &&
        !is_worker(process))
        all.push_back({directory, directory, {}, true});
    return all;
}

std::vector<LocalData> find_local_data(const config::Settings& settings,
                                       const config::Settings& before,
                                       const std::string& config_dir,
                                       const std::string& cgroup_tree) {
    std::vector<LocalData> all;
    for (const config::Group& group : settings.groups) {
        const auto note = [&](std::vector<DataPlace> places, const std::string& service,
                              const config::Position& position) {
            if (places.empty()) return;
            for (const DataPlace& place : places_left_behind(std::move(places), settings, group))
                if (!std::ranges::contains(all, word_for(place), &LocalData::word))
                    all.push_back(
                        {position,
                         fmt::format("{} writes to {}, which does not move with the group {}",
                                     service, config::printable(place.words), group.shown()),
                         word_for(place)});
        };
        const config::Group* const old = config::same_group_in(before, group, settings);
        for (const config::Resource& resource : group.resources) {
            const bool is_known =
                old != nullptr && mounts_in(*old) == mounts_in(group) &&
                std::ranges::contains(old->resources, resource.word, &config::Resource::word);
            if (is_known || !config::runs_processes(resource)) continue;
            note(
                places_of_service(resource, group, settings, config_dir),
                config::runs_containers(resource) ? "a container" : config::shown_name_of(resource),
                resource.position);
        }
        note(places_of_scripts(group, cgroup_tree), "a service", group.position);
    }
    return all;
}

}  // namespace hb
