// HostConnections: asks the kernel for the TCP connections that would die with this host. These are
// its own sockets, and connections that it redirects to itself or to one of its containers. What it
// only forwards, as a router or with LVS, may survive a failover and is left out.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/tcp_connection.hpp"

namespace hb::connections {

class HostConnections {
  public:
    struct Counters {
        std::uint64_t made = 0;  // connections, since the boot
        std::uint64_t taken = 0;
        std::string others;
    };

    // Returns nothing if the kernel's counters show that nothing has changed since the last look,
    // or if the sockets cannot be read.
    [[nodiscard]] std::optional<std::vector<TcpConnection>> look(
        const std::set<IpAddress>& addresses);
    // The addresses are gone, so this includes connections that were being opened or closed.
    [[nodiscard]] static std::vector<TcpConnection> left_behind(
        const std::set<IpAddress>& addresses);
    // What the last look could not read, for people.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

  private:
    [[nodiscard]] bool can_wait(const Counters& now);

    std::string trouble_;
    std::set<IpAddress> addresses_;
    std::optional<Counters> counters_;
    unsigned put_off_ = 0;  // looks
};

}  // namespace hb::connections
