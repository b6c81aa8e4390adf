#include "tools/control/wish.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/tools/control/scene.hpp"

namespace hb::control {
namespace {

using ipc::RequestKind;
using ipc::Scope;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Wish wish_of(RequestKind kind, Scope scope, const GroupName& group, const ClusterStatus& before,
             std::optional<NodeId> target = std::nullopt) {
    return {{.kind = kind, .scope = scope, .group = group, .target = target}, before};
}

Wish lasting_standby(const ClusterStatus& before) {
    return {{.kind = RequestKind::kStandby, .scope = Scope::kAll, .stay = true}, before};
}

void place(ClusterStatus& status, std::size_t group, std::optional<NodeId> owner, GroupState a,
           GroupState b) {
    GroupSummary& g = status.groups[group];
    g.owner = owner;
    g.by_node = {{kA, a}, {kB, b}};
    g.state = owner == kA ? a : owner == kB ? b : GroupState::kStopped;
}
constexpr GroupState kOn = GroupState::kRunning, kOff = GroupState::kStopped;

// node1 (this node) runs its own group and that of node2.
ClusterStatus all_here() {
    ClusterStatus status = two_nodes();
    place(status, 0, kA, kOn, kOff);
    place(status, 1, kA, kOn, kOff);
    return status;
}

TEST(Wish, StandbyIsAboutWhatRanHere) {
    ClusterStatus now = two_nodes();
    const Wish wish = wish_of(RequestKind::kStandby, Scope::kAll, {}, now);
    EXPECT_EQ(
        wish.missing(now),
        (std::vector<std::string>{
            "the group 10.0.0.5 is running on node1. Reason: preferred node (decided by node1)"}));
    place(now, 0, kA, GroupState::kStopping, kOff);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 0, kB, kOff, GroupState::kStarting);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 0, kB, kOff, kOn);
    EXPECT_TRUE(wish.missing(now).empty());
}

TEST(Wish, AMoveWaitsForItsDrainOnlyIfItIsAskedTo) {
    ClusterStatus now = two_nodes();
    place(now, 0, kB, kOff, kOn);
    now.groups[0].conditions[kA] = {{ConditionKind::kDraining, "open"}};
    ipc::AdminRequest move{
        .kind = RequestKind::kMove, .scope = Scope::kGroup, .group = "10.0.0.5", .target = kB};
    const Wish patient(move, now, /*waits_drained=*/true);
    EXPECT_THAT(Wish(move, now).missing(now), IsEmpty());
    EXPECT_EQ(patient.missing(now).size(), 1U);
    EXPECT_EQ(patient.failed(now), "");
    EXPECT_FALSE(patient.moves(now.groups[0]));
    EXPECT_FALSE(wish_of(RequestKind::kStandby, Scope::kAll, {}, now).moves(now.groups[0]));
    move.target = kA;
    EXPECT_TRUE(Wish(move, now).moves(now.groups[0]));
    now.groups[0].conditions.clear();
    EXPECT_THAT(patient.missing(now), IsEmpty());
}

TEST(Wish, AStopIsNotDoneIfANodeMayHaveMissedIt) {
    ClusterStatus now = two_nodes();
    const Wish wish = wish_of(RequestKind::kStop, Scope::kGroup, "10.0.0.5", now);
    place(now, 0, kA, kOff, kOff);
    now.groups[0].is_stopped = now.groups[0].order_known = true;
    EXPECT_THAT(wish.missing(now), IsEmpty());
    now.nodes[1].in_view = false;
    EXPECT_THAT(wish.missing(now), ElementsAre(HasSubstr("node2")));
    EXPECT_THAT(wish.failed(now), HasSubstr("node2"));
}

TEST(Wish, StandbyOfAScope) {
    for (const auto& [scope, moved] :
         {std::pair(Scope::kLocal, 0), std::pair(Scope::kForeign, 1)}) {
        ClusterStatus now = all_here();
        const Wish wish = wish_of(RequestKind::kStandby, scope, {}, now);
        EXPECT_EQ(wish.missing(now).size(), 1U);
        place(now, static_cast<std::size_t>(moved), kB, kOff, kOn);
        EXPECT_TRUE(wish.missing(now).empty());
    }
    const Wish one = wish_of(RequestKind::kStandby, Scope::kGroup, "10.0.0.6", all_here());
    EXPECT_EQ(one.missing(all_here()).size(), 1U);
}

TEST(Wish, TakeoverIsDoneWhenAllRunsHere) {
    ClusterStatus now = all_here();
    place(now, 1, kB, kOff, kOn);
    const Wish wish = wish_of(RequestKind::kTakeover, Scope::kAll, {}, now);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 1, kA, GroupState::kStarting, kOff);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 1, kA, kOn, kOff);
    EXPECT_TRUE(wish.missing(now).empty());
}

TEST(Wish, ActiveEndsTheStandby) {
    ClusterStatus now = two_nodes();
    now.nodes[0].standby = true;
    const Wish wish = wish_of(RequestKind::kActive, Scope::kAll, {}, now);
    EXPECT_EQ(wish.missing(now), (std::vector<std::string>{"node1 is still on standby"}));
    now.nodes[0].standby = false;
    EXPECT_TRUE(wish.missing(now).empty());
}

TEST(Wish, CleanupIsDoneWhenTheAgentsHaveAnswered) {
    ClusterStatus now = all_here();
    place(now, 0, kA, GroupState::kFailed, kOff);
    const Wish wish = wish_of(RequestKind::kCleanup, Scope::kGroup, "10.0.0.5", now);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 0, std::nullopt, GroupState::kUnknown, kOff);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    place(now, 0, kA, GroupState::kStopping, kOff);
    EXPECT_EQ(wish.missing(now).size(), 1U);
    EXPECT_EQ(wish.failed(now), "");
    place(now, 0, kA, GroupState::kFailed, kOff);
    EXPECT_THAT(wish.failed(now), HasSubstr("the group 10.0.0.5 is still blocked on node1"));
    place(now, 0, std::nullopt, kOff, kOff);
    EXPECT_TRUE(wish.missing(now).empty());
}

TEST(Wish, ALaterRequestEndsTheWaitDuringASlowStop) {
    ClusterStatus now = two_nodes();
    const Wish move = wish_of(RequestKind::kMove, Scope::kGroup, "10.0.0.5", now, kB);
    const Wish lasting = lasting_standby(now);
    place(now, 0, kA, GroupState::kStopping, kOff);
    now.groups[0].course = {.destination = kB, .pinned = true};
    EXPECT_EQ(move.failed(now), "");
    now.groups[0].course = {.destination = kA, .pinned = true};
    EXPECT_THAT(move.failed(now), HasSubstr("cancelled, and 10.0.0.5 is stopping on node1"));
    EXPECT_THAT(lasting.failed(now),
                HasSubstr("Someone ran 'hactl active' on node1 in the meantime"));
}

TEST(Wish, MaintenanceIsTrueWhenAllKnow) {
    for (const bool on : {true, false}) {
        ClusterStatus now = two_nodes();
        for (GroupSummary& g : now.groups)
            g.maintenance = !on;
        const Wish wish = wish_of(on ? RequestKind::kMaintenanceOn : RequestKind::kMaintenanceOff,
                                  Scope::kAll, {}, now);
        EXPECT_EQ(wish.missing(now).size(), 2U);
        for (GroupSummary& g : now.groups)
            g.maintenance = on;
        EXPECT_EQ(wish.missing(now).size(), 2U) << "somebody does not know yet";
        for (GroupSummary& g : now.groups)
            g.maintenance_known = true;
        EXPECT_TRUE(wish.missing(now).empty());
    }
}

TEST(Wish, QuorumIgnoreIsTrueAtOnce) {
    const Wish wish = wish_of(RequestKind::kQuorumIgnore, Scope::kAll, {}, two_nodes());
    EXPECT_TRUE(wish.missing(two_nodes()).empty());
}

TEST(Wish, IsOverWhenTheOtherNodeCouldNotStartIt) {
    ClusterStatus now = two_nodes();
    const Wish standby = wish_of(RequestKind::kStandby, Scope::kGroup, "10.0.0.5", now);
    const Wish move = wish_of(RequestKind::kMove, Scope::kGroup, "10.0.0.5", now, kB);
    EXPECT_EQ(standby.failed(now), "");
    now.groups[0].conditions[kB].add(
        {ConditionKind::kStartFailed, "nginx.service failed to start (failed)"});
    place(now, 0, kA, GroupState::kStarting, kOff);
    EXPECT_EQ(standby.failed(now), "") << "it comes back first";
    place(now, 0, kA, kOn, kOff);
    for (const Wish* wish : {&standby, &move})
        EXPECT_EQ(wish->failed(now),
                  "node2 could not start 10.0.0.5: nginx.service failed to start (failed). The "
                  "group is now running on node1");
}

TEST(Wish, StandbyWaitsForWhatIsStoppingOrHasFailedToStop) {
    for (const GroupState here : {GroupState::kStopping, GroupState::kFailed}) {
        ClusterStatus now = two_nodes();
        now.nodes[0].standby = true;
        place(now, 0, kA, here, kOff);
        for (const Wish& wish :
             {lasting_standby(now), wish_of(RequestKind::kStandby, Scope::kAll, {}, now)}) {
            ClusterStatus later = now;
            EXPECT_EQ(wish.missing(later).size(), 1U);
            place(later, 0, kB, kOff, kOff);
            EXPECT_EQ(wish.missing(later).size(), 1U) << "it has to run there";
            place(later, 0, kB, kOff, kOn);
            EXPECT_THAT(wish.missing(later), IsEmpty());
        }
    }
}

TEST(Wish, StandbyWaitsForWhatIsNotKnownOrCameAfterTheLook) {
    ClusterStatus now = two_nodes();
    place(now, 0, std::nullopt, kOff, kOff);
    const Wish wish = lasting_standby(now);
    EXPECT_THAT(wish.missing(now), ElementsAre("node1 is not on standby yet"));
    now.nodes[0].standby = true;
    EXPECT_THAT(wish.missing(now), IsEmpty());
    for (const GroupState here : {GroupState::kUnknown, GroupState::kStarting}) {
        place(now, 0, kA, here, kOff);
        EXPECT_EQ(wish.missing(now).size(), 1U);
    }
}

TEST(Wish, StandbyWaitsForTheStopOfARemovedGroup) {
    ClusterStatus now = two_nodes();
    const Wish one = wish_of(RequestKind::kStandby, Scope::kGroup, "10.0.0.5", now);
    const Wish other = wish_of(RequestKind::kStandby, Scope::kGroup, "10.0.0.6", now);
    now.groups.erase(now.groups.begin());
    now.is_removing = true;
    const Wish all = wish_of(RequestKind::kStandby, Scope::kAll, {}, now);
    EXPECT_EQ(one.missing(now).size(), 1U);
    EXPECT_EQ(all.missing(now).size(), 1U);
    EXPECT_THAT(other.missing(now), IsEmpty());
    now.is_removing = false;
    EXPECT_THAT(one.missing(now), IsEmpty());
    EXPECT_THAT(all.missing(now), IsEmpty());
}

TEST(Wish, ForAGroupThatIsRemovedFails) {
    for (const RequestKind kind : {RequestKind::kMove, RequestKind::kMoveBack,
                                   RequestKind::kTakeover, RequestKind::kMaintenanceOn}) {
        ClusterStatus now = two_nodes();
        const Wish wish = wish_of(kind, Scope::kGroup, "10.0.0.5", now, kB);
        now.groups.erase(now.groups.begin());
        EXPECT_EQ(wish.missing(now).size(), 1U);
        EXPECT_EQ(wish.failed(now), "10.0.0.5 was removed from haresources in the meantime");
    }
}

TEST(Wish, AMoveIsCancelledWhenItIsNeitherAskedForNorGranted) {
    ClusterStatus now = two_nodes();
    const Wish wish = wish_of(RequestKind::kMove, Scope::kGroup, "10.0.0.5", now, kB);
    EXPECT_EQ(wish.failed(now), "") << "older daemons do not tell";
    now.groups[0].course = {.destination = kA, .move_to = kB};
    EXPECT_EQ(wish.failed(now), "");
    now.groups[0].course = {.destination = kB};
    EXPECT_EQ(wish.failed(now), "");
    now.groups[0].course = {.destination = kA};
    EXPECT_THAT(wish.failed(now), HasSubstr("'hactl why 10.0.0.5'"));
    now.nodes[1].standby = true;
    EXPECT_EQ(wish.failed(now),
              "the request was cancelled, and 10.0.0.5 runs on node1. Reason: node2 is on standby");
}

TEST(Wish, AMoveThatFailsToStartEverywhereShowsTheError) {
    ClusterStatus now = two_nodes();
    const Wish wish = wish_of(RequestKind::kMove, Scope::kGroup, "10.0.0.5", now, kB);
    now.groups[0].state = GroupState::kStopped;
    now.groups[0].course = {.destination = kA};
    now.groups[0].conditions[kB].add({ConditionKind::kFailedBefore, "app failed to start"});
    EXPECT_EQ(wish.failed(now),
              "the request did not succeed, and 10.0.0.5 is not running on any node. At the last "
              "attempt on node2, app failed to start");
    now.nodes[1].standby = true;
    EXPECT_THAT(wish.failed(now), HasSubstr("Reason: node2 is on standby"));
}

TEST(Wish, ATakeoverAndAStandbyAreCancelledToo) {
    ClusterStatus now = two_nodes();
    const Wish takeover = wish_of(RequestKind::kTakeover, Scope::kAll, {}, now);
    const Wish standby = wish_of(RequestKind::kStandby, Scope::kAll, {}, now);
    const Wish lasting = lasting_standby(now);
    now.groups[0].course = {.destination = kA, .move_away = true};
    now.groups[1].course = {.destination = kB, .wanted = true};
    EXPECT_EQ(takeover.failed(now), "");
    EXPECT_EQ(standby.failed(now), "");
    now.groups[0].course = {.destination = kA};
    now.groups[1].course = {.destination = kB};
    now.nodes[1].in_view = false;
    EXPECT_THAT(takeover.failed(now),
                HasSubstr("cancelled, and 10.0.0.6 is not running on any node"));
    EXPECT_THAT(standby.failed(now), HasSubstr("runs on node1. Reason: node2 is not available"));
    EXPECT_THAT(lasting.failed(now),
                HasSubstr("Someone ran 'hactl active' on node1 in the meantime"));
    now.nodes[0].standby = true;
    EXPECT_EQ(lasting.failed(now), "");
}

TEST(Wish, AFailbackWaitsUnlessSomethingKeepsTheGroupAway) {
    ClusterStatus now = all_here();
    const Wish wish = wish_of(RequestKind::kMoveBack, Scope::kAll, {}, now);
    now.groups[1].course = {.destination = kA};
    EXPECT_EQ(wish.failed(now), "");
    now.groups[1].conditions[kB].add({ConditionKind::kIll, "no answer"});
    EXPECT_THAT(wish.failed(now),
                HasSubstr(to_string(ConditionKind::kIll) + std::string(" (no answer)")));
}

TEST(Wish, MaintenanceEndsTheWaitButNotWhatIsUnderWay) {
    ClusterStatus now = two_nodes();
    const Wish wish = lasting_standby(now);
    now.nodes[0].standby = true;
    now.groups[0].maintenance = true;
    EXPECT_THAT(
        wish.failed(now),
        HasSubstr("10.0.0.5 runs on node1. The group cannot be moved while it is in maintenance"));
    place(now, 0, kB, kOff, GroupState::kStarting);
    EXPECT_EQ(wish.failed(now), "");
}

}  // namespace
}  // namespace hb::control
