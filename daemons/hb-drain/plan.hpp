// What one side of a drain works with.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "common/base/ip_address.hpp"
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
};

}  // namespace hb::drain
