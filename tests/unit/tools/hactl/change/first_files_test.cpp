#include "tools/hactl/change/first_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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
    EXPECT_THAT(first_files({}, here, there, FirstLinks::kBroadcast).value().ha_cf,
                HasSubstr("\nbcast br-mgmt virbr1\n"));
    EXPECT_THAT(first_files({}, here, here, FirstLinks::kGuessed).value().ha_cf,
                HasSubstr("\nbcast br-mgmt\n"));
}

TEST(FirstFiles, AVirtualMachineMayPauseForLonger) {
    EXPECT_THAT(first_files({}, kHere, kThere).value().ha_cf, HasSubstr("\ndeadtime 1s\n"));
    EXPECT_THAT(first_files({.is_virtual = true}, kHere, kThere).value().ha_cf_there,
                HasSubstr("\ndeadtime 5s\n"));
}

}  // namespace
}  // namespace hb::hactl
