// Where a running unit listens on this host. The kernel, systemd and Docker are asked, and no
// connection is made. Only root sees the sockets of other users.
#pragma once

#include <string>

#include "tools/hactl/host/fitting_checks.hpp"

namespace hb::hactl {

// This includes the ports that Docker publishes for the unit's containers.
[[nodiscard]] UnitSockets sockets_of(const std::string& unit);

}  // namespace hb::hactl
