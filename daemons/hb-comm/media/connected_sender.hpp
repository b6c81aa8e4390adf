// ConnectedSender: a second UDP socket of a medium, connected to its one destination. The kernel
// looks up and allocates the route of a broadcast for each datagram, unless the socket is
// connected. The medium's own socket stays unconnected, because it has to receive from every peer.
//
// The medium sends a datagram by its own socket when this one fails.
#pragma once

#include <string_view>

#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::comm {

class ConnectedSender {
  public:
    // `socket` is bound to the medium's interface and port, and to its source address.
    void connect(runtime::UniqueFd socket, const runtime::SocketAddress& to);
    void close() { socket_.reset(); }

    // False: the caller has to send it.
    [[nodiscard]] bool send(std::string_view datagram);

  private:
    runtime::UniqueFd socket_;
};

}  // namespace hb::comm
