// Whether, and through which router, the kernel would send to an address.
#pragma once

#include <optional>

#include "common/base/ip_address.hpp"
#include "common/net/netlink.hpp"

namespace hb {

struct FoundRoute {
    bool leads_out = false;  // of this host
    std::optional<IpAddress> gateway = {};
};

// Returns nothing if the kernel could not be asked.
[[nodiscard]] std::optional<FoundRoute> look_up_route(const NetlinkConnection& kernel,
                                                      const IpAddress& to,
                                                      const std::optional<IpAddress>& from);

// None: the address is on a link of this host, or has no route.
[[nodiscard]] std::optional<IpAddress> next_hop(const IpAddress& to);

}  // namespace hb
