// Lines that are valid, but do not do on this host what their writer expects.
//
// Released versions start with all of them, so no finding here may refuse a start. Only
// read_host_texts() looks at the host.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/parser.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::config {

// Files of other software. One that cannot be read is empty.
struct HostTexts {
    std::string fstab = {};
    std::string consoles = {};
    std::string frr = {};
};
[[nodiscard]] HostTexts read_host_texts();

// Warns where other software mounts a group's file system, uses a serial link, or filters a route.
void check_other_software(const Settings& settings, const HostTexts& texts, Diagnostics& to);

// Finds nodes that are listed where only outside devices belong. `before` is the running
// configuration: what it has already is only a warning, so that it blocks no other change.
void check_outsiders(const Settings& settings, const Settings& before, const Places& places,
                     const HostFacts& host, Diagnostics& to);

// Warns of a shared disk whose failover would wait for an admin.
void check_unfenced_disks(const Settings& settings, Diagnostics& to);
// The same for DRBD too, as sentences without a full stop.
[[nodiscard]] std::vector<std::string> groups_that_would_wait(const Settings& settings);

// A fence agent that cannot work is an error, and only a warning if `before` has it already.
void check_fence_traps(const Settings& settings, const Settings& before, Diagnostics& to);

// Warns of a new resource that is listed before a service which may be running already.
void check_start_order(const Settings& settings, const Settings& before, Diagnostics& to);

}  // namespace hb::config
