// What the old host knows of the connections that it drains. The kernel lists them only by walking
// through its whole table.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "daemons/helpers/hb-drain/plan.hpp"

namespace hb::drain {

// Returns the samples of the plan. Fails if the route to a client would leave with the addresses.
// No trial can show that in time, because the route is there until the group has moved.
[[nodiscard]] Result<std::map<IpAddress, TcpConnection>> survey_clients(
    const Plan& plan, const std::vector<LocalInterface>& interfaces);

class OpenConnections {
  public:
    // Counts the connections of other hosts to the addresses, up to kMostCounted, also those that
    // DNAT has redirected. Returns nothing if the kernel cannot be asked, or if it is too early for
    // another long walk.
    [[nodiscard]] std::optional<std::size_t> count(const std::set<IpAddress>& addresses,
                                                   MonoTime now);

  private:
    MonoTime next_walk_ = kNever;
};

}  // namespace hb::drain
