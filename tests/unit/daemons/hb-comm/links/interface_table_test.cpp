#include "daemons/hb-comm/links/interface_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/if_addr.h>

#include <array>

namespace hb::comm {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const MacAddress kMac0 = *MacAddress::parse("02:00:00:00:00:01");
const MacAddress kMac1 = *MacAddress::parse("02:00:00:00:00:02");

IpAddress ip(const char* text) {
    return *IpAddress::parse(text);
}
KernelAddress address(const char* text, unsigned prefix, int link = 2) {
    return {.address = ip(text), .prefix = prefix, .link = link};
}
KernelRoute gateway(const char* text, std::uint32_t metric) {
    return {.destination = {.family = ip(text).family},
            .metric = metric,
            .link = 2,
            .gateway = ip(text)};
}

constexpr std::array kKinds = {KernelKind::kLinks, KernelKind::kAddresses, KernelKind::kRoutes};

class Interfaces : public testing::Test {
  protected:
    using Updates = std::vector<KernelUpdate>;

    Interfaces() {
        dump({LinkSeen{eth0}, LinkSeen{{.index = 3, .name = "eth1", .mac = kMac1, .up = true}},
              AddressSeen{address("10.0.0.1", 24)}, RouteSeen{gateway("10.0.0.254", 100)},
              RouteSeen{gateway("10.0.0.253", 50)}});
    }
    std::vector<std::string> apply(const Updates& updates) {
        for (const KernelUpdate& each : updates)
            table.apply(each);
        return table.refresh();
    }
    std::vector<std::string> dump(const Updates& updates) {
        for (const KernelKind kind : kKinds)
            table.apply(DumpBegan{kind});
        EXPECT_THAT(apply(updates), IsEmpty()) << "meanwhile all stays";
        for (const KernelKind kind : kKinds)
            table.apply(DumpEnded{kind});
        return table.refresh();
    }
    KernelLink eth0{.index = 2, .name = "eth0", .mac = kMac0, .up = true, .carrier = true};
    InterfaceTable table;
};

TEST_F(Interfaces, State) {
    apply({AddressSeen{address("10.0.0.0", 32)}});  // the first one counts
    const InterfaceState s = table.state("eth0");
    EXPECT_EQ(s.index, 2);
    EXPECT_TRUE(s.up);
    EXPECT_TRUE(s.carrier);
    EXPECT_EQ(s.mac, kMac0);
    EXPECT_EQ(s.address, ip("10.0.0.1"));
    EXPECT_EQ(s.broadcast, ip("10.0.0.255"));
    EXPECT_EQ(s.gateway, ip("10.0.0.253"));
    EXPECT_FALSE(table.state("eth1").carrier);
    EXPECT_FALSE(table.state("eth1").address);
    EXPECT_EQ(table.state("eth9"), InterfaceState{});
    EXPECT_EQ(table.name_of(3), "eth1");
    EXPECT_EQ(table.name_of(9), std::nullopt);
    EXPECT_TRUE(table.is_own_mac(kMac1));
    EXPECT_FALSE(table.is_own_mac(*MacAddress::parse("02:00:00:00:00:03")));
}

TEST_F(Interfaces, OfIpv6TheLinkLocalAddressAndTheGateway) {
    EXPECT_FALSE(table.state("eth0").link_local);
    EXPECT_FALSE(table.state("eth0").gateway_v6);
    KernelAddress tentative = address("fe80::1", 64);
    tentative.flags = IFA_F_TENTATIVE;
    apply({RouteSeen{gateway("fe80::fe", 10)}, RouteSeen{gateway("fe80::fd", 1024)},
           AddressSeen{tentative}, AddressSeen{address("fe80::2", 64, 3)}});
    EXPECT_FALSE(table.state("eth0").link_local) << "not ours yet";
    apply({AddressSeen{address("fe80::1", 64)}});
    EXPECT_EQ(table.state("eth0").link_local, ip("fe80::1"));
    EXPECT_EQ(table.state("eth0").gateway_v6, ip("fe80::fe"));
    EXPECT_EQ(table.state("eth0").gateway, ip("10.0.0.253"));
    EXPECT_EQ(table.state("eth0").address, ip("10.0.0.1"));
    EXPECT_FALSE(table.state("eth1").address);
    EXPECT_FALSE(table.state("eth1").broadcast);
    apply({AddressGone{address("fe80::1", 64)}});
    EXPECT_FALSE(table.state("eth0").link_local);
}

TEST_F(Interfaces, TheHostsOwnAddressCountsBeforeAnOlderOneOfAGroup) {
    table.set_group_addresses({ip("192.0.2.10")});
    apply({AddressSeen{address("192.0.2.10", 24)}, AddressGone{address("10.0.0.1", 24)}});
    EXPECT_EQ(table.state("eth0").address, ip("192.0.2.10"));
    EXPECT_THAT(apply({AddressSeen{address("10.0.0.1", 24)}}), ElementsAre("eth0"));
    EXPECT_EQ(table.state("eth0").address, ip("10.0.0.1"));
    EXPECT_EQ(table.state("eth0").broadcast, ip("10.0.0.255"));
}

TEST_F(Interfaces, BroadcastIsTheKernelsElseThePrefixes) {
    KernelAddress own = address("10.0.0.1", 24);
    own.broadcast = ip("10.0.0.127");
    apply({AddressSeen{own}});
    EXPECT_EQ(table.state("eth0").broadcast, ip("10.0.0.127"));
    EXPECT_EQ(broadcast_of(ip("10.0.0.1"), 24), ip("10.0.0.255"));
    EXPECT_EQ(broadcast_of(ip("10.0.0.1"), 30), ip("10.0.0.3"));
    EXPECT_EQ(broadcast_of(ip("10.0.0.1"), 8), ip("10.255.255.255"));
    EXPECT_EQ(broadcast_of(ip("10.0.0.1"), 31), std::nullopt);
    EXPECT_EQ(broadcast_of(ip("10.0.0.1"), 32), std::nullopt);
    EXPECT_EQ(broadcast_of(ip("fe80::1"), 16), std::nullopt);
}

TEST_F(Interfaces, ChangesAndDeletions) {
    apply({AddressSeen{address("10.9.0.1", 16)},
           AddressGone{address("10.0.0.1", 16)}});  // another prefix: another address
    EXPECT_EQ(table.state("eth0").address, ip("10.0.0.1"));
    EXPECT_THAT(apply({AddressGone{address("10.0.0.1", 24)}}), ElementsAre("eth0"));
    EXPECT_EQ(table.state("eth0").broadcast, ip("10.9.255.255"));
    apply({RouteGone{gateway("10.0.0.253", 50)}});
    EXPECT_EQ(table.state("eth0").gateway, ip("10.0.0.254"));
    apply({RouteSeen{gateway("10.0.0.252", 100), /*replaces=*/true}});
    EXPECT_EQ(table.state("eth0").gateway, ip("10.0.0.252"));
    EXPECT_THAT(apply({LinkGone{2}}), ElementsAre("eth0"));
    EXPECT_EQ(table.state("eth0"), InterfaceState{});
    KernelLink another = eth0;
    another.index = 7;
    apply({LinkSeen{another}});
    EXPECT_EQ(table.state("eth0").index, 7);
    EXPECT_FALSE(table.state("eth0").address);
}

TEST_F(Interfaces, RoutesGoWithAnInterfaceThatGoesDown) {
    eth0.up = false;
    apply({LinkSeen{eth0}});
    EXPECT_FALSE(table.state("eth0").gateway);
    EXPECT_FALSE(table.state("eth0").carrier);
    EXPECT_EQ(table.state("eth0").address, ip("10.0.0.1"));
}

TEST_F(Interfaces, AskAsAnAddressOfTheSubnet) {
    apply({AddressSeen{address("10.9.0.1", 16)}, AddressSeen{address("fe80::1", 64)}});
    EXPECT_EQ(table.neighbour_of(ip("10.9.3.4"), "eth0"), ip("10.9.0.1"));
    EXPECT_EQ(table.neighbour_of(ip("10.0.0.1"), "eth0"), std::nullopt);
    EXPECT_EQ(table.neighbour_of(ip("10.9.3.4"), "eth1"), std::nullopt);
    EXPECT_EQ(table.neighbour_of(ip("2001:db8::5"), "eth0"), ip("fe80::1"));
}

TEST_F(Interfaces, ADumpDropsWhatItDoesNotName) {
    eth0.name = "lan0";
    EXPECT_THAT(dump({LinkSeen{eth0}, AddressSeen{address("10.0.0.5", 24)}}),
                ElementsAre("lan0", "eth0", "eth1"));
    EXPECT_EQ(table.names(), (std::set<std::string>{"lan0"}));
    EXPECT_EQ(table.state("lan0").address, ip("10.0.0.5"));
    EXPECT_FALSE(table.state("lan0").gateway);
}

}  // namespace
}  // namespace hb::comm
