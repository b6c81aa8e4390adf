// The TCP ports that are open on this host, and a way to try those of another host (H7).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/tcp_connection.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-resource/groups/start_needs.hpp"

namespace hb::resource {

// Returns nothing if the kernel does not tell.
[[nodiscard]] std::optional<std::vector<TcpListener>> tcp_listeners();

// The connections that are open, or that this host has closed within the last minute. Of a very
// long table, only the beginning is read.
[[nodiscard]] std::vector<TcpConnection> recent_connections();

// Begins a connection, and resets it in place of the handshake's last packet. The service is never
// handed that connection, so it logs nothing and blocks nobody. No byte is read.
class Knock {
  public:
    Knock(runtime::EventLoop& loop, const IpAddress& address, std::uint32_t port,
          std::function<void()> on_open);

  private:
    void answered() noexcept;

    std::function<void()> on_open_;
    runtime::UniqueFd socket_;
    runtime::FdEvent writable_;
};

}  // namespace hb::resource
