#include "tools/hactl/change/first_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/services.hpp"
#include "common/config/web_servers.hpp"
#include "tools/hactl/change/pauses.hpp"
#include "tools/hactl/host/web_advice.hpp"

namespace hb::hactl {
namespace {

using testing::HasSubstr;

LocalInterface interface(const std::string& name, const std::string& address,
                         unsigned prefix = 24) {
    return {.name = name,
            .up = true,
            .can_arp = true,
            .addresses = {{*IpAddress::parse(address), prefix, name}}};
}

const HostFacts kHere{"one",
                      {interface("eth0", "10.0.0.1"), interface("eth1", "10.1.0.1"),
                       interface("docker0", "172.17.0.1", 16)}};
const HostFacts kThere{"two",
                       {interface("docker0", "172.17.0.1", 16), interface("enp2s0", "10.1.0.2"),
                        interface("enp1s0", "10.0.0.2")}};

TEST(FirstFiles, EachHostHasItsOwnInterfaces) {
    const auto files =
        first_files({.address = "10.0.0.5/24", .resources = {"nginx.service"}}, kHere, kThere);
    ASSERT_TRUE(files) << files.error().text;
    EXPECT_THAT(files->ha_cf,
                HasSubstr("\nnode one two\nucast eth0 10.0.0.1  # one\nucast eth0 10.0.0.2  # two\n"
                          "ucast eth1 10.1.0.1  # one\nucast eth1 10.1.0.2  # two\n\n"));
    EXPECT_THAT(files->ha_cf_there,
                HasSubstr("ucast enp1s0 10.0.0.2  # two\nucast enp2s0 10.1.0.1"));
    EXPECT_THAT(files->haresources, HasSubstr("\none nginx = 10.0.0.5/24 nginx.service\n"));
    for (const std::string& ha_cf : {files->ha_cf, files->ha_cf_there})
        EXPECT_THAT(ha_cf, HasSubstr("\nenv address_labels=off\n"));
}

TEST(FirstFiles, AsWanted) {
    const auto files = first_files(
        {.address = "10.0.0.5/24", .label = "shop", .heartbeats = {"eth1"}}, kHere, kThere);
    ASSERT_TRUE(files) << files.error().text;
    EXPECT_THAT(files->ha_cf, HasSubstr("one two\nucast eth1 "));
    EXPECT_THAT(files->haresources, HasSubstr("\none shop = 10.0.0.5/24\n"));
}

TEST(FirstFiles, HostsWithoutACommonNetwork) {
    const HostFacts far{"far", {interface("eth0", "192.0.2.1")}};
    EXPECT_EQ(first_files({.address = "10.0.0.5/24"}, kHere, far).error().text,
              "one and far have no network in common for heartbeats");
}

TEST(FirstFiles, NetmasksMayDifferAndLinkLocalAddressesMakeNoNetwork) {
    HostFacts here = kHere;
    here.interfaces[1].addresses.push_back({*IpAddress::parse("fe80::1"), 64, ""});
    HostFacts there{"two", {interface("eth0", "10.0.0.2", 25)}};
    there.interfaces[0].addresses.push_back({*IpAddress::parse("fe80::2"), 64, ""});
    EXPECT_THAT(first_files({.address = "10.0.0.5/24"}, here, there).value().ha_cf,
                HasSubstr("\nucast eth0 10.0.0.2  # two\n\n"));
    EXPECT_EQ(first_files({.address = "10.0.0.5/24", .heartbeats = {"eth0", "eth1"}}, here, there)
                  .error()
                  .text,
              "'--heartbeat eth1' cannot be used, because two is not connected to the same network "
              "as eth1");
}

TEST(FirstFiles, ABridgeIsJudgedByItsAddressesIfBothHostsAreKnown) {
    const HostFacts here{"one",
                         {interface("podman0", "10.88.0.1"), interface("br-mgmt", "10.0.0.1"),
                          interface("virbr1", "10.1.0.1")}};
    HostFacts there = kThere;
    there.interfaces.push_back(here.interfaces[0]);
    EXPECT_THAT(first_files({}, here, there, FirstLinks::kUnicast).value().ha_cf,
                testing::AllOf(HasSubstr("\nucast virbr1 "), testing::Not(HasSubstr("podman0"))));
    EXPECT_THAT(first_files({}, here, here, FirstLinks::kGuessed).value().ha_cf,
                HasSubstr("\nbcast br-mgmt\n"));
}

TEST(FirstFiles, AVirtualMachineMayPauseForLonger) {
    EXPECT_THAT(first_files({}, kHere, kThere).value().ha_cf, HasSubstr("\ndeadtime 1s\n"));
    EXPECT_THAT(first_files({.is_virtual = true}, kHere, kThere).value().ha_cf_there,
                HasSubstr("\ndeadtime 5s\n"));
}

config::Settings first_settings(const Wanted& wanted) {
    const FirstFiles files = first_files(wanted, kHere, kThere).value();
    config::Parsed parsed = config::parse_ha_cf(files.ha_cf);
    config::parse_haresources(files.haresources, parsed.settings, parsed.diagnostics);
    EXPECT_TRUE(parsed.ok()) << files.ha_cf << files.haresources;
    return parsed.settings;
}

TEST(FirstFiles, NoClusterFailsBackAndFiveHeartbeatsMakeADeadtime) {
    for (const bool is_virtual : {false, true}) {
        const config::Settings made =
            first_settings({.address = "10.0.0.5/24", .is_virtual = is_virtual});
        EXPECT_EQ(made.auto_failback, config::AutoFailback::kOff);
        EXPECT_EQ(made.deadtime, 5 * made.keepalive);
    }
}

TEST(FirstFiles, AWebServerComesBeforeItsAddressAndIsCheckedOnTheOwner) {
    Wanted wanted{.address = "10.0.0.5/24",
                  .resources = {"nginx.service", "app.service"},
                  .before_address = 1,
                  .ports = {{"nginx.service", {"127.0.0.1:80"}}}};
    const config::Settings made = first_settings(wanted);
    EXPECT_THAT(config::addresses_after_web_server(made.groups.at(0)),
                testing::ElementsAre("10.0.0.5"));
    EXPECT_EQ(made.groups[0].resources.back().word, "app.service");
    EXPECT_TRUE(made.health.at(0).on_owner);
}

TEST(FirstFiles, OnlyTheAddressMovesIfTheServiceRunsOnBothHosts) {
    Wanted wanted{.address = "10.0.0.5/24",
                  .is_virtual = true,
                  .on_both = {"nginx.service", "app.service"},
                  .ports = {{"nginx.service", {"[::1]:443"}}}};
    const config::Settings made = first_settings(wanted);
    EXPECT_EQ(made.groups.at(0).label, "nginx");
    EXPECT_EQ(made.groups[0].resources.size(), 1U);
    EXPECT_EQ(config::units_on_all_hosts(made), wanted.on_both);
    EXPECT_EQ(made.health.at(0).target, "nginx.service [::1]:443");
    EXPECT_THAT(first_files(wanted, kHere, kThere).value().ha_cf, HasSubstr("\ndrain 30s\n"));

    wanted.resources = {"other.service"};
    EXPECT_EQ(first_settings(wanted).deadtime, 5s);
}

TEST(FirstFiles, AVirtualWebPairToleratesAPauseOfTwoSeconds) {
    for (const auto& [witness, deadtime] : {std::pair("", 3s), std::pair("10.0.0.9", 4s)}) {
        Wanted wanted{.address = "10.0.0.5/24",
                      .witness = witness,
                      .is_virtual = true,
                      .on_both = {"nginx.service"}};
        const config::Settings made = first_settings(wanted);
        EXPECT_EQ(made.deadtime, deadtime);
        EXPECT_GT(tolerated_pause(made.deadtime, made.keepalive, made.witness.has_value()), 2s);
        wanted.is_virtual = false;
        EXPECT_EQ(first_settings(wanted).deadtime, 1s);
    }
    EXPECT_EQ(tolerated_pause(3s, 600ms, /*has_witness=*/true), 1650ms);
}

TEST(FirstFiles, DataDoesNotSuitTheDeadtimeOfAWebPair) {
    config::Settings made =
        first_settings({.address = "10.0.0.5/24", .on_both = {"nginx.service"}});
    EXPECT_FALSE(has_data_in_web_pair(made));
    made.groups.push_back(
        first_settings({.address = "10.0.0.6/24", .replicated = "postgresql::15/main"})
            .groups.at(0));
    EXPECT_TRUE(has_data_in_web_pair(made));
    made.deadtime = kVirtualDeadtime;
    EXPECT_FALSE(has_data_in_web_pair(made));
}

TEST(FirstFiles, OnlyAWebServerThatMovesGetsAdvice) {
    const auto notes = [](const Wanted& wanted) {
        config::Diagnostics found;
        advise_on_web_servers(first_settings(wanted), found);
        return found.sorted().size();
    };
    Wanted wanted{.address = "10.0.0.5/24", .resources = {"haproxy.service"}};
    EXPECT_EQ(notes(wanted), 1U);
    wanted.resources.emplace_back("app.service");
    EXPECT_EQ(notes(wanted), 0U);
    EXPECT_EQ(notes({.address = "10.0.0.5/24", .on_both = {"haproxy.service"}}), 0U);
}

}  // namespace
}  // namespace hb::hactl
