#include "daemons/helpers/hb-drain/trial.hpp"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

// These come after the C library's, which define some of the same types.
#include <linux/filter.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "common/wire/byte_order.hpp"
#include "common/wire/internet_checksum.hpp"

namespace hb::drain {
namespace {

constexpr std::size_t kIpv4Head = 20;
constexpr std::size_t kIpv6Head = 40;
constexpr std::size_t kTcpHead = 20;
constexpr std::uint32_t kBothPorts = (std::uint32_t{kProbePort} << 16U) | kProbePort;
constexpr std::size_t kSequenceAt = 4;
// A reset has the sequence number that the packet before it has acknowledged.
constexpr std::uint32_t kMarkOfAnswer = 0x6862'6472;

// These are reserved for documentation, so no switch has learned them for any port.
IpAddress stranger(bool v4) {
    return IpAddress::parse(v4 ? "192.0.2.1" : "2001:db8::1").value_or(IpAddress{});
}

// No host answers a reset, and no router passes on a packet whose TTL is 1. The probe for the IP
// stack is an acknowledgement, which leaves no trace in a server, and may have to reach a
// container.
std::vector<std::uint8_t> probe_packet(const IpAddress& from, const IpAddress& to,
                                       bool is_for_stack = false) {
    const bool v4 = from.is_v4();
    const std::size_t head = v4 ? kIpv4Head : kIpv6Head;
    const std::size_t width = v4 ? 4 : 16;
    std::vector<std::uint8_t> packet(head + kTcpHead);
    std::uint8_t* const addresses = &packet[head - (2 * width)];
    std::copy_n(to.bytes.begin(), width, std::copy_n(from.bytes.begin(), width, addresses));
    std::uint8_t* const tcp = &packet[head];
    wire::store_be16(tcp, kProbePort);
    wire::store_be16(&tcp[2], kProbePort);
    tcp[12] = kTcpHead / 4 << 4U;
    tcp[13] = is_for_stack ? TH_ACK : TH_RST;
    if (is_for_stack) wire::store_be32(&tcp[8], kMarkOfAnswer);
    // The rest of the pseudo header stands in for the sum while that is computed.
    wire::store_be16(&tcp[16], IPPROTO_TCP + kTcpHead);
    wire::store_be16(&tcp[16], wire::internet_checksum({addresses, (2 * width) + kTcpHead}));
    packet[0] = v4 ? 0x45 : 0x60;
    wire::store_be16(&packet[v4 ? 2 : 4], v4 ? kIpv4Head + kTcpHead : kTcpHead);
    packet[v4 ? 8 : 7] = is_for_stack ? 4 : 1;
    packet[v4 ? 9 : 6] = IPPROTO_TCP;
    if (v4) wire::store_be16(&packet[10], wire::internet_checksum({packet.data(), kIpv4Head}));
    return packet;
}

// The socket sees all packets before any firewall does, so the kernel picks the probes out.
constexpr std::array<sock_filter, 13> kOnlyProbes = {{
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_PKTTYPE)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_OUTGOING, 5, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_HOST, 0, 9),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv4Head),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kBothPorts, 6, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv6Head),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kBothPorts, 4, 5),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv4Head + kSequenceAt),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kMarkOfAnswer, 2, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv6Head + kSequenceAt),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kMarkOfAnswer, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, kIpv6Head + kTcpHead),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

// The packet must have the size of an IPv6 probe.
bool is_answer_of(const IpAddress& address, const std::vector<std::uint8_t>& packet) {
    const std::size_t head = address.is_v4() ? kIpv4Head : kIpv6Head;
    const std::size_t width = address.is_v4() ? 4 : 16;
    return wire::load_be32(&packet[head + kSequenceAt]) == kMarkOfAnswer &&
           std::equal(address.bytes.data(), address.bytes.data() + width,
                      &packet[head - (2 * width)]);
}

}  // namespace

Result<Trial> Trial::open(const Plan& plan) {
    Trial made;
    made.interface_ = plan.interface.index;
    made.peer_ = plan.peer;
    for (const IpAddress& address : plan.addresses) {
        made.probes_.insert(probe_packet(stranger(address.is_v4()), address));
        made.probes_.insert(probe_packet(address, stranger(address.is_v4())));
    }
    made.missing_ = made.probes_;
    made.socket_.reset(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    auto filter = kOnlyProbes;
    const sock_fprog program{.len = filter.size(), .filter = filter.data()};
    const sockaddr_ll here{
        .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL), .sll_ifindex = made.interface_};
    if (!made.socket_ ||
        ::setsockopt(made.fd(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) != 0 ||
        ::bind(made.fd(), reinterpret_cast<const sockaddr*>(&here), sizeof here) != 0)
        return errno_failure("cannot open a packet socket");
    made.notices_.reset(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE));
    const sockaddr_nl of_addresses{.nl_family = AF_NETLINK,
                                   .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
    if (::bind(made.notices_.get(), reinterpret_cast<const sockaddr*>(&of_addresses),
               sizeof of_addresses) != 0)
        return errno_failure("cannot watch its addresses");
    for (const auto& [address, sample] : plan.samples)
        made.sampled_.insert(address);
    made.set_unproved(made.sampled_);
    return made;
}

// While no answer is awaited, the kernel need not copy each packet that leaves.
void Trial::set_unproved(std::set<IpAddress> addresses) {
    unproved_ = std::move(addresses);
    const int ignores = unproved_.empty() ? 1 : 0;
    ::setsockopt(fd(), SOL_PACKET, PACKET_IGNORE_OUTGOING, &ignores, sizeof ignores);
}

void Trial::drop_unproved() {
    for (const IpAddress& address : unproved_)
        sampled_.erase(address);
    set_unproved({});
}

void Trial::follow_removals() {
    struct {
        nlmsghdr header;
        ifaddrmsg address;
    } notice{};
    bool has_lost_one = false;
    while (::recv(notices_.get(), &notice, sizeof notice, 0) == sizeof notice)
        has_lost_one = has_lost_one || (notice.header.nlmsg_type == RTM_DELADDR &&
                                        std::cmp_equal(notice.address.ifa_index, interface_));
    if (has_lost_one || errno == ENOBUFS) set_unproved(sampled_);
}

// A probe that cannot be sent counts as lost.
void Trial::send() const {
    std::vector<Packet> due;
    for (const IpAddress& address : unproved_)
        due.push_back(probe_packet(stranger(address.is_v4()), address, /*is_for_stack=*/true));
    due.append_range(missing_);
    for (const Packet& probe : due) {
        const bool v4 = probe.size() == kIpv4Head + kTcpHead;
        sockaddr_ll to{.sll_family = AF_PACKET,
                       .sll_protocol = htons(v4 ? ETH_P_IP : ETH_P_IPV6),
                       .sll_ifindex = interface_,
                       .sll_halen = ETH_ALEN};
        std::ranges::copy(peer_.bytes, std::begin(to.sll_addr));
        ::sendto(fd(), probe.data(), probe.size(), 0, reinterpret_cast<const sockaddr*>(&to),
                 sizeof to);
    }
}

bool Trial::receive() {
    for (std::size_t left = 2 * probes_.size(); left > 0; left--) {
        Packet packet(kIpv6Head + kTcpHead);
        if (::recv(fd(), packet.data(), packet.size(), 0) < 0) break;
        const auto is_proved = [&](const IpAddress& one) { return is_answer_of(one, packet); };
        if (std::erase_if(unproved_, is_proved) > 0) set_unproved(unproved_);
        missing_.erase(packet);
        packet.resize(kIpv4Head + kTcpHead);  // Ethernet pads so short a packet
        missing_.erase(packet);
    }
    if (!missing_.empty()) return false;
    missing_ = probes_;
    return true;
}

}  // namespace hb::drain
