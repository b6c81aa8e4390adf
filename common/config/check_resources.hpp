// Checks that need more than one resource of haresources.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// `monitor` and `agent_timeout` lines that name nothing of haresources.
void check_monitoring(const Settings& settings, Diagnostics& diagnostics);

// IPsrcaddr: a source address that nothing to the left of it provides; one route with two.
void check_source_addresses(const Settings& settings, Diagnostics& diagnostics);

// Groups move one by one. Warns of a service that would stop for all of them when one leaves the
// node, and of a disk that two nodes would mount.
void check_shared_resources(const Settings& settings, Diagnostics& diagnostics);
// The same for people, by group: what of it another group has, too.
[[nodiscard]] std::map<GroupName, std::string> shared_resources(const Settings& settings);

}  // namespace hb::config
