// The kernel's tables of sockets (sock_diag) and of redirected connections (conntrack). Each
// question walks a whole table, which takes milliseconds. The kernel answers without waiting.
#pragma once

#include <netinet/in.h>

// These come after the C library's, which define some of the same types.
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/unix_diag.h>

#include <cstddef>
#include <cstdint>
#include <functional>

#include "common/base/result.hpp"
#include "common/base/tcp_connection.hpp"

namespace hb {

// `states` has the bit 1 << TCP_ESTABLISHED and so on. The message holds the socket's attributes.
// The walk ends after `most` sockets. `with_info` adds the attribute INET_DIAG_INFO.
using TakeSocket = std::function<void(const inet_diag_msg& socket, nlmsghdr& message)>;
[[nodiscard]] Result<void> for_each_tcp_socket(std::uint32_t states, const TakeSocket& take,
                                               std::size_t most = SIZE_MAX, bool with_info = false);

// The same for Unix sockets. A listener, and each socket that it has accepted, has UNIX_DIAG_VFS.
using TakeUnixSocket = std::function<void(const unix_diag_msg& socket, nlmsghdr& message)>;
[[nodiscard]] Result<void> for_each_unix_socket(std::uint32_t states, const TakeUnixSocket& take,
                                                std::size_t most = SIZE_MAX);

// An IPv6 socket may have an IPv4 connection. Its addresses are returned as IPv4 addresses.
[[nodiscard]] TcpConnection connection_of(const inet_diag_msg& socket);

// The open connections whose destination this host has changed (DNAT): as the client has made each,
// and where it goes instead. This needs CAP_NET_ADMIN, and makes the kernel load conntrack.
using TakeRedirected = std::function<void(const TcpConnection& connection, const IpAddress& to)>;
[[nodiscard]] Result<void> for_each_redirected(const TakeRedirected& take);

}  // namespace hb
