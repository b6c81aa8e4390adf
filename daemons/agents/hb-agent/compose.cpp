#include "daemons/agents/hb-agent/compose.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/runtime/program.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"

namespace hb::agent {
namespace {

std::string declared_policy(const nlohmann::json& service) {
    if (!service.contains(nlohmann::json::json_pointer("/deploy/restart_policy")))
        return json_text(service, "/restart");
    const std::string condition = json_text(service, "/deploy/restart_policy/condition");
    if (condition == "on-failure")
        return "on-failure:" + json_text(service, "/deploy/restart_policy/max_attempts");
    return condition == "none" ? "" : "always";
}

bool has_dependant(const nlohmann::json& services, const std::string& name) {
    return std::any_of(services.begin(), services.end(), [&](const nlohmann::json& other) {
        const auto needs = other.find("depends_on");  // a list or a map
        return needs != other.end() &&
               (needs->contains(name) ||
                std::count(needs->begin(), needs->end(), nlohmann::json(name)) > 0);
    });
}

StackService described_service(const nlohmann::json& services, const std::string& name) {
    const nlohmann::json& said = services[name];
    StackService service{json_text(said, "/image"), declared_policy(said),
                         has_dependant(services, name), json_text(said, "/pull_policy")};
    if (said.contains("pre_start"))
        for (const nlohmann::json& hook : said["pre_start"])
            if (std::string image = json_text(hook, "/image"); !image.empty())
                service.hook_images.push_back(std::move(image));
    return service;
}

// A shell keeps the links in the path that `cd` was given. Compose 2 names the project after PWD,
// however, and another name would mean other volumes.
std::string directory_in_shell(const std::string& path, const std::filesystem::path& directory) {
    std::filesystem::path typed = std::filesystem::path(path).lexically_normal();
    if (!typed.has_filename()) typed = typed.parent_path();
    std::error_code none;
    if (!std::filesystem::is_directory(typed, none)) typed = typed.parent_path();
    return typed.filename() == directory.filename() ? typed : directory;
}

}  // namespace

Compose::Compose(const Call& call, std::string engine)
    : call_(call), engine_(std::move(engine)), place_(config::place_of_stack(call.parameters)) {
    if (!call["project"].empty()) project_ = call["project"];
}

CommandResult Compose::run(const std::vector<std::string>& words, const Meanwhile& meanwhile) {
    if (command_.empty()) {
        command_ = {engine_ + "-compose"};
        // Docker's plugin is newer than the program of that name, whereas Podman's calls its.
        if (runtime::find_in_path(command_[0]).empty() ||
            (engine_ == "docker" && run_command({engine_, "compose", "version"}).ok()))
            command_ = {engine_, "compose"};
        for (const std::string& file : place_.files)
            command_.insert(command_.end(), {"-f", file});
        for (const std::string& file : place_.env_files)
            command_.insert(command_.end(), {"--env-file", file});
        for (const std::string& profile : config::comma_list(call_["profiles"]))
            command_.insert(command_.end(), {"--profile", profile});
        if (!call_["project"].empty()) command_.insert(command_.end(), {"-p", call_["project"]});
    }
    std::vector<std::string> all = command_;
    all.append_range(words);
    ::setenv("PWD", directory_in_shell(call_["path"], place_.directory).c_str(), 1);
    return run_command(std::move(all), place_.directory, meanwhile);
}

const std::string& Compose::json_configuration() {
    if (!json_configuration_) {
        const CommandResult said = run({"config", "--format", "json"});
        // Compose 1.29 refuses the option, but exits with 0.
        json_configuration_ = said.ok() && said.text().starts_with('{') ? said.text() : "";
    }
    return *json_configuration_;
}

// Compose 1 and podman-compose print only YAML. The library that they use themselves converts it.
Result<std::string> Compose::converted_configuration() {
    const CommandResult said = run({"config"});
    // Before version 1.0.4, podman-compose has no such command.
    if (!said.ok() && said.program != "podman-compose")
        return failure("compose cannot use the stack: " + said.answer().reason);
    const std::string yaml = said.ok() ? said.text() : config::script_text(place_.first_file);
    return run_command(
               {"python3", "-Ic",
                "import json, sys, yaml; "
                "print(json.dumps(yaml.safe_load(sys.stdin.buffer), default=str, indent=0))"},
               "/", {}, yaml)
        .text();
}

Result<StackServices> Compose::ask_services() {
    // Compose would go on to look in the directories above.
    if (place_.first_file.empty()) return failure("there is no compose file at " + call_["path"]);
    const bool is_json = speaks_json();
    const Result<std::string> text = is_json ? json_configuration() : converted_configuration();
    if (!text) return std::unexpected(text.error());
    configuration_ = nlohmann::json::parse(*text, nullptr, false);
    const nlohmann::json& stack = configuration_;
    StackServices all;
    if (!stack.contains("services")) return all;
    if (const std::string name = json_text(stack, "/name"); !project_ && !name.empty())
        project_ = name;
    // Only compose 2 leaves out the services whose profiles are off.
    std::optional<CommandResult> hashes;
    const auto is_on = [&](const std::string& name, const nlohmann::json& profiles) {
        if (engine_ == "podman")
            return std::ranges::any_of(config::comma_list(call_["profiles"]), [&](const auto& on) {
                return std::count(profiles.begin(), profiles.end(), nlohmann::json(on)) > 0;
            });
        if (!hashes) hashes = run({"config", "--hash=*"});
        return ("\n" + hashes->text()).contains("\n" + name + " ");
    };
    for (const auto& [name, service] : stack["services"].items()) {
        if (json_text(service, "/scale") == "0" || json_text(service, "/deploy/replicas") == "0")
            continue;
        if (service.contains("provider")) continue;  // another program runs it, without a container
        if (is_json || !service.contains("profiles") || is_on(name, service["profiles"]))
            all[name] = described_service(stack["services"], name);
    }
    return hashes && !hashes->ok() ? StackServices() : all;
}

const Result<StackServices>& Compose::services() {
    if (!services_) services_ = ask_services();
    return *services_;
}

std::string Compose::service_that_always_pulls() {
    constexpr std::array<std::string_view, 5> kModest = {"", "missing", "if_not_present", "never",
                                                         "build"};
    if (const auto& all = services())
        for (const auto& [name, service] : *all)
            if (!std::ranges::contains(kModest, service.pull_policy)) return name;
    return {};
}

Containers Compose::would_replace(Containers all) {
    if (engine_ != "docker" || place_.first_file.empty()) return {};
    const std::string hashes = "\n" + run({"config", "--hash=*"}).text();
    std::erase_if(all, [&](const EngineContainer& container) {
        const std::string service = "\n" + container.service + " ";
        return !hashes.contains(service) || hashes.contains(service + container.definition);
    });
    if (all.empty() || !speaks_json()) return all;
    // Compose 2 prints other hashes than `up` uses, as for a service in another one's network. Its
    // dry run knows better, but only fakes the engine, and not the program of a provider.
    if (!services() || configuration_.contains("models") ||
        json_configuration().contains("\"provider\": {"))
        return {};
    std::string plan;
    const CommandResult said = run({"--dry-run", "up", "--no-start", "--no-build", "--pull=never"});
    for (const auto* lines : {&said.lines, &said.complaints})
        for (const std::string& line : *lines)
            if (line.contains(" Recreate")) plan += line + "\n";
    std::erase_if(all, [&](const EngineContainer& container) {
        return !plan.contains(" " + container.name + " ");
    });
    return all;
}

std::string Compose::project() {
    if (!project_ && services() && !project_ && engine_ == "docker") {
        // Compose 1 names its project only in the requests that it sends to the engine.
        constexpr std::string_view kFilter = "'com.docker.compose.project=";
        project_ = "";
        const CommandResult log = run({"--verbose", "ps", "-q"});
        for (std::string_view line : log.complaints)
            if (const std::size_t at = line.find(kFilter); at != std::string_view::npos) {
                line.remove_prefix(at + kFilter.size());
                project_ = take_until(line, '\'');
                break;
            }
    }
    return project_.value_or("");
}

bool Compose::is_at_work() const {
    constexpr std::array<std::string_view, 9> kVerbs = {
        "up", "down", "create", "start", "stop", "restart", "run", "pull", "build"};
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", none)) {
        // The command line of a process that is stuck cannot always be read, but its name can.
        std::string name;
        std::ifstream(entry.path() / "comm") >> name;
        if (!name.contains("-compose")) continue;
        const std::string line = config::script_text(entry.path() / "cmdline");
        const std::vector<std::string_view> words = split(line, '\0');
        const auto directory = std::filesystem::read_symlink(entry.path() / "cwd", none);
        const auto is_in_stack = [&](std::string_view word) {
            const std::string path = std::filesystem::weakly_canonical(directory / word, none) / "";
            return path.starts_with(place_.directory + "/") || path.starts_with(place_.home + "/");
        };
        if (std::ranges::find_first_of(words, kVerbs) != words.end() &&
            std::ranges::any_of(words, is_in_stack))
            return true;
    }
    return false;
}

}  // namespace hb::agent
