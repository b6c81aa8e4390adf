#include "daemons/hb-resource/agents/engine.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/script_facts.hpp"
#include "common/config/values.hpp"
#include "common/runtime/program.hpp"

namespace hb::agent {
namespace {

// An engine that hangs must leave the agent time to look at the processes instead.
constexpr const char* kSecondsForQuestion = "8";
constexpr std::string_view kComposeLabel = "com.docker.compose.";

std::string inspected_text(const nlohmann::json& container, const std::string& path) {
    const nlohmann::json::json_pointer pointer(path);
    if (!container.contains(pointer)) return {};
    const nlohmann::json& value = container[pointer];
    return value.is_string() ? value.get<std::string>() : value.is_number() ? value.dump() : "";
}

std::string compose_label(const nlohmann::json& container, std::string_view name) {
    return inspected_text(container, fmt::format("/Config/Labels/{}{}", kComposeLabel, name));
}

EngineContainer inspected_container(const nlohmann::json& said) {
    EngineContainer container{
        .id = inspected_text(said, "/Id"),
        .name = inspected_text(said, "/Name"),
        .service = compose_label(said, "service"),
        .state = inspected_text(said, "/State/Status"),
        .exit_code = whole_number<int>(inspected_text(said, "/State/ExitCode")).value_or(1),
        .started_at = inspected_text(said, "/State/StartedAt"),
        .restart_policy = inspected_text(said, "/HostConfig/RestartPolicy/Name"),
        .depends_on = compose_label(said, "depends_on"),
        .project = compose_label(said, "project"),
        .directory = compose_label(said, "project.working_dir"),
        .is_extra = compose_label(said, "oneoff") == "True"};
    if (container.name.starts_with('/')) container.name.erase(0, 1);
    if (container.service.empty()) container.service = container.name;
    if (container.restart_policy == "no") container.restart_policy.clear();
    return container;
}

}  // namespace

Engine::Engine(const Call& call) : program_(call["engine"]), name_(call["name"]) {
    if (program_.empty())
        program_ =
            runtime::find_in_path("docker").empty() && !runtime::find_in_path("podman").empty()
                ? "podman"
                : "docker";
    if (!name_.empty()) return;
    std::error_code none;
    std::filesystem::path given = std::filesystem::path(call["path"]).lexically_normal();
    if (!given.has_filename()) given = given.parent_path();
    const bool is_file = !std::filesystem::is_directory(given, none) &&
                         (given.extension() == ".yml" || given.extension() == ".yaml" ||
                          std::filesystem::exists(given, none));
    directory_ = std::filesystem::weakly_canonical(is_file ? given.parent_path() : given, none);
    if (is_file) file_ = directory_ / given.filename();
}

CommandResult Engine::run(std::vector<std::string> words) const {
    words.insert(words.begin(), program_);
    return run_command(std::move(words));
}

CommandResult Engine::ask(std::vector<std::string> words) const {
    words.insert(words.begin(),
                 {"timeout", "--foreground", "-sKILL", kSecondsForQuestion, program_});
    CommandResult result = run_command(std::move(words));
    result.program = program_;
    return result;
}

CommandResult Engine::compose(const std::vector<std::string>& words) const {
    std::vector<std::string> all = {program_ + "-compose"};
    // Docker's plugin is newer than the program of that name, whereas Podman's command calls its.
    const bool has_program = !runtime::find_in_path(all[0]).empty();
    if (!has_program || (program_ == "docker" && ask({"compose", "version"}).ok()))
        all = {program_, "compose"};
    if (!file_.empty()) all.insert(all.end(), {"-f", file_});
    all.insert(all.end(), words.begin(), words.end());
    return run_command(std::move(all), directory_);
}

Result<Containers> Engine::inspect(const std::string& filter) const {
    if (runtime::find_in_path(program_).empty()) return failure(program_ + " is not installed");
    CommandResult said = ask({"ps", "--all", "--quiet", "--filter", filter});
    Containers all;
    if (said.ok() && said.lines.empty()) return all;
    if (said.ok()) {
        said.lines.insert(said.lines.begin(), {"container", "inspect"});
        said = ask(std::move(said.lines));
    }
    const auto json =
        nlohmann::json::parse(fmt::format("{}", fmt::join(said.lines, "\n")), nullptr, false);
    // If a container has been removed meanwhile, the command fails but describes the others.
    if (!said.ok() && (!json.is_array() || json.empty()))
        return failure(fmt::format("{} does not answer: {}", program_, said.answer().reason));
    if (!json.is_array()) return failure(program_ + " has answered with something other than JSON");
    std::ranges::transform(json, std::back_inserter(all), inspected_container);
    return all;
}

// A container keeps the directory in which it was created, even after a deployment has pointed the
// stack's path elsewhere. Only compose knows the project's name for sure, but it is slow to ask.
std::set<std::string> Engine::own_projects(const Containers& all, const Containers& known) const {
    std::set<std::string> projects;
    std::error_code none;
    for (const EngineContainer& container : all)
        if (std::filesystem::weakly_canonical(container.directory, none) == directory_ ||
            std::ranges::count(known, container.id, &EngineContainer::id) > 0)
            projects.insert(container.project);
    if (!projects.empty() || compose_file().empty() ||
        std::ranges::none_of(all, &EngineContainer::is_active))
        return projects;
    for (const std::string& id : compose({"ps", "-q"}).lines)
        for (const EngineContainer& container : all)
            if (container.id.starts_with(id)) projects.insert(container.project);
    return projects;
}

Result<Containers> Engine::containers(const Containers& known) const {
    auto all =
        inspect(name_.empty() ? fmt::format("label={}project", kComposeLabel) : "name=" + name_);
    if (!all) return all;
    const auto projects = name_.empty() ? own_projects(*all, known) : std::set<std::string>();
    std::erase_if(*all, [&](const EngineContainer& container) {
        return container.name != name_ && !projects.contains(container.project);
    });
    return all;
}

std::string Engine::compose_file() const {
    std::error_code none;
    if (!name_.empty()) return {};
    if (!file_.empty()) return std::filesystem::exists(file_, none) ? file_ : "";
    for (const char* name :
         {"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml",
          "podman-compose.yaml", "podman-compose.yml", "container-compose.yml"})
        if (std::filesystem::exists(directory_ / name, none)) return directory_ / name;
    return {};
}

std::string Engine::what_is_missing() const {
    const auto all = containers();
    if (!all) return all.error().text;
    if (!name_.empty())
        return all->empty() ? fmt::format("the container {} does not exist (see '{} create')",
                                          name_, program_)
                            : "";
    if (compose_file().empty())
        return "there is no compose file at " + (file_.empty() ? directory_ : file_).string();
    return missing_image();
}

Result<std::string> Engine::configuration() const {
    const CommandResult config = compose({"config"});
    if (config.ok()) return fmt::format("{}", fmt::join(config.lines, "\n"));
    // Before version 1.0.4, podman-compose has no such command.
    if (config.program == "podman-compose") return config::script_text(compose_file());
    return failure("compose cannot use the stack: " + config.answer().reason);
}

Result<std::vector<config::ComposeService>> Engine::services() const {
    if (compose_file().empty()) return failure("there is no compose file");
    const auto yaml = configuration();
    if (!yaml) return std::unexpected(yaml.error());
    return config::services_in(*yaml);
}

std::string Engine::missing_image() const {
    const auto yaml = configuration();
    if (!yaml) return yaml.error().text;
    std::string project = config::to_lower(directory_.filename().string());
    std::erase(project, '.');
    for (std::string_view line : split(*yaml, '\n'))
        if (take_until(line, ' ') == "name:") project = line;
    const auto exists = [this](const std::string& image) {
        return image.contains('$') || ask({"image", "inspect", "--format", ".", image}).ok();
    };
    for (const auto& [service, image, has_profile] : config::services_in(*yaml)) {
        if (has_profile) continue;
        if (!image.empty() && !exists(image))
            return fmt::format("the image {0} is missing (run '{1} pull {0}')", image, program_);
        if (image.empty() && !exists(fmt::format("{}-{}", project, service)) &&
            !exists(fmt::format("{}_{}", project, service)))
            return fmt::format("the image of the service {} has not been built", service);
    }
    return {};
}

CommandResult Engine::start() const {
    return name_.empty() ? compose({"up", "-d", "--no-build"}) : run({"start", name_});
}

void Engine::stop_in_order() const {
    std::ignore = compose({"stop"});
}

}  // namespace hb::agent
