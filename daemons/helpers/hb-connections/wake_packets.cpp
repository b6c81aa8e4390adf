#include "daemons/helpers/hb-connections/wake_packets.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <map>
#include <set>
#include <span>

#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/wire/byte_order.hpp"
#include "common/wire/internet_checksum.hpp"

namespace hb::connections {
namespace {

constexpr std::size_t kTcpHeadBytes = 20;
constexpr std::uint16_t kWakeWindow = 1234;
using TcpHead = std::array<std::uint8_t, kTcpHeadBytes>;

// The sum is the same wherever the words of the pseudo header stand, so one layout serves both
// families: the zeros behind an IPv4 address add nothing.
TcpHead wake_packet(const TcpConnection& connection, std::uint8_t flags) {
    TcpHead head{};
    wire::store_be16(head.data(), connection.port);
    wire::store_be16(&head[2], connection.client_port);
    head[12] = kTcpHeadBytes / 4 << 4U;
    head[13] = flags;
    wire::store_be16(&head[14], kWakeWindow);

    std::array<std::uint8_t, 4 + (2 * 16) + kTcpHeadBytes> summed{0, IPPROTO_TCP, 0, kTcpHeadBytes};
    auto* at = std::ranges::copy(connection.address.bytes, &summed[4]).out;
    at = std::ranges::copy(connection.client.bytes, at).out;
    std::ranges::copy(head, at);
    wire::store_be16(&head[16], wire::internet_checksum(summed));
    return head;
}

Result<void> open_wake_socket(int family, runtime::UniqueFd& socket) {
    socket.reset(::socket(family, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_TCP));
    if (!socket) return errno_failure("cannot open a raw socket");
    return {};
}

}  // namespace

// A raw socket gets a copy of every TCP packet to its address, so it is open only for this moment.
Result<void> send_wake_packets(const std::vector<TcpConnection>& clients) {
    if (runtime::UniqueFd trial; clients.empty()) return open_wake_socket(AF_INET, trial);
    std::map<IpAddress, Result<void>> results;  // one packet that leaves makes an address good
    std::map<IpAddress, runtime::UniqueFd> sockets;
    for (const TcpConnection& connection : clients) {
        const auto [at, is_new] = sockets.try_emplace(connection.address);
        runtime::UniqueFd& socket = at->second;
        if (is_new) {
            const runtime::SocketAddress from = runtime::socket_address(connection.address, 0, 0);
            if (auto opened = open_wake_socket(from.any.sa_family, socket); !opened) return opened;
            if (::bind(socket.get(), &from.any, runtime::size_of(from)) != 0) {
                if (errno != EADDRNOTAVAIL)
                    results[connection.address] = errno_failure("cannot bind a raw socket");
                socket.reset();
            }
        }
        if (!socket) continue;
        const runtime::SocketAddress to = runtime::socket_address(connection.client, 0, 0);
        // The first packet opens this host's own firewall for the answer. Strict connection
        // tracking (nf_conntrack_tcp_loose=0) does so only for a SYN.
        for (const int flags : {TH_SYN, TH_ACK, TH_SYN | TH_ACK}) {
            const TcpHead head = wake_packet(connection, static_cast<std::uint8_t>(flags));
            if (::sendto(socket.get(), head.data(), head.size(), MSG_DONTWAIT, &to.any,
                         runtime::size_of(to)) >= 0)
                results[connection.address] = {};
            else if (errno != ENETUNREACH && errno != EHOSTUNREACH)
                results.try_emplace(connection.address,
                                    errno_failure("cannot send packets to the clients"));
        }
    }
    for (const auto& [address, result] : results)
        if (!result) return result;
    return {};
}

void knock_as_host(const std::vector<TcpConnection>& clients) {
    constexpr std::uint16_t kDiscardPort = 9;
    constexpr int kOneHop = 1;
    std::set<IpAddress> all;
    for (const TcpConnection& connection : clients)
        all.insert(connection.client);
    for (const IpAddress& client : all) {
        const runtime::SocketAddress to = runtime::socket_address(client, kDiscardPort, 0);
        const runtime::UniqueFd socket(::socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
        ::setsockopt(socket.get(), client.is_v4() ? IPPROTO_IP : IPPROTO_IPV6,
                     client.is_v4() ? IP_TTL : IPV6_UNICAST_HOPS, &kOneHop, sizeof kOneHop);
        ::sendto(socket.get(), "", 0, MSG_DONTWAIT, &to.any, runtime::size_of(to));
    }
}

}  // namespace hb::connections
