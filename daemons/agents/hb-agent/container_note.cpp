#include "daemons/agents/hb-agent/container_note.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <tuple>

#include "common/base/text.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/agents/hb-agent/marker.hpp"
#include "daemons/lib/shared/container_findings.hpp"

template <>
struct nlohmann::adl_serializer<hb::MonoTime> {
    static void to_json(json& to, hb::MonoTime time) { to = time.time_since_epoch().count(); }
    static void from_json(const json& from, hb::MonoTime& time) {
        time = hb::MonoTime(hb::Duration(from.get<hb::Duration::rep>()));
    }
};

namespace hb::agent {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(NotedContainer, id, service, project, is_wanted,
                                                is_needed, policy, started_at, alive_since,
                                                down_since, ending, is_done, is_left_failed,
                                                is_overdue, crashing_since, tried_at, retries,
                                                short_runs, is_unlike_files)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ContainerNote, containers, deploying_since,
                                                knows_services, is_starting, compared, compared_at)

namespace {

std::string kept_text(const std::string& path) {
    return runtime::read_state_file(path).value_or("").value_or("");
}

GuardedResource read_guarded(const std::string& instance) {
    GuardedResource resource{.instance = instance};
    const std::string text = kept_text(guarded_directory() / instance);
    for (std::string_view line : split(text, '\n')) {
        const std::string_view key = take_until(line, ' ');
        if (key == "container") resource.container = line;
        if (key == "path") resource.path = line;
        if (key == "project" && !line.empty()) resource.projects.emplace(line);
    }
    return resource;
}

void keep_text(const std::string& path, const std::string& text) {
    ::mkdir(policies_directory().c_str(), 0700);
    ::mkdir(std::filesystem::path(path).parent_path().c_str(), 0700);
    if (const auto kept = runtime::replace_durably(path, text); !kept) say(kept.error().text);
}

// There is one file for each service, so deployments leave nothing behind.
std::string policy_path(const EngineContainer& container) {
    return policies_directory() + "/" + file_name_for(container.project + "@" + container.service);
}

}  // namespace

std::string file_name_for(std::string name) {
    std::ranges::replace(name, '/', '_');
    return name;
}

// Version 0.3.0 has a file without the ending. Each line has an id, and its service if it is
// wanted.
ContainerNote read_container_note(const Call& call) {
    const std::string path = marker_path(config::kContainerType, call);
    const std::string former = kept_text(path);
    ContainerNote note;
    for (std::string_view line : split(former, '\n'))
        if (const std::string id(take_until(line, ' ')); !id.empty())
            note.containers.push_back(
                {.id = id, .service = std::string(line), .is_wanted = !line.empty()});
    const std::string text = kept_text(path + ".json");
    if (!former.empty() || text.empty()) return note;
    try {
        return nlohmann::json::parse(text).get<ContainerNote>();
    } catch (const nlohmann::json::exception&) {
        return {};
    }
}

void write_container_note(const Call& call, const ContainerNote& note) {
    const std::string path = marker_path(config::kContainerType, call);
    const bool is_empty = note.containers.empty() && !note.is_starting;
    if (make_marker_directory() &&
        runtime::replace_state_file(path + ".json", is_empty ? "" : nlohmann::json(note).dump()))
        std::ignore = runtime::replace_state_file(path, "");
}

void keep_restart_policy(const EngineContainer& container) {
    if (container.is_one_off || kept_restart_policy(container) == container.restart_policy) return;
    keep_text(policy_path(container),
              fmt::format("{} {}\n", container.definition, container.restart_policy));
}

std::string kept_restart_policy(const EngineContainer& container) {
    const std::string text = kept_text(policy_path(container));
    std::string_view rest = text;
    if (take_until(rest, ' ') != container.definition) return {};
    return std::string(take_until(rest, '\n'));
}

bool has_kept_policy(const EngineContainer& container) {
    return !kept_text(policy_path(container)).empty();
}

GuardedResource kept_as_guarded(const Call& call) {
    GuardedResource resource = read_guarded(file_name_for(call.instance));
    resource.container = call["name"];
    resource.path = call["path"];
    return resource;
}

void keep_as_guarded(const GuardedResource& resource) {
    std::string text = resource.container.empty()
                           ? fmt::format("path {}\n", resource.path)
                           : fmt::format("container {}\n", resource.container);
    for (const std::string& project : resource.projects)
        text += fmt::format("project {}\n", project);
    const std::string path = guarded_directory() / resource.instance;
    if (text != kept_text(path)) keep_text(path, text);
}

void forget_as_guarded(const GuardedResource& resource) {
    std::error_code none;
    std::filesystem::remove(guarded_directory() / resource.instance, none);
}

std::vector<GuardedResource> all_guarded() {
    std::vector<GuardedResource> all;
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(guarded_directory(), none))
        all.push_back(read_guarded(entry.path().filename()));
    return all;
}

void keep_docker_root(const std::string& directory) {
    if (directory != kept_docker_root()) keep_text(policies_directory() + "/root", directory);
}

std::string kept_docker_root() {
    return kept_text(policies_directory() + "/root");
}

}  // namespace hb::agent
