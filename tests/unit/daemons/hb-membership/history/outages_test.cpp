#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-membership/history/history_views.hpp"
#include "tests/unit/tools/control/scene.hpp"

namespace hb::membership {
namespace {

const NodeId kSelf = node_id(0), kB = node_id(1);
constexpr MonoTime kBegin{100s};

class OutagesTest : public testing::Test {
  protected:
    // What is told when the node says so; empty: nothing.
    std::string says(NodeId node, GroupState state, Duration at) {
        Report report;
        report.groups["10.0.0.5"].state = state;
        report.groups["10.0.0.5"].transition = transition_;
        const auto [logged, told] = history_.see(node, report, {kBegin + at});
        if (!logged.empty()) return logged[0].text;
        return told.empty() || told[0].id == "group-state" ? "" : told[0].text;
    }
    [[nodiscard]] std::string remarks() const {
        ClusterStatus status = control::two_nodes();
        history_.describe(status, {kBegin + 1h});
        return status.groups[0].remarks;
    }
    TransitionId transition_{.view = 1, .row = 1, .mark = 1};
    History history_ = hb::test::history_of({"10.0.0.5"}, "web");
};

TEST_F(OutagesTest, ATakeover) {
    EXPECT_EQ(says(kB, GroupState::kRunning, 0s), "") << "it runs elsewhere";
    EXPECT_EQ(says(kSelf, GroupState::kStopped, 0s), "");
    EXPECT_FALSE(history_.is_silent(kB));
    history_.see_silence(kB, kBegin + 1s, {});
    EXPECT_TRUE(history_.is_silent(kB));
    EXPECT_EQ(says(kSelf, GroupState::kStarting, 2s), "");
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 2030ms),
              "web runs on node1, 1.03 s after node2 was lost");
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 3s), "") << "once";
}

TEST_F(OutagesTest, AMove) {
    EXPECT_EQ(says(kSelf, GroupState::kStopped, 0s), "");
    EXPECT_EQ(says(kB, GroupState::kRunning, 0s), "");
    EXPECT_EQ(says(kB, GroupState::kStopping, 1s), "");
    EXPECT_EQ(says(kB, GroupState::kStopped, 1002ms), "");
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 1004ms),
              "web runs on node1, 4 ms after node2 released it");
}

TEST_F(OutagesTest, AMoveAsTheOldOwnerSeesIt) {
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 0s), "");
    EXPECT_EQ(says(kSelf, GroupState::kStopped, 1s), "");
    EXPECT_EQ(says(kB, GroupState::kRunning, 1004ms),
              "web runs on node2, 4 ms after node1 released it");
    EXPECT_EQ(says(kB, GroupState::kStopped, 2s), "");
    EXPECT_EQ(says(kB, GroupState::kRunning, 3s),
              "web runs on node2, 1.00 s after it stopped there");
}

TEST_F(OutagesTest, AFirstStartAndAFailedMove) {
    EXPECT_EQ(says(kSelf, GroupState::kStopped, 0s), "");
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 1s), "web runs on node1");
    EXPECT_EQ(says(kSelf, GroupState::kStopping, 2s), "");
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 2200ms),
              "web runs on node1, 200 ms after it stopped here");
}

// A process that is started again finds what runs.
TEST_F(OutagesTest, WhatIsFoundRunningIsNoNews) {
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 0s), "");
    EXPECT_EQ(says(kSelf, GroupState::kUnknown, 1s), "") << "hb-resource was started again";
    EXPECT_EQ(says(kSelf, GroupState::kRunning, 2s), "");
}

TEST_F(OutagesTest, AStandbyThatWasCutOffSeesNoOutage) {
    says(kSelf, GroupState::kStopped, 0s);
    says(kB, GroupState::kRunning, 0s);
    for (const Duration cut : {100s, 200s}) {
        history_.see_silence(kB, kBegin + cut, {});
        says(kB, GroupState::kUnknown, cut + 59s);
        EXPECT_EQ(says(kB, GroupState::kRunning, cut + 60s), "");
    }
    EXPECT_EQ(remarks(), "");
}

TEST_F(OutagesTest, AnOwnerThatWasCutOffCountsOnlyTheFailback) {
    for (const GroupState found : {GroupState::kRunning, GroupState::kStopping}) {
        says(kSelf, GroupState::kRunning, 0s);
        history_.see_silence(kB, kBegin, {});
        says(kSelf, GroupState::kStopped, 1s);
        EXPECT_EQ(says(kB, found, 60s), "");
        says(kB, GroupState::kStopping, 60s);
        EXPECT_EQ(says(kSelf, GroupState::kRunning, 60'004ms),
                  "web runs on node1, 4 ms after node2 released it");
    }
}

TEST_F(OutagesTest, APeerThatReturnsWithoutTheGroupDoesNotShortenTheOutage) {
    says(kSelf, GroupState::kStopped, 0s);
    says(kB, GroupState::kRunning, 0s);
    history_.see_silence(kB, kBegin, {});
    says(kB, GroupState::kStopped, 59s);
    EXPECT_EQ(says(kB, GroupState::kRunning, 60s),
              "web runs on node2, 60.00 s after node2 was lost");
}

TEST_F(OutagesTest, ASplitBrainIsNamedOnceAndItsEndIsNoOutage) {
    says(kSelf, GroupState::kStopped, 0s);
    says(kB, GroupState::kRunning, 0s);
    history_.see_silence(kB, kBegin, {});
    says(kSelf, GroupState::kRunning, 1s);
    EXPECT_EQ(says(kB, GroupState::kRunning, 60s),
              "split brain: web was running on both node1 and node2, because the nodes had lost "
              "contact. A witness or fencing prevents this");
    EXPECT_EQ(says(kB, GroupState::kRunning, 60s), "");
    EXPECT_EQ(says(kSelf, GroupState::kStopped, 61s), "");
    EXPECT_EQ(says(kB, GroupState::kRunning, 62s), "");
}

TEST_F(OutagesTest, APeerThatHasRebootedIsNoSplitBrain) {
    says(kSelf, GroupState::kStopped, 0s);
    says(kB, GroupState::kRunning, 0s);
    history_.see_silence(kB, kBegin, {});
    says(kSelf, GroupState::kRunning, 1s);
    transition_ = {};
    for (const GroupState found : {GroupState::kStopped, GroupState::kRunning}) {
        EXPECT_EQ(says(kB, GroupState::kUnknown, 60s), "");
        EXPECT_EQ(says(kB, found, 60s), "");
        history_.see_silence(kB, kBegin + 60s, {});
    }
}

TEST_F(OutagesTest, TheReasonNamesAFailoverUntilTheNextMove) {
    says(kSelf, GroupState::kStopped, 0s);
    says(kB, GroupState::kRunning, 0s);
    history_.see_silence(kB, kBegin, {});
    says(kSelf, GroupState::kRunning, 1s);
    says(kB, GroupState::kStopped, 60s);
    EXPECT_EQ(remarks(), "the group failed over when node2 became unreachable");
    says(kSelf, GroupState::kStopped, 70s);
    says(kB, GroupState::kRunning, 70s);
    EXPECT_EQ(remarks(), "");
}

}  // namespace
}  // namespace hb::membership
