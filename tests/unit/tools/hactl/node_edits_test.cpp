#include "tools/hactl/node_edits.hpp"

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

}  // namespace
}  // namespace hb::hactl
