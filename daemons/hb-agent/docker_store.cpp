#include "daemons/hb-agent/docker_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "common/base/version.hpp"
#include "common/config/host/load.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-agent/container_note.hpp"

namespace hb::agent {
namespace {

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

Containers stored_containers_of(const config::FoundAgent& agent, const Containers& all) {
    const Call call{.parameters = {agent.parameters.begin(), agent.parameters.end()}};
    Engine engine(call);
    if (!engine.can_change_policies()) return {};
    // Compose 1 cannot name its project without the engine, and a directory may have several.
    ContainerNote known;
    for (const EngineContainer& container : all)
        if (engine.is_made_here(container) && has_kept_policy(container))
            known.containers.push_back({.id = container.id});
    return engine.own_among(all, known);
}

}  // namespace

void note_docker_root(const Engine& engine, const Containers& all) {
    std::error_code none;
    if (!engine.can_change_policies() ||
        std::filesystem::exists(stored_containers_directory() / (all.empty() ? "" : all[0].id),
                                none))
        return;
    const CommandResult said = engine.ask({"info", "--format", "{{.DockerRootDir}}"});
    if (said.ok() && said.text().starts_with('/')) keep_docker_root(said.lines.front());
}

Answer before_docker_starts() {
    const Containers all = stored_containers();
    if (std::ranges::all_of(all, &std::string::empty, &EngineContainer::restart_policy)) return {};
    // On Docker's socket, compose would wait for the engine, which waits for us.
    ::setenv("DOCKER_HOST", "unix:///dev/null", 1);
    config::Loaded loaded = config::load_directory(kConfigDir);
    config::wipe(loaded);
    Answer answer;
    for (const config::Group& group : loaded.settings.groups)
        for (const config::Resource& resource : group.resources) {
            const auto agent = config::find_agent(resource, config::agent_directories(kConfigDir));
            if (!agent || !config::is_container_agent(*agent)) continue;
            for (const EngineContainer& container : stored_containers_of(*agent, all)) {
                if (container.restart_policy.empty()) continue;
                if (const auto taken = take_stored_policy(container); !taken)
                    answer = {Code::kGenericError, taken.error().text};
            }
        }
    return answer;
}

}  // namespace hb::agent
