// A ping and a TCP SYN with their IP headers, and the replies to them. Pure. They go through a
// packet socket, because they are sent to a chosen MAC address, whatever the kernel believes (G8).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "common/base/ip_address.hpp"

namespace hb::wire {

// The source port of the SYN and the identifier of the ping. The kernel hands out no port so high.
inline constexpr std::uint16_t kKnockId = 61693;
// Asked if no port of the service is known. A refusal is a reply too.
inline constexpr std::uint16_t kSshPort = 22;

inline constexpr std::uint32_t kPingMarkAt = 12;  // behind the IP header
// Some firewalls drop pings of more than 1,024 bytes.
inline constexpr std::size_t kMostAbout = 48;

struct Knock {
    IpAddress from;
    IpAddress to;
    std::uint32_t token = 0;  // random, so that only a host that saw the question can reply
    // The rest is in a ping, for the nodes of one cluster.
    std::uint32_t mark = 0;
    std::vector<IpAddress> about = {to};  // those that are asked for or claimed; kMostAbout at most
    MacAddress mac = {};    // the sender's, which a proxy on the way replaces in the frame
    bool is_claim = false;  // this is the reply of a node that claims the addresses
};

[[nodiscard]] std::vector<std::uint8_t> encode_ping(const Knock& knock);
// Returns nothing for a kernel's reply, and for a packet that has passed more than one router.
[[nodiscard]] std::optional<Knock> decode_ping(std::span<const std::uint8_t> packet);
[[nodiscard]] std::vector<std::uint8_t> encode_syn(const Knock& knock, std::uint16_t port);
// Returns the address whose kernel has replied to either, or nothing for any other packet.
[[nodiscard]] std::optional<IpAddress> decode_knock_reply(std::span<const std::uint8_t> packet,
                                                          std::uint32_t token);

}  // namespace hb::wire
