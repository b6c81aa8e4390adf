#include "common/net/inner_networks.hpp"

#include <netlink/cache.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <set>
#include <string_view>

#include "common/net/kernel_table.hpp"
#include "common/net/netlink.hpp"

namespace hb {
namespace {

using NetlinkCache = std::unique_ptr<nl_cache, decltype(&nl_cache_free)>;

template <typename Object>
std::vector<Object*> objects_in(const NetlinkCache& cache) {
    std::vector<Object*> all;
    for (nl_object* at = cache ? nl_cache_get_first(cache.get()) : nullptr; at != nullptr;
         at = nl_cache_get_next(at))
        all.push_back(reinterpret_cast<Object*>(at));
    return all;
}

std::set<int> inner_bridges(nl_sock* kernel) {
    nl_cache* links = nullptr;
    rtnl_link_alloc_cache(kernel, AF_UNSPEC, &links);
    const NetlinkCache owned(links, nl_cache_free);
    std::set<int> bridges;
    std::set<int> leading_out;
    for (rtnl_link* const link : objects_in<rtnl_link>(owned)) {
        const char* const type = rtnl_link_get_type(link);
        const std::string_view kind = type == nullptr ? "" : type;
        if (kind == "bridge") bridges.insert(rtnl_link_get_ifindex(link));
        if (kind != "veth" && kind != "tun") leading_out.insert(rtnl_link_get_master(link));
    }
    std::erase_if(bridges, [&](int bridge) { return leading_out.contains(bridge); });
    return bridges;
}

}  // namespace

InnerNetworks::InnerNetworks() {
    const Result<NetlinkConnection> kernel = connect_netlink();
    if (!kernel) return;
    const std::set<int> bridges = inner_bridges(kernel->get());
    nl_cache* addresses = nullptr;
    rtnl_addr_alloc_cache(kernel->get(), &addresses);
    const NetlinkCache owned(addresses, nl_cache_free);
    for (rtnl_addr* const each : objects_in<rtnl_addr>(owned)) {
        const nl_addr* const local = rtnl_addr_get_local(each);
        const unsigned size = local == nullptr ? 0 : nl_addr_get_len(local);
        if (size != 4 && size != 16) continue;
        IpAddress address{.family = size == 4 ? IpAddress::Family::kV4 : IpAddress::Family::kV6};
        std::memcpy(address.bytes.data(), nl_addr_get_binary_addr(local), size);
        const bool is_inner = bridges.contains(rtnl_addr_get_ifindex(each));
        subnets_.emplace_back(
            address, is_inner ? static_cast<unsigned>(rtnl_addr_get_prefixlen(each)) : 8 * size);
    }
}

bool InnerNetworks::contains(const IpAddress& address) const {
    return std::ranges::any_of(subnets_, [&](const auto& subnet) {
        return same_subnet(subnet.first, address, subnet.second);
    });
}

}  // namespace hb
