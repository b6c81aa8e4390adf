#include "daemons/agents/hb-agent/docker_store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/container_groups.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/host/load.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/resolved.hpp"
#include "common/model/docker_guard.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/process_stat.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-agent/container_note.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"
#include "daemons/agents/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

constexpr const char* kGuardFailureFile = "/run/resource-agents/docker-guard-failure";
constexpr const char* kAskedDockerFile = "/run/resource-agents/docker-asked";
constexpr const char* kGuardRanFile = "/run/resource-agents/docker-guard-ran";
constexpr const char* kHoldScript = "/usr/lib/ha-suite/hold-docker";

std::string noted_in(const std::string& path) {
    return runtime::read_state_file(path).value_or("").value_or("");
}

void note_in(const char* path, const std::string& text) {
    if (text != noted_in(path) && make_marker_directory())
        std::ignore = runtime::replace_state_file(path, text);
}

std::filesystem::path stored_containers_directory() {
    const std::string kept = kept_docker_root();
    return std::filesystem::path(kept.empty() ? "/var/lib/docker" : kept) / "containers";
}

nlohmann::json stored_json(const std::filesystem::path& path) {
    return nlohmann::json::parse(std::ifstream(path), nullptr, false);
}

// Together, the two files have the members of `docker inspect`.
Containers stored_containers() {
    Containers all;
    std::error_code none;
    for (const auto& entry :
         std::filesystem::directory_iterator(stored_containers_directory(), none)) {
        nlohmann::json stored = stored_json(entry.path() / "config.v2.json");
        if (!stored.is_object()) continue;
        stored["Id"] = entry.path().filename().string();
        stored["HostConfig"] = stored_json(entry.path() / "hostconfig.json");
        all.push_back(inspected_container(stored));
    }
    return all;
}

// This needs no free block. The spaces leave nothing of the old text, so one write is enough.
bool overwrite_in_place(const std::string& path, std::string text) {
    std::error_code missing;
    const auto size = std::filesystem::file_size(path, missing);
    const runtime::UniqueFd file(::open(path.c_str(), O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
    if (missing || !file || text.size() > size) return false;
    text.resize(size, ' ');
    return ::write(file.get(), text.data(), text.size()) == std::ssize(text) &&
           ::fsync(file.get()) == 0;
}

// Returns the number of each dockerd of this host, and its system service if it has one.
std::map<std::string, std::string> docker_daemons() {
    std::map<std::string, std::string> all;
    std::error_code none;
    const auto own = std::filesystem::read_symlink("/proc/self/ns/pid", none);
    for (const auto& entry : std::filesystem::directory_iterator("/proc", none)) {
        std::string name;
        std::ifstream(entry.path() / "comm") >> name;
        if (name != "dockerd" ||
            std::filesystem::read_symlink(entry.path() / "ns/pid", none) != own)
            continue;
        std::string& unit = all[entry.path().filename()];
        const std::string groups = config::script_text(entry.path() / "cgroup");
        for (const std::string_view line : split(groups, '\n'))
            if (line.ends_with(".service") && !line.contains("/user.slice/"))
                unit = line.substr(line.rfind('/') + 1);
    }
    return all;
}

Result<void> store_policy(const EngineContainer& container, std::string_view policy) {
    const std::string path = stored_containers_directory() / container.id / "hostconfig.json";
    nlohmann::json stored = stored_json(path);
    if (!stored.is_object()) return failure(path + " cannot be read");
    const std::string name(take_until(policy, ':'));
    stored["RestartPolicy"] = {{"Name", name},
                               {"MaximumRetryCount", whole_number<unsigned>(policy).value_or(0)}};
    if (auto replaced = runtime::replace_durably(path, stored.dump());
        !replaced && !overwrite_in_place(path, stored.dump()))
        return replaced;
    return {};
}

// After a power failure, the file still says that the container runs.
StoredRun stored_run(const EngineContainer& container) {
    const nlohmann::json stored =
        stored_json(stored_containers_directory() / container.id / "config.v2.json");
    const auto holds = [&](const char* path) {
        const nlohmann::json::json_pointer pointer(path);
        return stored.contains(pointer) && stored[pointer] == true;
    };
    const std::string groups = fmt::format("/proc/{}/cgroup", json_text(stored, "/State/Pid"));
    return {
        .goes_on = holds("/State/Running") && config::script_text(groups).contains(container.id),
        .has_begun = !stored.is_object() || holds("/HasBeenStartedBefore"),
        .was_stopped = holds("/HasBeenManuallyStopped"),
        .has_failed = holds("/State/Running") || container.exit_code != 0};
}

// Docker has no command that does this to a container that has ended, and could otherwise never be
// given its policy back. A running Docker would not notice the change, and undo it later.
void mark_as_stopped(const EngineContainer& container) {
    constexpr std::string_view kUnmarked = R"("HasBeenManuallyStopped":false)";
    const StoredRun run = stored_run(container);
    if (run.goes_on || !run.has_begun || run.was_stopped || !docker_daemons().empty()) return;
    const std::string path = stored_containers_directory() / container.id / "config.v2.json";
    std::string text = noted_in(path);
    if (const std::size_t at = text.find(kUnmarked); at != std::string::npos)
        overwrite_in_place(path,
                           text.replace(at, kUnmarked.size(), R"("HasBeenManuallyStopped":true )"));
}

Result<void> take_stored_policy(const EngineContainer& container) {
    keep_restart_policy(container);
    if (auto stored = store_policy(container, "no"); !stored) return stored;
    say(fmt::format(
        "Docker will not start {} by itself, because it belongs to a group of the cluster",
        container.name));
    return {};
}

void take_stored_policies_of(const GuardedResource& resource, Containers& all, Answer& answer) {
    for (EngineContainer& container : all) {
        if (!resource.has(container)) continue;
        if (!container.restart_policy.empty())
            if (const auto taken = take_stored_policy(container); !taken)
                answer = {Code::kGenericError, taken.error().text};
        container.restart_policy.clear();
        if (has_kept_policy(container)) mark_as_stopped(container);
    }
}

Result<void> update_policy(const EngineContainer& container, const std::string& policy) {
    const CommandResult said = run_command(
        {"timeout", "--foreground", "20", "docker", "update", "--restart=" + policy, container.id});
    if (said.ok()) return {};
    return failure(said.complaints.empty() ? "Docker does not answer" : said.complaints.back());
}

struct Departure {
    bool docker_runs = false;
    // A container that was started after this time is the admin's, and Docker may revive it.
    std::string left_at = {};
};

Result<void> give_back_policy(const EngineContainer& container, const Departure& how) {
    const std::string former = kept_restart_policy(container);
    if (former.empty() || !container.restart_policy.empty()) return {};
    const bool is_admins = !how.left_at.empty() && container.started_at > how.left_at &&
                           !stored_run(container).was_stopped;
    if (!is_admins) mark_as_stopped(container);
    const std::string policy =
        is_admins ? former : policy_to_give_back(former, stored_run(container));
    Result<void> given;
    if (!policy.empty())
        given =
            how.docker_runs ? update_policy(container, policy) : store_policy(container, policy);
    if (given && !policy.empty())
        say(fmt::format(
            "the container {} has left the cluster, and has the restart policy '{}' now",
            container.name, policy));
    else
        say(fmt::format(
            "the container {0} has left the cluster without its restart policy ({1}). "
            "If it is to run on this host: docker update --restart={2} {0}",
            container.name, given ? "Docker would start it" : given.error().text, former));
    return given;
}

// Docker's directory may not have been mounted yet, and then the resource is left for a later try.
bool can_give_back() {
    std::error_code none;
    return std::filesystem::exists(stored_containers_directory(), none);
}

// A resource that has only changed its name has the same containers as one that stays.
Result<void> give_back_policies_of(const GuardedResource& resource,
                                   const std::vector<GuardedResource>& staying,
                                   const Departure& how) {
    Result<void> all;
    for (const EngineContainer& container : stored_containers()) {
        const auto has_it = [&](const GuardedResource& other) { return other.has(container); };
        // Version 0.4.0 has also taken the policy of a container that only has the project's label.
        if ((has_it(resource) || resource.projects.contains(container.project)) &&
            std::ranges::none_of(staying, has_it))
            if (auto given = give_back_policy(container, how); !given) all = std::move(given);
    }
    return all;
}

std::set<std::string> projects_of(const Containers& containers) {
    std::set<std::string> projects;
    for (const EngineContainer& container : containers)
        if (container.is_of_compose) projects.insert(container.project);
    return projects;
}

// Compose is asked only about a stack that the agent has not seen, or whose project may be new.
GuardedResource examine_stored(const Call& call, const Containers& all) {
    GuardedResource resource = kept_as_guarded(call);
    Engine engine(call);
    if (!engine.can_change_policies()) return {};
    const auto may_be_own = [&](const EngineContainer& container) {
        return !container.restart_policy.empty() && container.is_of_compose &&
               (resource.projects.empty() || engine.is_made_here(container));
    };
    if (engine.stack() != nullptr && std::ranges::any_of(all, may_be_own)) {
        // Compose 1 cannot name its project without the engine, and a directory may have several.
        ContainerNote known;
        for (const EngineContainer& container : all)
            if (engine.is_made_here(container) && has_kept_policy(container))
                known.containers.push_back({.id = container.id});
        resource.projects.merge(projects_of(engine.own_among(all, known)));
    }
    keep_as_guarded(resource);
    return resource;
}

std::vector<Call> container_resources(const std::vector<config::Group>& groups) {
    std::vector<Call> all;
    for (const config::Group& group : groups)
        for (const config::Resource& resource : group.resources)
            if (const auto agent =
                    config::find_agent(resource, config::agent_directories(kConfigDir));
                agent && config::is_container_agent(*agent))
                all.push_back({.parameters = {agent->parameters.begin(), agent->parameters.end()},
                               .instance = config::instance_of(group.name, resource)});
    return all;
}

// The resources whose containers are the cluster's, as far as this host can know.
struct ClusterContainers {
    std::vector<Call> named;
    // The suite was running with these when the host went down, but haresources has lost them
    // since its last reload. They are guarded in this boot, and then left to the admin.
    std::vector<Call> departing;
};

// A misspelt `Compose::` is no error of syntax: it names an agent that does not exist.
bool may_have_lost_a_resource(const config::Loaded& loaded) {
    const auto is_error = [](const config::Diagnostic& one) {
        return one.severity == Severity::kError && one.at.file == "haresources";
    };
    const auto lacks_agent = [](const config::Resource& resource) {
        return !config::is_address(resource) && !config::is_replicated(resource) &&
               !config::find_agent(resource, config::agent_directories(kConfigDir));
    };
    return loaded.settings.nodes.empty() || std::ranges::any_of(loaded.diagnostics, is_error) ||
           std::ranges::any_of(loaded.settings.groups, [&](const config::Group& group) {
               return std::ranges::any_of(group.resources, lacks_agent);
           });
}

// An edit takes a stack out of the cluster only when the suite has adopted it, or when an admin has
// stopped the suite. A file with an error takes nothing out. Without ha.cf, this host is no node.
ClusterContainers cluster_containers() {
    config::Loaded loaded = config::load_directory(kConfigDir);
    config::wipe(loaded);
    ClusterContainers found{container_resources(loaded.settings.groups), {}};
    const config::ContainerGroups last =
        config::parse_container_groups(noted_in(state_path(kStateDir, StateFile::kContainers)));
    const bool is_broken = ::access(fmt::format("{}/ha.cf", kConfigDir).c_str(), F_OK) == 0 &&
                           may_have_lost_a_resource(loaded);
    if (!is_broken && !last.is_in_force) return found;
    const bool suite_runs = !noted_in(state_path(kRunDir, StateFile::kGroups)).empty();
    for (Call& call : container_resources(last.groups))
        if (!std::ranges::contains(found.named, call.instance, &Call::instance))
            (is_broken || suite_runs ? found.named : found.departing).push_back(std::move(call));
    return found;
}

Answer take_stored_policies(bool may_ask_compose) {
    const auto [named, departing] = cluster_containers();
    Containers all = stored_containers();
    Answer answer;
    std::vector<GuardedResource> staying;
    std::vector<std::pair<GuardedResource, Departure>> leaving;
    for (const GuardedResource& resource : all_guarded()) {
        const bool is_named = std::ranges::contains(named, resource.instance, &Call::instance);
        const bool departs = std::ranges::contains(departing, resource.instance, &Call::instance);
        if (is_named || departs) take_stored_policies_of(resource, all, answer);
        // Early in the boot, Docker's directory may not have been mounted yet.
        const bool is_settled = may_ask_compose && answer.reason.empty();
        // The suite has written this file when it was asked to stop, or has adopted the change.
        const std::string last_change = state_path(kStateDir, StateFile::kContainers);
        if (is_named || (departs && !is_settled))
            staying.push_back(resource);
        else if (can_give_back())
            leaving.emplace_back(
                resource, Departure{.left_at = departs ? "" : time_of_last_change(last_change)});
    }
    for (const auto& [resource, how] : leaving) {
        // The new name of a resource may have no record yet.
        const bool is_renamed = std::ranges::any_of(named, [&](const Call& call) {
            return call["path"] == resource.path && call["name"] == resource.container;
        });
        if (!is_renamed) std::ignore = give_back_policies_of(resource, staying, how);
        forget_as_guarded(resource);
    }
    if (!leaving.empty()) all = stored_containers();
    for (const Call& call : named)
        if (may_ask_compose &&
            !std::ranges::all_of(all, &std::string::empty, &EngineContainer::restart_policy))
            take_stored_policies_of(examine_stored(call, all), all, answer);
    return answer;
}

Answer guard(bool may_ask_compose) {
    note_in(kGuardFailureFile, fmt::format("'{}' has not finished in time", kDockerGuard));
    Answer answer = take_stored_policies(may_ask_compose);
    note_in(kGuardFailureFile, answer.reason.empty() ? ""
                                                     : fmt::format("'{}' has failed: {}",
                                                                   kDockerGuard, answer.reason));
    return answer;
}

std::uint64_t start_tick_of(long pid) {
    return runtime::read_process_stat(pid).value_or(runtime::ProcessStat{}).started;
}

// Without a service, only the times show that whatever has started Docker has run the guard first.
bool has_followed_guard(const std::string& pid) {
    constexpr std::uint64_t kSecondsToStart = 90;
    const auto ran = whole_number<std::uint64_t>(noted_in(kGuardRanFile));
    const std::uint64_t started = start_tick_of(whole_number<long>(pid).value_or(0));
    return ran && started >= *ran &&
           started <= *ran + (kSecondsToStart * static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK)));
}

// A host may have a second Docker that is not the cluster's, so one unit with the guard is enough.
std::string why_unguarded(const std::map<std::string, std::string>& daemons) {
    std::string why = noted_in(kGuardFailureFile);
    if (!why.empty()) return why;
    for (const auto& [pid, unit] : daemons) {
        if (unit.empty()) {
            if (has_followed_guard(pid)) return {};
            if (why.empty())
                why = fmt::format(
                    "it runs under no service, and '{}' was not run just before its start",
                    kDockerGuard);
            continue;
        }
        const CommandResult said = run_command(
            {"timeout", "--foreground", "2", "systemctl", "show", "-pExecStartPre", "--", unit});
        if (!said.ok()) return noted_in(kUnguardedFile);
        const bool has_guard = said.text().contains(kDockerGuard);
        if (has_guard && said.text().contains(kHoldScript)) return {};
        why = fmt::format("its unit {} does not run '{}'", unit,
                          has_guard ? kHoldScript : kDockerGuard);
    }
    return why;
}

}  // namespace

void prepare_guard(Engine& engine, const Call& call, const Containers& own, bool is_started) {
    if (!engine.can_change_policies()) return;
    const auto daemons = docker_daemons();
    if (daemons.empty()) return;
    GuardedResource resource = kept_as_guarded(call);
    if (Compose* const stack = engine.stack()) {
        if (!own.empty()) resource.projects = projects_of(own);
        // Compose 1 is slow, and the suite's start waits for the first probe.
        const bool has_time = is_started || !kept_docker_root().empty();
        if (resource.projects.empty() && has_time && !stack->project().empty())
            resource.projects = {stack->project()};
    }
    keep_as_guarded(resource);
    note_in(kUnguardedFile, why_unguarded(daemons));
    // Docker may have another directory after each start, and the old one is often left in place.
    std::string pids;
    for (const auto& [pid, unit] : daemons)
        pids += pid + " ";
    if (pids == noted_in(kAskedDockerFile) && !kept_docker_root().empty()) return;
    const CommandResult said = engine.ask({"info", "--format", "{{.DockerRootDir}}"});
    if (!said.ok() || !said.text().starts_with('/')) return;
    keep_docker_root(said.lines.front());
    note_in(kAskedDockerFile, pids);
}

void report_guard_failure() {
    if (const std::string why = noted_in(kGuardFailureFile); !why.empty())
        note_in(kUnguardedFile, why);
}

bool is_unguarded() {
    return !noted_in(kUnguardedFile).empty();
}

// If this fails, systemd/hold-docker decides whether Docker may start all the same.
Answer before_docker_starts() {
    // A run by hand beside a Docker without a service must not change what is known of its start.
    if (std::ranges::none_of(docker_daemons(),
                             [](const auto& daemon) { return daemon.second.empty(); }))
        note_in(kGuardRanFile, std::to_string(start_tick_of(::getpid())));
    // On Docker's socket, compose would wait for the engine, which waits for us.
    ::setenv("DOCKER_HOST", "unix:///dev/null", 1);
    return guard(true);
}

Answer guard_at_boot() {
    return guard(false);
}

Answer give_back_policies(std::vector<std::string> except) {
    std::ranges::transform(except, except.begin(), file_name_for);
    std::vector<GuardedResource> staying;
    std::vector<GuardedResource> leaving;
    for (const GuardedResource& resource : all_guarded())
        (std::ranges::contains(except, resource.instance) ? staying : leaving).push_back(resource);
    if (!can_give_back()) return {};
    const Departure how{.docker_runs = !docker_daemons().empty()};
    Answer answer;
    for (const GuardedResource& resource : leaving) {
        if (const auto given = give_back_policies_of(resource, staying, how))
            forget_as_guarded(resource);
        else
            answer = {Code::kGenericError, given.error().text};
    }
    return answer;
}

}  // namespace hb::agent
