// The lines of ha.cf for imported groups. Each function returns whole lines, or nothing. Pure.
#pragma once

#include <string>
#include <vector>

#include "tools/keepalived/groups.hpp"

namespace hb::keepalived {

using Groups = std::vector<Group>;

// Warns of each host that is named as a unicast peer and is no node.
[[nodiscard]] std::string media_lines(const Groups& groups, const Site& site, Remarks& remarks);
// keepalive, deadtime and auto_failback, which hold for all groups.
[[nodiscard]] std::string timing_lines(const Groups& groups, Remarks& remarks);
[[nodiscard]] std::string health_lines(const Groups& groups);
// hb-role goes on calling the notify scripts, with the same arguments.
[[nodiscard]] std::string role_lines(const Groups& groups, const Site& site);
[[nodiscard]] std::string mail_lines(const Routers& routers, const Site& site, Remarks& remarks);

}  // namespace hb::keepalived
