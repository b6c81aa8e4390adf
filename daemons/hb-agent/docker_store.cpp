#include "daemons/hb-agent/docker_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/host/load.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/model/docker_guard.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-agent/container_note.hpp"
#include "daemons/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

constexpr const char* kGuardFailureFile = "/run/resource-agents/docker-guard-failure";
constexpr const char* kAskedDockerFile = "/run/resource-agents/docker-asked";

std::string noted_in(const char* path) {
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

Result<void> take_stored_policy(const EngineContainer& container) {
    say(fmt::format(
        "Docker will not start {} by itself, because haresources gives it to the cluster",
        container.name));
    keep_restart_policy(container);
    const std::string path = stored_containers_directory() / container.id / "hostconfig.json";
    nlohmann::json stored = stored_json(path);
    if (!stored.is_object()) return failure(path + " cannot be read");
    stored["RestartPolicy"] = {{"Name", "no"}, {"MaximumRetryCount", 0}};
    return runtime::replace_durably(path, stored.dump());
}

Containers stored_containers_of(const config::Parameters& resource, const Containers& all) {
    const Call call{.parameters = resource};
    Engine engine(call);
    if (!engine.can_change_policies()) return {};
    // Compose 1 cannot name its project without the engine, and a directory may have several.
    ContainerNote known;
    for (const EngineContainer& container : all)
        if (engine.is_made_here(container) && has_kept_policy(container))
            known.containers.push_back({.id = container.id});
    return engine.own_among(all, known);
}

// A configuration with an error may have lost the very line that matters. The suite does not start
// with it either, so nothing would stop a second copy.
std::vector<config::Parameters> resources_to_guard() {
    config::Loaded loaded = config::load_directory(kConfigDir);
    config::wipe(loaded);
    if (loaded.ok()) forget_all_started();
    std::vector<config::Parameters> all = kept_as_started();
    for (const config::Group& group : loaded.settings.groups)
        for (const config::Resource& resource : group.resources)
            if (const auto agent =
                    config::find_agent(resource, config::agent_directories(kConfigDir));
                agent && config::is_container_agent(*agent))
                all.emplace_back(agent->parameters.begin(), agent->parameters.end());
    return all;
}

Answer take_stored_policies() {
    Containers all = stored_containers();
    Answer answer;
    for (const config::Parameters& resource : resources_to_guard()) {
        if (std::ranges::all_of(all, &std::string::empty, &EngineContainer::restart_policy)) break;
        for (const EngineContainer& container : stored_containers_of(resource, all)) {
            if (container.restart_policy.empty()) continue;
            if (const auto taken = take_stored_policy(container); !taken)
                answer = {Code::kGenericError, taken.error().text};
            std::ranges::find(all, container.id, &EngineContainer::id)->restart_policy.clear();
        }
    }
    return answer;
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

// A host may have a second Docker that is not the cluster's, so one unit with the guard is enough.
std::string why_unguarded(const std::map<std::string, std::string>& daemons) {
    std::string why = noted_in(kGuardFailureFile);
    if (!why.empty()) return why;
    for (const auto& [pid, unit] : daemons) {
        if (unit.empty()) continue;
        const CommandResult said = run_command(
            {"timeout", "--foreground", "2", "systemctl", "show", "-pExecStartPre", "--", unit});
        if (!said.ok()) return noted_in(kUnguardedFile);
        if (said.text().contains(kDockerGuard)) return {};
        why = fmt::format("its unit {} does not run '{}'", unit, kDockerGuard);
    }
    return why;
}

}  // namespace

void prepare_guard(const Engine& engine, const Call& call, bool is_started) {
    if (!engine.can_change_policies()) return;
    const auto daemons = docker_daemons();
    if (daemons.empty()) return;
    if (is_started) keep_as_started(call);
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

// Docker starts even if this fails, because its other containers must not depend on the suite.
Answer before_docker_starts() {
    note_in(kGuardFailureFile, fmt::format("'{}' has not finished in time", kDockerGuard));
    // On Docker's socket, compose would wait for the engine, which waits for us.
    ::setenv("DOCKER_HOST", "unix:///dev/null", 1);
    Answer answer = take_stored_policies();
    note_in(kGuardFailureFile, answer.reason.empty() ? ""
                                                     : fmt::format("'{}' has failed: {}",
                                                                   kDockerGuard, answer.reason));
    return answer;
}

}  // namespace hb::agent
