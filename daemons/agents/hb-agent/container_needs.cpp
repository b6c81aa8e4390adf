#include "daemons/agents/hb-agent/container_needs.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <ranges>
#include <tuple>

#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-agent/json_text.hpp"
#include "daemons/agents/hb-agent/marker.hpp"
#include "daemons/agents/hb-agent/stack_references.hpp"
#include "daemons/lib/shared/container_findings.hpp"

namespace hb::agent {
namespace {

using ImageNames = std::map<std::string, std::string>;  // by service; a name may be an id

// Podman gives its own images a digest too, below this host name. Docker notes when an image was
// tagged here, as every build and import does, but not when it was pulled or loaded.
bool came_from_elsewhere(const nlohmann::json& image) {
    const std::string digest = json_text(image, "/RepoDigests/0");
    // In the image store of containerd, every tagged image has its id as a digest. Only recent
    // versions of Docker tell where such an image is from.
    if (digest.ends_with("@" + json_text(image, "/Id")))
        return !json_text(image, "/Identity/Pull/0/Repository").empty();
    return (!digest.empty() && !digest.starts_with("localhost/")) ||
           json_text(image, "/Metadata/LastTagTime").starts_with("0001-");
}

// Returns nothing unless the engine describes all images, which it does in the order given.
std::map<std::string, FoundImage> inspect_images(const Engine& engine, const ImageNames& names) {
    if (names.empty()) return {};
    std::vector<std::string> words = {"image", "inspect"};
    std::ranges::copy(names | std::views::values, std::back_inserter(words));
    const auto said = nlohmann::json::parse(engine.ask(std::move(words)).text(), nullptr, false);
    if (!said.is_array() || said.size() != names.size()) return {};
    const nlohmann::json::json_pointer layers("/RootFS/Layers");
    std::map<std::string, FoundImage> all;
    for (auto image = said.begin(); const auto& [service, name] : names) {
        if (image->contains(layers))
            all[service] = {name, json_text(*image, "/Architecture"), (*image)[layers].dump(),
                            came_from_elsewhere(*image)};
        ++image;
    }
    return all;
}

// The kernel knows best. A socket that does not listen is in no server's way meanwhile.
bool is_port_taken(const std::string& address, unsigned port) {
    const auto parsed = IpAddress::parse(address.empty() ? "0.0.0.0" : address);
    if (!parsed) return false;
    const runtime::UniqueFd socket(
        ::socket(parsed->is_v4() ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int on = 1;
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ::setsockopt(socket.get(), IPPROTO_IP, IP_FREEBIND, &on, sizeof on);  // a floating address
    ::setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
    const runtime::SocketAddress own =
        runtime::socket_address(*parsed, static_cast<std::uint16_t>(port), 0);
    return ::bind(socket.get(), &own.any, runtime::size_of(own)) != 0 && errno == EADDRINUSE;
}

std::vector<std::string> missing_among(const std::set<std::string>& paths,
                                       const std::filesystem::path& home) {
    std::vector<std::string> missing;
    for (const std::string& written : paths)
        if (std::error_code unknown; !std::filesystem::exists(home / written, unknown) && !unknown)
            missing.push_back((home / written).lexically_normal());
    return missing;
}

ContainerFindings try_stack(const Engine& engine, Compose& stack) {
    const StackServices& services = *stack.services();
    const StackReferences needed = references_of(stack.configuration(), services);
    ContainerFindings found;
    found.images = inspect_images(engine, needed.images);
    for (const auto& [kind, names] :
         {std::pair("network", &needed.networks), std::pair("volume", &needed.volumes)})
        for (const std::string& name : *names)
            if (engine.lacks(kind, name))
                found.missing_objects.push_back(fmt::format("the external {} {}", kind, name));
    found.missing_paths = missing_among(needed.paths, stack.place().home);
    found.new_paths = missing_among(needed.writable_directories, stack.place().home);
    for (const auto& [address, port] : needed.ports)
        if (is_port_taken(address, port)) found.taken_ports.push_back(port);
    return found;
}

void leave_findings(const Call& call, const ContainerFindings& found) {
    const std::string text =
        nlohmann::json(found).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    if (make_marker_directory())
        std::ignore = runtime::replace_state_file(container_findings_path(call.instance), text);
}

}  // namespace

void note_needs_of_start(Engine& engine, const Call& call, const Containers& own) {
    if (Compose* const stack = engine.stack())
        return leave_findings(call, try_stack(engine, *stack));
    ContainerFindings found;
    for (const EngineContainer& container : own) {
        found.images = inspect_images(engine, {{container.service, container.image}});
        for (auto& [service, image] : found.images)
            image.name = "of the container " + container.name;
    }
    leave_findings(call, found);
}

void note_what_runs(const Engine& engine, const Call& call, const Containers& own,
                    const ContainerNote& note, const std::string& unlike_files) {
    ImageNames names;
    ContainerFindings found;
    found.unlike_files = unlike_files;
    // The engine lists the newest container of a service first.
    for (const EngineContainer& container : own)
        if (!container.is_one_off && names.emplace(container.service, container.image).second)
            found.containers += container.image + " ";
    // Nobody would miss the port of a tool that an admin has started for a while.
    for (const EngineContainer& container : own)
        if (std::ranges::any_of(note.containers, [&](const NotedContainer& noted) {
                return noted.id == container.id && noted.is_wanted && !noted.is_done;
            }))
            found.published_ports.insert(container.tcp_ports.begin(), container.tcp_ports.end());
    if (const ContainerFindings last = read_container_findings(call.instance);
        found.containers == last.containers && unlike_files == last.unlike_files &&
        found.published_ports == last.published_ports)
        return;
    found.images = inspect_images(engine, names);
    if (found.images.empty()) found.containers.clear();
    leave_findings(call, found);
}

}  // namespace hb::agent
