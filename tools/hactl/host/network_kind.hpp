// How a network answers for an address, and what that means for a failover.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace hb::hactl {

// In the order of what ARP and NDP can prove there.
enum class NetworkKind : std::uint8_t { kUnknown, kProxy, kAnyMac, kDirect };

[[nodiscard]] inline std::string network_name(NetworkKind kind) {
    constexpr std::array kNames{"", "proxy", "any-mac", "direct"};
    return kNames.at(static_cast<std::size_t>(kind));
}

// Returns a sentence without its full stop, or the empty text for kUnknown.
[[nodiscard]] inline std::string network_text(NetworkKind kind, bool has_witness) {
    if (kind == NetworkKind::kUnknown) return {};
    if (kind == NetworkKind::kDirect)
        return "ARP and NDP reach the host itself, so they show whether it is alive";
    return std::string(kind == NetworkKind::kAnyMac
                           ? "the network answers even for a made-up MAC address"
                           : "a proxy answers for the address") +
           ", so only a ping or a TCP connection shows whether a host is alive" +
           (has_witness ? ""
                        : ". A firewall between the nodes could then give the address two owners; "
                          "to prevent that, add a witness with 'hactl witness add'");
}

}  // namespace hb::hactl
