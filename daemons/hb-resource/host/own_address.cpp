#include "daemons/hb-resource/host/own_address.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::resource {
namespace {

std::optional<IpAddress> address_in(const sockaddr& address) {
    std::array<char, NI_MAXHOST> text{};
    const socklen_t size =
        address.sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (::getnameinfo(&address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0)
        return std::nullopt;
    return IpAddress::parse(text.data());
}

struct FixedAddress {
    IpAddress address;
    std::string interface;
    bool is_up = false;
};

// IPv4 comes first. An address of a group would move away from under the replica.
std::vector<FixedAddress> fixed_addresses(const config::Settings& settings) {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return {};
    const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> all(first, &::freeifaddrs);
    std::set<IpAddress> floating;
    for (const config::AddressSpec& spec : config::group_addresses(settings))
        floating.insert(spec.address);
    std::vector<FixedAddress> found;
    for (const sa_family_t family : std::array<sa_family_t, 2>{AF_INET, AF_INET6})
        for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
            if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != family) continue;
            const std::optional<IpAddress> address = address_in(*entry->ifa_addr);
            if (address && !config::is_link_local(*address) && !floating.contains(*address))
                found.push_back({*address, entry->ifa_name, (entry->ifa_flags & IFF_RUNNING) != 0});
        }
    return found;
}

// Connecting a datagram socket looks the route up, and sends nothing.
std::optional<IpAddress> source_towards(const std::string& host) {
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    hints.ai_socktype = SOCK_DGRAM;
    addrinfo* first = nullptr;
    if (::getaddrinfo(host.c_str(), "9", &hints, &first) != 0) return std::nullopt;
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> peer(first, &::freeaddrinfo);
    const runtime::UniqueFd probe(
        ::socket(peer->ai_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    sockaddr_storage storage{};
    auto* const own = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size = sizeof(storage);
    if (!probe || ::connect(probe.get(), peer->ai_addr, peer->ai_addrlen) != 0 ||
        ::getsockname(probe.get(), own, &size) != 0)
        return std::nullopt;
    return address_in(*own);
}

template <typename T>
void add_once(std::vector<T>& list, const T& value, std::size_t most) {
    if (list.size() < most && !std::ranges::contains(list, value)) list.push_back(value);
}

}  // namespace

DataEnds own_data_ends(const config::DataSpec& spec, const config::Settings& settings, NodeId self,
                       const std::vector<std::string>& peer_hosts) {
    std::vector<std::string> interfaces;
    if (!spec.link.empty()) interfaces.push_back(spec.link);
    for (const config::Medium& medium : settings.media)
        if (spec.link.empty()) interfaces.push_back(medium.interface);
    const std::vector<FixedAddress> fixed = fixed_addresses(settings);
    DataEnds ends;
    for (const std::string& interface : interfaces)
        if (const auto own = std::ranges::find(fixed, interface, &FixedAddress::interface);
            own != fixed.end() && own->is_up)
            add_once(ends.hosts, own->address.to_string(), limits::kDataHosts);
    // Resolving a name would block, so the way to it may begin at any interface.
    bool uses_names = ends.hosts.empty();
    if (uses_names)
        ends.hosts.push_back(settings.node_name(self).substr(0, limits::kDataWordBytes));
    for (const std::string& host : peer_hosts) {
        if (!IpAddress::parse(host)) uses_names = true;
        if (const auto source = source_towards(host))
            add_once(ends.sources, *source, limits::kDataSources);
    }
    for (const FixedAddress& own : fixed)
        if ((uses_names && own.interface != "lo") ||
            std::ranges::contains(interfaces, own.interface))
            add_once(ends.sources, own.address, limits::kDataSources);
    std::ranges::sort(ends.sources);
    return ends;
}

}  // namespace hb::resource
