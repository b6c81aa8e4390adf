#include "daemons/agents/hb-agent/stack_references.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "common/base/text.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"

namespace hb::agent {
namespace {

const nlohmann::json& member_of(const nlohmann::json& object, std::string_view name) {
    static const nlohmann::json none;
    return object.contains(name) ? object[name] : none;
}

void add_reference(std::set<std::string>& to, const std::string& word) {
    if (!word.empty() && !word.contains('$') && !word.starts_with('~')) to.insert(word);
}

// `declared` has the stack's networks or its volumes.
void add_if_external(std::set<std::string>& to, const nlohmann::json& declared,
                     const std::string& key) {
    const nlohmann::json& one = member_of(declared, key);
    const nlohmann::json& external = member_of(one, "external");
    if (external != true && !external.is_object()) return;
    std::string name = json_text(external, "/name");
    if (name.empty()) name = json_text(one, "/name");
    add_reference(to, name.empty() ? key : name);
}

void add_networks(StackReferences& to, const nlohmann::json& stack, const nlohmann::json& service) {
    const nlohmann::json& declared = member_of(stack, "networks");
    const nlohmann::json& used = member_of(service, "networks");  // a list or a map
    if (used.empty() && !service.contains("network_mode"))
        add_if_external(to.networks, declared, "default");
    for (const auto& [key, value] : used.items())
        add_if_external(to.networks, declared, used.is_object() ? key : json_text(value, ""));
}

// The short form is SOURCE:TARGET[:MODES], or only a target.
void add_mount(StackReferences& to, const nlohmann::json& stack, const nlohmann::json& mount) {
    std::string source = json_text(mount, "/source");
    bool is_read_only = member_of(mount, "read_only") == true;
    const std::string text = json_text(mount, "");
    if (const std::vector<std::string_view> parts = split(text, ':'); parts.size() > 1) {
        source = parts[0];
        is_read_only = parts.size() > 2 && std::ranges::contains(split(parts[2], ','), "ro");
    }
    const bool is_volume = !source.starts_with('/') && !source.starts_with('.');
    if (is_volume && !is_read_only) add_reference(to.written_volumes, source);
    if (is_volume) return add_if_external(to.volumes, member_of(stack, "volumes"), source);
    const bool must_exist =
        is_read_only || member_of(member_of(mount, "bind"), "create_host_path") == false;
    // Nothing says whether a missing source is meant to be a file, except a name like nginx.conf.
    const std::string name = source.substr(source.rfind('/') + 1);
    const bool is_file = name.find('.', 1) != std::string::npos && !name.ends_with(".d");
    add_reference(must_exist || is_file ? to.paths : to.writable_directories, source);
}

// The short form is [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]. Of a range, any port may do.
void add_published(StackReferences& to, const nlohmann::json& port) {
    std::string address = json_text(port, "/host_ip");
    std::string published = json_text(port, "/published");
    std::string protocol = json_text(port, "/protocol");
    if (std::string text = json_text(port, ""); text.contains(':')) {
        if (text.contains('/')) protocol = text.substr(text.find('/') + 1);
        text.erase(text.rfind(':'));
        const std::size_t colon = text.rfind(':');
        published = text.substr(colon + 1);
        if (colon != std::string::npos) address = text.substr(0, colon);
        std::erase_if(address, [](char each) { return each == '[' || each == ']'; });
    }
    const unsigned number = whole_number<std::uint16_t>(published).value_or(0);
    if (number != 0 && (protocol.empty() || protocol == "tcp")) to.ports.emplace(address, number);
}

}  // namespace

StackReferences references_of(const nlohmann::json& stack, const StackServices& services) {
    StackReferences all;
    for (const auto& [name, listed] : services) {
        const nlohmann::json& service = member_of(member_of(stack, "services"), name);
        if (!service.contains("build") && !listed.image.empty() && !listed.image.contains('$'))
            all.images[name] = listed.image;
        add_networks(all, stack, service);
        for (const nlohmann::json& mount : member_of(service, "volumes"))
            add_mount(all, stack, mount);
        for (const nlohmann::json& port : member_of(service, "ports"))
            add_published(all, port);
        for (const char* kind : {"secrets", "configs"})
            for (const nlohmann::json& used : member_of(service, kind)) {
                const std::string key = json_text(used, used.is_object() ? "/source" : "");
                add_reference(all.paths,
                              json_text(member_of(member_of(stack, kind), key), "/file"));
            }
    }
    return all;
}

}  // namespace hb::agent
