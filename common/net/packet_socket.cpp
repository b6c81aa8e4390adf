#include "common/net/packet_socket.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "common/base/limits.hpp"
#include "common/wire/knock_packet.hpp"

namespace hb {
namespace {

// Drained at most, so that a storm does not stop the heartbeats. More than fits the buffer.
constexpr std::size_t kPacketBatches = 24;
// Twice that, as the kernel reckons: small packets take 768 bytes each.
constexpr int kPacketSocketBytes = 212992;
constexpr std::size_t kLongestPacket = wire::kMostNdpBytes + 1;  // longer: seen to be longer

Result<void> attach_filter(int socket, std::span<sock_filter> program) {
    const sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
    if (::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0)
        return failure(fmt::format("filter: {}", std::strerror(errno)));
    return {};
}

constexpr auto kProtocol = static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_PROTOCOL);

// ICMP with the mark, so that no stranger's packet wakes the reader.
Result<void> keep_marked_pings_only(int socket, std::uint32_t mark) {
    auto program = std::to_array<sock_filter>({
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, kProtocol),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 3),
        BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),  // the length of the header
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 9),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMP, 4, 7),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 6),
        BPF_STMT(BPF_LDX | BPF_W | BPF_IMM, wire::kIpv6HeaderBytes),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_IND, wire::kPingMarkAt),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, mark, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, kLongestPacket),
        BPF_STMT(BPF_RET | BPF_K, 0),
    });
    return attach_filter(socket, program);
}

// TCP to the port kKnockId, or anything else that has this number where a ping has its identifier.
Result<void> keep_knock_replies_only(int socket) {
    auto program = std::to_array<sock_filter>({
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, kProtocol),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 3),
        BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),  // the length of the header
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 9),
        BPF_STMT(BPF_JMP | BPF_JA, 3),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 8),
        BPF_STMT(BPF_LDX | BPF_W | BPF_IMM, wire::kIpv6HeaderBytes),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_TCP, 0, 2),
        BPF_STMT(BPF_LD | BPF_H | BPF_IND, 2),
        BPF_STMT(BPF_JMP | BPF_JA, 1),
        BPF_STMT(BPF_LD | BPF_H | BPF_IND, 4),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, wire::kKnockId, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, kLongestPacket),
        BPF_STMT(BPF_RET | BPF_K, 0),
    });
    return attach_filter(socket, program);
}

// ICMPv6 right behind the IPv6 header, hop limit 255, solicitation or advertisement. What is more
// to be checked decode_ndp() checks.
Result<void> keep_ndp_only(int socket) {
    auto program = std::to_array<sock_filter>({
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6),  // next header
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 58, 0, 6),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 7),  // hop limit
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 255, 0, 4),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, wire::kIpv6HeaderBytes),  // type
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 135, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 136, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, kLongestPacket),
        BPF_STMT(BPF_RET | BPF_K, 0),
    });
    return attach_filter(socket, program);
}

Result<void> keep_only(int socket, PacketSocket::Kind kind, std::uint32_t mark) {
    using enum PacketSocket::Kind;
    if (kind == kNdp) return keep_ndp_only(socket);
    if (kind == kKnockReplies) return keep_knock_replies_only(socket);
    return kind == kMarkedPings ? keep_marked_pings_only(socket, mark) : Result<void>();
}

Result<void> prepare(int socket, PacketSocket::Kind kind, std::uint32_t mark) {
    ::setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kPacketSocketBytes, sizeof kPacketSocketBytes);
    const bool is_arp = kind == PacketSocket::Kind::kArp;
    const bool is_ndp = kind == PacketSocket::Kind::kNdp;
    if (auto done = keep_only(socket, kind, mark); !done) return done;
    const int on = 1;  // what this host sends is no news
    ::setsockopt(socket, SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof on);
    sockaddr_ll all{};
    all.sll_family = AF_PACKET;
    all.sll_protocol = htons(is_arp ? ETH_P_ARP : is_ndp ? ETH_P_IPV6 : ETH_P_ALL);
    if (::bind(socket, reinterpret_cast<const sockaddr*>(&all), sizeof all) != 0)
        return failure(fmt::format("bind: {}", std::strerror(errno)));
    return {};
}

// The kernel takes them, too. Not our own; nor those of a VLAN that this host does not have, which
// lie on the interface of the trunk without their tag, as packets for another host.
bool is_for_this_host(const sockaddr_ll& from) {
    return from.sll_pkttype != PACKET_OUTGOING && from.sll_pkttype != PACKET_OTHERHOST;
}

}  // namespace

PacketSocket::PacketSocket(runtime::EventLoop& loop, Kind kind, OnPacket on_packet,
                           std::uint32_t mark)
    : on_packet_(std::move(on_packet)),
      // SOCK_DGRAM: the kernel writes the header of the link, VLAN tags included. Protocol 0:
      // nothing is received before the filter is there.
      socket_(::socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)),
      event_(loop, [this](runtime::Readiness) noexcept { read_some(); }) {
    const char* const name = kind == Kind::kArp ? "ARP" : kind == Kind::kNdp ? "NDP" : "pings";
    if (!socket_)
        throw std::runtime_error(
            fmt::format("packet socket for {}: {}", name, std::strerror(errno)));
    if (const Result<void> ready = prepare(socket_.get(), kind, mark); !ready)
        throw std::runtime_error(fmt::format("packet socket for {}: {}", name, ready.error().text));
    event_.watch(socket_.get(), runtime::Interest::kRead);
}

Result<void> PacketSocket::send(LinkPacket packet) {
    if (::sendto(socket_.get(), packet.bytes.data(), packet.bytes.size(), MSG_DONTWAIT,
                 packet.to.get(), packet.to.length()) < 0)
        return failure(std::strerror(errno));
    return {};
}

bool PacketSocket::read_some() {
    std::array<std::uint8_t, kLongestPacket> bytes;
    for (std::size_t i = 0; i < limits::kFramesPerWakeup; ++i) {
        sockaddr_ll from{};
        socklen_t length = sizeof from;
        const ssize_t n = ::recvfrom(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT,
                                     reinterpret_cast<sockaddr*>(&from), &length);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return errno == ENETDOWN;  // said once by an interface that goes down
        if (!is_for_this_host(from)) continue;
        // On InfiniBand the kernel does not tell the sender's address. A question from :: does not
        // contain it either: its sender is unknown.
        MacAddress mac = wire::kBroadcastMac;
        if (from.sll_halen == 6) std::copy_n(from.sll_addr, mac.bytes.size(), mac.bytes.begin());
        on_packet_(from.sll_ifindex, mac, std::span(bytes).first(static_cast<std::size_t>(n)));
    }
    return true;
}

bool PacketSocket::drain() {
    std::size_t batches = 0;
    while (batches < kPacketBatches && read_some())
        ++batches;
    tpacket_stats seen{};  // since they were asked for last
    socklen_t length = sizeof seen;
    return ::getsockopt(socket_.get(), SOL_PACKET, PACKET_STATISTICS, &seen, &length) == 0 &&
           seen.tp_drops == 0 && batches < kPacketBatches;
}

}  // namespace hb
