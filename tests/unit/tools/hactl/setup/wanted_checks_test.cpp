#include "tools/hactl/setup/wanted_checks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/checks/check_addresses.hpp"
#include "common/config/parser.hpp"

namespace hb::hactl {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

HostFacts host_one() {
    const auto own = [](const char* address, unsigned prefix) {
        return LocalAddress{IpAddress::parse(address).value(), prefix, ""};
    };
    return {"one",
            {{.name = "lo", .up = true, .addresses = {own("10.0.0.80", 32)}},
             {.name = "eth0",
              .up = true,
              .can_arp = true,
              .addresses = {own("10.0.0.1", 24), own("fd00::1", 64)}},
             {.name = "eth1", .can_arp = true}}};
}

std::vector<std::string> problems_of(const char* address) {
    std::vector<std::string> texts;
    for (const auto& problem :
         address_problems(config::parse_address_spec(address).value(), host_one()))
        texts.push_back(problem.text);
    return texts;
}

TEST(WantedAddress, Fits) {
    for (const char* address : {"10.0.0.5", "10.0.0.5/24", "10.0.0.5/32", "10.0.0.5/16/eth0",
                                "10.0.0.80/24", "192.0.2.1/24/eth0", "fd00::5/64"})
        EXPECT_THAT(problems_of(address), IsEmpty()) << address;
}

TEST(WantedAddress, IsRefusedWithTheReason) {
    for (const auto& [address, reason] :
         {std::pair("10.0.0.1/24", "10.0.0.1 is one's own address (on eth0)"),
          std::pair("fd00::1/64", "fd00::1 is one's own address"),
          std::pair("10.9.0.5/24",
                    "is not in any network of one (eth0 has 10.0.0.1/24, eth0 has fd00"),
          std::pair("10.0.0.5/24/eth7", "one has no interface named eth7"),
          std::pair("192.0.2.1/24/eth1", "eth1 on one is down"),
          std::pair("10.0.0.0", "the network address or the broadcast address"),
          std::pair("10.0.0.255", "the network address or the broadcast address"),
          std::pair("10.0.0.5/8", "Use 10.0.0.5/24")})
        EXPECT_THAT(problems_of(address), ElementsAre(HasSubstr(reason))) << address;
}

TEST(WantedHeartbeats, AreOnInterfacesThatCanCarryThem) {
    EXPECT_THAT(heartbeat_problems({.heartbeats = {"eth0", "eth1", "eht0"}}, host_one()),
                ElementsAre(HasSubstr("cannot use eth1 for heartbeats"),
                            HasSubstr("cannot use eht0 for heartbeats")));
}

TEST(WantedAgain, IsComparedWithWhatIsConfigured) {
    config::Settings settings = config::parse_ha_cf("node one two\nbcast eth0\n").settings;
    config::Diagnostics found;
    config::parse_haresources("one web = 10.0.0.5/24 nginx.service\n", settings, found);
    EXPECT_THAT(not_configured({}, settings), IsEmpty());
    EXPECT_THAT(not_configured({"10.0.0.5/24", {"nginx.service"}, "web", {"eth0"}}, settings),
                IsEmpty());
    EXPECT_THAT(
        not_configured({"10.0.0.6/24", {"db.service"}, "db", {"eth1"}}, settings),
        ElementsAre("--address 10.0.0.6/24", "db.service", "--name db", "--heartbeat eth1"));
}

}  // namespace
}  // namespace hb::hactl
