#include "daemons/lib/shared/network/tcp_block.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

// These come after the C library's, which define some of the same types.
#include <linux/netlink.h>
#include <linux/xfrm.h>

#include <cstring>

#include "daemons/lib/shared/network/kernel_order.hpp"

namespace hb::resource {
namespace {

constexpr unsigned kLongestBlockSeconds = 5;

// The kernel compares selectors byte by byte, including their padding.
void select_tcp_to(const IpAddress& address, xfrm_selector& selector) {
    std::memset(&selector, 0, sizeof selector);
    std::memcpy(&selector.daddr, address.bytes.data(), address.bytes.size());
    selector.family = address.is_v4() ? AF_INET : AF_INET6;
    selector.prefixlen_d = address.is_v4() ? 32 : 128;
    selector.proto = IPPROTO_TCP;
}

}  // namespace

TcpBlock::TcpBlock(const std::set<IpAddress>& addresses)
    : kernel_(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_XFRM)) {
    if (!kernel_) return;
    for (const IpAddress& address : addresses) {
        xfrm_userpolicy_info policy{};
        select_tcp_to(address, policy.sel);
        policy.lft.hard_add_expires_seconds = kLongestBlockSeconds;
        policy.dir = XFRM_POLICY_IN;
        policy.action = XFRM_POLICY_BLOCK;
        // The kernel refuses this if somebody else has a policy for the same packets.
        if (order_kernel(kernel_.get(), XFRM_MSG_NEWPOLICY, policy)) blocked_.push_back(address);
    }
}

TcpBlock::~TcpBlock() {
    for (const IpAddress& address : blocked_) {
        xfrm_userpolicy_id policy{};
        select_tcp_to(address, policy.sel);
        policy.dir = XFRM_POLICY_IN;
        order_kernel(kernel_.get(), XFRM_MSG_DELPOLICY, policy);
    }
}

}  // namespace hb::resource
