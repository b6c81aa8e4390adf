#include "common/wire/knock_packet.hpp"

#include <algorithm>
#include <iterator>

#include "common/wire/byte_order.hpp"
#include "common/wire/internet_checksum.hpp"
#include "common/wire/ndp_packet.hpp"

namespace hb::wire {
namespace {

using Octets = std::vector<std::uint8_t>;

constexpr std::uint8_t kIcmpNumber = 1, kTcpNumber = 6, kIcmpv6Number = 58;
constexpr std::uint8_t kEchoV4 = 8, kEchoReplyV4 = 0, kEchoV6 = 128, kEchoReplyV6 = 129;
constexpr std::uint8_t kHops = 255, kSynFlag = 2;
constexpr std::size_t kIpv4HeaderBytes = 20, kTcpHeaderBytes = 20, kLeastBody = 16;
// In an echo. A kernel's reply repeats the sequence number, so that tells it from a claim's.
constexpr std::size_t kClaimAt = 7, kMacAt = 16, kCountAt = 22, kAboutAt = 24;
// Each address that a ping names follows two bytes, of which the first is its family.
constexpr std::size_t kAboutBytes = 18;

// The order of the words does not change a sum, so one pseudo header serves both families.
std::uint16_t sum_with_addresses(const Knock& knock, std::uint8_t protocol, const Octets& body) {
    Octets summed{0, protocol, 0, 0};
    store_be16(&summed[2], static_cast<std::uint16_t>(body.size()));
    std::ranges::copy(knock.from.bytes, std::back_inserter(summed));
    std::ranges::copy(knock.to.bytes, std::back_inserter(summed));
    std::ranges::copy(body, std::back_inserter(summed));
    return internet_checksum(summed);
}

Octets with_ip_header(const Knock& knock, std::uint8_t protocol, const Octets& body) {
    Octets packet(knock.to.is_v4() ? kIpv4HeaderBytes : kIpv6HeaderBytes);
    if (knock.to.is_v4()) {
        packet[0] = 0x45;
        store_be16(&packet[2], static_cast<std::uint16_t>(packet.size() + body.size()));
        packet[8] = kHops;
        packet[9] = protocol;
        store_be32(&packet[12], knock.from.v4_host_order());
        store_be32(&packet[16], knock.to.v4_host_order());
        store_be16(&packet[10], internet_checksum(packet));
    } else {
        packet[0] = 0x60;
        store_be16(&packet[4], static_cast<std::uint16_t>(body.size()));
        packet[6] = protocol;
        packet[7] = kHops;
        std::ranges::copy(knock.from.bytes, &packet[8]);
        std::ranges::copy(knock.to.bytes, &packet[24]);
    }
    std::ranges::copy(body, std::back_inserter(packet));
    return packet;
}

struct IpPacket {
    IpAddress from;
    IpAddress to;
    std::uint8_t protocol = 0;
    std::uint8_t hops = 0;
    std::span<const std::uint8_t> body;  // kLeastBody or more

    [[nodiscard]] bool is_icmp(std::uint8_t type_v4, std::uint8_t type_v6) const {
        return from.is_v4() ? protocol == kIcmpNumber && body[0] == type_v4
                            : protocol == kIcmpv6Number && body[0] == type_v6;
    }
};

std::optional<IpPacket> decode_ip(std::span<const std::uint8_t> packet) {
    if (packet.empty()) return std::nullopt;
    const bool is_v4 = packet[0] >> 4U == 4;
    const std::size_t header = is_v4 ? (packet[0] & 0xfU) * std::size_t{4} : kIpv6HeaderBytes;
    if (header < kIpv4HeaderBytes || packet.size() < header + kLeastBody) return std::nullopt;
    const auto address = [&](std::size_t at_v4, std::size_t at_v6) {
        if (is_v4) return IpAddress::v4(load_be32(&packet[at_v4]));
        IpAddress found = unspecified_v6();
        std::copy_n(&packet[at_v6], found.bytes.size(), found.bytes.begin());
        return found;
    };
    return IpPacket{address(12, 8), address(16, 24), packet[is_v4 ? 9 : 6], packet[is_v4 ? 8 : 7],
                    packet.subspan(header)};
}

}  // namespace

Octets encode_ping(const Knock& knock) {
    const bool is_v4 = knock.to.is_v4();
    Octets echo(kAboutAt);
    echo[0] = is_v4 ? kEchoV4 : kEchoV6;
    if (knock.is_claim) echo[0] = is_v4 ? kEchoReplyV4 : kEchoReplyV6;
    store_be16(&echo[4], kKnockId);
    echo[kClaimAt] = knock.is_claim ? 1 : 0;
    store_be32(&echo[8], knock.token);
    store_be32(&echo[kPingMarkAt], knock.mark);
    std::ranges::copy(knock.mac.bytes, &echo[kMacAt]);
    echo[kCountAt] = static_cast<std::uint8_t>(knock.about.size());
    for (const IpAddress& address : knock.about) {
        echo.push_back(address.is_v4() ? 4 : 6);
        echo.push_back(0);
        echo.append_range(address.bytes);
    }
    store_be16(&echo[2],
               is_v4 ? internet_checksum(echo) : sum_with_addresses(knock, kIcmpv6Number, echo));
    return with_ip_header(knock, is_v4 ? kIcmpNumber : kIcmpv6Number, echo);
}

std::optional<Knock> decode_ping(std::span<const std::uint8_t> packet) {
    const auto ip = decode_ip(packet);
    // The mark is no secret on the hosts' network, but nobody from far away may use it (RFC 5082).
    if (!ip || ip->hops < kHops - 1 || ip->body.size() < kAboutAt ||
        load_be16(&ip->body[4]) != kKnockId)
        return std::nullopt;
    Knock knock{ip->from, ip->to, load_be32(&ip->body[8]), load_be32(&ip->body[kPingMarkAt])};
    knock.is_claim = ip->body[kClaimAt] != 0;
    if (!(knock.is_claim ? ip->is_icmp(kEchoReplyV4, kEchoReplyV6) : ip->is_icmp(kEchoV4, kEchoV6)))
        return std::nullopt;
    const std::size_t count = ip->body[kCountAt];
    if (count > kMostAbout || ip->body.size() < kAboutAt + count * kAboutBytes) return std::nullopt;
    knock.about.clear();
    for (std::size_t at = kAboutAt; knock.about.size() < count; at += kAboutBytes) {
        const bool is_v4 = ip->body[at] == 4;
        IpAddress& address = knock.about.emplace_back(is_v4 ? IpAddress() : unspecified_v6());
        std::copy_n(&ip->body[at + 2], is_v4 ? 4 : 16, address.bytes.begin());
    }
    std::copy_n(&ip->body[kMacAt], knock.mac.bytes.size(), knock.mac.bytes.begin());
    return knock;
}

// The acknowledgement in the reply is the token.
Octets encode_syn(const Knock& knock, std::uint16_t port) {
    constexpr std::uint16_t kWindow = 1024;
    Octets head(kTcpHeaderBytes);
    store_be16(head.data(), kKnockId);
    store_be16(&head[2], port);
    store_be32(&head[4], knock.token - 1);
    head[12] = kTcpHeaderBytes / 4 << 4U;
    head[13] = kSynFlag;
    store_be16(&head[14], kWindow);
    store_be16(&head[16], sum_with_addresses(knock, kTcpNumber, head));
    return with_ip_header(knock, kTcpNumber, head);
}

std::optional<IpAddress> decode_knock_reply(std::span<const std::uint8_t> packet,
                                            std::uint32_t token) {
    const auto ip = decode_ip(packet);
    if (!ip) return std::nullopt;
    const bool is_echo = ip->is_icmp(kEchoReplyV4, kEchoReplyV6) && ip->body[kClaimAt] == 0;
    if ((!is_echo && ip->protocol != kTcpNumber) ||
        load_be16(&ip->body[is_echo ? 4 : 2]) != kKnockId || load_be32(&ip->body[8]) != token)
        return std::nullopt;
    return ip->from;
}

}  // namespace hb::wire
