// The own addresses of the nodes' hosts. The gate's pings go there (G8), and a group without an
// address asks the network for those of a missing node (G18). Pure.
#pragma once

#include <vector>

#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// One address of the peer for each of this host's interfaces that shares a network with it. For a
// peer that has not told its addresses, all those of the `ucast` lines stand in.
[[nodiscard]] std::vector<PlacedAddress> own_places_of(const Situation& known, NodeId peer);
// False only for another node's. Behind a proxy, the peer's replies have the proxy's MAC address.
[[nodiscard]] bool may_be_mac_of(const Situation& known, NodeId peer, const MacAddress& mac);

void describe_own_addresses(const Situation& known, Report& report);

}  // namespace hb::resource
