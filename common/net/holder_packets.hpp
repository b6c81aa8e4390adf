// The questions and answers of a HolderTrial as packets. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "common/model/holder_trial.hpp"
#include "common/net/link_packet.hpp"
#include "common/wire/knock_packet.hpp"

namespace hb {

// The part of wire::askers_mark() that tells one cluster from another.
[[nodiscard]] std::uint32_t ping_mark(const MacAddress& mark);

[[nodiscard]] LinkPacket ping_packet(int interface, const MacAddress& to, const wire::Knock& ping);

// This host, as it asks for one address.
struct Asker {
    int interface = 0;
    MacAddress mac;
    std::optional<IpAddress> neighbour;  // the sender of ordinary questions by ARP or NDP
    std::optional<IpAddress> source;     // that of pings and SYNs
    std::optional<MacAddress> mark;      // only for the gate's questions (G9)
    std::uint32_t token = 0;
    std::uint16_t port = wire::kSshPort;
};

// Returns nothing for a ping or SYN if this host has no address to send it from.
[[nodiscard]] std::optional<LinkPacket> holder_packet(const Asker& asker, const IpAddress& address,
                                                      const HolderQuestion& question);

// A gateway with proxy ARP answers ordinary questions in its own name, so those prove nothing.
[[nodiscard]] HolderAnswer holder_answer(const wire::ArpPacket& packet, bool is_from_gateway);
[[nodiscard]] HolderAnswer holder_answer(const wire::NdpPacket& packet, bool is_from_gateway);

}  // namespace hb
