#include "daemons/hb-agent/container_note.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <tuple>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-agent/marker.hpp"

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
                                                short_runs)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ContainerNote, containers, deploying_since,
                                                knows_services, is_starting)

namespace {

std::string kept_text(const std::string& path) {
    return runtime::read_state_file(path).value_or("").value_or("");
}

std::string policies_directory() {
    return fmt::format("{}/restart-policies", kStateDir);
}

std::filesystem::path started_directory() {
    return policies_directory() + "/started";
}

std::string started_path(const Call& call) {
    std::string name = call.instance;
    std::ranges::replace(name, '/', '_');
    return started_directory() / name;
}

void keep_text(const std::string& path, const std::string& text) {
    ::mkdir(policies_directory().c_str(), 0700);
    ::mkdir(std::filesystem::path(path).parent_path().c_str(), 0700);
    if (const auto kept = runtime::replace_durably(path, text); !kept) say(kept.error().text);
}

// There is one file for each service, so deployments leave nothing behind.
std::string policy_path(const EngineContainer& container) {
    std::string name = container.project + "@" + container.service;
    std::ranges::replace(name, '/', '_');
    return policies_directory() + "/" + name;
}

}  // namespace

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

void keep_as_started(const Call& call) {
    const std::string text = nlohmann::json(call.parameters)
                                 .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    if (text != kept_text(started_path(call))) keep_text(started_path(call), text);
}

void forget_as_started(const Call& call) {
    std::error_code none;
    std::filesystem::remove(started_path(call), none);
}

void forget_all_started() {
    std::error_code none;
    std::filesystem::remove_all(started_directory(), none);
}

std::vector<config::Parameters> kept_as_started() {
    std::vector<config::Parameters> all;
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(started_directory(), none)) {
        const auto kept = nlohmann::json::parse(kept_text(entry.path()), nullptr, false);
        if (!kept.is_object() || kept.empty()) continue;
        config::Parameters& given = all.emplace_back();
        for (const auto& [name, value] : kept.items())
            if (value.is_string()) given[name] = value.get<std::string>();
    }
    return all;
}

void keep_docker_root(const std::string& directory) {
    if (directory != kept_docker_root()) keep_text(policies_directory() + "/root", directory);
}

std::string kept_docker_root() {
    return kept_text(policies_directory() + "/root");
}

}  // namespace hb::agent
