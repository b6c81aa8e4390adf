#include "daemons/helpers/hb-drain/kept_addresses.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

// These come after the C library's, which define some of the same types.
#include <linux/if_addr.h>
#include <linux/if_tun.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <array>

#include "common/model/drain.hpp"
#include "daemons/lib/shared/network/kernel_order.hpp"

namespace hb::drain {
namespace {

template <std::size_t kBytes>
bool add_kept_address(int kernel, const IpAddress& address, unsigned link) {
    struct {
        ifaddrmsg head;
        rtattr address_head;
        std::array<std::uint8_t, kBytes> address;
        rtattr flags_head;
        std::uint32_t flags;
        rtattr times_head;
        ifa_cacheinfo times;
    } request{};
    request.head.ifa_family = address.is_v4() ? AF_INET : AF_INET6;
    request.head.ifa_prefixlen = kBytes * 8;
    request.head.ifa_index = link;
    request.address_head = {RTA_LENGTH(kBytes), IFA_LOCAL};
    std::copy_n(address.bytes.begin(), kBytes, request.address.begin());
    request.flags_head = {RTA_LENGTH(sizeof request.flags), IFA_FLAGS};
    request.flags = IFA_F_NOPREFIXROUTE | (address.is_v4() ? 0 : IFA_F_NODAD);
    // The address is deprecated, so that no outgoing connection begins with it.
    request.times_head = {RTA_LENGTH(sizeof request.times), IFA_CACHEINFO};
    request.times.ifa_valid = ~std::uint32_t{0};
    return resource::order_kernel(kernel, RTM_NEWADDR, request, NLM_F_CREATE);
}

// The kernel takes an IPv6 address into use, and tells hb-resource of it, a moment after it has
// answered. Until then, the removal from the real interface would count as the last one.
bool await_notices(int listener, std::size_t count, unsigned link) {
    constexpr timeval kPatience{.tv_sec = 1, .tv_usec = 0};
    ::setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &kPatience, sizeof kPatience);
    while (count > 0) {
        struct {
            nlmsghdr header;
            ifaddrmsg address;
        } notice{};
        if (::recv(listener, &notice, sizeof notice, 0) != sizeof notice) return false;
        if (notice.header.nlmsg_type == RTM_NEWADDR && notice.address.ifa_index == link &&
            notice.address.ifa_scope != RT_SCOPE_LINK &&
            (notice.address.ifa_flags & IFA_F_TENTATIVE) == 0)
            count--;
    }
    return true;
}

}  // namespace

Result<KeptAddresses> KeptAddresses::open() {
    KeptAddresses made;
    made.tun_.reset(::open("/dev/net/tun", O_RDWR | O_CLOEXEC));
    if (!made.tun_) return errno_failure("cannot open /dev/net/tun");
    ifreq interface{};
    fmt::format_to_n(static_cast<char*>(interface.ifr_name), IFNAMSIZ - 1, "{}%d", kDrainInterface);
    interface.ifr_flags = IFF_TUN | IFF_NO_PI;
    if (::ioctl(made.tun_.get(), TUNSETIFF, &interface) != 0)
        return errno_failure("cannot make a tun interface");
    made.link_ = ::if_nametoindex(static_cast<char*>(interface.ifr_name));
    return made;
}

Result<void> KeptAddresses::keep(const std::set<IpAddress>& addresses) const {
    const runtime::UniqueFd kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_ROUTE));
    const runtime::UniqueFd notices(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_ROUTE));
    const sockaddr_nl of_ipv6{.nl_family = AF_NETLINK, .nl_groups = RTMGRP_IPV6_IFADDR};
    const ifinfomsg up{
        .ifi_index = static_cast<int>(link_), .ifi_flags = IFF_UP, .ifi_change = IFF_UP};
    if (::bind(notices.get(), reinterpret_cast<const sockaddr*>(&of_ipv6), sizeof of_ipv6) != 0 ||
        !resource::order_kernel(kernel.get(), RTM_SETLINK, up))
        return failure("cannot bring a tun interface up");
    for (const IpAddress& address : addresses)
        if (!(address.is_v4() ? add_kept_address<4> : add_kept_address<16>)(kernel.get(), address,
                                                                            link_))
            return failure(fmt::format("cannot add {} to a tun interface", address.to_string()));
    const auto ipv6 = std::ranges::count(addresses, false, &IpAddress::is_v4);
    if (!await_notices(notices.get(), static_cast<std::size_t>(ipv6), link_))
        return failure("cannot use IPv6 addresses on a tun interface");
    return {};
}

}  // namespace hb::drain
