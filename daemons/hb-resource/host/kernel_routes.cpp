#include "daemons/hb-resource/host/kernel_routes.hpp"

#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <netlink/socket.h>
#include <sys/socket.h>

#include <utility>

namespace hb::resource {
namespace {

constexpr std::uint8_t kMainTable = RT_TABLE_MAIN;
constexpr std::uint32_t kUnusableMetric = UINT32_MAX;  // for FRR, the distance 255

int size_of(const IpAddress& address) {
    return address.is_v4() ? 4 : 16;
}

rtmsg own_routes_in(std::uint8_t table, const IpAddress& like) {
    return {.rtm_family = static_cast<unsigned char>(like.is_v4() ? AF_INET : AF_INET6),
            .rtm_table = table,
            .rtm_protocol = kRouteProtocol,
            .rtm_type = RTN_BLACKHOLE};
}

// Returns an error code of libnl.
int change_route(nl_sock* socket, int type, rtmsg head, const IpAddress& address,
                 std::uint32_t metric) {
    NetlinkMessage message(
        nlmsg_alloc_simple(type, type == RTM_NEWROUTE ? NLM_F_CREATE | NLM_F_EXCL : 0));
    if (!message) return -NLE_NOMEM;
    head.rtm_dst_len = static_cast<unsigned char>(8 * size_of(address));
    int error = nlmsg_append(message.get(), &head, sizeof head, NLMSG_ALIGNTO);
    if (error == 0) error = nla_put(message.get(), RTA_DST, size_of(address), address.bytes.data());
    if (error == 0) error = nla_put_u32(message.get(), RTA_PRIORITY, metric);
    return error == 0 ? nl_send_sync(socket, message.release()) : error;
}

// FRR 10 takes an IPv6 route to an address on lo for a connected one, and then overlooks its
// removal. It does replace that route by any later one, so it is shown one that it never uses. All
// other daemons see a worse route come and go.
void make_frr_withdraw(nl_sock* socket, const IpAddress& address) {
    for (const std::uint8_t table : {kRouteTable, kMainTable})
        for (const int type : {RTM_NEWROUTE, RTM_DELROUTE})
            change_route(socket, type, own_routes_in(table, address), address, kUnusableMetric);
}

struct RouteSearch {
    IpAddress address;
    std::optional<std::uint32_t> metric;
};

// Kernels before 4.20 ignore the filter of the request, and list all routes.
int note_route(nl_msg* message, void* argument) {
    RouteSearch& search = *static_cast<RouteSearch*>(argument);
    nlmsghdr* const header = nlmsg_hdr(message);
    nlattr* const to = nlmsg_find_attr(header, sizeof(rtmsg), RTA_DST);
    nlattr* const metric = nlmsg_find_attr(header, sizeof(rtmsg), RTA_PRIORITY);
    if (to == nullptr || metric == nullptr) return NL_OK;
    const rtmsg& head = *static_cast<const rtmsg*>(nlmsg_data(header));
    const auto size = static_cast<std::size_t>(size_of(search.address));
    if (head.rtm_table == kRouteTable && head.rtm_protocol == kRouteProtocol &&
        nla_memcmp(to, search.address.bytes.data(), size) == 0 &&
        nla_get_u32(metric) != kUnusableMetric)
        search.metric = nla_get_u32(metric);
    return NL_OK;
}

std::unexpected<Error> route_failure(const char* verb, const IpAddress& address, int error) {
    return failure(fmt::format("cannot {} the route for {}: {}", verb, address.to_string(),
                               nl_geterror(error)));
}

}  // namespace

Result<void> KernelRoutes::connect() {
    if (socket_) return {};
    Result<NetlinkConnection> socket = connect_netlink();
    if (!socket) return std::unexpected(socket.error());
    socket_ = std::move(*socket);
    const int on = 1;
    ::setsockopt(nl_socket_get_fd(socket_.get()), SOL_NETLINK, NETLINK_GET_STRICT_CHK, &on,
                 sizeof on);
    return {};
}

Result<std::optional<std::uint32_t>> KernelRoutes::find(const IpAddress& address) {
    if (const Result<void> connected = connect(); !connected)
        return std::unexpected(connected.error());
    RouteSearch search{address, std::nullopt};
    rtmsg filter = own_routes_in(kRouteTable, address);
    nl_socket_modify_cb(socket_.get(), NL_CB_VALID, NL_CB_CUSTOM, note_route, &search);
    int error = nl_send_simple(socket_.get(), RTM_GETROUTE, NLM_F_DUMP, &filter, sizeof filter);
    if (error >= 0) error = nl_recvmsgs_default(socket_.get());
    nl_socket_modify_cb(socket_.get(), NL_CB_VALID, NL_CB_DEFAULT, nullptr, nullptr);
    if (error >= 0 || error == -NLE_OBJ_NOTFOUND) return search.metric;  // the table may not exist
    socket_.reset();  // the rest of the list may still be in it
    return route_failure("look up", address, error);
}

Result<bool> KernelRoutes::set(const IpAddress& address, std::uint32_t metric) {
    const auto found = find(address);
    if (!found) return std::unexpected(found.error());
    bool has_added = false;
    for (const std::uint8_t table : {kRouteTable, kMainTable}) {
        const int error = change_route(socket_.get(), RTM_NEWROUTE, own_routes_in(table, address),
                                       address, metric);
        if (error != 0 && error != -NLE_EXIST) return route_failure("add", address, error);
        has_added = has_added || error == 0;
    }
    if (const std::uint32_t old = found->value_or(metric); old != metric)
        if (const Result<void> gone = remove(address, old); !gone)
            return std::unexpected(gone.error());
    return has_added;
}

Result<void> KernelRoutes::remove(const IpAddress& address, std::uint32_t metric) {
    if (metric == 0 && !address.is_v4() && find(address).value_or(std::nullopt))
        make_frr_withdraw(socket_.get(), address);
    if (Result<void> connected = connect(); !connected) return connected;
    // If this process dies in between, its successor still finds the route.
    for (const std::uint8_t table : {kMainTable, kRouteTable}) {
        int error = 0;
        while (error == 0)
            error = change_route(socket_.get(), RTM_DELROUTE, own_routes_in(table, address),
                                 address, metric);
        if (error != -NLE_OBJ_NOTFOUND) return route_failure("remove", address, error);
    }
    return {};
}

}  // namespace hb::resource
