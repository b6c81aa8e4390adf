#include "daemons/lib/shared/network/client_reset.hpp"

#include <fmt/format.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <tuple>
#include <vector>

#include "common/base/text.hpp"
#include "common/net/tcp_table.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/lib/shared/network/kernel_order.hpp"
#include "daemons/lib/shared/network/tcp_block.hpp"

namespace hb::resource {

namespace {

// The kernel would drop a half-open connection without a reset, so that is left to hb-connections.
constexpr std::uint32_t kConnected =
    (1U << TCP_ESTABLISHED) | (1U << TCP_SYN_SENT) | (1U << TCP_FIN_WAIT1) | (1U << TCP_FIN_WAIT2) |
    (1U << TCP_CLOSE_WAIT) | (1U << TCP_LAST_ACK) | (1U << TCP_CLOSING);

bool close_connection(const inet_diag_msg& connection, int kernel) {
    return order_kernel(kernel, SOCK_DESTROY,
                        inet_diag_req_v2{.sdiag_family = connection.idiag_family,
                                         .sdiag_protocol = IPPROTO_TCP,
                                         .id = connection.id});
}

}  // namespace

Event clients_reset_event(const IpAddress& address, std::size_t count) {
    if (count == 0)
        return {"clients-not-reset",
                Level::kWarn,
                fmt::format("The kernel refused to close the TCP connections on {}, probably "
                            "because it lacks CONFIG_INET_DIAG_DESTROY",
                            address.to_string()),
                {{"HB_ADDRESS", address.to_string()}}};
    return {"clients-reset",
            Level::kInfo,
            fmt::format("Closed {} TCP connection{} on {} before releasing the address, so that "
                        "clients need not wait for a timeout",
                        count, count == 1 ? "" : "s", address.to_string()),
            {{"HB_ADDRESS", address.to_string()}}};
}

std::map<IpAddress, std::size_t> ClientReset::reset(const std::set<IpAddress>& leaving,
                                                    MonoTime now,
                                                    const std::function<void()>& remove) {
    std::map<IpAddress, std::size_t> closed;
    const auto may_have_clients = [&](const IpAddress& address) {
        return now >= looked_ + kLookHolds || connected_.contains(address);
    };
    if (std::ranges::none_of(leaving, may_have_clients)) {
        remove();
        return closed;
    }
    const runtime::UniqueFd kernel(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    looked_ = now;
    connected_.clear();
    bool has_local_clients = false;
    const auto close_all = [&](bool only_local) {
        std::vector<inet_diag_msg> found;
        std::ignore = for_each_tcp_socket(kConnected, [&](const inet_diag_msg& socket, nlmsghdr&) {
            const TcpConnection connection = connection_of(socket);
            const bool is_local = connection.client == connection.address;
            connected_.insert(connection.address);
            if (!leaving.contains(connection.address) || (only_local && !is_local)) return;
            has_local_clients = has_local_clients || is_local;
            found.push_back(socket);
        });
        for (const inet_diag_msg& socket : found) {
            if (close_connection(socket, kernel.get()))
                ++closed[connection_of(socket).address];
            else if (errno == EOPNOTSUPP || errno == EPERM)
                closed.try_emplace(connection_of(socket).address, 0);
        }
    };
    const TcpBlock block(leaving);
    close_all(/*only_local=*/false);
    remove();
    // A client on this host may have connected again, but it needs no packet to be told.
    if (has_local_clients) close_all(/*only_local=*/true);
    return closed;
}

// A program that is still connecting will reach this host, and one that has got a FIN does not
// wait.
std::map<IpAddress, std::size_t> end_own_connections(const std::set<IpAddress>& arrived) {
    constexpr std::uint32_t kMayWait =
        (1U << TCP_ESTABLISHED) | (1U << TCP_FIN_WAIT1) | (1U << TCP_FIN_WAIT2);
    std::map<IpAddress, std::size_t> closed;
    std::set<TcpConnection> suspects;  // as their servers see them
    const auto from_other_end = [](const TcpConnection& c) {
        return TcpConnection{c.client, c.client_port, c.address, c.port};
    };
    std::ignore = for_each_tcp_socket(kMayWait, [&](const inet_diag_msg& socket, nlmsghdr&) {
        const TcpConnection connection = from_other_end(connection_of(socket));
        if (arrived.contains(connection.address) && !arrived.contains(connection.client))
            suspects.insert(connection);
    });
    if (suspects.empty()) return closed;
    // One walk could pass the place of a server's socket just before a new connection is made.
    std::map<TcpConnection, inet_diag_msg> waiting;
    const Result<void> read = for_each_tcp_socket(
        kConnected | (1U << TCP_SYN_RECV), [&](const inet_diag_msg& socket, nlmsghdr&) {
            const TcpConnection connection = connection_of(socket);
            suspects.erase(connection);
            if ((kMayWait & (1U << socket.idiag_state)) != 0 && socket.idiag_inode != 0 &&
                suspects.contains(from_other_end(connection)))
                waiting.emplace(from_other_end(connection), socket);
        });
    const runtime::UniqueFd kernel(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    for (const auto& [connection, socket] : waiting)
        if (read && suspects.contains(connection) && close_connection(socket, kernel.get()))
            ++closed[connection.address];
    return closed;
}

Event own_connections_event(const IpAddress& address, std::size_t count) {
    return {"own-connections-reset",
            Level::kInfo,
            fmt::format("Closed {} that this host had to the former owner of {}",
                        counted(count, "TCP connection"), address.to_string()),
            {{"HB_ADDRESS", address.to_string()}}};
}

}  // namespace hb::resource
