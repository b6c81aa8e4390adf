#include "common/net/next_hop.hpp"

#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include <cerrno>
#include <cstdlib>
#include <memory>

namespace hb {

std::optional<FoundRoute> look_up_route(const NetlinkConnection& kernel, const IpAddress& to,
                                        const std::optional<IpAddress>& from) {
    const NetlinkMessage question(::nlmsg_alloc_simple(RTM_GETROUTE, NLM_F_REQUEST));
    const int bytes = to.is_v4() ? 4 : 16;
    rtmsg route{};
    route.rtm_family = to.is_v4() ? AF_INET : AF_INET6;
    route.rtm_dst_len = static_cast<unsigned char>(bytes * 8);
    if (from) route.rtm_src_len = route.rtm_dst_len;
    if (!question || ::nlmsg_append(question.get(), &route, sizeof route, NLMSG_ALIGNTO) < 0 ||
        ::nla_put(question.get(), RTA_DST, bytes, to.bytes.data()) < 0 ||
        (from && ::nla_put(question.get(), RTA_SRC, bytes, from->bytes.data()) < 0) ||
        ::nl_send(kernel.get(), question.get()) < 0)
        return std::nullopt;

    sockaddr_nl sender{};
    unsigned char* received = nullptr;
    const int size = ::nl_recv(kernel.get(), &sender, &received, nullptr);
    const std::unique_ptr<void, decltype(&std::free)> owned(received, &std::free);
    auto* const answer = static_cast<nlmsghdr*>(owned.get());
    if (size <= 0 || ::nlmsg_ok(answer, size) == 0 || ::nlmsg_valid_hdr(answer, sizeof route) == 0)
        return std::nullopt;
    if (answer->nlmsg_type != RTM_NEWROUTE) {
        const int error = -*static_cast<const int*>(::nlmsg_data(answer));
        if (error == ENOBUFS || error == ENOMEM) return std::nullopt;
        return FoundRoute{};
    }
    FoundRoute found{static_cast<const rtmsg*>(::nlmsg_data(answer))->rtm_type == RTN_UNICAST};
    const nlattr* const gateway = ::nlmsg_find_attr(answer, sizeof route, RTA_GATEWAY);
    if (gateway != nullptr && ::nla_len(gateway) == bytes)
        ::nla_memcpy(found.gateway.emplace(to).bytes.data(), gateway, bytes);
    return found;
}

std::optional<IpAddress> next_hop(const IpAddress& to) {
    const Result<NetlinkConnection> kernel = connect_netlink();
    if (!kernel) return std::nullopt;
    return look_up_route(*kernel, to, std::nullopt).value_or(FoundRoute{}).gateway;
}

}  // namespace hb
