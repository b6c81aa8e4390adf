#include "daemons/hb-drain/trial.hpp"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

// These come after the C library's, which define some of the same types.
#include <linux/filter.h>
#include <linux/if_packet.h>

#include <algorithm>
#include <array>

#include "common/wire/byte_order.hpp"
#include "common/wire/internet_checksum.hpp"

namespace hb::drain {
namespace {

constexpr std::size_t kIpv4Head = 20;
constexpr std::size_t kIpv6Head = 40;
constexpr std::size_t kTcpHead = 20;
constexpr std::uint32_t kBothPorts = (std::uint32_t{kProbePort} << 16U) | kProbePort;

// These are reserved for documentation, so no switch has learned them for any port.
IpAddress stranger(bool v4) {
    return IpAddress::parse(v4 ? "192.0.2.1" : "2001:db8::1").value_or(IpAddress{});
}

// No host answers a reset, and no router passes on a packet whose TTL is 1.
std::vector<std::uint8_t> probe_packet(const IpAddress& from, const IpAddress& to) {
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
    tcp[13] = TH_RST;
    // The rest of the pseudo header stands in for the sum while that is computed.
    wire::store_be16(&tcp[16], IPPROTO_TCP + kTcpHead);
    wire::store_be16(&tcp[16], wire::internet_checksum({addresses, (2 * width) + kTcpHead}));
    packet[0] = v4 ? 0x45 : 0x60;
    wire::store_be16(&packet[v4 ? 2 : 4], v4 ? kIpv4Head + kTcpHead : kTcpHead);
    packet[v4 ? 8 : 7] = 1;
    packet[v4 ? 9 : 6] = IPPROTO_TCP;
    if (v4) wire::store_be16(&packet[10], wire::internet_checksum({packet.data(), kIpv4Head}));
    return packet;
}

// The socket sees all packets before any firewall does, so the kernel picks the probes out.
constexpr std::array<sock_filter, 8> kOnlyProbes = {{
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_PKTTYPE)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_HOST, 0, 5),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv4Head),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kBothPorts, 2, 0),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kIpv6Head),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kBothPorts, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, kIpv6Head + kTcpHead),
    BPF_STMT(BPF_RET | BPF_K, 0),
}};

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
    // This only saves a copy of each packet that leaves.
    const int on = 1;
    ::setsockopt(made.fd(), SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof on);
    return made;
}

// A probe that cannot be sent counts as lost.
void Trial::send() const {
    for (const Packet& probe : missing_) {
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
        missing_.erase(packet);
        packet.resize(kIpv4Head + kTcpHead);  // Ethernet pads so short a packet
        missing_.erase(packet);
    }
    if (!missing_.empty()) return false;
    missing_ = probes_;
    return true;
}

}  // namespace hb::drain
