#include "daemons/hb-resource/data/own_address.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "common/config/address_spec.hpp"

namespace hb::resource {
namespace {

std::optional<IpAddress> address_in(const ifaddrs& entry, sa_family_t family) {
    if (entry.ifa_addr == nullptr || entry.ifa_addr->sa_family != family) return std::nullopt;
    std::array<char, NI_MAXHOST> text{};
    const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (::getnameinfo(entry.ifa_addr, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) !=
        0)
        return std::nullopt;
    return IpAddress::parse(text.data());
}

// An address of a group would move away from under the replica.
std::optional<IpAddress> own_address_on(const std::string& interface, const ifaddrs* all,
                                        const std::vector<config::AddressSpec>& floating) {
    for (const sa_family_t family : std::array<sa_family_t, 2>{AF_INET, AF_INET6})
        for (const ifaddrs* entry = all; entry != nullptr; entry = entry->ifa_next) {
            if (entry->ifa_name != interface || (entry->ifa_flags & IFF_RUNNING) == 0) continue;
            const std::optional<IpAddress> address = address_in(*entry, family);
            if (address && !config::is_link_local(*address) &&
                std::ranges::find(floating, *address, &config::AddressSpec::address) ==
                    floating.end())
                return address;
        }
    return std::nullopt;
}

}  // namespace

std::string own_data_address(const config::DataSpec& spec, const config::Settings& settings,
                             NodeId self) {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return settings.node_name(self);
    const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> all(first, &::freeifaddrs);
    std::vector<std::string> interfaces;
    if (!spec.link.empty()) interfaces.push_back(spec.link);
    for (const config::Medium& medium : settings.media)
        if (spec.link.empty()) interfaces.push_back(medium.interface);
    const std::vector<config::AddressSpec> floating = config::group_addresses(settings);
    for (const std::string& interface : interfaces)
        if (const auto address = own_address_on(interface, all.get(), floating))
            return address->to_string();
    return settings.node_name(self);
}

}  // namespace hb::resource
