#include "tools/hactl/setup/link_verdict.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb::hactl {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

LinkVerdict verdict_of(const std::string& media, const HeardLinks& heard) {
    return judge_links(config::parse_ha_cf(media).settings, heard, "one", "two");
}

TEST(LinkVerdict, NamesTheHostThatDoesNotHear) {
    const LinkVerdict verdict =
        verdict_of("bcast eth0 eth1 eth2\n", {{true, false, false}, {false, true, false}});
    EXPECT_THAT(
        verdict.faults,
        ElementsAre(
            HasSubstr("two receives no packets from one on udp/694 (interface eth0 of one)"),
            HasSubstr("one receives no packets from two on udp/694 (interface eth1 of one)"),
            HasSubstr("one and two receive no packets from each other")));
    EXPECT_TRUE(verdict.is_hopeless);
}

TEST(LinkVerdict, HasHopeInALinkThatWorksOrWasNotTried) {
    const LinkVerdict one_works = verdict_of("bcast eth0 eth1\n", {{false, true}, {false, true}});
    EXPECT_THAT(one_works.working, ElementsAre("udp/694 on eth1"));
    EXPECT_FALSE(one_works.is_hopeless);
    EXPECT_FALSE(verdict_of("serial /dev/ttyS0\nbcast eth0\n", {{false}, {false}}).is_hopeless);
}

TEST(HeartbeatPorts, AreNamedOnceForEachLink) {
    const char* const media = "udpport 700\nucast eth0 a\nucast eth0 b\nserial /dev/ttyS0\n";
    EXPECT_EQ(heartbeat_ports(config::parse_ha_cf(media).settings), "udp/700 on eth0");
}

TEST(LinkVerdict, TakesTheUnicastLinesOfAnInterfaceForOneLink) {
    const std::string link = "ucast eth0 10.0.0.1\nucast eth0 10.0.0.2\n";
    EXPECT_TRUE(verdict_of(link, {{true}, {true}}).all_work);
    EXPECT_TRUE(verdict_of(link, {{true}, {false}}).is_hopeless);
    EXPECT_FALSE(verdict_of(link + "ucast eth0 three\n", {{}, {}}).is_hopeless);
}

}  // namespace
}  // namespace hb::hactl
