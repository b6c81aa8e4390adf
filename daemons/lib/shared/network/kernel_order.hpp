// A netlink request of a fixed size, which the kernel carries out at once.
#pragma once

#include <linux/netlink.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <cstring>

namespace hb::resource {

// Returns whether the kernel has done it. If not, errno has the reason.
template <typename Request>
bool order_kernel(int socket, std::uint16_t type, const Request& request, std::uint16_t flags = 0) {
    struct {
        nlmsghdr header;
        Request body;
    } order{};
    order.header.nlmsg_len = sizeof order;
    order.header.nlmsg_type = type;
    order.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | flags;
    std::memcpy(&order.body, &request, sizeof request);
    struct {
        nlmsghdr header;
        nlmsgerr result;
    } answer{};
    if (::send(socket, &order, sizeof order, MSG_DONTWAIT) != sizeof order ||
        ::recv(socket, &answer, sizeof answer, MSG_DONTWAIT) != sizeof answer)
        return false;
    errno = -answer.result.error;
    return answer.result.error == 0;
}

}  // namespace hb::resource
