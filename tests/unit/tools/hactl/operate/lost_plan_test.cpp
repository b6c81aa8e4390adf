#include "tools/hactl/operate/lost_plan.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace hb::hactl {
namespace {

// a is dead. b has a good copy that was in sync, and has met a since it started.
class WithoutHost : public ::testing::Test {
  protected:
    static constexpr NodeId kGone = node_id(0);
    static constexpr NodeId kLeft = node_id(1);

    WithoutHost() {
        status_.self = kLeft;
        status_.nodes = {{.name = "a", .status = NodeStatus::kDead, .heard_ago = 5s},
                         {.name = "b", .status = NodeStatus::kActive, .in_view = true}};
        status_.groups = {{.name = "db", .state = GroupState::kStopped}};
        const DataReport good{.state = CopyState::kGood, .lineage = "one", .is_empty = false};
        status_.data = {
            {.name = "data",
             .group = "db",
             .record = {.id = {1, 1}, .set = {{kGone, 1}, {kLeft, 1}}, .lineage = "one"},
             .copies = {{kGone, {}}, {kLeft, good}}}};
    }
    [[nodiscard]] LostPlan plan() const { return plan_without(status_, NodeSet{kGone}); }
    [[nodiscard]] bool has(ipc::RequestKind kind) const {
        return std::ranges::count(plan().requests, kind, &ipc::AdminRequest::kind) > 0;
    }
    [[nodiscard]] bool forces() const { return has(ipc::RequestKind::kDataForce); }
    DataRecord& record() { return status_.data[0].record; }
    DataReport& copy() { return *status_.data[0].copies[1].report; }

    ClusterStatus status_;
};

TEST_F(WithoutHost, forces_no_copy_that_is_proved_to_be_current) {
    EXPECT_FALSE(forces());
    EXPECT_EQ(plan().waiting, std::vector<GroupName>{"db"});
    status_.nodes[0].heard_ago.reset();
    EXPECT_TRUE(forces());
    record().yielded.insert(kGone);
    EXPECT_FALSE(forces());
    record().yielded.insert(kLeft);
    EXPECT_TRUE(forces());
}

TEST_F(WithoutHost, takes_the_admins_word_for_no_vote) {
    status_.witness = WitnessSummary{.word = {1}};
    EXPECT_TRUE(plan().lacks_vote);
    EXPECT_TRUE(forces());
    status_.witness->hears_both = true;
    EXPECT_NE(plan().refusal, "");
    EXPECT_TRUE(plan().requests.empty());
}

TEST_F(WithoutHost, never_forces_an_empty_or_foreign_copy) {
    record().set.pop_back();
    ASSERT_TRUE(forces());
    copy().is_empty = true;
    EXPECT_FALSE(forces());
    copy() = {.lineage = "another", .is_empty = false};
    EXPECT_FALSE(forces());
    record() = {};
    copy().is_empty.reset();
    EXPECT_FALSE(forces());
    EXPECT_EQ(plan().without_data, std::vector<GroupName>{"db"});
    EXPECT_TRUE(plan().waiting.empty());
}

TEST_F(WithoutHost, leaves_alone_what_runs_in_maintenance) {
    status_.groups[0].maintenance = true;
    EXPECT_TRUE(has(ipc::RequestKind::kMaintenanceOff));
    status_.groups[0].state = GroupState::kRunning;
    EXPECT_FALSE(has(ipc::RequestKind::kMaintenanceOff));
}

TEST_F(WithoutHost, believes_the_witness_more_than_its_own_record) {
    record().set = {{kLeft, 1}};
    status_.witness = WitnessSummary{.word = {1}};
    EXPECT_FALSE(forces());
    status_.witness->vote = kGone;
    EXPECT_TRUE(forces());
    status_.witness = WitnessSummary{};
    EXPECT_TRUE(forces());
}

TEST_F(WithoutHost, forces_before_the_declaration_only_if_the_witness_holds_the_node_back) {
    status_.witness = WitnessSummary{.word = {1}};
    EXPECT_EQ(plan().requests.at(0).kind, ipc::RequestKind::kLost);
    status_.witness->vote = kGone;
    EXPECT_EQ(plan().requests.at(0).kind, ipc::RequestKind::kDataForce);
}

TEST_F(WithoutHost, doubts_a_restored_record_whose_volume_is_not_mounted) {
    record().set = {{kLeft, 1}};
    copy() = {.state = CopyState::kMissing};
    status_.witness = WitnessSummary{};
    EXPECT_EQ(plan().doubted, std::vector<GroupName>{"db"});
    record() = {};
    EXPECT_TRUE(plan().doubted.empty());
}

TEST_F(WithoutHost, settles_the_data_of_a_stopped_group_and_leaves_it_stopped) {
    record().yielded.insert(kLeft);
    status_.groups[0].is_stopped = true;
    EXPECT_TRUE(forces());
    EXPECT_TRUE(plan().waiting.empty());
}

}  // namespace
}  // namespace hb::hactl
