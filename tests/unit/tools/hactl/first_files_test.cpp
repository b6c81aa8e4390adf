#include "tools/hactl/first_files.hpp"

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
    EXPECT_THAT(files->ha_cf, HasSubstr("\nnode one two\nbcast eth0 eth1\n"));
    EXPECT_THAT(files->ha_cf_there, HasSubstr("\nnode one two\nbcast enp1s0 enp2s0\n"));
    EXPECT_THAT(files->haresources, HasSubstr("\none nginx = 10.0.0.5/24 nginx.service\n"));
}

TEST(FirstFiles, AsWanted) {
    const auto files = first_files(
        {.address = "10.0.0.5/24", .label = "shop", .heartbeats = {"eth1"}}, kHere, kThere);
    ASSERT_TRUE(files) << files.error().text;
    EXPECT_THAT(files->ha_cf, HasSubstr("\nbcast eth1\n"));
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
                HasSubstr("\nbcast eth0\n"));
    EXPECT_EQ(first_files({.address = "10.0.0.5/24", .heartbeats = {"eth0", "eth1"}}, here, there)
                  .error()
                  .text,
              "'--heartbeat eth1' cannot be used, because two is not connected to the same network "
              "as eth1");
}

}  // namespace
}  // namespace hb::hactl
