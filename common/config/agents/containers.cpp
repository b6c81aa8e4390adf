// Container and Compose: a service that Docker or Podman runs.
#include "common/config/agents/containers.hpp"

#include <fmt/format.h>

#include "common/base/text.hpp"
#include "common/config/agents/descriptions.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

constexpr AgentParameter kEngineParameter = {
    .name = "engine",
    .brief = "docker or podman",
    .text = "The engine that runs the containers. By default it is Docker, if that is installed."};

constexpr AgentParameter kPatienceParameter = {
    .name = "patience",
    .brief = "seconds until a failover",
    .text = "How long a container may stay down or keep crashing before the resource fails.",
    .kind = ParameterKind::kInteger,
    .standard = "120"};

constexpr AgentParameter kContainerParameters[] = {
    {.name = "name",
     .brief = "name of the container",
     .text = "The name of a container that you have created on every node.",
     .required = true},
    kEngineParameter,
    kPatienceParameter,
};

constexpr AgentParameter kComposeParameters[] = {
    {.name = "path",
     .brief = "directory or file of the stack",
     .text = "The absolute path of the compose file, or of its directory.",
     .required = true},
    kEngineParameter,
    {.name = "jobs",
     .brief = "services that may end",
     .text = "The services that do a job and then exit, separated by commas."},
    {.name = "project",
     .brief = "name of the project",
     .text = "The value of compose's option -p."},
    {.name = "files",
     .brief = "compose files",
     .text = "The values of compose's option -f, separated by commas."},
    {.name = "env_file",
     .brief = "files with variables",
     .text = "The values of compose's option --env-file, separated by commas."},
    {.name = "profiles",
     .brief = "profiles to turn on",
     .text = "The values of compose's option --profile, separated by commas."},
    kPatienceParameter,
};

void check_container_words(const Parameters& given, ParameterProblems& problems) {
    constexpr std::string_view kOfNames =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
    const auto refuse = [&](const char* name, const char* what) {
        problems.push_back({name, fmt::format("{}: '{}' is not {}", name,
                                              printable(value_of(given, name)), what)});
    };
    const std::string& engine = value_of(given, "engine");
    const std::string& name = value_of(given, "name");
    const std::string& path = value_of(given, "path");
    if (!engine.empty() && engine != "docker" && engine != "podman")
        refuse("engine", "docker or podman");
    if (name.starts_with('-') || name.find_first_not_of(kOfNames) != std::string::npos)
        refuse("name", "the name of a container");
    if (!path.empty() && !path.starts_with('/'))
        refuse("path", "the absolute path of a compose file or of its directory");
    if (const std::string& project = value_of(given, "project");
        !project.empty() && !is_project_name(project))
        refuse("project", "a name of lower-case letters, digits, '-' and '_'");
    for (const char* list : {"files", "env_file", "profiles"})
        for (const std::string& item : comma_list(value_of(given, list)))
            if (item.empty() || item.starts_with('-'))
                refuse(list, "a list of names that are separated by commas");
    if (const auto seconds = whole_number<long>(value_of(given, "patience"));
        seconds && (*seconds < 4 || *seconds > 86400))
        refuse("patience", "a number of seconds from 4 to 86400");
}

constexpr AgentTimes kOfContainers{.start = 60, .stop = 60, .monitor = 20, .interval = 10};

}  // namespace

std::vector<std::string> comma_list(std::string_view text) {
    if (text.empty()) return {};
    const std::vector<std::string_view> items = split(text, ',');
    return {items.begin(), items.end()};
}

bool is_project_name(std::string_view name) {
    return name.find_first_not_of("_-") == 0 &&
           name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") ==
               std::string_view::npos;
}

const BuiltInAgent kContainerAgent = {
    .type = kContainerType,
    .brief = "Runs a container of Docker or Podman",
    .text = "Starts and stops an existing container, and asks the engine whether it runs.",
    .parameters = kContainerParameters,
    .positional = 1,
    .gives_way = true,
    .times = kOfContainers,
    .check = check_container_words,
};

const BuiltInAgent kComposeAgent = {
    .type = kComposeType,
    .brief = "Runs a compose stack of Docker or Podman",
    .text = "Starts and stops a stack, and asks the engine whether all its containers run.",
    .parameters = kComposeParameters,
    .positional = 1,
    .gives_way = true,
    .times = kOfContainers,
    .check = check_container_words,
};

}  // namespace hb::config
