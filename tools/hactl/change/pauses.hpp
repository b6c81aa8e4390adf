// How long a host may be paused, as a virtual machine is for a snapshot, without a failover. Pure.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/model/probe_window.hpp"

namespace hb::hactl {

// The last heartbeat may be one keepalive old when the pause begins. A node that relies on a
// witness stops its groups when its lease ends (Q7), and any node does so after a pause of that
// length (L5).
[[nodiscard]] constexpr Duration tolerated_pause(Duration deadtime, Duration keepalive,
                                                 bool has_witness) {
    const Duration lease = lease_length(deadtime);
    return std::max(Duration{},
                    has_witness ? lease - keepalive : std::min(lease, deadtime - keepalive));
}

}  // namespace hb::hactl
