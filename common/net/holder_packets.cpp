#include "common/net/holder_packets.hpp"

#include <linux/if_ether.h>

#include "common/wire/byte_order.hpp"

namespace hb {

static std::uint16_t ether_type(const IpAddress& address) {
    return address.is_v4() ? ETH_P_IP : ETH_P_IPV6;
}

LinkPacket ping_packet(int interface, const MacAddress& to, const wire::Knock& ping) {
    return {{interface, ether_type(ping.to), to.bytes}, wire::encode_ping(ping)};
}

std::uint32_t ping_mark(const MacAddress& mark) {
    return wire::load_be32(&mark.bytes[2]);
}

std::optional<LinkPacket> holder_packet(const Asker& asker, const IpAddress& address,
                                        const HolderQuestion& question) {
    using enum HolderQuestion::Form;
    if (question.form == kPing || question.form == kSyn) {
        if (!asker.source) return std::nullopt;
        const wire::Knock knock{.from = *asker.source,
                                .to = address,
                                .token = asker.token,
                                .mark = asker.mark ? ping_mark(*asker.mark) : 0,
                                .mac = asker.mac};
        return LinkPacket{{asker.interface, ether_type(address), question.to.bytes},
                          question.form == kPing ? wire::encode_ping(knock)
                                                 : wire::encode_syn(knock, asker.port)};
    }
    const std::optional<IpAddress> own =
        question.form == kFromHost ? asker.neighbour : std::nullopt;
    if (address.is_v4())
        return link_packet(asker.interface, question.to,
                           wire::arp_question(asker.mac, own.value_or(IpAddress()), address,
                                              asker.mark.value_or(MacAddress())),
                           std::nullopt);
    const wire::NdpPacket packet = own ? wire::ndp_question(asker.mac, *own, address, asker.mark)
                                       : wire::ndp_probe(address, asker.mark);
    return link_packet(asker.interface, packet, std::nullopt, question.to);
}

HolderAnswer holder_answer(const wire::ArpPacket& packet, bool is_from_gateway) {
    if (packet.request || packet.target == packet.sender) return HolderAnswer::kProof;
    if (packet.target == IpAddress()) return HolderAnswer::kToNobody;
    return is_from_gateway ? HolderAnswer::kOfProxy : HolderAnswer::kToHost;
}

// A proxy clears the override flag (RFC 4861, 7.2.8). A question from nobody is answered to all
// nodes, also by a table, and nothing tells that from an announcement.
HolderAnswer holder_answer(const wire::NdpPacket& packet, bool is_from_gateway) {
    if (packet.kind == wire::NdpPacket::Kind::kSolicitation) return HolderAnswer::kProof;
    if (!packet.overrides) return HolderAnswer::kOfProxy;
    if (packet.destination == wire::all_nodes_v6() || packet.destination == wire::unspecified_v6())
        return HolderAnswer::kToNobody;
    return is_from_gateway ? HolderAnswer::kOfProxy : HolderAnswer::kToHost;
}

}  // namespace hb
