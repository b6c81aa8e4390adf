// Container and Compose: a service that Docker or Podman runs.
#include <fmt/format.h>

#include "common/config/agents/descriptions.hpp"
#include "common/config/compose_files.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

constexpr AgentParameter kEngineParameter = {
    .name = "engine",
    .brief = "docker or podman",
    .text = "The engine that runs the containers. By default it is Docker, if that is installed."};

constexpr AgentParameter kContainerParameters[] = {
    {.name = "name",
     .brief = "name of the container",
     .text = "The name of a container that you have created on every node.",
     .required = true},
    kEngineParameter,
};

constexpr AgentParameter kComposeParameters[] = {
    {.name = "path",
     .brief = "directory or file of the stack",
     .text = "The absolute path of the compose file, or of its directory.",
     .required = true},
    kEngineParameter,
    {.name = "jobs",
     .brief = "services that may end",
     .text = "The services that do a job and exit with the code 0, separated by commas."},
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
}

constexpr AgentTimes kOfContainers{.start = 60, .stop = 60, .monitor = 20, .interval = 10};

}  // namespace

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
