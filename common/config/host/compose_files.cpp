#include "common/config/host/compose_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/built_in.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

// The last one may name the others, in COMPOSE_FILE.
constexpr std::array kUsualComposeFiles = {
    "compose.yaml",        "compose.yml",        "docker-compose.yaml",   "docker-compose.yml",
    "podman-compose.yaml", "podman-compose.yml", "container-compose.yml", ".env"};

using UnitWords = std::vector<std::string_view>;

UnitWords words_in_unit(std::string_view text) {
    UnitWords words = split(text, ' ');
    std::erase(words, "");
    for (std::string_view& word : words)
        if (word.size() > 2 && word.starts_with('"') && word.ends_with('"'))
            word = word.substr(1, word.size() - 2);
    return words;
}

bool is_listed_in(std::string_view word, std::string_view list) {
    return std::ranges::contains(split(list, ' '), word);
}

bool runs_compose(const UnitWords& words, std::string_view verb) {
    const auto compose = std::ranges::find_if(
        words, [](std::string_view word) { return word.ends_with("compose"); });
    return std::find(compose, words.end(), verb) != words.end();
}

bool can_do_without(std::string_view key, const UnitWords& value) {
    if (key == "ExecStop") return runs_compose(value, "down") || runs_compose(value, "stop");
    if (is_listed_in(key, "Requires Wants BindsTo PartOf User Group"))
        return std::ranges::all_of(value, [](std::string_view word) {
            return is_listed_in(
                word, "docker.service docker.socket network.target network-online.target root");
        });
    return is_listed_in(
        key,
        "[Unit] [Service] [Install] Description Documentation After Before WantedBy Type "
        "RemainAfterExit ExecReload Restart RestartSec TimeoutSec TimeoutStartSec TimeoutStopSec "
        "StandardOutput StandardError SyslogIdentifier");
}

// Returns nothing if any word of this `compose up` has no parameter.
std::optional<Parameters> parameters_of_command(const UnitWords& words) {
    const std::string_view program = words[0].substr(words[0].rfind('/') + 1);
    const bool is_plugin = is_listed_in(program, "docker podman") && words[1] == "compose";
    if (!is_plugin && !is_listed_in(program, "docker-compose podman-compose")) return {};
    Parameters given;
    if (program.starts_with("podman")) given["engine"] = "podman";
    const auto up = std::ranges::find(words, "up");
    for (auto word = words.begin() + (is_plugin ? 2 : 1); word < up; ++word) {
        std::string_view value = *word;
        const std::string_view option = take_until(value, '=');
        const std::string name = is_listed_in(option, "-f --file")           ? "files"
                                 : is_listed_in(option, "-p --project-name") ? "project"
                                 : option == "--env-file"                    ? "env_file"
                                 : option == "--profile"                     ? "profiles"
                                                                             : "";
        if (option == *word) {
            ++word;
            if (word != up) value = *word;
        }
        if (name.empty() || value.empty() || value.starts_with('-') ||
            value.find_first_of(",:") != std::string_view::npos)
            return {};
        std::string& list = given[name];
        list += (list.empty() ? "" : ",") + std::string(value);
    }
    const auto changes_nothing = [](std::string_view word) {
        return is_listed_in(word, "-d --detach --no-build --no-color --remove-orphans");
    };
    if (!std::all_of(up + 1, words.end(), changes_nothing) ||
        (given.contains("project") && !is_project_name(given["project"])))
        return {};
    return given;
}

std::string word_for_stack(std::filesystem::path path, Parameters given) {
    const std::vector<std::string> files = comma_list(value_of(given, "files"));
    // Compose names the project after a link, whereas the agent follows the link first.
    if (std::error_code none; files.size() == 1 && !given.contains("env_file")) {
        const std::filesystem::path file = path / files[0];
        if ((path == "/" || file.parent_path() == path) &&
            std::filesystem::weakly_canonical(file, none) == file) {
            path = file;
            given.erase("files");
        }
    }
    std::string word = fmt::format("{}::{}", kComposeType, path.string());
    for (const auto& [name, value] : given)
        word += fmt::format("::{}={}", name, value);
    return path.is_absolute() && word.find_first_of("$%\"'\\#\t\r") == std::string::npos ? word
                                                                                         : "";
}

bool has_drop_ins(const UnitFile& unit, const AgentDirectories& directories) {
    const std::string file = std::filesystem::path(unit.path).filename();
    return std::ranges::any_of(directories.units, [&](const std::string& directory) {
        std::error_code none;
        return std::filesystem::exists(fmt::format("{}/{}.d", directory, unit.name), none) ||
               std::filesystem::exists(fmt::format("{}/{}.d", directory, file), none);
    });
}

}  // namespace

bool is_container_agent(const FoundAgent& agent) {
    return agent.provider == kOwnProvider &&
           (agent.role == ResourceRole::kStack || agent.role == ResourceRole::kContainer);
}

bool needs_its_group(const Group& group, const Resource& resource) {
    const std::string stack = value_of(agent_of(resource).parameters, "path");
    return std::ranges::any_of(group.resources, [&](const Resource& other) {
        const std::optional<Mount> mount = mount_of(other);
        return mount ? mount->holds(stack) : unit_of(other) == "docker.service";
    });
}

bool may_come_with_group(const Group& group, const Resource& resource, const std::string& path) {
    const auto own = std::ranges::find(group.resources, resource.word, &Resource::word);
    return std::any_of(group.resources.begin(), own, [&](const Resource& other) {
        if (const auto mount = mount_of(other)) return mount->holds(path);
        return runs_processes(other) || role_of(other) == ResourceRole::kVolumes ||
               (role_of(other) == ResourceRole::kReplicated && !other.is_drbd);
    });
}

StackPlace place_of_stack(const Parameters& given) {
    namespace fs = std::filesystem;
    std::error_code none;
    fs::path path = fs::path(value_of(given, "path")).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    const bool is_file =
        !fs::is_directory(path, none) &&
        (path.extension() == ".yml" || path.extension() == ".yaml" || fs::exists(path, none));
    const fs::path directory = fs::weakly_canonical(is_file ? path.parent_path() : path, none);
    StackPlace place;
    place.directory = place.home = directory;
    if (is_file) place.files.push_back(directory / path.filename());
    for (const std::string& file : comma_list(value_of(given, "files")))
        place.files.push_back(directory / file);
    for (const std::string& file : comma_list(value_of(given, "env_file")))
        place.env_files.push_back(directory / file);
    if (!place.files.empty()) {
        place.home = fs::weakly_canonical(fs::path(place.files[0]).parent_path(), none);
        if (fs::exists(place.files[0], none)) place.first_file = place.files[0];
        return place;
    }
    std::vector<std::string> possible(kUsualComposeFiles.begin(), kUsualComposeFiles.end());
    possible.append_range(place.env_files);
    for (const std::string& name : possible)
        if (place.first_file.empty() && fs::exists(directory / name, none))
            place.first_file = directory / name;
    return place;
}

std::vector<std::string> files_of_stack(const FoundAgent& agent) {
    if (!is_container_agent(agent) || agent.role != ResourceRole::kStack) return {};
    const StackPlace place = place_of_stack({agent.parameters.begin(), agent.parameters.end()});
    std::vector<std::string> all = place.files;
    all.append_range(place.env_files);
    const auto add = [&](const std::filesystem::path& path) {
        std::error_code none;
        if (std::filesystem::exists(path, none) && !std::ranges::contains(all, path.string()))
            all.push_back(path);
    };
    const std::filesystem::path directory = place.directory;
    if (place.files.empty())
        for (const char* name : kUsualComposeFiles) {
            std::filesystem::path file = directory / name;
            add(file);
            add(file.replace_extension(".override" + file.extension().string()));
        }
    add(directory / ".env");
    add(place.home + "/.env");
    add(directory);
    return all;
}

std::optional<std::string> stack_of_unit(std::string_view unit_text, std::string_view unit_name) {
    std::string text(unit_text);
    const auto replace = [&](std::string_view from, std::string_view to) {
        for (auto at = text.find(from); at != std::string::npos;
             at = text.find(from, at + to.size()))
            text.replace(at, from.size(), to);
    };
    replace("\\\n", " ");
    replace("\t", " ");
    if (const std::size_t instance = unit_name.find('@') + 1; instance > 0)
        replace("%i", unit_name.substr(instance, unit_name.rfind('.') - instance));
    UnitWords command;
    std::string_view directory = "/";
    bool is_plain = true;
    for (std::string_view line : split(text, '\n')) {
        const UnitWords key = words_in_unit(take_until(line, '='));
        const UnitWords value = words_in_unit(line);
        if (key.empty() || key[0].starts_with('#') || key[0].starts_with(';')) continue;
        if (key[0] == "ExecStart" && command.empty() && runs_compose(value, "up"))
            command = value;
        else if (key[0] == "WorkingDirectory" && value.size() == 1)
            directory = value[0];
        else if (!can_do_without(key[0], value))
            is_plain = false;
    }
    if (command.empty()) return std::nullopt;
    const auto given = parameters_of_command(command);
    return is_plain && given ? word_for_stack(directory, *given) : "";
}

std::string wrapping_unit_warning(const FoundAgent& agent, const AgentDirectories& directories) {
    const auto unit =
        agent.kind == AgentKind::kUnit ? find_unit(agent.unit, directories) : std::nullopt;
    if (!unit) return {};
    const auto stack = stack_of_unit(script_text(unit->path), unit->name);
    if (!stack) return {};
    return fmt::format(
        "{} starts a compose stack, but does not know whether its containers run. They could die, "
        "or run on two nodes, without anybody noticing. {}",
        agent.unit,
        stack->empty() || has_drop_ins(*unit, directories)
            ? "The resource Compose would notice, but it cannot take over all of this unit's "
              "settings; see haresources(5)"
            : fmt::format("Write {} in place of {}", *stack, agent.unit));
}

}  // namespace hb::config
