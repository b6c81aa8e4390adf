#include "daemons/lib/shared/local_data.hpp"

#include <fmt/format.h>

#include <algorithm>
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
#include "common/config/known_programs.hpp"
#include "common/config/lexer.hpp"
#include "common/config/local_data_line.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/regroup.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/runtime/cgroup_tree.hpp"
#include "common/runtime/program.hpp"
#include "daemons/lib/shared/mount_view.hpp"
#include "daemons/lib/shared/unit_processes.hpp"

namespace hb {
namespace {

constexpr std::size_t kLongestDataName = 200;
constexpr std::size_t kLongestDataPath = 400;

struct DataWriter {
    std::uint64_t key = 0;
    std::string name;
    config::Position position;
    const config::Group* group = nullptr;
    // Without either, it stands for all that the group's scripts and OCF agents have started.
    const config::Resource* resource = nullptr;
    std::string unit_on_all_hosts = {};
};

std::vector<config::Mount> mounts_in(const config::Group& group) {
    std::vector<config::Mount> all;
    for (const config::Resource& resource : group.resources)
        if (auto mount = config::mount_of(resource); mount && !mount->directory.empty())
            all.push_back(std::move(*mount));
    return all;
}

std::vector<DataWriter> data_writers(const config::Settings& settings) {
    const auto keeps_data = [](const std::string& unit) {
        return std::string_view(config::known_program(unit).remakes) != "*";
    };
    // A replicated database has its own rules, and its server may be among those processes.
    const auto is_database = [](const config::Resource& one) {
        return config::is_replicated(one) && !one.is_drbd;
    };
    std::vector<DataWriter> all;
    std::set<std::string> on_all_hosts;
    for (const config::Group& group : settings.groups) {
        const std::size_t before = all.size();
        for (const config::Resource& one : group.resources)
            if (config::runs_processes(one) && keeps_data(config::unit_of(one)))
                all.push_back(
                    {config::files_key(config::identity_of(one)),
                     config::runs_containers(one) ? "a container" : config::shown_name_of(one),
                     one.position, &group, &one});
        if (all.size() > before && std::ranges::none_of(group.resources, is_database))
            all.push_back(
                {config::files_key("group " + group.name), "a service", group.position, &group});
        for (const config::Service& one : config::services_of(settings, group))
            if (one.runs_on_all_hosts() && keeps_data(one.unit) &&
                on_all_hosts.insert(one.unit).second)
                all.push_back(
                    {config::files_key(one.unit), one.unit, one.position, &group, {}, one.unit});
    }
    return all;
}

class DataFinder {
  public:
    DataFinder(const config::Settings& settings, const std::string& config_dir,
               const std::string& cgroup_tree)
        : settings_(settings), config_dir_(config_dir), cgroup_tree_(cgroup_tree) {
        for (const config::FilesLine& line : settings.files)
            for (const std::string& path : line.paths)
                cover(host_, path);
        for (const std::string& accepted : settings.local_data)
            if (accepted.starts_with('/')) cover(host_, accepted);
    }

    [[nodiscard]] SearchScope scope_for(const config::Group& group) const {
        SearchScope scope = host_;
        for (const config::Mount& mount : mounts_in(group))
            cover(scope, mount.directory);
        return scope;
    }

    [[nodiscard]] bool is_accepted(const std::string& volume) const {
        return std::ranges::contains(settings_.local_data,
                                     std::string(config::kVolumePrefix) + volume);
    }

    // Only the engine knows the volumes of a container that does not run, and is slow to tell.
    [[nodiscard]] ServiceAtWork work_of(const DataWriter& writer, const SearchScope& scope,
                                        bool needs_stores) const {
        return without_covered(ask_about(writer, scope, needs_stores), scope);
    }

    [[nodiscard]] ServiceAtWork without_covered(ServiceAtWork work,
                                                const SearchScope& scope) const {
        std::set<std::string> volumes;
        for (const WorkPlace& place : work.places)
            if (is_accepted(place.volume)) volumes.insert(place.path);
        std::erase_if(work.places, [&](const WorkPlace& one) {
            return is_below_any(one.path, volumes) || !scope.is_uncovered(one.path);
        });
        return work;
    }

  private:
    // A bind mount shows the same files under a second path.
    static void cover(SearchScope& scope, const std::string& written) {
        const std::string path = without_links(written);
        scope.covered.insert(path);
        const MountEntry* const own = mount_with(scope.mounts, path);
        if (own == nullptr) return;
        scope.covered.insert_range(paths_on_host(scope.mounts, *own, path));
        for (const MountEntry& other : scope.mounts)
            if (other.device == own->device)
                for (const std::string& there : paths_on_host(scope.mounts, other, other.target))
                    if (config::is_below(there, path)) scope.covered.insert(other.target);
    }

    [[nodiscard]] ServiceAtWork ask_about(const DataWriter& writer, const SearchScope& scope,
                                          bool needs_stores) const {
        const config::AgentDirectories directories = config::agent_directories(config_dir_);
        std::string unit = writer.unit_on_all_hosts;
        if (writer.resource != nullptr) {
            const auto agent = config::find_agent(*writer.resource, directories);
            if (agent && config::is_container_agent(*agent))
                return work_of_containers(*agent, writer, scope, needs_stores);
            if (agent && (agent->kind == config::AgentKind::kUnit ||
                          config::is_init_script(*agent, directories)))
                unit = config::unit_of(*writer.resource);
        } else if (unit.empty()) {
            return work_of_processes(processes_of_scripts(*writer.group), scope);
        }
        std::error_code absent;
        if (unit.empty() || !std::filesystem::exists(directories.systemd_runs, absent)) return {};
        return work_of_unit(unit, !mounts_in(*writer.group).empty(), scope);
    }

    [[nodiscard]] std::vector<std::filesystem::path> processes_of_scripts(
        const config::Group& group) const {
        std::vector<std::filesystem::path> all;
        if (cgroup_tree_.empty()) return all;
        std::ifstream numbers(
            runtime::group_cgroup(cgroup_tree_, log::without_secret_values(group.name)) +
            "/cgroup.procs");
        for (std::string number; numbers >> number;)
            all.emplace_back("/proc/" + number);
        return all;
    }

    [[nodiscard]] ServiceAtWork work_of_containers(const config::FoundAgent& agent,
                                                   const DataWriter& writer,
                                                   const SearchScope& scope,
                                                   bool needs_stores) const {
        std::vector<std::filesystem::path> processes;
        for (const std::string& line : ask_agent(agent, writer, "list-processes"))
            if (whole_number<unsigned>(line)) processes.append_range(processes_beside(line));
        ServiceAtWork work = work_of_processes(processes, scope);
        if (work.started || !needs_stores) return work;
        for (const std::string& line : ask_agent(agent, writer, "list-data"))
            if (const auto words = split(line, '\t'); words.size() == 2 && line.starts_with('/'))
                if (std::string path = without_links(std::string(words[0]));
                    scope.stays_behind(path))
                    work.places.push_back(
                        {std::move(path), WorkPlace::Kind::kStore, true, std::string(words[1])});
        return work;
    }

    // If the engine does not answer, validate-all says so.
    [[nodiscard]] std::vector<std::string> ask_agent(const config::FoundAgent& agent,
                                                     const DataWriter& writer,
                                                     const char* action) const {
        constexpr auto kForListing = 60s;
        std::vector<std::string> command = {"timeout", std::to_string(kForListing.count()),
                                            agent.path};
        command.append_range(agent.args);
        command.emplace_back(action);
        const NodeId self =
            settings_.find_node(config::own_node_name(config_dir_)).value_or(NodeId{});
        std::vector<std::string> lines;
        std::ignore = runtime::follow_program(
            {.words = std::move(command),
             .bond = runtime::Invocation::Bond::kDiesWithCaller,
             .environment = config::ocf_environment(
                 config::script_environment(settings_, self, config_dir_),
                 {.provider = agent.provider,
                  .type = agent.type,
                  .instance = config::instance_of(writer.group->name, *writer.resource),
                  .parameters = agent.parameters,
                  .action = action,
                  .timeout = kForListing,
                  .interval = {}})},
            [&](std::string_view line) {
                lines.emplace_back(line);
                return true;
            });
        return lines;
    }

    const config::Settings& settings_;
    const std::string& config_dir_;
    const std::string& cgroup_tree_;
    SearchScope host_ = scope_of_host();
};

// Its texts fit into a line of ha.cf and of the state file.
RememberedPlace remembered_place(const DataWriter& writer, WrittenPlace place) {
    place.example = plain_text(place.example, kLongestDataName);
    if (!config::can_be_local_data(place.volume) || place.volume.size() > kLongestDataName)
        place.volume.clear();
    while (!config::can_be_local_data(place.path) || place.path.size() > kLongestDataPath)
        place.path = std::filesystem::path(place.path).parent_path();
    return {writer.key, config::files_key(writer.group->name),
            plain_text(writer.name, kLongestDataName),
            plain_text(writer.group->shown(), kLongestDataName), std::move(place)};
}

bool had_writer(const config::Settings& before, const config::Settings& settings,
                const DataWriter& writer) {
    if (writer.resource == nullptr)
        return std::ranges::contains(config::units_on_all_hosts(before), writer.unit_on_all_hosts);
    const config::Group* const old = config::same_group_in(before, *writer.group, settings);
    return old != nullptr && mounts_in(*old) == mounts_in(*writer.group) &&
           std::ranges::contains(old->resources, writer.resource->word, &config::Resource::word);
}

// What the state file can hold of it. Open files would change that file at each look.
ServiceAtWork remembered_work(ServiceAtWork work) {
    constexpr std::size_t kMostWorkPlaces = 32;
    const auto is_odd = [](const std::string& text) {
        return !is_plain_text(text) || text.size() > kLongestDataPath;
    };
    std::erase_if(work.places, [&](const WorkPlace& one) {
        return one.kind == WorkPlace::Kind::kOpenFile || is_odd(one.path) || is_odd(one.volume);
    });
    work.places.resize(std::min(work.places.size(), kMostWorkPlaces));
    std::erase_if(work.passing, is_odd);
    return work;
}

}  // namespace

LocalData local_data_of(const RememberedPlace& one) {
    const auto& [path, volume, is_bound, example] = one.place;
    const std::string place = volume.empty()            ? path
                              : volume.starts_with('/') ? "the unnamed volume at " + volume
                                                        : "the volume " + volume;
    return {.text = fmt::format("{} has written to {}{}, which does not move with the group {}",
                                one.service_name, place,
                                example.starts_with(path + "/")
                                    ? " (such as " + example.substr(path.size() + 1) + ")"
                                    : "",
                                one.group_name),
            .word = config::local_data_word(
                volume.empty() ? path : std::string(config::kVolumePrefix) + volume),
            .is_bound = is_bound};
}

std::vector<LocalData> find_local_data(const config::Settings& settings,
                                       const config::Settings& before,
                                       const std::string& config_dir) {
    const std::string no_tree;
    const DataFinder finder(settings, config_dir, no_tree);
    std::vector<LocalData> all;
    for (const DataWriter& writer : data_writers(settings)) {
        if (had_writer(before, settings, writer)) continue;
        const SearchScope scope = finder.scope_for(*writer.group);
        const ServiceAtWork work = finder.work_of(writer, scope, /*needs_stores=*/true);
        for (const WrittenPlace& place :
             written_places(work, scope, work.started, /*with_older_state=*/true)) {
            LocalData data = local_data_of(remembered_place(writer, place));
            data.position = writer.position;
            if (!std::ranges::contains(all, data.word, &LocalData::word))
                all.push_back(std::move(data));
        }
    }
    return all;
}

bool can_have_local_data(const config::Settings& settings) {
    return !data_writers(settings).empty();
}

LocalDataMemory look_for_writes(const config::Settings& settings, const LocalDataMemory& before,
                                const std::string& config_dir, const std::string& cgroup_tree) {
    const DataFinder finder(settings, config_dir, cgroup_tree);
    LocalDataMemory after;
    for (const DataWriter& writer : data_writers(settings)) {
        SearchScope scope = finder.scope_for(*writer.group);
        std::vector<WrittenPlace> places;
        for (const RememberedPlace& one : before.places)
            if (one.service == writer.key && !finder.is_accepted(one.place.volume) &&
                scope.is_uncovered(without_links(one.place.path)))
                places.push_back(one.place);
        for (const WrittenPlace& place : places)  // so that it is not searched again
            scope.covered.insert(place.path);

        const std::uint64_t group = config::files_key(writer.group->name);
        FileTime cleaned;
        if (before.cleaned.contains(group))
            cleaned = after.cleaned[group] = before.cleaned.at(group);
        const auto search = [&](const ServiceAtWork& run) {
            if (run.started)
                places.append_range(written_places(run, scope, std::max(*run.started, cleaned)));
        };
        ServiceAtWork work = finder.work_of(writer, scope, /*needs_stores=*/false);
        if (const auto last = before.running.find(writer.key); last != before.running.end()) {
            ServiceAtWork ended = finder.without_covered(last->second, scope);
            // The start is worked out from two clocks, and so differs a little at each look.
            if (work.started && ended.started &&
                std::chrono::abs(*work.started - *ended.started) < 1s)
                work.started = std::exchange(ended.started, std::nullopt);
            // A restart leaves nothing behind, and often follows a deployment.
            if (work.started)
                std::erase_if(ended.places, [](const WorkPlace& one) {
                    return one.kind != WorkPlace::Kind::kStore;
                });
            search(ended);
        }
        search(work);
        if (work.started) after.running[writer.key] = remembered_work(std::move(work));

        for (const WrittenPlace& place : by_common_parents(std::move(places)))
            if (after.places.size() < LocalDataMemory::kMostPlaces)
                after.places.push_back(remembered_place(writer, place));
    }
    return after;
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

}  // namespace hb
