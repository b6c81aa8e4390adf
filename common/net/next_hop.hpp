// Through which router the kernel would send to an address.
#pragma once

#include <optional>

#include "common/base/ip_address.hpp"

namespace hb {

// None: the address is on a link of this host, or has no route.
[[nodiscard]] std::optional<IpAddress> next_hop(const IpAddress& to);

}  // namespace hb
