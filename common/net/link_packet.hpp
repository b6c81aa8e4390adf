// ARP and neighbour discovery packets with their address on the link, ready for a packet socket.
#pragma once

#include <linux/if_packet.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "common/base/infiniband_port.hpp"
#include "common/base/ip_address.hpp"
#include "common/wire/arp_packet.hpp"
#include "common/wire/ndp_packet.hpp"

namespace hb {

// Where a packet socket sends to. A sockaddr_ll has room for eight bytes of a link's address; the
// kernel takes more behind it.
class PacketTarget {
  public:
    PacketTarget(int interface, std::uint16_t protocol, std::span<const std::uint8_t> address);
    // For calls that take no const; they change nothing.
    [[nodiscard]] sockaddr* get() { return reinterpret_cast<sockaddr*>(bytes_.data()); }
    [[nodiscard]] socklen_t length() const { return length_; }

  private:
    static constexpr std::size_t kAtAddress = offsetof(sockaddr_ll, sll_addr);
    alignas(sockaddr_ll) std::array<unsigned char, kAtAddress + 32> bytes_{};
    socklen_t length_ = 0;
};

struct LinkPacket {
    PacketTarget to;
    std::vector<std::uint8_t> bytes;
};

// `port`: where the interface is one of InfiniBand; there every host gets it, whatever `to` says.
[[nodiscard]] LinkPacket link_packet(int interface, const MacAddress& to,
                                     const wire::ArpPacket& packet,
                                     const std::optional<InfinibandPort>& port);
// To the packet's group, or on Ethernet to the one member `to`.
[[nodiscard]] LinkPacket link_packet(int interface, const wire::NdpPacket& packet,
                                     const std::optional<InfinibandPort>& port,
                                     const MacAddress& to = wire::kBroadcastMac);

}  // namespace hb
