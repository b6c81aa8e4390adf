// The addresses that the old host keeps for its open connections. They are on a tun interface that
// carries no packet, because the kernel removes such an interface together with its process.
#pragma once

#include <set>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::drain {

// They stay for as long as the descriptor is open.
[[nodiscard]] Result<runtime::UniqueFd> keep_addresses(const std::set<IpAddress>& addresses);

// Whether another host still has a connection to one of them, also one that DNAT has redirected.
// If the kernel cannot be asked, the answer is yes.
[[nodiscard]] bool have_connections(const std::set<IpAddress>& addresses);

}  // namespace hb::drain
