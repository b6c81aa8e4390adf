#include "common/config/host/own_ucast.hpp"

#include <fmt/format.h>
#include <strings.h>
#include <sys/utsname.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <sstream>

#include "common/config/address_spec.hpp"
#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

bool is_same_host_name(const std::string& one, const std::string& other) {
    return ::strcasecmp(one.c_str(), other.c_str()) == 0;
}

// The first address of the name in that family, as the resolver takes it.
std::optional<IpAddress> listed_address(const std::string& hosts_file, const std::string& name,
                                        bool is_v4) {
    std::istringstream lines(hosts_file);
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line.substr(0, line.find('#')));
        std::string word;
        words >> word;
        const auto address = IpAddress::parse(word);
        if (!address || address->is_v4() != is_v4) continue;
        while (words >> word)
            if (is_same_host_name(word, name)) return address;
    }
    return std::nullopt;
}

// The peer may have a link-local address that this host has on another link.
bool has_address(const ThisHost& host, const IpAddress& address, const std::string& interface) {
    constexpr std::uint8_t kLoopbackNetwork = 127;
    if (address.is_v4() && address.bytes[0] == kLoopbackNetwork) return true;
    return std::ranges::any_of(host.addresses, [&](const PlacedAddress& own) {
        return own.address == address && (!is_link_local(address) || own.interface == interface);
    });
}

bool names_this_host(const Medium& line, const Settings& settings, const ThisHost& host) {
    auto address = IpAddress::parse(line.peer);
    if (!address)
        address = listed_address(host.hosts_file, line.peer, line.kind == MediumKind::kUcast);
    if (address) return has_address(host, *address, line.interface);
    if (is_same_host_name(line.peer, host.name)) return true;
    // With its domain, unless that is the name of another node.
    return is_same_host_name(line.peer.substr(0, line.peer.find('.')), host.name) &&
           !settings.find_node(line.peer);
}

}  // namespace

ThisHost look_at_this_host() {
    ThisHost host;
    if (utsname system{}; ::uname(&system) == 0) host.name = system.nodename;
    std::ostringstream text;
    text << std::ifstream("/etc/hosts").rdbuf();
    host.hosts_file = text.str();
    for (const LocalInterface& interface :
         read_local_interfaces().value_or(std::vector<LocalInterface>()))
        for (const LocalAddress& own : interface.addresses)
            host.addresses.insert({own.address, own.label});
    return host;
}

std::vector<const Medium*> lines_to_itself(const Settings& settings, const ThisHost& host) {
    std::vector<const Medium*> found;
    if (settings.nodes.size() < 2) return found;
    for (const Medium& line : settings.media) {
        if (line.kind != MediumKind::kUcast && line.kind != MediumKind::kUcast6) continue;
        const auto leads_away = [&](const Medium& other) {
            return other.kind == line.kind && other.interface == line.interface &&
                   other.port == line.port && !names_this_host(other, settings, host);
        };
        if (std::ranges::none_of(settings.media, leads_away)) found.push_back(&line);
    }
    return found;
}

std::vector<Diagnostic> links_past_this_host(const Settings& settings,
                                             const std::vector<LocalInterface>& interfaces) {
    std::vector<Diagnostic> found;
    for (const Medium& first : settings.media) {
        const auto is_of_link = [&](const Medium& line) {
            return line.kind == first.kind && line.interface == first.interface &&
                   line.port == first.port;
        };
        const LocalInterface* const here = find_interface(interfaces, first.interface);
        if (first.peer.empty() || here == nullptr ||
            &*std::ranges::find_if(settings.media, is_of_link) != &first)
            continue;
        std::size_t lines = 0;
        bool is_near = false;
        bool may_be_own = false;
        for (const Medium& line : settings.media) {
            if (!is_of_link(line)) continue;
            ++lines;
            const auto address = IpAddress::parse(line.peer);
            may_be_own = may_be_own || !address;
            for (const LocalAddress& own : here->addresses) {
                may_be_own = may_be_own || own.address == address;
                is_near = is_near || (address && in_network(*address, own));
            }
        }
        if (may_be_own || !is_near || lines < std::max<std::size_t>(settings.nodes.size(), 2))
            continue;
        found.push_back(
            {.at = first.position,
             .severity = Severity::kWarning,
             .text = fmt::format(
                 "no ucast line for {} has an address of this host, so the heartbeats of the other "
                 "nodes may not arrive. If this host has a new address, correct its line in ha.cf "
                 "on another node, and run 'hactl reload' and 'hactl apply' there",
                 printable(first.interface))});
    }
    return found;
}

}  // namespace hb::config
