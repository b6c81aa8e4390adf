#include "daemons/hb-resource/observers/routing_watch.hpp"

#include <fmt/format.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/errno.h>
#include <netlink/socket.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::resource {
namespace {

constexpr Duration kRoutingBurst = 20ms;
constexpr Duration kBetweenLosses = 1s;
constexpr int kReportsInOneTurn = 256;

// A notification comes in a datagram of its own, and only its head is read.
struct ReportHead {
    nlmsghdr header;
    rtmsg route;  // that of a link has its flags in the same place
};
static_assert(offsetof(ifinfomsg, ifi_flags) == offsetof(rtmsg, rtm_flags));

// Routing daemons change their own routes all the time.
bool is_dynamic(unsigned protocol) {
    constexpr auto kDynamic =
        std::to_array<unsigned>({RTPROT_KERNEL, RTPROT_RA, RTPROT_ZEBRA, RTPROT_BIRD, RTPROT_BABEL,
                                 RTPROT_BGP, RTPROT_ISIS, RTPROT_OSPF, RTPROT_RIP});
    return std::ranges::contains(kDynamic, protocol);
}

bool may_be_a_loss(const ReportHead& head) {
    switch (head.header.nlmsg_type) {
        case RTM_DELROUTE:
            return !is_dynamic(head.route.rtm_protocol);
        case RTM_NEWROUTE:
            return (head.header.nlmsg_flags & NLM_F_REPLACE) != 0 &&
                   !is_dynamic(head.route.rtm_protocol);
        case RTM_NEWLINK:
            return (head.route.rtm_flags & IFF_UP) == 0;
        case RTM_DELRULE:
        case RTM_DELADDR:
        case RTM_DELLINK:
            return true;
        default:
            return false;
    }
}

}  // namespace

RoutingWatch::RoutingWatch(runtime::EventLoop& loop, NetlinkConnection socket, OnLoss on_loss)
    : on_loss_(std::move(on_loss)),
      socket_(std::move(socket)),
      event_(loop, [this](runtime::Readiness) noexcept { read(); }),
      pause_(loop, [this]() noexcept { tell(); }) {
    event_.watch(nl_socket_get_fd(socket_.get()), runtime::Interest::kRead);
}

Result<std::unique_ptr<RoutingWatch>> RoutingWatch::open(runtime::EventLoop& loop, OnLoss on_loss) {
    Result<NetlinkConnection> socket = connect_netlink_for_loop();
    if (!socket) return std::unexpected(socket.error());
    const int error = nl_socket_add_memberships(socket->get(), RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR,
                                                RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE,
                                                RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE, 0);
    if (error != 0)
        return failure(
            fmt::format("cannot monitor the routing table for changes: {}", nl_geterror(error)));
    return std::unique_ptr<RoutingWatch>(
        new RoutingWatch(loop, std::move(*socket), std::move(on_loss)));
}

void RoutingWatch::read() noexcept {
    for (int i = 0; i < kReportsInOneTurn; i++) {
        ReportHead head{};
        const ssize_t size =
            ::recv(nl_socket_get_fd(socket_.get()), &head, sizeof head, MSG_DONTWAIT);
        if (size < 0 && errno != ENOBUFS) return;
        if ((size < 0 || may_be_a_loss(head)) && pause_.armed() == kForever)
            pause_.arm(std::max(runtime::now() + kRoutingBurst, quiet_until_));
    }
}

void RoutingWatch::tell() noexcept {
    pause_.disarm();
    quiet_until_ = runtime::now() + kBetweenLosses;
    on_loss_();
}

}  // namespace hb::resource
