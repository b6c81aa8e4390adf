#include "daemons/reporters/hb-notify/group_roles.hpp"

#include <gtest/gtest.h>

#include "common/status/incident.hpp"

namespace hb::notify {
namespace {

class GroupRolesTest : public ::testing::Test {
  protected:
    GroupRolesTest() {
        status_.nodes.resize(2);
        status_.groups.resize(1);
        group().name = "g";
        group().label = "web";
    }
    GroupSummary& group() { return status_.groups.at(0); }
    NodeSummary& here() { return status_.nodes.at(0); }
    // What is told once the group is in this state here; empty: nothing.
    std::string told(GroupState state, bool anew = false) {
        group().by_node[status_.self] = state;
        return words(roles_.take(status_, anew));
    }
    static std::string words(const std::vector<Event>& events) {
        std::string all;
        for (const Event& event : events) {
            EXPECT_EQ(field_of(event, "HB_GROUP"), "g");
            EXPECT_EQ(field_of(event, "HB_LABEL"), "web");
            const std::string why = field_of(event, "HB_REASON");
            all += field_of(event, "HB_ROLE") + (why.empty() ? "" : ": ") + why;
        }
        return all;
    }

    ClusterStatus status_{.self = node_id(0)};
    GroupRoles roles_;
};

TEST_F(GroupRolesTest, AWordForEachChange) {
    EXPECT_EQ(told(GroupState::kUnknown), "");
    EXPECT_EQ(told(GroupState::kStopped), "standby");
    EXPECT_EQ(told(GroupState::kStopped), "");
    EXPECT_EQ(told(GroupState::kStarting), "");
    EXPECT_EQ(told(GroupState::kRunning), "owner");
    EXPECT_EQ(told(GroupState::kRunning, true), "owner") << "to one that knows nothing";
    EXPECT_EQ(told(GroupState::kStopping), "");
    EXPECT_EQ(told(GroupState::kStopped), "standby");
    EXPECT_EQ(told(GroupState::kFailed), "unfit: its stop failed here");
}

TEST_F(GroupRolesTest, ANodeIsUnfitForAReason) {
    const NodeId self = status_.self, other = node_id(1);
    using enum ConditionKind;
    group().conditions[other] = {{kIll, "over there"}, {kNoCarrier}, {kStartFailed, "over there"}};
    EXPECT_EQ(told(GroupState::kStopped), "standby");
    for (const ConditionKind kind : {kIll, kNoCarrier, kStartFailed}) {
        group().conditions[self] = {{kind, "so it is"}};
        EXPECT_EQ(told(GroupState::kStopped), "unfit: so it is");
        EXPECT_EQ(told(GroupState::kRunning), "owner") << "all the same";
        group().conditions.erase(self);
        EXPECT_EQ(told(GroupState::kStopped), "standby");
    }
    here().standby = true;
    EXPECT_EQ(told(GroupState::kStopped), "unfit: the node is on standby");
    here() = {};
    here().isolated = true;
    EXPECT_EQ(told(GroupState::kStopped), "") << "unfit, as before";
}

TEST_F(GroupRolesTest, ANodeThatTheVerdictRulesOutIsUnfit) {
    using enum ConditionKind;
    for (const ConditionKind kind : {kFailedTest, kNoUnit, kNoData, kNoFiles, kUnready, kNoPing}) {
        group().conditions[status_.self] = {{kind, "so it is"}};
        EXPECT_TRUE(told(GroupState::kStopped).starts_with("unfit: "));
        group().conditions[status_.self] = {{kGivesAway}, {kPortTaken}, {kOldFiles}, {kUnchecked}};
        EXPECT_EQ(told(GroupState::kStopped), "standby");
    }
}

TEST_F(GroupRolesTest, AtTheEndItIsStopped) {
    EXPECT_EQ(words(roles_.end()), "") << "nothing is known";
    EXPECT_EQ(told(GroupState::kRunning), "owner");
    EXPECT_EQ(words(roles_.end()), "stopped");
    EXPECT_EQ(told(GroupState::kRunning), "owner");
    here().leaving = true;
    EXPECT_EQ(told(GroupState::kStopping), "");
    EXPECT_EQ(told(GroupState::kStopped), "stopped");
    EXPECT_EQ(words(roles_.end()), "") << "said before";
}

TEST_F(GroupRolesTest, OneThatIsGoneIsNotForThisNode) {
    EXPECT_EQ(told(GroupState::kRunning), "owner");
    status_.groups.clear();
    EXPECT_EQ(words(roles_.take(status_, false)), "unfit: it is not in haresources any more");
    EXPECT_EQ(words(roles_.take(status_, false)), "");
}

TEST_F(GroupRolesTest, AGroupThatRunsOnInMaintenanceKeepsItsOwner) {
    EXPECT_EQ(told(GroupState::kRunning), "owner");
    group().maintenance = here().leaving = true;
    EXPECT_EQ(told(GroupState::kRunning), "");
    EXPECT_EQ(words(roles_.end()), "");
}

}  // namespace
}  // namespace hb::notify
