#include "common/config/coverage.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

Uncovered of(const std::string& ha_cf, const std::string& resource) {
    Settings settings = parse_ha_cf("node a b\nbcast eth1\n" + ha_cf).settings;
    const Group group{.name = "g", .resources = {{.type = resource}}};
    return uncovered(settings, node_id(0), group);
}

TEST(Coverage, AWitnessCoversACutAndAWatchdogAFreeze) {
    EXPECT_EQ(of("", "batch"), Uncovered::kCut);
    EXPECT_EQ(of("witness w\n", "batch"), Uncovered::kFreeze);
    EXPECT_EQ(of("witness w\nwatchdog /dev/watchdog\n", "batch"), Uncovered::kNothing);
    EXPECT_EQ(of("", "IPaddr2"), Uncovered::kNothing) << "the network is asked";
    EXPECT_EQ(of("node c\n", "batch"), Uncovered::kNothing) << "three nodes can form a majority";
}

}  // namespace
}  // namespace hb::config
