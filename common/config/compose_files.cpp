#include "common/config/compose_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/built_in.hpp"
#include "common/config/script_facts.hpp"

namespace hb::config {
namespace {

std::string_view bare_value(std::string_view text) {
    constexpr std::string_view kAround = " \t\r\"'";
    text = text.substr(0, text.find(" #"));
    text.remove_prefix(std::min(text.find_first_not_of(kAround), text.size()));
    return text.substr(0, text.find_last_not_of(kAround) + 1);
}

std::string given_to(const Resource& resource, std::string_view parameter) {
    const BuiltInAgent* const agent = find_built_in(resource.type);
    return agent == nullptr ? ""
                            : value_of(built_in_arguments(*agent, resource.args).given, parameter);
}

// The value of the last line of a unit that sets this key.
std::string_view setting_in_unit(std::string_view unit_text, std::string_view key) {
    std::string_view found;
    for (std::string_view line : split(unit_text, '\n'))
        if (bare_value(take_until(line, '=')) == key) found = bare_value(line);
    return found;
}

}  // namespace

bool is_container_agent(const FoundAgent& agent) {
    return agent.provider == "ha-suite" &&
           (agent.type == kComposeType || agent.type == kContainerType);
}

bool needs_its_group(const Group& group, const Resource& resource) {
    const std::string stack = given_to(resource, "path") + "/";
    return std::ranges::any_of(group.resources, [&](const Resource& other) {
        std::string mounted = other.type == "Filesystem" ? given_to(other, "directory") : "";
        if (!mounted.empty() && !mounted.ends_with('/')) mounted += '/';
        return other.type == "docker" || other.type == "docker.service" ||
               (!mounted.empty() && stack.starts_with(mounted));
    });
}

std::vector<ComposeService> services_in(std::string_view yaml) {
    std::vector<ComposeService> all;
    bool is_inside = false;
    std::size_t of_services = 0;  // the indentations
    std::size_t of_settings = 0;
    for (std::string_view line : split(yaml, '\n')) {
        const std::size_t indent = line.find_first_not_of(' ');
        if (indent == std::string_view::npos || line[indent] == '#') continue;
        const std::string_view key = bare_value(take_until(line, ':'));
        if (indent == 0) is_inside = key == "services";
        if (indent == 0 || !is_inside) continue;
        if (all.empty()) of_services = indent;
        if (indent == of_services) {
            all.push_back({std::string(key)});
            of_settings = 0;
            continue;
        }
        if (of_settings == 0) of_settings = indent;
        if (indent == of_settings && key == "image") all.back().image = bare_value(line);
        if (indent == of_settings && key == "profiles") all.back().has_profile = true;
    }
    return all;
}

std::string boot_policy_in(std::string_view yaml) {
    constexpr std::string_view kKey = "restart:";
    for (std::string_view line : split(yaml, '\n')) {
        line = take_until(line, '#');
        for (std::size_t at = line.find(kKey); at != std::string_view::npos; at = line.find(kKey)) {
            line.remove_prefix(at + kKey.size());
            const std::string_view value = bare_value(line.substr(0, line.find_first_of(",}")));
            if (value == "always" || value == "unless-stopped") return std::string(value);
        }
    }
    return {};
}

std::string stack_of_unit(std::string_view unit_text, std::string_view unit_name) {
    const std::string_view command = setting_in_unit(unit_text, "ExecStart");
    std::vector<std::string_view> words = split(command, ' ');
    std::ranges::transform(words, words.begin(), bare_value);
    const auto compose = std::ranges::find_if(
        words, [](std::string_view word) { return word.ends_with("compose"); });
    const auto up = std::find(compose, words.end(), "up");
    if (up == words.end()) return {};
    std::filesystem::path path(setting_in_unit(unit_text, "WorkingDirectory"));
    const auto file = std::find_if(
        compose, up, [](std::string_view word) { return word == "-f" || word == "--file"; });
    if (file != up) path /= file[1];
    std::string word = fmt::format("{}::{}", kComposeType, path.empty() ? "/" : path.string());
    const std::size_t instance = unit_name.find('@') + 1;
    if (const std::size_t at = word.find("%i"); at != std::string::npos)
        word.replace(at, 2, unit_name.substr(instance, unit_name.rfind('.') - instance));
    return command.contains("podman") ? word + "::engine=podman" : word;
}

std::string wrapping_unit_warning(const FoundAgent& agent, const AgentDirectories& directories) {
    const auto unit =
        agent.kind == AgentKind::kUnit ? find_unit(agent.unit, directories) : std::nullopt;
    const std::string stack = unit ? stack_of_unit(script_text(unit->path), unit->name) : "";
    if (stack.empty()) return {};
    return fmt::format(
        "{0} starts a compose stack, but does not know whether its containers run. They could die, "
        "or run on two nodes, without anybody noticing. Write {1} in place of {0}",
        agent.unit, stack);
}

}  // namespace hb::config
