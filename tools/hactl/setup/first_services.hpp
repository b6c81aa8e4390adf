// What `hactl init` finds out about the services of a new cluster, by asking them on this host.
#pragma once

#include <string>
#include <vector>

#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

// How many of the resources start before the address, so that clients never find a closed port.
[[nodiscard]] std::size_t resources_before_address(const Wanted& wanted, const IpAddress& address);

// Why the units of --on-both cannot run on a host that lacks the address.
[[nodiscard]] std::vector<std::string> binding_problems(const Wanted& wanted,
                                                        const IpAddress& address);

// Notes in `wanted.ports` which check of each service has passed. With `may_start`, a stopped
// service runs for that moment. Fails if one of --on-both does not.
[[nodiscard]] Result<void> try_services(Wanted& wanted, const IpAddress& address, bool may_start);

// Puts the real units in the place of a wrapper such as postfix.service, and says so. A wrapper
// that the existing files name stays.
void replace_wrappers(Wanted& wanted, const config::Settings& existing,
                      const std::string& config_dir);

}  // namespace hb::hactl
