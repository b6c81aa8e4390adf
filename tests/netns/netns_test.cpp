#include "tests/netns/netns_test.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "common/runtime/system_clock.hpp"
#include "common/wire/arp_packet.hpp"
#include "common/wire/ndp_packet.hpp"

namespace hb::netns {

static sockaddr_ll at_peer0(std::uint16_t protocol) {
    sockaddr_ll at{};
    at.sll_family = AF_PACKET;
    at.sll_protocol = htons(protocol);
    at.sll_ifindex = static_cast<int>(if_nametoindex("peer0"));
    return at;
}

ShellResult shell(const std::string& command) {
    ShellResult result;
    // NOLINTNEXTLINE(bugprone-command-processor)
    FILE* pipe = popen(("(" + command + "\n) 2>&1").c_str(), "r");
    std::array<char, 4096> buffer{};
    while (const std::size_t n = fread(buffer.data(), 1, buffer.size(), pipe))
        result.output.append(buffer.data(), n);
    const int status = pclose(pipe);
    result.code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return result;
}

std::string must(const std::string& command) {
    auto [code, text] = shell(command);
    EXPECT_EQ(code, 0) << command << ": " << text;
    while (text.ends_with('\n'))
        text.pop_back();
    return text;
}

void new_network(const std::string& more) {
    ASSERT_EQ(unshare(CLONE_NEWNET), 0);
    must(
        "set -e; ip link set lo up; ip link add eth0 type veth peer name peer0; "
        "ip link set eth0 up; ip link set peer0 up; " +
        more);
}

void until(runtime::EventLoop& loop, const std::function<bool()>& holds, const std::string& log) {
    const MonoTime limit = runtime::now() + 60s;
    while (!holds()) {
        ASSERT_LT(runtime::now(), limit) << "this never came true\n" << log;
        loop.poll();
    }
}

Announcements::Announcements()
    : socket_(socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_ALL))) {
    const sockaddr_ll at = at_peer0(ETH_P_ALL);
    const void* const address = &at;
    EXPECT_EQ(bind(socket_.get(), static_cast<const sockaddr*>(address), sizeof at), 0);
    const int size = 8 * 1024 * 1024;
    setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size);
}

void Announcements::read() {
    std::array<std::uint8_t, wire::kMostNdpBytes> buffer{};
    sockaddr_ll from{};
    socklen_t length = sizeof from;
    void* const address = &from;
    for (;;) {
        const ssize_t n = recvfrom(socket_.get(), buffer.data(), buffer.size(), 0,
                                   static_cast<sockaddr*>(address), &length);
        if (n <= 0) return;
        if (from.sll_pkttype == PACKET_OUTGOING) continue;
        const auto bytes = std::span(buffer).first(static_cast<std::size_t>(n));
        if (from.sll_protocol == htons(ETH_P_ARP)) {
            const auto packet = wire::decode_arp(bytes);
            ASSERT_TRUE(packet);
            EXPECT_EQ(from.sll_pkttype, PACKET_BROADCAST);
            seen_[{packet->sender.to_string(), !packet->request}]++;
        }
        const auto packet = wire::decode_ndp(bytes);
        if (!packet || packet->kind != wire::NdpPacket::Kind::kAdvertisement) continue;
        EXPECT_EQ(from.sll_pkttype, PACKET_MULTICAST);
        EXPECT_TRUE(packet->overrides);
        EXPECT_EQ(packet->destination, wire::all_nodes_v6());
        EXPECT_EQ(packet->source, packet->target);
        EXPECT_TRUE(packet->link_address);
        seen_[{packet->target.to_string(), true}]++;
    }
}

int Announcements::seen(const std::string& address, bool reply) const {
    const auto found = seen_.find({address, reply});
    return found == seen_.end() ? 0 : found->second;
}

bool Announcements::hears(const std::string& address, Duration time) {
    const MonoTime limit = runtime::now() + time;
    while (seen(address, true) + seen(address, false) == 0) {
        if (runtime::now() >= limit) return false;
        pollfd ready{socket_.get(), POLLIN, 0};
        poll(&ready, 1, 50);
        read();
    }
    return true;
}

void Announcements::send(std::span<const std::uint8_t> packet) {
    sockaddr_ll to = at_peer0(ETH_P_IPV6);
    to.sll_halen = 6;
    std::ranges::copy(wire::multicast_mac(wire::all_nodes_v6()).bytes, to.sll_addr);
    const void* const address = &to;
    EXPECT_GT(sendto(socket_.get(), packet.data(), packet.size(), 0,
                     static_cast<const sockaddr*>(address), sizeof to),
              0);
}

}  // namespace hb::netns
