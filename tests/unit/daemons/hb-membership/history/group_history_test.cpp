// What is remembered of a group, and what is not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/limits.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"

namespace hb::membership {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId kA = node_id(0), kB = node_id(1);
constexpr std::int64_t kSecond = 1'000'000'000;

struct WhyOfAGroup : testing::Test {
    void says(NodeId node, GroupState state, const std::string& reason = {},
              const std::string& gate = {}, TransitionId id = {.view = 1, .row = 1, .mark = 1}) {
        now += kSecond;
        Report report;
        report.groups["web"] = {
            .state = state, .reason = reason, .gate_reason = gate, .transition = id};
        report.groups["web"].gate_rule = rule;
        reports[node] = report;
        history.see(node, report, {{}, now});
    }
    std::string rule;  // of the gate, in the next reports
    [[nodiscard]] std::vector<std::string> told() const {
        std::vector<std::string> lines;
        const auto story = history.why("web", {});
        for (const GroupMoment& m : story->moments) {
            static constexpr const char* kKinds[] = {"?", "is", "found", "waits", "silent", "back"};
            lines.push_back(std::string(kKinds[static_cast<int>(m.kind)]) + " " +
                            (m.node == kA ? "a " : "b ") + to_string(m.state) +
                            (m.reason.empty() ? "" : ": " + m.reason));
        }
        return lines;
    }
    std::int64_t now = 1000 * kSecond;
    std::map<NodeId, Report> reports;
    History history{kA, hb::test::pair_with({"web", "db"}), std::nullopt, false, {{}, now}};
};

TEST_F(WhyOfAGroup, AMoveIsSeenStepByStep) {
    says(kA, GroupState::kStopped);
    says(kB, GroupState::kStopped);
    says(kA, GroupState::kStarting, "its preferred node");
    says(kA, GroupState::kRunning, "its preferred node");
    says(kA, GroupState::kRunning, "its preferred node");
    says(kA, GroupState::kStopping, "standby was asked for", "", {.view = 1, .row = 2, .mark = 2});
    says(kA, GroupState::kStopped, "", "", {.view = 1, .row = 2, .mark = 2});
    says(kB, GroupState::kStarting, "a is on standby", "", {.view = 1, .row = 2, .mark = 2});
    EXPECT_THAT(told(),
                ElementsAre("is a starting: its preferred node", "is a running: its preferred node",
                            "is a stopping: standby was asked for", "is a stopped",
                            "is b starting: a is on standby"));
    const auto story = history.why("web", {});
    EXPECT_EQ(story->began_ns, 1000 * kSecond);
    EXPECT_EQ(story->moments.front().at_ns, 1003 * kSecond);
    EXPECT_EQ(story->moments.back().transition.row, 2u);
}

TEST_F(WhyOfAGroup, WhatRanBeforeIsFound) {
    says(kA, GroupState::kRunning);
    says(kB, GroupState::kStopped);
    says(kA, GroupState::kStopping);
    EXPECT_THAT(told(), ElementsAre("found a running", "is a stopping"));
}

TEST_F(WhyOfAGroup, AWaitIsSeenWithItsReasonAndTheProgressOfAFencingIsNone) {
    rule = "G5";
    says(kB, GroupState::kStopped, "", "fencing a (trial 1)");
    says(kB, GroupState::kStopped, "", "fencing a (trial 2)");
    EXPECT_THAT(told(), ElementsAre("waits b stopped: fencing a (trial 2)"));
    EXPECT_EQ(history.why("web", {})->moments[0].at_ns, 1001 * kSecond) << "since then";
    rule = "G8";
    says(kB, GroupState::kStopped, "", "address held");
    says(kB, GroupState::kStarting);
    EXPECT_THAT(told(), ElementsAre("waits b stopped: fencing a (trial 2)",
                                    "waits b stopped: address held", "is b starting"));
}

TEST_F(WhyOfAGroup, AWaitThatIsOverAtOnceLeavesNoTrace) {
    says(kB, GroupState::kStopped, "", "waiting for a to confirm that it will not start the group");
    now -= kSecond;
    says(kB, GroupState::kStarting);
    EXPECT_THAT(told(), ElementsAre("is b starting"));
}

TEST_F(WhyOfAGroup, AWaitWithManyReasonsDrivesNothingElseOut) {
    says(kA, GroupState::kRunning);
    for (int i = 0; i < 100; ++i)
        says(kB, GroupState::kStopped, "", "reason " + std::to_string(i));
    EXPECT_THAT(told(), SizeIs(7));
    EXPECT_EQ(told().front(), "found a running");
    EXPECT_EQ(told().back(), "waits b stopped: reason 99");
}

TEST_F(WhyOfAGroup, IsBounded) {
    for (std::size_t i = 0; i < limits::kMoments; ++i) {
        says(kA, GroupState::kStarting);
        says(kA, GroupState::kStopped);
    }
    EXPECT_THAT(told(), SizeIs(limits::kMoments));
    EXPECT_EQ(told().back(), "is a stopped");
}

TEST_F(WhyOfAGroup, SilenceOfWhoHadItCounts) {
    says(kA, GroupState::kRunning);
    says(kB, GroupState::kStopped);
    history.see_silence(kB, {}, {{}, now += kSecond});
    history.see_silence(kA, {}, {{}, now += kSecond});
    history.see_silence(kA, {}, {{}, now += kSecond});
    says(kA, GroupState::kRunning);
    EXPECT_THAT(told(), ElementsAre("found a running", "silent a running", "back a running"));
}

TEST_F(WhyOfAGroup, ANodeThatHasRebootedIsBackWithItsNewReport) {
    says(kA, GroupState::kRunning);
    history.see_silence(kA, {}, {{}, now += kSecond});
    says(kA, GroupState::kStopped);
    EXPECT_THAT(told(), ElementsAre("found a running", "silent a running", "back a stopped",
                                    "is a stopped"));
}

TEST_F(WhyOfAGroup, ARespawnOfHbResource) {
    says(kA, GroupState::kRunning);
    history.see_resource_gone({{}, now += kSecond});
    says(kA, GroupState::kUnknown);
    says(kA, GroupState::kRunning);
    EXPECT_THAT(told(),
                ElementsAre("found a running", "is a unknown: hb-resource is being restarted",
                            "is a running"));
}

TEST_F(WhyOfAGroup, NobodyKnowsYetIsNoNews) {
    says(kA, GroupState::kUnknown);
    says(kA, GroupState::kStopped);
    EXPECT_THAT(told(), IsEmpty());
    says(kB, GroupState::kUnknown);
    says(kB, GroupState::kRunning);
    EXPECT_THAT(told(), ElementsAre("found b running"));
}

TEST_F(WhyOfAGroup, GroupsComeAndGo) {
    says(kA, GroupState::kRunning);
    history.see_reload(hb::test::pair_with({"web", "mail"}), {});
    EXPECT_THAT(told(), ElementsAre("found a running"));
    EXPECT_TRUE(history.why("mail", {}));
    EXPECT_FALSE(history.why("db", {}));
    history.see_reload(hb::test::pair_with({"mail"}), {});
    EXPECT_FALSE(history.why("web", {}));
}

TEST_F(WhyOfAGroup, TellsWhatNodesSayNow) {
    says(kA, GroupState::kStopped, "left");
    says(kB, GroupState::kStopped, "", "fencing a");
    StatusView view;
    view.self = kB;
    view.nodes = {{.node = kA, .name = "a", .status = NodeStatus::kDead, .report = reports[kA]},
                  {.node = kB, .name = "b", .status = NodeStatus::kActive, .report = reports[kB]}};
    const auto story = history.why("web", view);
    ASSERT_TRUE(story);
    ASSERT_THAT(story->words, SizeIs(2));
    EXPECT_FALSE(story->words[0].heard);
    EXPECT_EQ(story->words[0].reason, "left");
    EXPECT_TRUE(story->words[1].heard);
    EXPECT_EQ(story->words[1].gate_reason, "fencing a");
    EXPECT_FALSE(history.why("mail", view));
}

}  // namespace
}  // namespace hb::membership
