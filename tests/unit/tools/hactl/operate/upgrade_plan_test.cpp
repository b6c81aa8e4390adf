#include "tools/hactl/operate/upgrade_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::hactl {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

ClusterStatus pair_of_releases(const Release& own, const Release& peer) {
    ClusterStatus status;
    for (const Release& release : {own, peer}) {
        NodeSummary& node = status.nodes.emplace_back();
        node.name = status.nodes.size() == 1 ? "own" : "peer";
        node.in_view = true;
        node.release = release;
    }
    return status;
}

TEST(PlanUpgrade, NamesTheNodesWithoutTheNewPackage) {
    const auto lacking = [](const Release& own, const Release& peer, const char* installed) {
        return plan_upgrade(pair_of_releases(own, peer), installed).without_package;
    };
    EXPECT_THAT(lacking({"0.9.0", true}, {"0.9.0", false}, "0.10.0"), ElementsAre("peer"));
    EXPECT_THAT(lacking({"0.10.0", false}, {"0.9.0", false}, "0.10.0"), ElementsAre("peer"));
    EXPECT_THAT(lacking({"0.9.0", false}, {"0.9.0", true}, "0.9.0"), ElementsAre("own"));
    EXPECT_THAT(lacking({"0.9.0", false}, {"0.10.0", false}, "0.9.0"), ElementsAre("own"));
    EXPECT_THAT(lacking({"0.9.0", true}, {"0.10.0", false}, "0.10.0"), IsEmpty());
    EXPECT_THAT(lacking({"0.9.0", false}, {"0.10.0", true}, "0.9.0"), IsEmpty()) << "a downgrade";
}

TEST(PlanUpgrade, NamesAWitnessOnlyIfItIsKnownToBeOlder) {
    const auto is_named = [](const char* node, std::uint32_t witness, bool heard = true) {
        ClusterStatus status = pair_of_releases({node, false}, {node, false});
        status.witness = WitnessSummary{.host = "far", .heard = heard, .release = witness};
        return plan_upgrade(status, node).has_old_witness;
    };
    EXPECT_TRUE(is_named("0.4.0", 0)) << "it is too old to tell";
    EXPECT_TRUE(is_named("0.10.0", 9'001));
    EXPECT_FALSE(is_named("0.10.0+rebuilt", 10'000));
    EXPECT_FALSE(is_named("0.4.0", 1'000'000));
    EXPECT_FALSE(is_named("0.4.0", 0, /*heard=*/false));
}

TEST(PlanUpgrade, NoChangeIsUsedThatWouldEndMaintenance) {
    const auto is_together = [](const char* peer, bool maintenance, bool by_admin) {
        ClusterStatus status = pair_of_releases({"0.3.0", true}, {peer, true});
        status.groups.resize(1);
        status.groups[0].maintenance = maintenance;
        status.groups[0].maintenance_by_admin = by_admin;
        return plan_upgrade(status, "0.4.0").why_one_by_one.empty();
    };
    EXPECT_TRUE(is_together("0.3.0", false, false));
    EXPECT_TRUE(is_together("0.3.0", true, true));
    EXPECT_FALSE(is_together("0.3.0", true, false));
}

}  // namespace
}  // namespace hb::hactl
