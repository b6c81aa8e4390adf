#include "tools/hactl/show/why.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>

#include "tests/unit/tools/control/scene.hpp"

namespace hb::hactl {
namespace {

using control::kA;
using control::kB;
using control::two_nodes;

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kBegan = 1'764'000'000 * kSecond;  // 2025-11-24 16:00:00 UTC
const TransitionId kFirst{.view = 3, .row = 1, .mark = 0xabc};
const TransitionId kMove{.view = 3, .row = 2, .mark = 0xdef012};

struct Why : testing::Test {
    Why() {
        ::setenv("TZ", "UTC", 1);
        ::tzset();
    }
    void at(int seconds, MomentKind kind, NodeId node, GroupState state, TransitionId id,
            const std::string& reason = {}) {
        story.moments.push_back({kBegan + seconds * kSecond, kind, node, state, id, reason});
    }
    [[nodiscard]] std::string shown(std::size_t group, int seconds) const {
        return show_why(status, status.groups[group], story, kBegan + seconds * kSecond);
    }
    ClusterStatus status = two_nodes();
    GroupStory story{kBegan, {}, {}};
};

TEST_F(Why, AHealedSplitBrainStaysVisible) {
    status.outages = OutageRecord{.splits = {{1000, "10.0.0.5", "node2"}}};
    EXPECT_TRUE(shown(0, 1).contains("Split brain"));
    EXPECT_FALSE(shown(1, 1).contains("Split brain"));
    EXPECT_TRUE(why_json(status, status.groups[0], story, kBegan).contains("split_brain"));
}

TEST_F(Why, AGroupThatMoved) {
    GroupSummary& group = status.groups[0];
    group.owner = kB;
    group.reason = "node1 is on standby (decided by node1)";
    group.transition = kMove;
    story.words = {
        {kA, true, GroupState::kStopped, kMove, "standby was asked for", "", ""},
        {kB, true, GroupState::kRunning, kMove, "node1 is on standby", "", "eth0 flaps"}};
    at(0, MomentKind::kFound, kA, GroupState::kRunning, kFirst);
    at(60, MomentKind::kState, kA, GroupState::kStopping, kMove, "standby was asked for");
    at(61, MomentKind::kState, kA, GroupState::kStopped, kMove, "standby was asked for");
    at(61, MomentKind::kState, kB, GroupState::kStarting, kMove, "node1 is on standby");
    at(62, MomentKind::kState, kB, GroupState::kRunning, kMove, "node1 is on standby");
    EXPECT_EQ(
        shown(0, 72),
        "10.0.0.5 runs on node2. This has been the case since 2025-11-24 16:01:02.000 (10 s ago).\n"
        "Why: node1 is on standby (decided by node1).\n"
        "The latest decision about this group that node1 knows of has the transition ID "
        "3.2-def012.\n"
        "\n"
        "What each node reports\n"
        "  node1  stopped: standby was asked for [3.2-def012]\n"
        "  node2  running: node1 is on standby; eth0 flaps [3.2-def012]\n"
        "\n"
        "What happened, as node1 saw it\n"
        "  2025-11-24 16:00:00.000  node1  first reported the group as running [3.1-000abc]\n"
        "  2025-11-24 16:01:00.000  node1  releases the group: standby was asked for [3.2-def012]\n"
        "  2025-11-24 16:01:01.000  node1  does not run the group [3.2-def012]\n"
        "  2025-11-24 16:01:01.000  node2  starts the group: node1 is on standby [3.2-def012]\n"
        "  2025-11-24 16:01:02.000  node2  runs the group [3.2-def012]\n"
        "\n"
        "The history on node1 goes back to 2025-11-24 16:00:00.000. To see the full log, run: "
        "journalctl HB_GROUP=10.0.0.5\n"
        "To see the log of the latest decision, run on any node: journalctl "
        "HB_TRANSITION=3.2-def012\n");
}

TEST_F(Why, AGroupThatIsNowhereAndWaits) {
    status.groups[1].transition = kMove;
    status.nodes[0].status = NodeStatus::kActive;
    story.words = {
        {kA, true, GroupState::kStopped, kMove, "", "", ""},
        {kB, true, GroupState::kStopped, kMove, "", "address held by 52:54:00:00:00:01", ""}};
    at(5, MomentKind::kState, kA, GroupState::kStopped, kFirst);
    at(7, MomentKind::kWaits, kB, GroupState::kStopped, kMove, "address held by 52:54:00:00:00:01");
    const std::string text = shown(1, 67);
    EXPECT_TRUE(
        text.starts_with("10.0.0.6 is not running on any reachable node, but is assigned to node2. "
                         "This has been the case since 2025-11-24 16:00:05.000 (62 s ago).\n"
                         "Why: node2 may not start the group: address held by 52:54:00:00:00:01.\n"
                         "The group has been waiting since 2025-11-24 16:00:07.000 (60 s ago).\n"))
        << text;
    EXPECT_NE(text.find("  node2  stopped. The node is not allowed to start the group: address "
                        "held by 52:54:00:00:00:01 [3.2-def012]\n"),
              std::string::npos)
        << text;
}

TEST_F(Why, ANodeThatIsSilentAndOneThatNeverSpoke) {
    GroupSummary& group = status.groups[0];
    group.owner.reset();
    group.state = GroupState::kUnknown;
    group.reason = "node2 is unreachable; its last report said that the group was running";
    status.nodes[1].status = NodeStatus::kDead;
    status.nodes[1].heard_ago = 12s;
    story.words = {{kB, false, GroupState::kRunning, {}, "its preferred node", "", ""}};
    at(30, MomentKind::kSilent, kB, GroupState::kRunning, kFirst);
    at(35, MomentKind::kBack, kB, GroupState::kRunning, kFirst);
    const std::string text = shown(0, 40);
    EXPECT_TRUE(
        text.starts_with("It is not known where 10.0.0.5 runs. This has been the case since "
                         "2025-11-24 16:00:30.000 (10 s ago).\n"))
        << text;
    EXPECT_NE(
        text.find("  node1  no report: the node does not know this group, or has not reported yet\n"
                  "  node2  unreachable for 12 s; it last reported the group as running: its "
                  "preferred node\n"),
        std::string::npos)
        << text;
    EXPECT_NE(
        text.find("node2  became unreachable after reporting the group as running [3.1-000abc]"),
        std::string::npos)
        << text;
    EXPECT_NE(text.find("node2  is reachable again and reports the group as running [3.1-000abc]"),
              std::string::npos)
        << text;
}

TEST_F(Why, WhoFellSilentHadItLast) {
    at(5, MomentKind::kState, kA, GroupState::kRunning, kFirst);
    at(20, MomentKind::kSilent, kA, GroupState::kRunning, kFirst);
    EXPECT_TRUE(shown(1, 30).starts_with(
        "10.0.0.6 is not running on any reachable node, but is assigned to node2. This has been "
        "the case since 2025-11-24 16:00:20.000 (10 s ago).\n"))
        << shown(1, 30);
}

TEST_F(Why, WhatWasSoBefore) {
    EXPECT_TRUE(shown(0, 10).starts_with(
        "10.0.0.5 runs on node1. This was already the case at 2025-11-24 16:00:00.000.\n"));
    at(1, MomentKind::kFound, kA, GroupState::kRunning, kFirst);
    EXPECT_TRUE(shown(0, 10).starts_with(
        "10.0.0.5 runs on node1. This was already the case at 2025-11-24 16:00:01.000.\n"));
}

TEST_F(Why, Json) {
    status.groups[0].transition = kFirst;
    story.words = {{kA, true, GroupState::kRunning, kFirst, "its preferred node", "", ""}};
    at(1, MomentKind::kState, kA, GroupState::kRunning, kFirst, "its preferred node");
    EXPECT_EQ(why_json(status, status.groups[0], story, kBegan + 2 * kSecond),
              R"json({
  "version": 1,
  "node": "node1",
  "time_ms": 1764000002000,
  "group": "10.0.0.5",
  "owner": "node1",
  "state": "running",
  "reason": "preferred node (decided by node1)",
  "transition": "3.1-000abc",
  "since_ms": 1764000001000,
  "nodes": [
    {
      "node": "node1",
      "heard": true,
      "state": "running",
      "reason": "its preferred node",
      "waits_for": "",
      "trouble": "",
      "transition": "3.1-000abc"
    }
  ],
  "looking_since_ms": 1764000000000,
  "history": [
    {
      "time_ms": 1764000001000,
      "kind": "state",
      "node": "node1",
      "state": "running",
      "reason": "its preferred node",
      "transition": "3.1-000abc"
    }
  ]
})json");
}

}  // namespace
}  // namespace hb::hactl
