// What one side of a drain works with.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "common/base/ip_address.hpp"
#include "common/base/tcp_connection.hpp"
#include "common/model/drain.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::drain {

// Both ports of a probe. No TCP connection has the suite's own port at both ends.
inline constexpr std::uint16_t kProbePort = 694;

struct Plan {
    DrainSide side{};
    std::string
        table;  // its name is this process's own, because its predecessor may still be there
    LocalInterface interface;
    MacAddress peer;
    std::set<IpAddress> addresses;
    // On the old host, one real connection for each address that has any.
    std::map<IpAddress, TcpConnection> samples = {};
};

}  // namespace hb::drain
