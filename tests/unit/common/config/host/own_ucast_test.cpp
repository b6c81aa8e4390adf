#include "common/config/host/own_ucast.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

// How many of these lines belong to a link on which node1 reaches only itself.
std::size_t futile(const std::string& lines, const std::string& nodes = "node1 node2") {
    const ThisHost host{.name = "node1",
                        .addresses = {{IpAddress::parse("10.0.0.1").value(), "eth0"},
                                      {IpAddress::parse("fd00::1").value(), "eth0"},
                                      {IpAddress::parse("fe80::1").value(), "eth0"}},
                        .hosts_file =
                            "10.0.0.1 one-hb # two-hb\n10.0.0.2 two-hb\n127.0.1.1 here\n"
                            "fd00::2 one-hb\n"};
    const Settings settings = parse_ha_cf("node " + nodes + "\n" + lines + "\n").settings;
    EXPECT_FALSE(settings.media.empty()) << lines;
    return lines_to_itself(settings, host).size();
}

TEST(OwnUcast, IsFoundByAddressAndByName) {
    for (const char* line :
         {"ucast eth0 10.0.0.1", "ucast6 eth0 fd00::1", "ucast6 eth0 fe80::1%eth0",
          "ucast eth0 one-hb", "ucast eth0 here", "ucast eth0 Node1", "ucast eth0 node1.example"})
        EXPECT_EQ(futile(line), 1U) << line;
}

TEST(OwnUcast, IsNoLineForAnotherHost) {
    for (const char* line : {"ucast eth0 10.0.0.2", "ucast6 eth1 fe80::1", "ucast eth0 two-hb",
                             "ucast6 eth0 one-hb", "ucast eth0 node2", "bcast eth0"})
        EXPECT_EQ(futile(line), 0U) << line;
    EXPECT_EQ(futile("ucast eth0 node1.far", "node1 node1.far"), 0U);
}

TEST(OwnUcast, IsRightBesideALineForThePeerOnTheSameLink) {
    EXPECT_EQ(futile("ucast eth0 10.0.0.1\nucast eth0 10.0.0.2"), 0U);
    EXPECT_EQ(futile("ucast eth0 10.0.0.1\nucast eth1 10.1.0.2"), 1U);
}

TEST(OwnUcast, IsMissedAfterTheHostHasGotAnotherAddress) {
    const auto warnings = [](const std::string& lines) {
        const LocalInterface eth0{.name = "eth0",
                                  .addresses = {{IpAddress::parse("10.0.0.7").value(), 24, "eth0"},
                                                {IpAddress::parse("fd00::7").value(), 64, "eth0"}}};
        const Settings settings = parse_ha_cf("node node1 node2\n" + lines + "\n").settings;
        return links_past_this_host(settings, {eth0}).size();
    };
    EXPECT_EQ(warnings("ucast eth0 10.0.0.1\nucast eth0 10.0.0.2"), 1U);
    EXPECT_EQ(warnings("ucast6 eth0 fd00::1\nucast6 eth0 fd00::2"), 1U);
    EXPECT_EQ(warnings("ucast eth0 10.0.0.7\nucast eth0 10.0.0.2"), 0U);
    EXPECT_EQ(warnings("ucast eth0 10.0.0.2"), 0U) << "each node has a file of its own";
    EXPECT_EQ(warnings("ucast eth0 one\nucast eth0 10.0.0.2"), 0U);
    EXPECT_EQ(warnings("ucast eth0 192.0.2.1\nucast eth0 192.0.2.2"), 0U) << "behind NAT";
    EXPECT_EQ(warnings("bcast eth0"), 0U);
}

TEST(OwnUcast, IsRightForASingleNode) {
    EXPECT_EQ(futile("ucast eth0 10.0.0.1", "node1"), 0U);
}

}  // namespace
}  // namespace hb::config
