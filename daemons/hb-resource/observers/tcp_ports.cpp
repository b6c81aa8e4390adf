#include "daemons/hb-resource/observers/tcp_ports.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

// These come after the C library's, which define some of the same types.
#include <netlink/attr.h>
#include <netlink/msg.h>

#include <cerrno>
#include <tuple>
#include <utility>

#include "common/net/tcp_table.hpp"
#include "common/runtime/socket_address.hpp"

namespace hb::resource {

std::optional<std::vector<TcpListener>> tcp_listeners() {
    std::vector<TcpListener> all;
    const auto take = [&](const inet_diag_msg& socket, nlmsghdr& message) {
        const TcpConnection own = connection_of(socket);
        const bool is_bound = own.address.bytes != IpAddress{}.bytes;
        const nlattr* const cgroup = nlmsg_find_attr(&message, sizeof socket, INET_DIAG_CGROUP_ID);
        const nlattr* const only_v6 = nlmsg_find_attr(&message, sizeof socket, INET_DIAG_SKV6ONLY);
        const bool is_dual = !is_bound && only_v6 != nullptr && nla_get_u8(only_v6) == 0;
        all.push_back({.address = is_bound ? std::optional(own.address) : std::nullopt,
                       .families = family_bit(own.address) | (is_dual ? kIpv4Bit : 0),
                       .port = own.port,
                       .cgroup = cgroup == nullptr ? 0 : nla_get_u64(cgroup),
                       .has_queue = socket.idiag_rqueue > 0});
    };
    if (!for_each_tcp_socket(1U << TCP_LISTEN, take)) return std::nullopt;
    return all;
}

std::vector<TcpConnection> recent_connections() {
    // The event loop waits meanwhile.
    constexpr std::size_t kMostRead = 10000;
    constexpr std::uint32_t kAfterHandshake = 1U << TCP_ESTABLISHED | 1U << TCP_FIN_WAIT1 |
                                              1U << TCP_FIN_WAIT2 | 1U << TCP_TIME_WAIT |
                                              1U << TCP_CLOSE_WAIT | 1U << TCP_LAST_ACK;
    std::vector<TcpConnection> all;
    std::ignore = for_each_tcp_socket(
        kAfterHandshake,
        [&](const inet_diag_msg& socket, nlmsghdr&) { all.push_back(connection_of(socket)); },
        kMostRead);
    return all;
}

Knock::Knock(runtime::EventLoop& loop, const IpAddress& address, std::uint32_t port,
             std::function<void()> on_open)
    : on_open_(std::move(on_open)),
      socket_(::socket(address.is_v4() ? AF_INET : AF_INET6,
                       SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)),
      writable_(loop, [this](runtime::Readiness) noexcept { answered(); }) {
    const int off = 0;
    const linger reset{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_QUICKACK, &off, sizeof off);
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    const runtime::SocketAddress to =
        runtime::socket_address(address, static_cast<std::uint16_t>(port), 0);
    if (::connect(socket_.get(), &to.any, runtime::size_of(to)) == 0 || errno == EINPROGRESS)
        writable_.watch(socket_.get(), runtime::Interest::kWrite);
}

void Knock::answered() noexcept {
    int error = 0;
    socklen_t size = sizeof error;
    const bool is_open =
        ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
    writable_.cancel();
    socket_.reset();
    if (is_open) on_open_();
}

}  // namespace hb::resource
