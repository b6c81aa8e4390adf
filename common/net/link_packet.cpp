#include "common/net/link_packet.hpp"

#include <arpa/inet.h>
#include <linux/if_ether.h>

#include <algorithm>
#include <cstring>

namespace hb {

PacketTarget::PacketTarget(int interface, std::uint16_t protocol,
                           std::span<const std::uint8_t> address) {
    sockaddr_ll head{};
    head.sll_family = AF_PACKET;
    head.sll_protocol = htons(protocol);
    head.sll_ifindex = interface;
    head.sll_halen = static_cast<unsigned char>(address.size());
    std::memcpy(bytes_.data(), &head, sizeof head);
    std::memcpy(bytes_.data() + kAtAddress, address.data(),
                std::min(address.size(), bytes_.size() - kAtAddress));
    length_ = static_cast<socklen_t>(std::max(sizeof head, kAtAddress + address.size()));
}

LinkPacket link_packet(int interface, const MacAddress& to, const wire::ArpPacket& packet,
                       const std::optional<InfinibandPort>& port) {
    const std::span<const std::uint8_t> address =
        port ? std::span<const std::uint8_t>(port->broadcast) : to.bytes;
    return {{interface, ETH_P_ARP, address}, wire::encode_arp(packet, port)};
}

LinkPacket link_packet(int interface, const wire::NdpPacket& packet,
                       const std::optional<InfinibandPort>& port, const MacAddress& to) {
    const auto bytes = wire::encode_ndp(packet, port);
    if (port)
        return {{interface, ETH_P_IPV6, wire::multicast_address(packet.destination, *port)}, bytes};
    if (to != wire::kBroadcastMac) return {{interface, ETH_P_IPV6, to.bytes}, bytes};
    return {{interface, ETH_P_IPV6, wire::multicast_mac(packet.destination).bytes}, bytes};
}

}  // namespace hb
