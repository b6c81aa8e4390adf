#include "common/net/kernel_messages.hpp"

#include <net/if.h>
// The kernel's header leaves out what the C library's has defined, but not the other way round.
#include <linux/if.h>
#include <linux/if_addr.h>
#include <net/if_arp.h>
#include <netlink/addr.h>
#include <netlink/msg.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>
#include <netlink/route/nexthop.h>
#include <netlink/route/route.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <span>
#include <string_view>

#include "common/runtime/interface_names.hpp"

namespace hb {

namespace {

std::optional<IpAddress> ip_of(nl_addr* address) {
    if (address == nullptr) return std::nullopt;
    const int family = nl_addr_get_family(address);
    if (family != AF_INET && family != AF_INET6) return std::nullopt;
    IpAddress result;
    if (family == AF_INET6) result.family = IpAddress::Family::kV6;
    const std::size_t length = nl_addr_get_len(address);
    if (length == (family == AF_INET ? 4 : 16))
        std::memcpy(result.bytes.data(), nl_addr_get_binary_addr(address), length);
    else if (length != 0)  // the default route's destination has no bytes
        return std::nullopt;
    return result;
}

// Empty where there is none.
std::span<const std::uint8_t> bytes_of(const nl_addr* address) {
    if (address == nullptr) return {};
    return {static_cast<const std::uint8_t*>(nl_addr_get_binary_addr(address)),
            nl_addr_get_len(address)};
}

// A bridge tells of its ports in the same words, also "gone" of one that only left it. libnl says
// that family of a bridge itself, too; but what tells of an interface names its kind.
bool tells_of_interface(rtnl_link* link) {
    const char* const kind = rtnl_link_get_type(link);
    return rtnl_link_get_family(link) == AF_UNSPEC ||
           (kind != nullptr && std::string_view(kind) == "bridge");
}

// How it is addressed on its own link. Some events name no address.
void read_link_address(rtnl_link* link, KernelLink& result) {
    const auto own = bytes_of(rtnl_link_get_addr(link));
    const auto broadcast = bytes_of(rtnl_link_get_broadcast(link));
    if (own.size() == result.mac.bytes.size()) std::ranges::copy(own, result.mac.bytes.begin());
    InfinibandPort port;
    if (rtnl_link_get_arptype(link) != ARPHRD_INFINIBAND || own.size() != port.address.size() ||
        broadcast.size() != port.broadcast.size())
        return;
    std::ranges::copy(own, port.address.begin());
    std::ranges::copy(broadcast, port.broadcast.begin());
    result.mac = short_address(port.address);
    result.infiniband = port;
}

void link_update(rtnl_link* link, const nlmsghdr* message, std::vector<KernelUpdate>& out) {
    if (!tells_of_interface(link)) return;
    if (message->nlmsg_type == RTM_DELLINK) {
        out.emplace_back(LinkGone{rtnl_link_get_ifindex(link)});
        return;
    }
    const char* const name = rtnl_link_get_name(link);
    if (name == nullptr) return;
    KernelLink result;
    result.index = rtnl_link_get_ifindex(link);
    result.name = name;
    const unsigned flags = rtnl_link_get_flags(link);
    result.up = (flags & IFF_UP) != 0;
    result.carrier = (flags & IFF_LOWER_UP) != 0;
    read_link_address(link, result);
    result.can_arp = (rtnl_link_get_arptype(link) == ARPHRD_ETHER || result.infiniband) &&
                     (flags & (IFF_NOARP | IFF_LOOPBACK)) == 0;
    result.alternative_names = runtime::alternative_names(message);
    out.emplace_back(LinkSeen{std::move(result)});
}

void address_update(rtnl_addr* address, nlmsghdr* message, std::vector<KernelUpdate>& out) {
    const std::optional<IpAddress> local = ip_of(rtnl_addr_get_local(address));
    if (!local) return;
    KernelAddress result;
    result.address = *local;
    result.prefix = static_cast<unsigned>(rtnl_addr_get_prefixlen(address));
    result.link = rtnl_addr_get_ifindex(address);
    result.broadcast = ip_of(rtnl_addr_get_broadcast(address));
    if (const char* label = rtnl_addr_get_label(address)) result.label = label;
    result.flags = rtnl_addr_get_flags(address);
    // The same bit means a temporary address for IPv6.
    result.secondary = local->is_v4() && (result.flags & IFA_F_SECONDARY) != 0;
    if (!local->is_v4() && (result.flags & IFA_F_DEPRECATED) != 0) result.preferred = 0;
    if ((result.flags & IFA_F_PERMANENT) == 0) {
        result.valid = rtnl_addr_get_valid_lifetime(address);
        result.preferred = rtnl_addr_get_preferred_lifetime(address);
    }
    result.scope = rtnl_addr_get_scope(address);
    result.peer = ip_of(rtnl_addr_get_peer(address));
    if (const nlattr* metric = nlmsg_find_attr(message, sizeof(ifaddrmsg), IFA_RT_PRIORITY))
        result.route_metric = nla_get_u32(metric);
    if (message->nlmsg_type == RTM_DELADDR)
        out.emplace_back(AddressGone{std::move(result)});
    else
        out.emplace_back(AddressSeen{std::move(result)});
}

void route_update(rtnl_route* route, bool gone, bool replaces, std::vector<KernelUpdate>& out) {
    const int family = rtnl_route_get_family(route);
    if (family != AF_INET && family != AF_INET6) return;
    if (rtnl_route_get_table(route) != RT_TABLE_MAIN) return;
    if (rtnl_route_get_type(route) != RTN_UNICAST) return;
    if ((rtnl_route_get_flags(route) & RTM_F_CLONED) != 0) return;
    KernelRoute common;
    if (family == AF_INET6) common.destination.family = IpAddress::Family::kV6;
    nl_addr* destination = rtnl_route_get_dst(route);
    if (destination != nullptr) {
        const std::optional<IpAddress> network = ip_of(destination);
        if (!network) return;
        common.destination = *network;
        common.prefix = nl_addr_get_prefixlen(destination);
    }
    common.tos = rtnl_route_get_tos(route);
    common.metric = rtnl_route_get_priority(route);
    common.source = ip_of(rtnl_route_get_pref_src(route));
    const int hops = rtnl_route_get_nnexthops(route);
    for (int i = 0; i < hops; i++) {
        rtnl_nexthop* hop = rtnl_route_nexthop_n(route, i);
        KernelRoute result = common;
        result.link = rtnl_route_nh_get_ifindex(hop);
        result.gateway = ip_of(rtnl_route_nh_get_gateway(hop));
        if (gone)
            out.emplace_back(RouteGone{result});
        else
            out.emplace_back(RouteSeen{result, replaces && i == 0});
    }
}

struct Parsing {
    nlmsghdr* header;
    std::vector<KernelUpdate> updates;
};

void parsed(nl_object* object, void* argument) {
    auto& parsing = *static_cast<Parsing*>(argument);
    // libnl's own way down from an object to its kind is a cast.
    void* const kind = object;
    switch (parsing.header->nlmsg_type) {
        case RTM_NEWLINK:
        case RTM_DELLINK:
            return link_update(static_cast<rtnl_link*>(kind), parsing.header, parsing.updates);
        case RTM_NEWADDR:
        case RTM_DELADDR:
            return address_update(static_cast<rtnl_addr*>(kind), parsing.header, parsing.updates);
        case RTM_NEWROUTE:
        case RTM_DELROUTE:
            return route_update(
                static_cast<rtnl_route*>(kind), parsing.header->nlmsg_type == RTM_DELROUTE,
                (parsing.header->nlmsg_flags & NLM_F_REPLACE) != 0, parsing.updates);
        default:
            return;
    }
}

}  // namespace

std::vector<KernelUpdate> updates_of(nl_msg* message) {
    Parsing parsing{nlmsg_hdr(message), {}};
    switch (parsing.header->nlmsg_type) {
        case RTM_NEWLINK:
        case RTM_DELLINK:
        case RTM_NEWADDR:
        case RTM_DELADDR:
        case RTM_NEWROUTE:
        case RTM_DELROUTE:
            break;
        default:
            return {};
    }
    if (nl_msg_parse(message, &parsed, &parsing) < 0) return {};
    return std::move(parsing.updates);
}

}  // namespace hb
