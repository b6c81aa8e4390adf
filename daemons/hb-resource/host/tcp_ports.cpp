#include "daemons/hb-resource/host/tcp_ports.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

// These come after the C library's, which define some of the same types.
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "common/net/netlink.hpp"
#include "common/runtime/socket_address.hpp"

namespace hb::resource {
namespace {

int take_listener(nl_msg* message, void* all) {
    nlmsghdr* const head = nlmsg_hdr(message);
    inet_diag_msg socket{};
    if (nlmsg_valid_hdr(head, sizeof socket) == 0) return NL_SKIP;
    std::memcpy(&socket, nlmsg_data(head), sizeof socket);
    IpAddress address{.family = socket.idiag_family == AF_INET ? IpAddress::Family::kV4
                                                               : IpAddress::Family::kV6};
    std::memcpy(address.bytes.data(), socket.id.idiag_src, address.bytes.size());
    // Java binds an IPv4 address through an IPv6 socket.
    const auto& words = socket.id.idiag_src;
    if (words[0] == 0 && words[1] == 0 && ntohl(words[2]) == 0xffff)
        address = IpAddress::v4(ntohl(words[3]));
    const nlattr* const cgroup = nlmsg_find_attr(head, sizeof socket, INET_DIAG_CGROUP_ID);
    static_cast<std::vector<TcpListener>*>(all)->push_back(
        {.address = address.bytes == IpAddress{}.bytes ? std::nullopt : std::optional(address),
         .port = ntohs(socket.id.idiag_sport),
         .cgroup = cgroup == nullptr ? 0 : nla_get_u64(cgroup),
         .has_queue = socket.idiag_rqueue > 0});
    return NL_OK;
}

}  // namespace

std::optional<std::vector<TcpListener>> tcp_listeners() {
    const NetlinkConnection kernel(nl_socket_alloc());
    if (!kernel || nl_connect(kernel.get(), NETLINK_SOCK_DIAG) < 0) return std::nullopt;
    std::vector<TcpListener> all;
    nl_socket_disable_auto_ack(kernel.get());
    nl_socket_modify_cb(kernel.get(), NL_CB_VALID, NL_CB_CUSTOM, take_listener, &all);
    // Unlike its successor, this request lists both families in one pass.
    inet_diag_req request{.idiag_family = AF_INET, .idiag_states = 1U << TCP_LISTEN};
    if (nl_send_simple(kernel.get(), TCPDIAG_GETSOCK, NLM_F_DUMP, &request, sizeof request) < 0 ||
        nl_recvmsgs_default(kernel.get()) < 0)
        return std::nullopt;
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
