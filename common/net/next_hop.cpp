#include "common/net/next_hop.hpp"

#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include <cstdlib>
#include <cstring>
#include <memory>
#include <span>

#include "common/net/netlink.hpp"

namespace hb {

std::optional<IpAddress> next_hop(const IpAddress& to) {
    const Result<NetlinkConnection> kernel = connect_netlink();
    const NetlinkMessage question(::nlmsg_alloc_simple(RTM_GETROUTE, 0));
    const auto bytes = std::span(to.bytes).first(to.is_v4() ? 4 : to.bytes.size());
    rtmsg route{};
    route.rtm_family = to.is_v4() ? AF_INET : AF_INET6;
    route.rtm_dst_len = static_cast<unsigned char>(bytes.size() * 8);
    if (!kernel || !question ||
        ::nlmsg_append(question.get(), &route, sizeof route, NLMSG_ALIGNTO) < 0 ||
        ::nla_put(question.get(), RTA_DST, static_cast<int>(bytes.size()), bytes.data()) < 0 ||
        ::nl_send_auto(kernel->get(), question.get()) < 0)
        return std::nullopt;

    sockaddr_nl from{};
    unsigned char* received = nullptr;
    const int size = ::nl_recv(kernel->get(), &from, &received, nullptr);
    const std::unique_ptr<void, decltype(&std::free)> owned(received, &std::free);
    auto* const answer = static_cast<nlmsghdr*>(owned.get());
    if (size <= 0 || ::nlmsg_ok(answer, size) == 0 || answer->nlmsg_type != RTM_NEWROUTE)
        return std::nullopt;
    const nlattr* const gateway = ::nlmsg_find_attr(answer, sizeof route, RTA_GATEWAY);
    if (gateway == nullptr || ::nla_len(gateway) != std::ssize(bytes)) return std::nullopt;
    IpAddress hop = to;
    std::memcpy(hop.bytes.data(), ::nla_data(gateway), bytes.size());
    return hop;
}

}  // namespace hb
