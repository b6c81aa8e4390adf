#include "daemons/hb-resource/observers/route_lookup.hpp"

#include <array>
#include <vector>

#include "common/net/next_hop.hpp"
#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {
namespace {

// One of each family is enough, in case a block list covers the other. Many hosts filter the
// addresses that are reserved for examples, so these are ordinary ones.
constexpr std::array kDistantClients = {"61.0.0.1", "201.0.0.1", "2410::1", "2a10::1"};
constexpr std::size_t kMostSources = 16;

using Sources = std::vector<std::optional<IpAddress>>;

Sources sources_for(const IpAddress& client, const KernelTable& kernel,
                    const std::set<std::string>& interfaces) {
    Sources sources(1);
    for (const KernelAddress* const own : kernel.addresses_by_age()) {
        if (own->address.family != client.family || own->scope != 0) continue;
        const KernelLink* const link = kernel.link(own->link);
        if (link != nullptr && interfaces.contains(link->name)) sources.emplace_back(own->address);
        if (sources.size() > kMostSources) break;
    }
    return sources;
}

}  // namespace

std::optional<std::uint32_t> routed_families(const KernelTable& kernel,
                                             const std::set<std::string>& interfaces) {
    const Result<NetlinkConnection> connection = connect_netlink();
    if (!connection) return std::nullopt;
    std::uint32_t families = 0;
    for (const char* const text : kDistantClients) {
        const IpAddress client = IpAddress::parse(text).value_or(IpAddress());
        if ((families & family_bit(client)) != 0) continue;
        for (const auto& source : sources_for(client, kernel, interfaces)) {
            const std::optional<FoundRoute> found = look_up_route(*connection, client, source);
            if (!found) return std::nullopt;
            if (!found->leads_out) continue;
            families |= family_bit(client);
            break;
        }
    }
    return families;
}

}  // namespace hb::resource
