// A TCP connection, as the host that serves it sees it.
#pragma once

#include <compare>
#include <cstdint>

#include "common/base/ip_address.hpp"

namespace hb {

// Both addresses are of one family.
struct TcpConnection {
    IpAddress address;  // on this host
    std::uint16_t port = 0;
    IpAddress client;
    std::uint16_t client_port = 0;
    auto operator<=>(const TcpConnection&) const = default;
};

}  // namespace hb
