// The own addresses of the nodes' hosts. The gate's pings go there (G8), and a group without an
// address asks the network for those of a missing node (G18). Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// One address of the peer for each of this host's interfaces that shares a network with it. For a
// peer that has not told its addresses, all those of the `ucast` lines stand in.
[[nodiscard]] std::vector<PlacedAddress> own_places_of(const Situation& known, NodeId peer);
// False only for another node's. Behind a proxy, the peer's replies have the proxy's MAC address.
[[nodiscard]] bool may_be_mac_of(const Situation& known, NodeId peer, const MacAddress& mac);

void describe_own_addresses(const Situation& known, Report& report);

using AddressesByNode = std::map<std::string, std::vector<IpAddress>, std::less<>>;

// Reads the state file `peer-addresses`.
[[nodiscard]] Result<AddressesByNode> parse_peer_addresses(std::string_view text);

// Where the gate's pings go. On isolated ports nothing else reaches a peer, so its addresses are
// kept for a start at which it cannot be heard. They may be a stranger's by then, which is harmless
// for a ping that only a node can answer, but would hold a group back under G18.
class PingTargets {
  public:
    PingTargets(const Situation& known, Outbox& outbox);

    void learn(NodeId peer, const Report& report);
    [[nodiscard]] bool has_met(NodeId peer) const;  // also before a restart
    // A node of 0.5.0 neither tells its addresses nor replies to these pings.
    [[nodiscard]] bool has_told(NodeId peer) const;
    [[nodiscard]] std::vector<PlacedAddress> of(NodeId peer) const;

  private:
    const Situation& known_;
    Outbox& outbox_;
    AddressesByNode told_;
};

}  // namespace hb::resource
