#include "tools/hactl/change/node_edits.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"
#include "tests/unit/tools/control/scene.hpp"

namespace hb::hactl {
namespace {

using testing::Contains;
using testing::HasSubstr;

config::Settings settings_in(const std::string& ha_cf) {
    return config::parse_ha_cf(ha_cf).settings;
}

HostFacts host_at(const std::string& name, const char* address) {
    return {name,
            {{.name = "eth1",
              .addresses = {{IpAddress::parse(address).value_or(IpAddress{}), 24, ""}}}}};
}

std::string with_c(const std::string& ha_cf) {
    return ha_cf_with(ha_cf, settings_in(ha_cf), host_at("a", "10.0.1.1"),
                      host_at("c", "10.0.1.3"));
}

std::string without(const std::string& ha_cf, const std::string& node) {
    return ha_cf_without(ha_cf, settings_in(ha_cf), node);
}

TEST(NodeEdits, ANewNodeComesLastAndTheRestStays) {
    EXPECT_EQ(with_c("node a b # ours\nbcast eth1"), "node a b c # ours\nbcast eth1\n");
    EXPECT_EQ(with_c("\xef\xbb\xbfNode A\r\n\tnode B\r\n"), "\xef\xbb\xbfNode A\r\n\tnode B c\r\n");
    EXPECT_EQ(with_c("node a b\nwitness w\n"),
              "node a b c\n# Disabled, because a witness works only with two nodes: witness w\n");
}

TEST(NodeEdits, AUnicastLinkComesToNameEveryNode) {
    EXPECT_THAT(with_c("node a b\nucast eth1 10.0.1.2\n"),
                HasSubstr("10.0.1.2\nucast eth1 10.0.1.1  # a\nucast eth1 10.0.1.3  # c\n"));
    EXPECT_THAT(with_c("node a b\nucast eth1 a\nucast eth1 b\n"),
                HasSubstr("b\nucast eth1 10.0.1.3  # c\n"));
}

TEST(NodeEdits, ARemovedNodeTakesItsLinesAlong) {
    EXPECT_EQ(without("node a B c\nucast eth1 b\nquorum majority\n", "b"),
              "node a c\n# Removed with b: ucast eth1 b\n# Removed with b: quorum majority\n");
    EXPECT_EQ(without("node a\nnode ab\n", "a"), "# Removed with a: node a\nnode ab\n");
    EXPECT_EQ(haresources_without("B 10.0.0.5 \\\n  b\nbb 10.0.0.6\n", "b", "c"),
              "c 10.0.0.5 \\\n  b\nbb 10.0.0.6\n");
}

TEST(NodeEdits, OnlyALossOfSafetyNeedsAQuestion) {
    const auto effects = [](const char* before, const char* after) {
        return effects_of(settings_in(before), settings_in(after));
    };
    EXPECT_FALSE(effects("node a b\nwitness w\n", "node a b c\n").is_less_safe);
    EXPECT_THAT(effects("node a b\nwitness w\n", "node a b c\n").sentences,
                Contains(HasSubstr("witness w")));
    EXPECT_FALSE(effects("node a b c d\n", "node a b c\n").is_less_safe);
    EXPECT_TRUE(effects("node a b c\n", "node a b\n").is_less_safe);
    EXPECT_TRUE(effects("node a b\n", "node a\n").is_less_safe);
}

TEST(NodeEdits, AnUnknownNameIsShownBesideTheRealOnes) {
    EXPECT_EQ(no_such_node(control::two_nodes(), "node9"),
              "node9 is not a node of this cluster. The nodes of the cluster are: node1, node2");
}

TEST(NodeEdits, AUnicastLineFollowsTheNodeOfItsComment) {
    const std::string text = "ucast eth1 10.0.1.1  # a\nucast eth1 10.0.1.2  # b\n";
    EXPECT_EQ(without(text, "a"), "# Removed with a: " + text);
    EXPECT_EQ(ha_cf_readdressed(text, {}, host_at("a", "10.0.1.1"), host_at("b", "10.0.1.22")),
              "ucast eth1 10.0.1.1  # a\nucast eth1 10.0.1.22  # b\n");
}

TEST(NodeEdits, APairGetsItsWitnessBack) {
    const std::string three = with_c("node a b\nwitness w 99\n");
    EXPECT_EQ(ha_cf_with_witness(three), three);
    EXPECT_EQ(ha_cf_with_witness(without(three, "a")), "node b c\nwitness w 99\n");
    EXPECT_EQ(ha_cf_with_witness(with_c(without("node a b\nwitness w\n", "b"))),
              "node a c\nwitness w\n");
    EXPECT_THAT(ha_cf_with_witness(without(three + "witness v\n", "a")),
                testing::EndsWith(": witness w 99\nwitness v\n"));
}

TEST(NodeEdits, AHandWrittenLineIsMarkedOnlyIfItsOwnerIsCertain) {
    const std::string text = "ucast6 eth1 fd00::2\nucast6 eth1 fd00::3\n";
    const auto mark = [](const std::string& lines, const LinkOwners& owners) {
        return mark_links_of("c", lines, {"a", "b", "c"}, "a", owners);
    };
    EXPECT_EQ(mark(text, {}).text, text);
    EXPECT_EQ(mark(text, {}).unknown.size(), 2U);
    EXPECT_EQ(mark(text, {{"fd00::2", "a"}}).text, text);
    for (const LinkOwners& owners : {LinkOwners{{"fd00::2", "b"}}, LinkOwners{{"fd00::3", "c"}}}) {
        EXPECT_EQ(mark(text, owners).text, "ucast6 eth1 fd00::2\nucast6 eth1 fd00::3  # c\n");
        EXPECT_TRUE(mark(text, owners).unknown.empty());
    }
    EXPECT_EQ(mark("ucast eth1 C.example\n", {}).text, "ucast eth1 C.example  # c\n");
}

TEST(NodeEdits, ANewNameKeepsRankAndCopiesButNoFenceDevice) {
    EXPECT_EQ(ha_cf_renamed("node A b\nucast eth1 a.x  # a\nstonith_host b x nodes=a\n", "a", "cc"),
              "node cc b\nucast eth1 cc.x  # cc\nstonith_host b x nodes=a\n");
    const std::string line = "a Replicated::d::i::nodes=a,b,c::copies=2 x::nodes=a,b\n";
    EXPECT_EQ(haresources_renamed(line, "a", "e"),
              "e Replicated::d::i::nodes=e,b,c::copies=2 x::nodes=a,b\n");
    EXPECT_EQ(haresources_without(line, "a", "b"),
              "b Replicated::d::i::nodes=b,c::copies=2 x::nodes=a,b\n");
}

TEST(NodeEdits, AnInterruptedReplacementAddsNoLineTwice) {
    const auto step = [](const std::string& text, bool keeps_old) {
        return ha_cf_readdressed(text, settings_in(text), host_at("a", "10.0.1.1"),
                                 host_at("b", "10.0.1.22"), keeps_old);
    };
    const std::string both = step("node a b\nucast eth1 10.0.1.2  # b\n", true);
    EXPECT_EQ(settings_in(both).media.size(), 2U);
    EXPECT_EQ(step(both, true), both);
    EXPECT_THAT(settings_in(step(both, false)).media,
                testing::ElementsAre(testing::Field(&config::Medium::peer, "10.0.1.22")));
}

}  // namespace
}  // namespace hb::hactl
