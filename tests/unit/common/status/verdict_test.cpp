#include "common/status/verdict.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>

#include "tests/unit/daemons/hb-membership/history/history_views.hpp"
#include "tests/unit/tools/control/scene.hpp"

namespace hb {
namespace {

using control::kA;
using control::kB;
using testing::ElementsAre;
using testing::HasSubstr;

// The scene without its faults.
ClusterStatus healthy() {
    ClusterStatus status = control::two_nodes();
    status.nodes[1].links.pop_back();
    status.nodes[1].links[0].quality.lost_there = 0;
    status.pings.pop_back();
    status.groups[1].state = GroupState::kRunning;
    status.groups[1].by_node[kB] = GroupState::kRunning;
    return status;
}

std::vector<std::string> ids(const ClusterStatus& status) {
    std::vector<std::string> result;
    for (const Problem& problem : judge(status).problems)
        result.push_back(problem.id);
    return result;
}

TEST(Verdict, SaysThatAllIsWell) {
    const ClusterStatus status = healthy();
    EXPECT_THAT(ids(status), ElementsAre());
    EXPECT_EQ(headline(status, judge(status)), "All well: 2 nodes, 2 groups.");
}

TEST(Verdict, AUnitThatIsLeftOutIsAnOutageButNotOfItsWholeGroup) {
    ClusterStatus status = healthy();
    status.groups[0].conditions[kA].add({ConditionKind::kLacksUnit, "it runs without worker"});
    EXPECT_THAT(ids(status), ElementsAre("resource-restarting"));
    const Verdict verdict = judge(status);
    EXPECT_TRUE(verdict.is_critical() && verdict.problems.at(0).is_outage);
    EXPECT_EQ(verdict.groups.at(status.groups[0].name).serving, Serving::kYes);
}

TEST(Verdict, AFullServerIsAnOutageOnlyOnTheOwner) {
    for (const NodeId node : {kA, kB}) {
        ClusterStatus status = healthy();
        status.groups[0].conditions[node].add({ConditionKind::kFull, "it takes no connection"});
        EXPECT_THAT(ids(status), ElementsAre("service-full"));
        const Verdict verdict = judge(status);
        EXPECT_EQ(verdict.is_critical(), node == kA);
        EXPECT_EQ(verdict.groups.at(status.groups[0].name).is_down(), node == kA);
    }
}

TEST(Verdict, APeerThatHasNotSwitchedYetIsNotCalledDead) {
    ClusterStatus status = healthy();
    status.nodes[1].status = NodeStatus::kInit;
    status.nodes[1].links[0].refused = "another list of nodes";
    EXPECT_THAT(ids(status), testing::Contains("node-dead"));
    status.nodes[0].record.change_phase = ChangePhase::kSwitched;
    EXPECT_THAT(ids(status), testing::Not(testing::Contains("node-dead")));
}

// As hb-membership composes it, so long after the start.
class VerdictOverTime : public testing::Test {
  protected:
    VerdictOverTime() { at(0s); }
    std::string at(Duration time) {
        history_.look(status_, {MonoTime{} + time});
        const Problems problems = judge(status_).problems;
        return problems.empty() ? headline(status_, judge(status_)) : problems.front().text;
    }
    void first_group_is(GroupState state) {
        status_.groups[0].state = status_.groups[0].by_node[kA] = state;
    }

    ClusterStatus status_ = healthy();
    membership::History history_ = hb::test::history_of({});
};

TEST_F(VerdictOverTime, TheStepsOfAMoveAreInProgress) {
    first_group_is(GroupState::kStopping);
    EXPECT_EQ(at(1s), "In progress: 10.0.0.5 is stopping on node1.");
    first_group_is(GroupState::kStopped);
    EXPECT_EQ(at(20s), "In progress: 10.0.0.5 is about to start.");
    first_group_is(GroupState::kRunning);
    EXPECT_EQ(at(21s), "All well: 2 nodes, 2 groups.");
    EXPECT_EQ(history_.next_deadline(), kForever);
}

TEST_F(VerdictOverTime, AStopThatTakesLongIsAProblemWithTheLastLineOfItsScript) {
    first_group_is(GroupState::kStopping);
    status_.groups[0].conditions[kA].add({ConditionKind::kSlow, "db says: waiting for clients"});
    EXPECT_THAT(at(1s), HasSubstr("In progress"));
    EXPECT_EQ(history_.next_deadline(), MonoTime{} + 1s + kLongCall);
    EXPECT_EQ(
        at(1s + kLongCall),
        "10.0.0.5 has been stopping on node1 for more than 30s: db says: waiting for clients");
}

TEST_F(VerdictOverTime, FilesMayDifferForAMoment) {
    status_.nodes[1].config_differs.ha_cf = true;
    EXPECT_THAT(at(1s), HasSubstr("In progress"));
    EXPECT_EQ(at(1s + kStepTime),
              "node2 does not have the same configuration (ha.cf) as this node");
}

TEST_F(VerdictOverTime, AGroupThatIsDownAfterAFaultHasNoGrace) {
    first_group_is(GroupState::kStopped);
    status_.nodes[1].in_view = false;
    EXPECT_THAT(at(1s), HasSubstr("is down"));
}

TEST(Verdict, EachSilenceOfTheWitnessHasItsOwnSentence) {
    std::set<std::string> texts;
    using enum WitnessSilence;
    for (const WitnessSilence why : {kUnknown, kNoName, kNoRoute, kNotListening, kNoAnswer}) {
        ClusterStatus status = healthy();
        status.witness = WitnessSummary{.host = "third", .silence = why};
        texts.insert(judge(status).problems.at(0).text);
    }
    EXPECT_EQ(texts.size(), 5U);
}

// Each by itself, in a healthy cluster.
TEST(Verdict, NamesEachProblem) {
    struct Row {
        const char* id;
        std::function<void(ClusterStatus&)> happens;
        const char* text;
    };
    const Row rows[] = {
        {"starting",
         [](auto& s) {
             s.view.reset();
             s.groups[0].state = GroupState::kStopped;
             s.nodes[1].status = NodeStatus::kInit;
             s.nodes[1].heard_ago.reset();
         },
         "node1 is starting, and is waiting for node2"},
        {"no-quorum", [](auto& s) { s.quorum = {.present = 1, .needed = 2}; },
         "there is no quorum, because only 1 of 2 nodes are connected (2 are needed); no group can "
         "run here"},
        {"quorum-ignored", [](auto& s) { s.quorum = {.present = 1, .needed = 2, .ignored = true}; },
         "an admin has allowed"},
        {"group-down",
         [](auto& s) {
             s.groups[0].state = GroupState::kStopped;
             s.groups[0].reason = "the cause";
         },
         "10.0.0.5 is down: the cause"},
        {"group-failed", [](auto& s) { s.groups[0].state = GroupState::kFailed; },
         "10.0.0.5 has failed on node1"},
        {"group-unreachable", [](auto& s) { s.groups[0].unreachable = true; },
         "10.0.0.5 runs on node1, but clients cannot reach it"},
        {"group-twice", [](auto& s) { s.groups[0].by_node[kB] = GroupState::kRunning; },
         "10.0.0.5 runs on node1 and node2"},
        {"no-spare",
         [](auto& s) { s.groups[0].conditions[kB].add({ConditionKind::kUnknown, "its disk"}); },
         "its disk"},
        {"unit-missing",
         [](auto& s) {
             s.groups[0].conditions[kB].add({ConditionKind::kNoUnit, "web.service is masked"});
             s.groups[0].conditions[kB].add({ConditionKind::kStartFailed, "web.service is masked"});
         },
         "web.service"},
        {"no-takeover",
         [](auto& s) {
             s.groups[0].conditions[kB].add({ConditionKind::kStartFailed, "nginx failed"});
         },
         "node2 may fail to take over 10.0.0.5, which failed there earlier: nginx failed"},
        {"health-fails",
         [](auto& s) {
             s.groups[0].conditions[kB].add({ConditionKind::kIll, "tcp 127.0.0.1:80: refused"});
         },
         "10.0.0.5 cannot fail over to node2, because its health check fails on node2: tcp "
         "127.0.0.1:80: "
         "refused"},
        {"health-fails",
         [](auto& s) { s.groups[0].conditions[kA].add({ConditionKind::kIll, "refused"}); },
         "10.0.0.5 is down, because its health check fails on node1: refused"},
        {"health-fails",
         [](auto& s) {
             s.groups[0].conditions[kA].add({ConditionKind::kIll, "refused"});
             s.groups[0].course = {.destination = kA, .hold = 32s};
         },
         "because it must wait 32s after its previous move"},
        {"health-fails",
         [](auto& s) {
             s.groups[0].conditions[kA].add({ConditionKind::kIll, "refused"});
             s.groups[0].course = {.destination = kA, .stays_by_request = true};
         },
         "because an admin moved it there"},
        {"health-unknown",
         [](auto& s) { s.groups[0].conditions[kB].add({ConditionKind::kUnchecked}); },
         "waiting for a health check result on node2"},
        {"group-retrying",
         [](auto& s) {
             s.groups[0].state = GroupState::kStarting;
             s.groups[0].conditions[kA].add(
                 {ConditionKind::kFailedBefore, "start failed: out of date"});
         },
         "on node1: start failed: out of date"},
        {"no-takeover",
         [](auto& s) {
             s.groups[0].conditions[kB].add({ConditionKind::kFailedBefore, "start failed"});
         },
         "may fail to take over 10.0.0.5"},
        {"no-carrier",
         [](auto& s) { s.groups[0].conditions[kB].add({ConditionKind::kNoCarrier, "no carrier"}); },
         "node2 cannot take over 10.0.0.5, because node2 has no carrier"},
        {"not-ready", [](auto& s) { s.groups[0].by_node.erase(kB); },
         "has not reported that it is ready"},
        {"not-monitored",
         [](auto& s) {
             s.groups[0].conditions[kA].add({ConditionKind::kNotMonitored, "no status"});
         },
         "10.0.0.5 has a problem on node1: no status"},
        {"copy-runs",
         [](auto& s) { s.groups[0].conditions[kB].add({ConditionKind::kCopyStays, "it stays"}); },
         "on node2: it stays"},
        {"resource-restarting",
         [](auto& s) { s.groups[0].conditions[kA].add({ConditionKind::kRestarting, "db failed"}); },
         "db failed"},
        {"address-conflict",
         [](auto& s) {
             s.groups[0].conditions[kA].add({ConditionKind::kConflict, "it announces"});
         },
         "it announces"},
        {"health-stale",
         [](auto& s) { s.nodes[1].checks = {{.check = "web", .stale = "it hangs"}}; },
         "has no recent result on node2: it hangs"},
        {"leftover", [](auto& s) { s.nodes[1].leftover = "old: stop failed"; },
         "node2 may still be running resources that were removed"},
        {"node-apart", [](auto& s) { s.nodes[1].in_view = false; }, "node2 has not joined"},
        {"node-no-ping", [](auto& s) { s.nodes[1].no_ping_answers = true; },
         "node2 cannot reach any ping node"},
        {"node-standby",
         [](auto& s) {
             s.nodes[1].leaving = true;
             s.nodes[1].in_view = false;
         },
         "node2 is being stopped"},
        {"node-standby", [](auto& s) { s.nodes[1].leaving = true; }, "node2 is being stopped"},
        {"no-spare", [](auto& s) { s.quorum = {.present = 2, .needed = 2}; }, "loses quorum"},
        {"witness-aside",
         [](auto& s) {
             s.witness = WitnessSummary{.host = "third", .heard = true, .word = kFirstWitnessWord};
         },
         "cannot vote yet"},
        {"witness-aside",
         [](auto& s) {
             s.witness =
                 WitnessSummary{.host = "third", .heard = true, .word = {4}, .behind = true};
         },
         "cannot vote yet"},
        {"witness-disk",
         [](auto& s) {
             s.witness =
                 WitnessSummary{.host = "third", .heard = true, .word = {4}, .cannot_write = true};
         },
         "cannot write to its disk"},
        {"may-run-twice", [](auto& s) { s.groups[0].may_run_twice = true; },
         "may run on two nodes at once"},
        {"shared-resource", [](auto& s) { s.groups[0].shares = "nginx.service"; },
         "several groups share the resource nginx.service"},
        {"maintenance", [](auto& s) { s.groups[0].maintenance = true; },
         "1 group in maintenance: the cluster will not start, stop or move it"},
        {"node-dead", [](auto& s) { s.nodes[1].status = NodeStatus::kDead; },
         "node2 is unreachable"},
        {"node-dead",
         [](auto& s) {
             s.nodes[1].status = NodeStatus::kDead;
             s.nodes[1].links[0].refused =
                 "this node rejects the packets from 10.0.0.2: wrong key 1";
         },
         "node2 is unreachable; this node rejects the packets from 10.0.0.2: wrong key 1"},
        {"node-stopped",
         [](auto& s) {
             s.nodes[1].status = NodeStatus::kDead;
             s.nodes[1].leaving = true;
         },
         "ha-suite was stopped on node2"},
        {"node-standby", [](auto& s) { s.nodes[0].standby = true; }, "node1 is on standby"},
        {"node-isolated", [](auto& s) { s.nodes[1].isolated = true; },
         "cannot reach any other node"},
        {"fence-trouble", [](auto& s) { s.nodes[0].fence_trouble = "no answer"; }, "no answer"},
        {"files-differ", [](auto& s) { s.nodes[1].config_differs.ha_cf = true; },
         "node2 does not have the same configuration (ha.cf) as this node"},
        {"link-dead",
         [](auto& s) {
             s.nodes[1].links[0].state = {.up = false, .detail = "eth0 has no carrier"};
         },
         "link eth0 to node2 is dead; eth0 has no carrier"},
        {"link-flaps", [](auto& s) { s.nodes[1].links[0].state.flaps = 3; },
         "link eth0 to node2 is flapping: it has gone down 3 times recently"},
        {"link-loses", [](auto& s) { s.nodes[1].links[0].quality.lost = 12; },
         "link eth0 to node2 is losing 12 % of its packets"},
        {"ping-dead", [](auto& s) { s.pings[0].status = PingState::kDead; },
         "ping node 10.0.0.254 does not answer"},
        {"witness-lost", [](auto& s) { s.witness = WitnessSummary{.host = "third"}; },
         "the witness third is unreachable"},
    };
    for (const Row& row : rows) {
        SCOPED_TRACE(row.id);
        ClusterStatus status = healthy();
        row.happens(status);
        const std::vector<Problem> found = judge(status).problems;
        ASSERT_THAT(ids(status), ElementsAre(row.id));
        EXPECT_THAT(found[0].text + found[0].details, HasSubstr(row.text));
        EXPECT_FALSE(found[0].remedy.empty());
    }
}

TEST(Verdict, AProblemHidesOthersOnlyOnItsNodeAndNeverAnOutage) {
    ClusterStatus status = healthy();
    status.groups[0].conditions[kA] = {{ConditionKind::kNoUnit, "a"}, {ConditionKind::kIll, "b"}};
    status.groups[0].conditions[kB] = {{ConditionKind::kStartFailed, "c"},
                                       {ConditionKind::kNoCarrier}};
    EXPECT_THAT(ids(status), ElementsAre("health-fails", "unit-missing", "no-takeover"));
}

TEST(Verdict, WarnsThatAnUnreachablePeerMayStillRunTheGroups) {
    ClusterStatus status = healthy();
    status.nodes[1].status = NodeStatus::kDead;
    const auto details = [&] {
        for (const Problem& problem : judge(status).problems)
            if (problem.id == "node-dead") return problem.details;
        return std::string();
    };
    EXPECT_THAT(details(), HasSubstr("node2 may still be running the same groups as node1"));
    status.witness = WitnessSummary{.host = "third"};
    EXPECT_EQ(details(), "");
}

TEST(Verdict, OutagesComeFirstAndGroupsHaveTheirLabels) {
    ClusterStatus status = healthy();
    status.nodes[1].status = NodeStatus::kDead;
    status.groups[0].may_run_twice = true;
    status.groups[1].label = "web";
    status.groups[1].state = GroupState::kUnknown;
    const std::vector<Problem> found = judge(status).problems;
    EXPECT_THAT(ids(status), ElementsAre("group-down", "may-run-twice", "node-dead"));
    EXPECT_THAT(found[0].text, HasSubstr("web is not running on any reachable node"));
    EXPECT_EQ(found[0].about, "10.0.0.6");
    EXPECT_EQ(headline(status, judge(status)), "3 problems:");
}

TEST(Verdict, AnUnpluggedNodeNamesItsCablesFirst) {
    ClusterStatus status = control::two_nodes();
    status.nodes[1].status = NodeStatus::kDead;
    status.nodes[1].links[1].state = {.fault = ipc::LinkFault::kNoCarrier};
    EXPECT_THAT(ids(status), testing::Not(testing::Contains("node-unplugged")));
    status.nodes[1].links[0].state = status.nodes[1].links[1].state;
    const Problem first = judge(status).problems.at(0);
    EXPECT_EQ(first.id, "node-unplugged");
    EXPECT_THAT(first.text, HasSubstr("(eth0, eth1)"));
    EXPECT_TRUE(first.is_outage);
}

TEST(Verdict, ASilentWitnessIsLookedForBeforeItsKeyIsSuspected) {
    ClusterStatus status = healthy();
    status.witness.emplace().silence = WitnessSilence::kNoAnswer;
    EXPECT_THAT(judge(status).problems.at(0).remedy,
                testing::StartsWith("check that the witness host is on"));
}

}  // namespace
}  // namespace hb
