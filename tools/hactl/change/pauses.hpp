// How long a host may be paused, as a virtual machine is for a snapshot, without a failover. Pure.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/model/gap_looks.hpp"

namespace hb::hactl {

// The last heartbeat may be one keepalive old when the pause begins. A node that relies on a
// witness stops its groups when its lease ends (Q7), and any node does so after a pause of that
// length, with its last sleep counted in (L5).
[[nodiscard]] constexpr Duration tolerated_pause(Duration deadtime, Duration keepalive,
                                                 bool has_witness) {
    const Duration lease = lease_length(deadtime);
    const Duration unnoticed = lease - lease / gap_looks(deadtime);
    return std::max(Duration{}, std::min(unnoticed, (has_witness ? lease : deadtime) - keepalive));
}

}  // namespace hb::hactl
