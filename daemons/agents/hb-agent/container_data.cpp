#include "daemons/agents/hb-agent/container_data.hpp"

#include <fmt/format.h>

#include "common/config/local_data_line.hpp"
#include "daemons/agents/hb-agent/container_note.hpp"
#include "daemons/agents/hb-agent/engine.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"
#include "daemons/agents/hb-agent/stack_references.hpp"

namespace hb::agent {
namespace {

nlohmann::json inspected_object(const Engine& engine, const char* kind, const std::string& name) {
    const auto said =
        nlohmann::json::parse(engine.ask({kind, "inspect", name}).text(), nullptr, false);
    return said.is_array() && !said.empty() ? said.front() : nlohmann::json::object();
}

void print_volume(const nlohmann::json& volume, const std::string& name) {
    if (const auto path = local_path_of_volume(volume)) fmt::print("{}\t{}\n", *path, name);
}

void print_data_of_stack(const Engine& engine, Compose& stack) {
    if (!stack.services()) return;
    const StackReferences used = references_of(stack.configuration(), *stack.services());
    for (const std::string& key : used.written_volumes) {
        const nlohmann::json::json_pointer at = nlohmann::json::json_pointer("/volumes") / key;
        const nlohmann::json declared =
            stack.configuration().contains(at) ? stack.configuration()[at] : nlohmann::json();
        std::string name = json_text(declared, "/name");
        if (name.empty() && !used.volumes.contains(key) && !stack.project().empty())
            name = fmt::format("{}_{}", stack.project(), key);
        if (name.empty()) name = key;
        const nlohmann::json made = inspected_object(engine, "volume", name);
        print_volume(made.empty() ? declared : made, name);
    }
}

// Of a stack, only what an image asks for is left, because the files say what a start would mount.
void print_data_of_container(const Engine& engine, const EngineContainer& container,
                             bool is_of_stack) {
    const nlohmann::json said = inspected_object(engine, "container", container.id);
    for (const nlohmann::json& mount : said.value("Mounts", nlohmann::json())) {
        const std::string name = json_text(mount, "/Name");
        const std::string known_as = config::name_of_volume(name, json_text(mount, "/Destination"));
        if (json_text(mount, "/Type") == "volume" && mount.contains("RW") && mount["RW"] == true &&
            (!is_of_stack || known_as != name))
            print_volume(inspected_object(engine, "volume", name), known_as);
    }
}

}  // namespace

std::optional<std::string> local_path_of_volume(const nlohmann::json& volume) {
    const auto either = [&](const char* inspected, const char* declared) {
        const std::string text = json_text(volume, inspected);
        return text.empty() ? json_text(volume, declared) : text;
    };
    const std::string driver = either("/Driver", "/driver");
    std::string device = either("/Options/device", "/driver_opts/device");
    if (!driver.empty() && driver != "local") return std::nullopt;
    if (device.empty() || device.starts_with("/dev/")) return json_text(volume, "/Mountpoint");
    if (device.starts_with('/') && !device.starts_with("//")) return device;
    return std::nullopt;
}

Answer list_container_data(const Call& call) {
    Engine engine(call);
    const auto all = engine.containers();
    if (!all) return {Code::kNotInstalled, all.error().text};
    if (Compose* const stack = engine.stack()) print_data_of_stack(engine, *stack);
    for (const EngineContainer& container : *all)
        if (container.has_data && !container.is_one_off)
            print_data_of_container(engine, container, engine.stack() != nullptr);
    return {};
}

Answer list_container_processes(const Call& call) {
    const auto all = Engine(call).containers(read_container_note(call));  // so compose is not asked
    if (!all) return {Code::kNotInstalled, all.error().text};
    for (const EngineContainer& container : *all)
        if (container.has_data && !container.is_one_off && container.process != 0)
            fmt::print("{}\n", container.process);
    return {};
}

}  // namespace hb::agent
