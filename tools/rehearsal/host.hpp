// The questions that a rehearsal puts to this host's kernel, and to the addresses of the groups.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"

namespace hb::rehearsal {

using Ports = std::set<std::uint16_t>;

// Returns the daemons that this hb-master runs, with their process numbers.
[[nodiscard]] std::map<std::string, int> daemons_of(int master);

// Returns the TCP ports on which this host takes connections to that address. Ports that the kernel
// hands out at random are left out, because they differ from node to node.
[[nodiscard]] Ports listening_ports(const IpAddress& address);

// It asks at the port of `discard`, where a refusal shows as well that a host has the address. Many
// connections to a real service could make that one block this host, as MySQL does.
[[nodiscard]] bool host_answers(const IpAddress& address, Duration patience);

[[nodiscard]] bool takes_connection(const IpAddress& address, std::uint16_t port);

}  // namespace hb::rehearsal
