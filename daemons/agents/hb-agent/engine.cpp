#include "daemons/agents/hb-agent/engine.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <iterator>
#include <thread>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/values.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"

namespace hb::agent {
namespace {

// An engine that hangs must leave the agent time to look at the processes instead.
constexpr const char* kSecondsForQuestion = "8";
constexpr const char* kSecondsWhileRunning = "20";  // no start or stop waits for this answer
constexpr std::string_view kComposeLabel = "com.docker.compose.";

std::string compose_label(const nlohmann::json& container, std::string_view name) {
    return json_text(container, fmt::format("/Config/Labels/{}{}", kComposeLabel, name));
}

Duration length_of_run(const nlohmann::json& container) {
    const auto seconds = [&](const char* path) -> std::time_t {
        std::tm time{};
        const std::string text = json_text(container, path);
        if (::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &time) == nullptr) return 0;
        return std::max<std::time_t>(::timegm(&time), 0);
    };
    return std::chrono::seconds(seconds("/State/FinishedAt") - seconds("/State/StartedAt"));
}

}  // namespace

EngineContainer inspected_container(const nlohmann::json& said) {
    const nlohmann::json::json_pointer ports("/HostConfig/PortBindings");
    EngineContainer container{
        .id = json_text(said, "/Id"),
        .name = json_text(said, "/Name"),
        .service = compose_label(said, "service"),
        .state = json_text(said, "/State/Status"),
        .exit_code = whole_number<int>(json_text(said, "/State/ExitCode")).value_or(1),
        .started_at = json_text(said, "/State/StartedAt"),
        .lasted = length_of_run(said),
        .restart_policy = json_text(said, "/HostConfig/RestartPolicy/Name"),
        .publishes_ports = said.contains(ports) && !said[ports].empty(),
        .depends_on = compose_label(said, "depends_on"),
        .project = compose_label(said, "project"),
        .directory = compose_label(said, "project.working_dir"),
        .definition = compose_label(said, "config-hash"),
        .is_one_off =
            compose_label(said, "oneoff") == "True" || !compose_label(said, "hook").empty(),
        .image = json_text(said, "/Image"),
        .image_name = json_text(said, "/Config/Image"),
        .created_at = json_text(said, "/Created"),
        .process = whole_number<int>(json_text(said, "/State/Pid")).value_or(0)};
    container.is_of_compose =
        !container.project.empty() &&
        (!container.definition.empty() || container.is_one_off ||
         !json_text(said, "/Config/Labels/io.podman.compose.config-hash").empty());
    if (container.publishes_ports)
        for (const auto& [target, bindings] : said[ports].items())
            for (const nlohmann::json& binding : bindings)
                if (const auto port = whole_number<unsigned>(json_text(binding, "/HostPort"));
                    port && target.ends_with("/tcp"))
                    container.tcp_ports.insert(*port);
    if (said.contains("Mounts"))
        for (const nlohmann::json& mount : said["Mounts"])
            if (mount.contains("RW") && mount["RW"] == true) container.has_data = true;
    if (container.name.starts_with('/')) container.name.erase(0, 1);
    if (container.service.empty()) container.service = container.name;
    if (container.definition.empty()) container.definition = container.id;
    if (container.restart_policy == "no") container.restart_policy.clear();
    if (const std::string most = json_text(said, "/HostConfig/RestartPolicy/MaximumRetryCount");
        container.restart_policy == "on-failure" && most != "0")
        container.restart_policy += ":" + most;
    return container;
}

std::string time_of_last_change(const std::string& path) {
    struct stat file{};
    std::tm time{};
    if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) ||
        ::gmtime_r(&file.st_ctim.tv_sec, &time) == nullptr)
        return {};
    return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:09}Z", time, file.st_ctim.tv_nsec);
}

Engine::Engine(const Call& call) : call_(call), program_(call["engine"]) {
    if (program_.empty())
        program_ =
            runtime::find_in_path("docker").empty() && !runtime::find_in_path("podman").empty()
                ? "podman"
                : "docker";
    if (call["name"].empty()) stack_.emplace(call, program_);
}

CommandResult Engine::run(std::vector<std::string> words) const {
    words.insert(words.begin(), program_);
    return run_command(std::move(words));
}

CommandResult Engine::ask(std::vector<std::string> words) const {
    words.insert(words.begin(),
                 {"timeout", "--foreground", "-sKILL",
                  call_.may_repair ? kSecondsWhileRunning : kSecondsForQuestion, program_});
    CommandResult result = run_command(std::move(words));
    result.program = program_;
    return result;
}

// One command with several ids would start them one after the other.
void Engine::start_side_by_side(const std::vector<std::string>& ids) const {
    constexpr std::ptrdiff_t kMostAtOnce = 8;
    for (auto next = ids.begin(); next != ids.end();) {
        std::vector<std::string> words = {"sh", "-c", R"(for id; do "$0" start "$id" & done; wait)",
                                          program_};
        const auto end = std::ranges::next(next, kMostAtOnce, ids.end());
        words.insert(words.end(), std::exchange(next, end), end);
        std::ranges::for_each(run_command(std::move(words)).complaints, say);
    }
}

Result<Containers> Engine::candidates() const {
    if (runtime::find_in_path(program_).empty()) return failure(program_ + " is not installed");
    CommandResult said =
        ask({"ps", "--all", "--quiet", "--filter",
             stack_ ? fmt::format("label={}project", kComposeLabel) : "name=" + call_["name"]});
    Containers all;
    if (said.ok() && said.lines.empty()) return all;
    if (said.ok()) {
        said.lines.insert(said.lines.begin(), {"container", "inspect"});
        said = ask(std::move(said.lines));
    }
    const auto json = nlohmann::json::parse(said.text(), nullptr, false);
    // If a container has been removed meanwhile, the command fails but describes the others.
    if (!said.ok() && (!json.is_array() || json.empty()))
        return failure(fmt::format("{} does not answer: {}", program_, said.answer().reason));
    if (!json.is_array()) return failure(program_ + " has answered with something other than JSON");
    std::ranges::transform(json, std::back_inserter(all), inspected_container);
    return all;
}

bool Engine::is_made_here(const EngineContainer& container) const {
    std::error_code none;
    return stack_ && container.is_of_compose &&
           std::filesystem::weakly_canonical(container.directory, none) == stack_->place().home;
}

// What has belonged to the stack still does, whatever has become of its files. Compose is asked
// only about other containers that may be the stack's.
std::set<std::string> Engine::own_projects(const Containers& all, const ContainerNote& note) {
    if (!call_["project"].empty()) return {call_["project"]};
    std::set<std::string> projects;
    std::set<std::string> made_here;
    for (const EngineContainer& container : all) {
        if (std::ranges::contains(note.containers, container.id, &NotedContainer::id) ||
            std::ranges::contains(note.containers, container.project, &NotedContainer::project))
            projects.insert(container.project);
        if (is_made_here(container)) made_here.insert(container.project);
    }
    if (all.empty() || (!projects.empty() && std::ranges::includes(projects, made_here)))
        return projects;
    if (program_ == "docker")
        if (const std::string named = stack()->project(); !named.empty()) {
            projects.insert(named);
            return projects;
        }
    // A stack has to stop even if compose cannot read its files any more.
    if (projects.empty() || program_ == "podman") projects.merge(made_here);
    if (!projects.empty() || stack()->place().first_file.empty() ||
        std::ranges::none_of(all, &EngineContainer::is_active))
        return projects;
    for (const std::string& id : stack()->run({"ps", "-q"}).lines)
        for (const EngineContainer& container : all)
            if (container.id.starts_with(id)) projects.insert(container.project);
    return projects;
}

Result<Containers> Engine::containers(const ContainerNote& note) {
    auto all = candidates();
    if (!all) return all;
    return own_among(std::move(*all), note);
}

Containers Engine::own_among(Containers all, const ContainerNote& note) {
    if (stack_) std::erase_if(all, [](const EngineContainer& each) { return !each.is_of_compose; });
    const auto projects = stack_ ? own_projects(all, note) : std::set<std::string>();
    std::erase_if(all, [&](const EngineContainer& container) {
        return container.name != call_["name"] && !projects.contains(container.project);
    });
    return all;
}

RunEnding Engine::ending_of(const EngineContainer& container) const {
    const bool is_docker = program_ == "docker";
    const auto logged = [&] {
        const runtime::WallTime now = runtime::wall_time();
        const CommandResult said =
            ask({"events", "--filter", "container=" + container.id, "--since",
                 is_docker ? "1" : container.started_at,
                 is_docker ? fmt::format("--until={}.{:09}", now.seconds, now.nanoseconds)
                           : "--stream=false",
                 "--format", is_docker ? "{{.Action}}" : "{{.Status}}"});
        std::set<std::string> events;
        for (const std::string& event : said.lines) {
            if (is_docker && event == "start") events.clear();
            events.insert(event);
        }
        if (events.contains("stop")) return RunEnding::kStopped;
        if (events.contains("kill")) return RunEnding::kKilled;
        if (events.contains("die") || events.contains("died")) return RunEnding::kByItself;
        if (!is_docker) return RunEnding::kKilled;  // its log may be turned off
        return said.ok() ? RunEnding::kUnlogged : RunEnding::kUnknown;
    };
    if (const RunEnding first = logged(); first != RunEnding::kKilled) return first;
    // A stop begins with a kill, and is logged only when it is over.
    std::this_thread::sleep_for(1s);
    return logged();
}

bool Engine::lacks(const std::string& kind, const std::string& name) const {
    const CommandResult said = ask({kind, "inspect", "--format", ".", name});
    return !said.ok() && !said.complaints.empty();  // otherwise the engine is only slow
}

// The option overrides the policy of every service, also of one whose image must not be pulled.
std::string Engine::pull_option() {
    if (!stack_->speaks_json() || stack_->service_that_always_pulls().empty() ||
        !stack_->run({"up", "--help"}).text().contains("--pull "))
        return {};
    for (const auto& [name, service] : *stack_->services())
        if ((service.pull_policy == "never" || service.pull_policy == "build") &&
            !service.image.empty() && lacks("image", service.image))
            return "--pull=never";
    return "--pull=missing";
}

std::string Engine::what_is_missing(const Containers& all) {
    if (!stack_)
        return all.empty() ? fmt::format("the container {} does not exist (see '{} create')",
                                         call_["name"], program_)
                           : "";
    const auto& services = stack_->services();
    if (!services) return services.error().text;
    const auto lacks = [this](const std::string& image) {
        return !image.contains('$') && this->lacks("image", image);
    };
    for (const auto& [name, service] : *services) {
        std::vector<std::string> images = service.hook_images;
        if (!service.image.empty()) images.push_back(service.image);
        if (const auto image = std::ranges::find_if(images, lacks); image != images.end())
            return fmt::format("the image {0} is missing (run '{1} pull {0}')", *image, program_);
        if (!service.image.empty()) continue;
        std::string project = stack_->project();
        if (project.empty()) {  // podman-compose does not tell
            project =
                config::to_lower(std::filesystem::path(stack_->place().home).filename().string());
            std::erase(project, '.');
        }
        if (lacks(fmt::format("{}-{}", project, name)) &&
            lacks(fmt::format("{}_{}", project, name)))
            return fmt::format("the image of the service {} has not been built", name);
    }
    return {};
}

}  // namespace hb::agent
