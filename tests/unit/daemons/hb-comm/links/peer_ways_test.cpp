#include "daemons/hb-comm/links/peer_ways.hpp"

#include <gtest/gtest.h>

#include <string>

#include "common/config/parser.hpp"

namespace hb::comm {
namespace {

std::vector<LinkPlan> links_of_lines(const std::string& lines) {
    return plan_links(config::parse_ha_cf("node a b\n" + lines + "\n").settings.media);
}

// The peer is heard from 10.0.0.2 on the first link only.
bool cuts_the_peer_off(const std::string& before, const std::string& after, bool is_up = true) {
    PeerWays ways;
    ways.heard(node_id(1), link_id(0), IpAddress::parse("10.0.0.2"));
    ways.link_changed(node_id(1), link_id(0), is_up);
    return !ways.cut_off(links_of_lines(before), links_of_lines(after)).empty();
}

TEST(PeerWays, TheLastWorkingLinkCannotBeReplacedInOneStep) {
    for (const char* after :
         {"bcast eth0", "udpport 695\nbcast eth1", "mcast eth1 239.0.0.7 694 1 0",
          "ucast eth1 10.0.0.22", "ucast6 eth1 fd00::2"})
        EXPECT_TRUE(cuts_the_peer_off("bcast eth1", after)) << after;
    EXPECT_TRUE(cuts_the_peer_off("bcast eth1 eth0", "bcast eth0")) << "eth0 does not work";
    EXPECT_TRUE(cuts_the_peer_off("mcast eth1 239.0.0.7 694 1 0", "mcast eth1 239.0.0.8 694 1 0"));
    EXPECT_TRUE(cuts_the_peer_off("ucast eth1 10.0.0.2", "ucast eth1 10.0.0.22"));
}

TEST(PeerWays, ALinkThatGoesOnWorkingIsEnough) {
    for (const char* after :
         {"bcast eth1", "bcast eth0 eth1", "ucast eth1 10.0.0.2", "ucast eth1 b"})
        EXPECT_FALSE(cuts_the_peer_off("bcast eth1", after)) << after;
    EXPECT_FALSE(cuts_the_peer_off("ucast eth1 10.0.0.2", "bcast eth1"));
    EXPECT_FALSE(cuts_the_peer_off("ucast eth1 10.0.0.9", "ucast eth1 10.0.0.9"))
        << "its second address";
}

TEST(PeerWays, MediaThatReachNoPeerCanBeRepaired) {
    EXPECT_FALSE(cuts_the_peer_off("bcast eth1", "bcast eth0", false));
}

}  // namespace
}  // namespace hb::comm
