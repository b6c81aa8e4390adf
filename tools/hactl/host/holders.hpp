// Puts the MAC addresses that have answered for an address on trial, as the gate does (G8).
#pragma once

#include <vector>

#include "tools/hactl/host/net_listen.hpp"
#include "tools/hactl/host/network_kind.hpp"

namespace hb::hactl {

struct AskedAddress {
    const LocalInterface* interface = nullptr;
    IpAddress own;  // the sender of ordinary questions
    IpAddress address;
    std::uint16_t port = wire::kSshPort;
};

struct Holders {
    std::vector<MacAddress> hosts;  // that have the address
    NetworkKind network = NetworkKind::kUnknown;
};

// The listener has asked for the addresses already. Returns one result for each, at once if nobody
// has answered, and otherwise after half a second for each MAC address. `proxies` is gate_ignore.
[[nodiscard]] std::vector<Holders> find_holders(NetListener& listener,
                                                const std::vector<AskedAddress>& asked,
                                                const std::vector<MacAddress>& proxies);

}  // namespace hb::hactl
