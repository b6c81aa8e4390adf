#include "daemons/guards/hb-health/server_clients.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "common/net/tcp_table.hpp"
#include "daemons/guards/hb-health/control_group.hpp"
#include "daemons/guards/hb-health/socket_attributes.hpp"

namespace hb::health {
namespace {

constexpr std::size_t kMostSocketsRead = 50000;  // the event loop waits meanwhile

// The C library's tcp_info ends before these two.
struct TcpByteCounts {
    std::array<std::uint8_t, 120> earlier_members;
    std::uint64_t acked;
    std::uint64_t received;
};

}  // namespace

ServerClients::ServerClients(const config::CheckedServer& server,
                             const std::string& control_group) {
    struct stat group{};
    const bool has_group = ::stat(("/sys/fs/cgroup" + control_group).c_str(), &group) == 0;
    const auto take = [&](const inet_diag_msg& socket, nlmsghdr& message) {
        const TcpConnection own = connection_of(socket);
        const bool is_bound = own.address.bytes != IpAddress{}.bytes;
        const Listener one{is_bound ? std::optional(own.address) : std::nullopt, own.port};
        const auto id =
            socket_attribute<std::uint64_t>(message, sizeof socket, INET_DIAG_CGROUP_ID);
        if (one.takes(server.address, server.port) || (has_group && id == group.st_ino))
            listeners_.push_back(one);
    };
    std::ignore = for_each_tcp_socket(1U << TCP_LISTEN, take);
    before_ = tcp_clients();
}

ServerClients::ServerClients(std::string unix_socket)
    : unix_socket_(std::move(unix_socket)), before_(unix_clients()) {}

// A connection that waits in the listener's queue has no inode yet.
ClientSockets ServerClients::tcp_clients() const {
    ClientSockets all;
    if (listeners_.empty()) return all;
    std::size_t count = 0;
    const auto take = [&](const inet_diag_msg& socket, nlmsghdr& message) {
        ++count;
        const TcpConnection own = connection_of(socket);
        const auto took_it = [&](const Listener& l) { return l.takes(own.address, own.port); };
        if (socket.idiag_inode == 0 || std::ranges::none_of(listeners_, took_it)) return;
        const auto bytes = socket_attribute<TcpByteCounts>(message, sizeof socket, INET_DIAG_INFO);
        const std::uint64_t unread = std::min<std::uint64_t>(socket.idiag_rqueue, bytes.received);
        all.by_inode[socket.idiag_inode] = {
            .read = bytes.received - unread,
            .written = bytes.acked + socket.idiag_wqueue,
            .has_unread = unread > 0,
            .has_left = unread > 0 && socket.idiag_state == TCP_CLOSE_WAIT};
    };
    const Result<void> read = for_each_tcp_socket(1U << TCP_ESTABLISHED | 1U << TCP_CLOSE_WAIT,
                                                  take, kMostSocketsRead, /*with_info=*/true);
    all.is_whole = read && count < kMostSocketsRead;
    return all;
}

// The kernel counts no bytes for these, so only a new connection shows progress.
ClientSockets ServerClients::unix_clients() const {
    ClientSockets all;
    struct stat file{};
    if (::stat(unix_socket_.c_str(), &file) != 0) return all;
    std::size_t count = 0;
    const auto take = [&](const unix_diag_msg& socket, nlmsghdr& message) {
        ++count;
        if (!is_bound_to_file(message, file)) return;
        all.by_inode[socket.udiag_ino].has_left =
            socket_attribute<std::uint8_t>(message, sizeof socket, UNIX_DIAG_SHUTDOWN) != 0;
    };
    const Result<void> read = for_each_unix_socket(1U << TCP_ESTABLISHED, take, kMostSocketsRead);
    all.is_whole = read && count < kMostSocketsRead;
    return all;
}

CheckResult ServerClients::judge(const std::string& unit, const std::string& where,
                                 const std::string& control_group) const {
    Stall stall = stall_between(before_, unix_socket_.empty() ? tcp_clients() : unix_clients());
    // Idle clients do not show that their server was stopped.
    if (stall == Stall::kQuiet && is_any_stopped(control_group)) stall = Stall::kHangs;
    return {.problem = stall == Stall::kHangs
                           ? fmt::format("{} takes no connection on {}", unit, where)
                           : fmt::format("{} takes no new connection on {}, and {}", unit, where,
                                         stall == Stall::kServes ? "serves those that it has"
                                                                 : "those that it has are idle"),
            .stall = stall};
}

}  // namespace hb::health
