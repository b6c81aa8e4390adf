// IPsrcaddr, SendArp and the addresses of hb-agent with a real kernel.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "common/runtime/system_clock.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/groups_in_test.hpp"
#include "tests/netns/netns_test.hpp"

namespace hb::resource {
namespace {

using netns::must;
using netns::shell;
using netns::ShellResult;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

// `ip route` without the blanks at the ends of its lines.
std::string routes(const std::string& what = "") {
    return shell("ip " + what + " | sed 's/ *$//' | grep -v fe80").output;
}

class SourceAddress : public testing::Test {
  protected:
    SourceAddress() {
        std::filesystem::remove_all("/run/resource-agents");
        netns::new_network(
            "ip addr add 10.0.0.1/24 dev eth0; ip addr add 10.0.0.5/24 dev eth0;"
            "ip -6 addr add fd77::1/64 dev eth0 nodad; ip -6 addr add fd77::5/64 dev eth0 nodad;"
            "ip route add default via 10.0.0.254 dev eth0 metric 7 mtu 1400;"
            "ip -6 route add default via fd77::fe dev eth0");
    }
    // "IPsrcaddr start", with "ipaddress=10.0.0.5" and more.
    static ShellResult call(const std::string& words, const std::string& parameters,
                            const std::string& instance = "it") {
        std::string command = "env OCF_RESOURCE_INSTANCE=" + instance +
                              " OCF_RESKEY_CRM_meta_timeout=20000 "
                              "OCF_RESKEY_CRM_meta_interval=10000 ";
        for (std::size_t at = 0; at < parameters.size();) {
            const std::size_t end = std::min(parameters.find(' ', at), parameters.size());
            command += "OCF_RESKEY_" + parameters.substr(at, end - at) + " ";
            at = end + 1;
        }
        return shell(command + built_agent() + " " + words);
    }
    static ShellResult source(const std::string& action, const std::string& more = "") {
        return call("IPsrcaddr " + action, "ipaddress=10.0.0.5" + more);
    }

    const std::string kBefore =
        "default via 10.0.0.254 dev eth0 metric 7 mtu 1400\n"
        "10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.1\n";
    const std::string kSet =
        "default via 10.0.0.254 dev eth0 src 10.0.0.5 metric 7 mtu 1400\n"
        "10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.5\n";
};

TEST_F(SourceAddress, IsSetAndWhatWasThereIsPutBack) {
    EXPECT_EQ(source("monitor").code, 7);
    ASSERT_EQ(source("start").code, 0);
    EXPECT_EQ(routes("route"), kSet);
    EXPECT_THAT(routes("route get 192.0.2.1"), HasSubstr("src 10.0.0.5"));
    EXPECT_EQ(source("monitor").code, 0);
    EXPECT_EQ(source("start").code, 0);
    EXPECT_EQ(routes("route"), kSet);
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_EQ(routes("route"), kBefore);
    EXPECT_EQ(source("monitor").code, 7);
    EXPECT_EQ(source("stop").code, 0);
    EXPECT_EQ(routes("route"), kBefore);
}

TEST_F(SourceAddress, IsSetForIpv6Too) {
    const std::string before = routes("-6 route");
    const std::string it = "ipaddress=fd77::5";
    ASSERT_EQ(call("IPsrcaddr start", it).code, 0);
    EXPECT_THAT(routes("-6 route"), HasSubstr("default via fd77::fe dev eth0 src fd77::5"));
    EXPECT_THAT(routes("-6 route"), HasSubstr("fd77::/64 dev eth0 proto kernel src fd77::5"));
    EXPECT_EQ(call("IPsrcaddr monitor", it).code, 0);
    ASSERT_EQ(call("IPsrcaddr stop", it).code, 0);
    EXPECT_EQ(routes("-6 route"), before);
}

TEST_F(SourceAddress, AnotherSourceIsPutBack) {
    must(
        "ip addr add 10.0.0.9/24 dev eth0; ip route change default via 10.0.0.254 dev "
        "eth0 metric 7 src 10.0.0.9");
    const std::string before = routes("route");
    ASSERT_EQ(source("start").code, 0);
    EXPECT_THAT(source("monitor").output, IsEmpty());
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_EQ(routes("route"), before);
    // It has gone meanwhile: the route gets none.
    ASSERT_EQ(source("start").code, 0);
    shell("ip addr del 10.0.0.9/24 dev eth0");
    const ShellResult stop = source("stop");
    EXPECT_EQ(stop.code, 0) << stop.output;
    EXPECT_THAT(stop.output, HasSubstr("cannot restore the source address 10.0.0.9"));
    EXPECT_THAT(routes("route"), HasSubstr("default via 10.0.0.254 dev eth0 metric 7\n"));
}

TEST_F(SourceAddress, RoutesThatWentWithTheAddressComeBack) {
    ASSERT_EQ(source("start").code, 0);
    must("ip addr del 10.0.0.5/24 dev eth0");
    ASSERT_THAT(routes("route"), IsEmpty()) << "the kernel took them along";
    const ShellResult now = source("monitor");
    EXPECT_EQ(now.code, 1);
    EXPECT_THAT(now.output, HasSubstr("10.0.0.5 is not an address of this host any more"));
    const ShellResult refused = source("start");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.output, HasSubstr("10.0.0.5 is not an address of this host"));
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_EQ(routes("route"), kBefore);
    EXPECT_EQ(source("monitor").code, 7);
}

// A link without its carrier takes routes; one that is down takes none.
TEST_F(SourceAddress, ARouteThatCannotBePutBackIsPutBackByTheNextStartAndStop) {
    ASSERT_EQ(source("start").code, 0);
    must("ip link set eth0 down");
    ASSERT_THAT(routes("route"), IsEmpty());
    const ShellResult stop = source("stop");
    EXPECT_EQ(stop.code, 0) << stop.output;
    EXPECT_THAT(stop.output, HasSubstr("cannot restore the source address"));
    EXPECT_EQ(source("monitor").code, 7);
    must("ip link set eth0 up");
    ASSERT_EQ(source("start").code, 0);
    EXPECT_EQ(routes("route"), kSet);
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_EQ(routes("route"), kBefore);
    EXPECT_EQ(source("monitor").code, 7);
}

TEST_F(SourceAddress, WhatOthersChangedMeanwhileStays) {
    ASSERT_EQ(source("start").code, 0);
    must("ip route del default; ip route add default via 10.0.0.253 dev eth0");
    const ShellResult now = source("monitor");
    EXPECT_EQ(now.code, 1);
    EXPECT_THAT(now.output,
                HasSubstr("the route 'default via 10.0.0.253 dev eth0' has no source address"));
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_THAT(routes("route"), HasSubstr("default via 10.0.0.253 dev eth0\n10.0.0.0/24"));
    EXPECT_EQ(source("monitor").code, 7);
}

TEST_F(SourceAddress, NeverLeavesARouteWithASourceThatGoes) {
    // What was remembered is lost.
    ASSERT_EQ(source("start").code, 0);
    std::filesystem::remove_all("/run/resource-agents");
    EXPECT_EQ(source("monitor").code, 0);
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_THAT(routes("route"), Not(HasSubstr("10.0.0.5")));
    must("ip addr del 10.0.0.5/24 dev eth0");
    EXPECT_THAT(routes("route"), HasSubstr("default via 10.0.0.254"));
}

TEST_F(SourceAddress, WithoutADefaultRouteThereItIsRefused) {
    shell(
        "ip route del default; ip link add eth1 type veth peer name peer1; ip link set eth1 up; ip "
        "link set peer1 up; "
        "ip addr add 10.1.0.1/24 dev eth1; ip route add default via 10.1.0.254");
    const ShellResult refused = source("start");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.output,
                HasSubstr("the address 10.0.0.5 is on eth0, but eth0 has no default route. The "
                          "existing route is 'default via 10.1.0.254 dev eth1'"));
    EXPECT_EQ(source("monitor").code, 7);
    EXPECT_EQ(source("stop").code, 0);
}

TEST_F(SourceAddress, TablesHaveTheirNamesWithoutEtcRtTables) {
    must("ip route add default via 10.0.0.254 dev eth0 table 77");
    for (const std::string table : {"main", "uplink"})
        must(
            "unshare --mount sh -ec 'mount -t tmpfs none /etc; mkdir -p /etc/iproute2/rt_tables.d;"
            "echo 77 uplink >/etc/iproute2/rt_tables.d/own.conf; OCF_RESOURCE_INSTANCE=$0 "
            "OCF_RESKEY_table=$0 OCF_RESKEY_ipaddress=10.0.0.5 " +
            built_agent() + " IPsrcaddr start' " + table);
    EXPECT_EQ(routes("route"), kSet);
    EXPECT_THAT(routes("route show table 77"), HasSubstr("src 10.0.0.5"));
}

TEST_F(SourceAddress, ADestinationATableAndSeveralHopsAreUnderstood) {
    must(
        "ip route add 192.0.2.0/24 metric 3 table 77 nexthop via 10.0.0.254 dev eth0 "
        "weight 2 nexthop via 10.0.0.253 dev eth0");
    const std::string before = routes("route show table 77");
    const std::string more = " destination=192.0.2.0/24 table=77 metric=3";
    const ShellResult done = source("start", more);
    ASSERT_EQ(done.code, 0) << done.output;
    EXPECT_THAT(routes("route show table 77"), HasSubstr("192.0.2.0/24 src 10.0.0.5 metric 3"));
    EXPECT_EQ(routes("route"), kBefore);
    EXPECT_EQ(source("monitor", more).code, 0);
    ASSERT_EQ(source("stop", more).code, 0);
    EXPECT_EQ(routes("route show table 77"), before);
    EXPECT_THAT(source("start", " table=no-such-table").output,
                HasSubstr("this host has no routing table named 'no-such-table'"));
}

TEST_F(SourceAddress, TwoDoNotTakeTheRouteFromEachOther) {
    ASSERT_EQ(source("start").code, 0);
    shell("ip addr add 10.0.0.6/24 dev eth0");
    const std::string other = "ipaddress=10.0.0.6";
    const ShellResult refused = call("IPsrcaddr start", other, "other");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.output,
                HasSubstr("another IPsrcaddr resource already manages the route 'default via "
                          "10.0.0.254 dev eth0 metric 7', which has the source address 10.0.0.5"));
    EXPECT_EQ(call("IPsrcaddr monitor", other, "other").code, 7);
    EXPECT_EQ(call("IPsrcaddr stop", other, "other").code, 0);
    EXPECT_EQ(routes("route"), kSet);
    ASSERT_EQ(source("stop").code, 0);
    EXPECT_EQ(call("IPsrcaddr start", other, "other").code, 0);
}

// ---- announcements

class Announced : public SourceAddress {
  protected:
    // No packet is on its way any more that says where the address is, and none comes.
    bool is_silent(const std::string& address) {
        cable_.read();
        cable_.forget();
        return !cable_.hears(address, 1500ms);
    }

    netns::Announcements cable_;
};

TEST_F(Announced, SendArpAnnouncesInTheBackgroundUntilItIsStopped) {
    const std::string it = "ip=10.0.0.77 nic=eth0:0";
    const ShellResult done = call("SendArp start", it);
    ASSERT_EQ(done.code, 0) << done.output;
    EXPECT_THAT(done.output, HasSubstr("10.0.0.77, although this host does not have that address"));
    EXPECT_TRUE(cable_.hears("10.0.0.77"));
    EXPECT_EQ(call("SendArp monitor", it).code, 0);
    ASSERT_EQ(call("SendArp stop", it).code, 0);
    // Whoever has the address now is not contradicted: the next would have come within 5 s.
    EXPECT_TRUE(is_silent("10.0.0.77"));
    EXPECT_EQ(call("SendArp monitor", it).code, 7);
}

TEST_F(Announced, SendArpInTheForegroundFailsWhereItCannotBeSent) {
    EXPECT_EQ(call("SendArp start", "ip=10.0.0.77 nic=eth0 background=no").code, 0);
    EXPECT_TRUE(cable_.hears("10.0.0.77"));
    must("ip link add down0 type veth peer name down1");
    for (const auto& [nic, why] : {std::pair{"lo", "the interface lo does not use ARP"},
                                   std::pair{"eth7", "the interface eth7 does not exist"},
                                   std::pair{"down0", "down0 is down"}}) {
        const ShellResult refused =
            call("SendArp start", fmt::format("ip=10.0.0.77 nic={}", nic), nic);
        EXPECT_EQ(refused.code, 1) << nic;
        EXPECT_THAT(refused.output, HasSubstr(why));
        EXPECT_EQ(call("SendArp monitor", "ip=10.0.0.77 nic=lo", nic).code, 7);
    }
}

TEST_F(Announced, AnAddressOfHbAgentIsThereAnnouncedAndGone) {
    const std::string it = "ip=10.0.0.78 nic=eth0 cidr_netmask=24 iflabel=web";
    const ShellResult done = call("IPaddr2 start", it);
    ASSERT_EQ(done.code, 0) << done.output;
    EXPECT_THAT(done.output, HasSubstr("Added 10.0.0.78/24 to eth0 as eth0:web"));
    EXPECT_TRUE(cable_.hears("10.0.0.78"));
    EXPECT_THAT(shell("ip addr show dev eth0").output, HasSubstr("secondary eth0:web"));
    ASSERT_EQ(call("IPaddr2 stop", it).code, 0);
    EXPECT_TRUE(is_silent("10.0.0.78"));
    // The first of a subnet goes; those that the kernel takes along come back.
    must(
        "sysctl -qw net.ipv4.conf.all.promote_secondaries=0 "
        "net.ipv4.conf.eth0.promote_secondaries=0");
    ASSERT_EQ(call("IPaddr stop", "ip=10.0.0.1 nic=eth0").code, 0);
    EXPECT_THAT(shell("ip addr show dev eth0").output, HasSubstr("10.0.0.5/24"));
    const ShellResult failed = call("IPaddr start", "ip=10.9.0.1 nic=eth7");
    EXPECT_EQ(failed.code, 1);
    EXPECT_THAT(failed.output, HasSubstr("ocf-exit-reason:the interface eth7 does not exist"));
}

// ---- with hb-resource

// An address and IPsrcaddr in one group, monitored once an hour: what is put back is put back
// because the kernel said so.
TEST_F(SourceAddress, ARouteThatGoesWithItsAddressIsPutBackAtOnce) {
    must("ip addr del 10.0.0.5/24 dev eth0");
    const GroupName name = "10.0.0.5/24/eth0";
    netns::GroupsInTest group;
    group.settings_.monitoring.interval = 1h;
    group.open(name,
               {{.type = "IPaddr", .args = {name}, .word = name},
                {.type = "IPsrcaddr", .args = {"10.0.0.5"}, .word = "IPsrcaddr::10.0.0.5"}},
               {.self = node_id(0),
                .config_dir = "/nowhere",
                .directories = {
                    .resource_d = "/nowhere", .init_d = "/nowhere", .hb_agent = built_agent()}});
    ASSERT_EQ(group.start().answer, GroupAnswer::kRunning) << group.log_;
    EXPECT_EQ(routes("route"), kSet);
    must("ip addr del 10.0.0.5/24 dev eth0");
    group.result();
    EXPECT_EQ(routes("route"), kSet) << group.log_;
    EXPECT_THAT(group.troubles_, HasSubstr("IPsrcaddr::10.0.0.5 failed"));
    // Only the default route loses it: that of the network still has it.
    group.done_.clear();
    must("ip route replace default via 10.0.0.254 dev eth0 metric 7 mtu 1400");
    group.until([&] { return routes("route") == kSet; });
    group.result();
    group.done_.clear();
    EXPECT_EQ(group.stop().answer, GroupAnswer::kStopped) << group.log_;
    EXPECT_EQ(routes("route"), kBefore);
}

}  // namespace
}  // namespace hb::resource
