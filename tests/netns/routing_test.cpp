// VirtualRoute and VirtualRule with a real kernel.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <tuple>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::agent {
namespace {

class Routing : public testing::Test {
  protected:
    Routing() {
        std::filesystem::remove_all("/run/resource-agents");
        netns::new_network(
            "ip addr add 10.0.0.1/24 dev eth0; ip addr add fd77::1/64 dev eth0 nodad;"
            "ip route add default via 10.0.0.254; ip route add default via fd77::fe");
    }
    // `entry`: "route=..." or "rule=...". Returns what the agent printed.
    static std::string expect(int code, const char* action, const std::string& entry,
                              bool is_optional = false) {
        const netns::ShellResult got = netns::shell(fmt::format(
            "env 'OCF_RESKEY_{}' OCF_RESKEY_optional={} {} {} {}", entry, is_optional,
            built_agent(), entry.starts_with("rule") ? "VirtualRule" : "VirtualRoute", action));
        EXPECT_EQ(got.code, code) << action << " " << entry << ": " << got.output;
        return got.output;
    }
    static std::string kernel() {
        return netns::must(
            "(ip route list table all; ip rule; ip -6 rule) | grep -v 'proto kernel' | "
            "sed 's/ linkdown//'");
    }
};

TEST_F(Routing, EachKindComesAndGoes) {
    const std::string before = kernel();
    for (const auto& [entry, shown] : std::initializer_list<std::pair<const char*, const char*>>{
             {"route=src,10.0.0.1,to,192.0.2.0/24,via,10.0.0.9,dev,eth0,metric,5,mtu,1400",
              "192.0.2.0/24 via 10.0.0.9 dev eth0 proto 94 src 10.0.0.1 metric 5 mtu 1400"},
             {"route=0.0.0.0/0,via,10.0.0.9,table,100", "default via 10.0.0.9 dev eth0 table 100"},
             {"route=default,via,10.0.0.254", "default via 10.0.0.254 dev eth0 proto 94"},
             {"route=blackhole,192.0.2.1,proto,static", "blackhole 192.0.2.1 proto static"},
             {"route=192.0.2.0/24,nexthop,via,10.0.0.8,nexthop,via,10.0.0.9", "nexthop via 10."},
             {"route=[2001:db8::/64,via,fd77::9]", "2001:db8::/64 via fd77::9"},
             {"route=inet6,default,dev,eth0,table,7", "default dev eth0 table 7"},
             {"rule=from,192.0.2.0/24,table,7,priority,9", "9:\tfrom 192.0.2.0/24 lookup 7"},
             {"rule=[from,all,to,2001:db8::/64,fwmark,1,lookup,7,pref,9]",
              "db8::/64 fwmark 0x1"}}) {
        expect(7, "monitor", entry);
        expect(0, "start", entry);
        expect(0, "start", entry);
        EXPECT_THAT(kernel(), testing::HasSubstr(shown));
        std::filesystem::remove_all("/run/resource-agents");  // the kernel alone tells
        expect(0, "monitor", entry);
        expect(0, "stop", entry);
        EXPECT_EQ(kernel(), before) << entry;
    }
}

// This ip(8) deletes what it has just added, the first time.
TEST_F(Routing, AnEntryThatIsDeletedDuringItsStartIsStillWatched) {
    const TestDirectory bin;
    bin.write("ip", R"(#!/bin/sh
PATH=${PATH#*:}
ip "$@" || exit
case $3 in add | prepend) ! rm "$0.armed" 2>/dev/null || ip -4 "$2" flush table 7 ;; esac
)",
              0755);
    for (const auto& [kind, agent, words] :
         {std::tuple{"route", "VirtualRoute", "default,via,10.0.0.9,table,7"},
          std::tuple{"rule", "VirtualRule", "from,192.0.2.0/24,table,7,priority,9"}}) {
        const std::string entry = fmt::format("{}={}", kind, words);
        bin.write("ip.armed", "");
        netns::must(fmt::format("PATH={}:$PATH OCF_RESKEY_{} {} {} start", bin.path().string(),
                                entry, built_agent(), agent));
        EXPECT_FALSE(std::filesystem::exists(bin.path() / "ip.armed"));
        EXPECT_THAT(netns::must(fmt::format("ip {} list table 7", kind)),
                    testing::Not(testing::IsEmpty()));
        netns::must(fmt::format("ip {} flush table 7", kind));
        expect(7, "monitor", entry);
    }
}

TEST_F(Routing, AnEqualRouteOfTheHostStays) {
    const std::string before = kernel();
    for (const char* action : {"start", "monitor", "stop"})
        expect(0, action, "route=[default,via,fd77::fe]");
    EXPECT_EQ(kernel(), before);
}

TEST_F(Routing, AnEqualRuleOfTheHostIsNotOurs) {
    netns::must(
        "ip rule add from 10.0.0.5 table 7 priority 9; ip -6 rule add from fd77::5 table 7 "
        "priority 9");
    const std::string before = kernel();
    for (const char* entry :
         {"rule=from,10.0.0.5,table,7,priority,9", "rule=[from,fd77::5,table,7,priority,9]",
          "rule=from,10.0.0.5,table,7,priority,9,protocol,static"}) {
        expect(7, "monitor", entry);
        expect(0, "start", entry);
        EXPECT_NE(kernel(), before) << entry;
        std::filesystem::remove_all("/run/resource-agents");  // the kernel alone tells
        expect(0, "monitor", entry);
        expect(0, "stop", entry);
        expect(7, "monitor", entry);
        expect(0, "stop", entry);
        EXPECT_EQ(kernel(), before) << entry;
    }
}

TEST_F(Routing, ARouteThatIsGoneDoesNotRunAndStops) {
    const std::string entry = "route=192.0.2.0/24,dev,eth0";
    expect(0, "start", entry);
    netns::must("ip link del eth0");
    expect(7, "monitor", entry);
    expect(0, "stop", entry);
}

TEST_F(Routing, ARefusedRouteFailsTheStartUnlessItIsOptional) {
    const std::string entry = "route=192.0.2.0/24,via,198.51.100.1";
    EXPECT_THAT(expect(1, "start", entry), testing::HasSubstr("invalid gateway"));
    expect(7, "monitor", entry);
    EXPECT_THAT(expect(0, "start", entry, true),
                testing::HasSubstr("could not be added, so the group runs without it: 'ip -4"));
    expect(0, "monitor", entry, true);
    expect(0, "stop", entry, true);
    expect(7, "monitor", entry, true);
}

TEST_F(Routing, AFullRunDirectoryIsNamed) {
    netns::must("mount -t tmpfs -o nr_inodes=1 full /run");
    EXPECT_THAT(expect(1, "start", "route=192.0.2.0/24,via,198.51.100.1", true),
                testing::HasSubstr("No space left on device"));
    netns::must("umount /run");
}

TEST_F(Routing, WrongWordsAreNamed) {
    for (const auto& [entry, why] : std::initializer_list<std::pair<const char*, const char*>>{
             {"route=via,10.0.0.9", "the route has no destination"},
             {"route=192.0.2.0/33,dev,eth0", "the route has no destination"},
             {"route=inet6", "the route has no destination"},
             {"route=default,via", "'via' has no value"},
             {"route=default,via,10.0.0",
              "'via' must be followed by an address or a network, not by '10.0.0'"},
             {"route=default,,dev,eth0", "list has an empty item"},
             {"rule=from,192.0.2.0/24,table,7", "the rule has no priority"}})
        EXPECT_THAT(expect(6, "validate-all", entry), testing::HasSubstr(why));
}

}  // namespace
}  // namespace hb::agent
