// What a scenario needs before it begins: programs of the build, and with --config-dir files in
// which its story can happen. What is missing is said at once, with its place and what would be
// right, and not when a wait is over.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/config/diagnostic.hpp"

namespace hb::lab {

// Beside two hosts, and an address that is at home on node1: every scenario needs those.
enum class Need : std::uint8_t {
    kFailback,       // the address goes home by itself
    kShortDeadtime,  // a node that fell silent is dead soon
    kTakeover,       // and another may take what it had
    kHeartbeatLink,  // heartbeats go over eth1
    kIpfail,         // ping nodes that answer in the lab, and hb-ipfail
    kWatchdog,       // the lab has a device for each host
};
using Needs = std::set<Need>;

// The files of a --config-dir: errors only.
[[nodiscard]] config::Diagnostics find_faults(const std::string& directory, const Needs& needs);

// Those of a list of paths, with a colon between two, that are not there.
[[nodiscard]] std::vector<std::string> find_missing(const std::string& programs);

}  // namespace hb::lab
