#include "daemons/hb-resource/addresses/client_reset.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

#include "common/runtime/unique_fd.hpp"

namespace hb::resource {

namespace {

constexpr std::size_t kReadBytes = 32768;  // the kernel's dumps come in parts of that
// All states in which a client is connected.
constexpr std::uint32_t kConnected =
    ~((1U << TCP_LISTEN) | (1U << TCP_TIME_WAIT) | (1U << TCP_CLOSE));

// Of all connections. The old form alone takes both families at once; the kernel walks through its
// whole table for each answer, which takes milliseconds.
struct WhichQuestion {
    nlmsghdr header{.nlmsg_len = sizeof(WhichQuestion),
                    .nlmsg_type = TCPDIAG_GETSOCK,
                    .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP,
                    .nlmsg_seq = 0,
                    .nlmsg_pid = 0};
    inet_diag_req wanted{};
};
struct CloseQuestion {
    nlmsghdr header{.nlmsg_len = sizeof(CloseQuestion),
                    .nlmsg_type = SOCK_DESTROY,
                    .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK,
                    .nlmsg_seq = 0,
                    .nlmsg_pid = 0};
    inet_diag_req_v2 wanted{};
};

struct TcpConnection {
    IpAddress address;  // ours
    std::uint8_t family = 0;
    inet_diag_sockid id{};
};

template <typename Question>
bool ask(int socket, const Question& question) {
    return ::send(socket, &question, sizeof question, MSG_DONTWAIT) == sizeof question;
}

// Calls `each` with every message that the kernel has for us, up to the end of its answer.
template <typename F>
void read_answer(int socket, F&& each) {
    alignas(nlmsghdr) std::array<char, kReadBytes> buffer;
    while (true) {
        const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (size <= 0) return;
        auto left = static_cast<std::size_t>(size);
        const void* at = buffer.data();
        for (const auto* m = static_cast<const nlmsghdr*>(at); NLMSG_OK(m, left);
             m = NLMSG_NEXT(m, left)) {
            each(*m);
            if (m->nlmsg_type == NLMSG_DONE || m->nlmsg_type == NLMSG_ERROR) return;
        }
    }
}

template <typename T>
const T& content(const nlmsghdr& message) {
    const void* const after_header = &message + 1;
    return *static_cast<const T*>(after_header);
}

// An IPv6 socket may have an IPv4 connection: its address is ::ffff:a.b.c.d.
IpAddress source_of(const inet_diag_msg& socket) {
    constexpr std::array<std::uint8_t, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    std::array<std::uint8_t, 16> bytes;
    std::memcpy(bytes.data(), socket.id.idiag_src, bytes.size());
    IpAddress address;
    if (socket.idiag_family == AF_INET) {
        std::copy_n(bytes.begin(), 4, address.bytes.begin());
    } else if (std::equal(kMapped.begin(), kMapped.end(), bytes.begin())) {
        std::copy_n(bytes.begin() + kMapped.size(), 4, address.bytes.begin());
    } else {
        address.family = IpAddress::Family::kV6;
        address.bytes = bytes;
    }
    return address;
}

// `connected` gets every address that has one.
std::vector<TcpConnection> connections_of(const std::set<IpAddress>& addresses, int socket,
                                          std::set<IpAddress>& connected) {
    std::vector<TcpConnection> found;
    WhichQuestion all;
    all.wanted.idiag_states = kConnected;
    if (!ask(socket, all)) return found;
    read_answer(socket, [&](const nlmsghdr& message) {
        if (message.nlmsg_type != TCPDIAG_GETSOCK ||
            message.nlmsg_len < NLMSG_LENGTH(sizeof(inet_diag_msg)))
            return;
        const auto& seen = content<inet_diag_msg>(message);
        const IpAddress address = source_of(seen);
        connected.insert(address);
        if (addresses.contains(address)) found.push_back({address, seen.idiag_family, seen.id});
    });
    return found;
}

bool close_connection(const TcpConnection& connection, int socket) {
    CloseQuestion close;
    close.wanted.sdiag_protocol = IPPROTO_TCP;
    close.wanted.sdiag_family = connection.family;
    close.wanted.id = connection.id;
    if (!ask(socket, close)) return false;
    bool closed = false;
    read_answer(socket, [&](const nlmsghdr& message) {
        closed = message.nlmsg_type == NLMSG_ERROR && content<nlmsgerr>(message).error == 0;
    });
    return closed;
}

}  // namespace

std::map<IpAddress, std::size_t> ClientReset::reset(const std::set<IpAddress>& leaving,
                                                    MonoTime now) {
    std::map<IpAddress, std::size_t> closed;
    const auto may_have_clients = [&](const IpAddress& address) {
        return now >= looked_ + kLookHolds || connected_.contains(address);
    };
    if (std::ranges::none_of(leaving, may_have_clients)) return closed;
    const runtime::UniqueFd socket(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    if (!socket) return closed;
    looked_ = now;
    connected_.clear();
    for (const TcpConnection& connection : connections_of(leaving, socket.get(), connected_))
        if (close_connection(connection, socket.get())) ++closed[connection.address];
    return closed;
}

}  // namespace hb::resource
