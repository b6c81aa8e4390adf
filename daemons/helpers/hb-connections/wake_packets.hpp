// Sends the packets that make a waiting client speak up (K3). The client answers any of them
// with an acknowledgement, and this host's kernel resets the connection that it does not know.
//
// The bare ACK is what CTDB sends. A firewall with conntrack drops most of these as invalid, but
// lets the SYN-ACK pass. None harms a connection that is alive.
#pragma once

#include <vector>

#include "common/base/result.hpp"
#include "common/base/tcp_connection.hpp"

namespace hb::connections {

// Fails if this host lets no packet of an address out. An address that it has lost, or a client
// without a route, is no error. Without clients, it only tries whether it gets a raw socket.
[[nodiscard]] Result<void> send_wake_packets(const std::vector<TcpConnection>& clients);

// The kernel asks for an unknown neighbour in the name of the newest packet that waits for it, and
// such a question draws clients as an announcement does. So a node that has to keep quiet (L13)
// calls this before and after the wake packets. It sends each client an empty datagram from the
// host's own address, which goes no further than the next hop.
void knock_as_host(const std::vector<TcpConnection>& clients);

}  // namespace hb::connections
