#include "daemons/hb-resource/agents/engine.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/compose_files.hpp"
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
        .depends_on = compose_label(said, "depends_on")};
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
    // The label of a container has the path without links.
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

Result<std::vector<EngineContainer>> Engine::containers() const {
    if (runtime::find_in_path(program_).empty()) return failure(program_ + " is not installed");
    const std::string filter = name_.empty() ? fmt::format("label={}project.working_dir={}",
                                                           kComposeLabel, directory_.string())
                                             : "name=" + name_;
    CommandResult said = ask({"ps", "--all", "--quiet", "--filter", filter});
    std::vector<EngineContainer> all;
    if (said.ok() && said.lines.empty()) return all;
    if (said.ok()) {
        said.lines.insert(said.lines.begin(), {"container", "inspect"});
        said = ask(std::move(said.lines));
    }
    if (!said.ok())
        return failure(fmt::format("{} does not answer: {}", program_, said.answer().reason));
    const auto json =
        nlohmann::json::parse(fmt::format("{}", fmt::join(said.lines, "\n")), nullptr, false);
    if (!json.is_array()) return failure(program_ + " has answered with something other than JSON");
    for (const nlohmann::json& each : json)
        if (EngineContainer container = inspected_container(each);
            name_.empty() ? compose_label(each, "oneoff") != "True" : container.name == name_)
            all.push_back(std::move(container));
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

std::string Engine::missing_image() const {
    const CommandResult config = compose({"config"});
    // Before version 1.0.4, podman-compose has no such command.
    if (!config.ok() && config.program != "podman-compose")
        return "compose cannot use the stack: " + config.answer().reason;
    const std::string yaml = config.ok() ? fmt::format("{}", fmt::join(config.lines, "\n"))
                                         : config::script_text(compose_file());
    std::string project = config::to_lower(directory_.filename().string());
    std::erase(project, '.');
    for (const std::string& line : config.lines)
        if (std::string_view rest = line; take_until(rest, ' ') == "name:") project = rest;
    const auto exists = [this](const std::string& image) {
        return image.contains('$') || ask({"image", "inspect", "--format", ".", image}).ok();
    };
    for (const auto& [service, image] : config::services_in(yaml)) {
        if (!image.empty() && !exists(image))
            return fmt::format("the image {0} is missing (run '{1} pull {0}')", image, program_);
        if (image.empty() && !exists(project + "-" + service) && !exists(project + "_" + service))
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
