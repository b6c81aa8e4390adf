// Scenes as one node sees them, and what status says of the group in them.
#include "common/model/cluster_status.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/regroup.hpp"
#include "common/status/protection.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"

namespace hb {
namespace {

const Incarnation kLife{10, 1};
const GroupName kWeb = "10.0.0.5";
const NodeId kA = node_id(0), kB = node_id(1);
const MonoTime kNow{100s};

// Two nodes, a view of both, coordinator node1, seen by node2. Nothing runs, no table.
class Scene {
  public:
    Scene() {
        view.self = kB;
        view.accepted = View{{3, kA, kLife}, {{kA, kLife}, {kB, kLife}}};
        view.installed = true;
        for (NodeId id : {kA, kB}) {
            NodeView& node = view.nodes.emplace_back();
            node.node = id;
            node.name = id == kA ? "node1" : "node2";
            node.status = NodeStatus::kActive;
            node.last_heard = kNow - 1s;
            node.report = Report{kLife, view.accepted->id, false, false, false, 0, {}};
            group(id).state = GroupState::kStopped;
        }
    }
    NodeView& node(NodeId id) { return view.nodes[rank(id)]; }
    GroupReport& group(NodeId id) { return node(id).report->groups[kWeb]; }
    Scene& state(NodeId id, GroupState state, std::string reason = {}) {
        group(id).state = state;
        group(id).reason = std::move(reason);
        return *this;
    }
    Scene& row(NodeId owner, std::string reason) {
        NodeView& author = node(view.accepted->id.coordinator);
        author.table = Table{view.accepted->id, {{kWeb, {1, owner, 0, false, 0, reason}}}};
        return *this;
    }
    Scene& row(NodeId owner, CauseKind kind) {
        row(owner, describe(kind, {}, {}));
        node(view.accepted->id.coordinator).table->rows[kWeb].cause = {kind};
        return *this;
    }
    Scene& alone(NodeId id) {  // its own view, the other one silent
        view.accepted = View{{4, id, kLife}, {{id, kLife}}};
        node(id == kA ? kB : kA).status = NodeStatus::kDead;
        return *this;
    }
    GroupSummary look() { return compose_status(view, {{kWeb, kA}}, kNow).groups.at(0); }

    StatusView view;
};

TEST(UnguardedContainers, AreThoseThatAPeerIsKnownToRunWithout) {
    const auto is_unguarded = [](const std::string& ours, const std::string& theirs, bool is_away) {
        const auto with = [](const std::string& resources) {
            config::Settings settings;
            settings.nodes = {"node1", "node2"};
            config::Diagnostics unsaid;
            config::parse_haresources("node1 10.0.0.5 " + resources, settings, unsaid);
            return settings;
        };
        Scene scene;
        scene.node(kA).report->haresources = config::groups_fingerprint(with(theirs));
        scene.group(kA).resources = config::resource_fingerprints(with(theirs).groups.at(0));
        if (is_away) scene.alone(kB);
        ClusterStatus status = compose_status(scene.view, {{kWeb, kA}}, kNow);
        note_protection(status, scene.view, with(ours));
        return status.groups.at(0).on(kA).has(ConditionKind::kUnguarded);
    };
    for (const bool is_away : {false, true}) {
        EXPECT_TRUE(is_unguarded("Compose::/srv/app", "", is_away));
        EXPECT_TRUE(is_unguarded("Container::app", "Container::other", is_away));
        EXPECT_FALSE(is_unguarded("Compose::/srv/app", "Compose::/srv/app", is_away));
        EXPECT_FALSE(is_unguarded("Compose::/srv/app", "Compose::/srv/app nginx", is_away));
        EXPECT_FALSE(is_unguarded("Compose::/srv/app::engine=podman", "", is_away));
        EXPECT_FALSE(is_unguarded("nginx", "", is_away));
    }
}

struct Expected {
    std::optional<NodeId> owner;
    GroupState state;
    std::string reason;
};

void expect(Scene& scene, const Expected& expected) {
    const GroupSummary seen = scene.look();
    EXPECT_EQ(seen.name, kWeb);
    EXPECT_EQ(seen.preferred, kA);
    EXPECT_EQ(seen.owner, expected.owner);
    EXPECT_EQ(seen.state, expected.state) << to_string(seen.state);
    EXPECT_EQ(seen.reason, expected.reason);
}

TEST(GroupStory, RunsWhereTheTableSays) {
    Scene s;
    s.state(kA, GroupState::kRunning).row(kA, CauseKind::kPreferred);
    expect(s, {kA, GroupState::kRunning, "node1 is the group's preferred node"});
    EXPECT_EQ(s.look().decided_by, kA);
    EXPECT_EQ(s.look().by_node, (std::map<NodeId, GroupState>{{kA, GroupState::kRunning},
                                                              {kB, GroupState::kStopped}}));
}

TEST(GroupStory, TheReasonStaysTrueWhenItsCauseHasEnded) {
    EXPECT_EQ(describe(CauseKind::kHealth, "node1", "node2"),
              "the group's health check failed on node2");
    Scene s;
    s.state(kA, GroupState::kRunning).row(kA, CauseKind::kLetGo);
    expect(s,
           {kA, GroupState::kRunning, "the group was not running, so node1 was told to start it"});
}

TEST(GroupStory, AFailingHealthCheckIsQuotedWithoutMoreBrackets) {
    Scene s;
    s.state(kA, GroupState::kRunning).row(kA, CauseKind::kPreferred);
    s.group(kA).conditions.add({ConditionKind::kIll, "'tcp 80' (Connection refused)"});
    EXPECT_EQ(s.look().remarks, "the health check fails on node1: 'tcp 80' (Connection refused)");
}

TEST(GroupStory, RunsOnWeakEvidence) {
    Scene s;
    s.alone(kB).state(kB, GroupState::kRunning).row(kB, "node1 is gone");
    s.group(kB).weak_evidence = true;
    expect(s, {kB, GroupState::kRunning,
               "node1 is gone. Another host might be using the group's address. node2 could not "
               "rule this out, because it received no network traffic during its check"});
    EXPECT_EQ(s.look().decided_by, kB);
}

TEST(GroupStory, RunsBeforeAnyTable) {
    Scene s;
    s.state(kA, GroupState::kRunning, "preferred node");
    expect(s, {kA, GroupState::kRunning,
               "preferred node. A node has joined or left, and the cluster has not reassigned the "
               "groups yet"});
    s.state(kA, GroupState::kRunning);
    expect(
        s,
        {kA, GroupState::kRunning,
         "the group stays on node1 for now. A node has joined or left, and the cluster has not "
         "reassigned the groups yet"});
}

TEST(GroupStory, ATableOfAnEarlierViewSaysNothing) {
    Scene s;
    s.state(kA, GroupState::kRunning, "preferred node").row(kB, "old");
    s.view.accepted->id.number++;
    expect(s, {kA, GroupState::kRunning,
               "preferred node. A node has joined or left, and the cluster has not reassigned the "
               "groups yet"});
}

TEST(GroupStory, IsGivenAway) {
    Scene s;
    s.state(kB, GroupState::kRunning, "x").row(kA, CauseKind::kFailback);
    expect(s, {kB, GroupState::kRunning,
               "node2 is releasing the group to node1, because the group fails back to its "
               "preferred node"});
    s.state(kB, GroupState::kStopping, "x");
    expect(s, {kB, GroupState::kStopping,
               "node2 is releasing the group to node1, because the group fails back to its "
               "preferred node"});
}

// One-way loss: node1 does not hear node2, has it, and is in a view of its own.
TEST(GroupStory, RunsOnANodeThatIsHeardButOutsideTheView) {
    Scene s;
    s.alone(kB).state(kA, GroupState::kRunning).row(kB, "the preferred node cannot run the group");
    s.node(kA).status = NodeStatus::kActive;
    expect(s, {kA, GroupState::kRunning,
               "node1 holds the group and is reachable, but node2 does not list "
               "node1 as a cluster member. node2 will start the group, because the preferred node "
               "cannot run the group"});
    s.group(kB).gate_reason = "node1 is heard, but does not hear us";
    expect(s, {kA, GroupState::kRunning,
               "node1 holds the group and is reachable, but node2 does not list "
               "node1 as a cluster member. node2 is not allowed to start the group yet: node1 is "
               "heard, but does not hear us"});
}

TEST(GroupStory, IsStopping) {
    Scene s;
    s.state(kA, GroupState::kStopping, "standby; node2 takes over").row(kA, "x");
    expect(s, {kA, GroupState::kStopping, "standby; node2 takes over"});
    s.state(kA, GroupState::kStopping);
    expect(s, {kA, GroupState::kStopping, "the group is being stopped"});
}

TEST(GroupStory, TwoHoldersAreBothNamed) {
    Scene s;
    s.state(kA, GroupState::kRunning)
        .state(kB, GroupState::kRunning)
        .row(kB, CauseKind::kRunsThere);
    expect(s, {kB, GroupState::kRunning,
               "the group was already running on node2, so it stays there. The group "
               "is also running on node1"});
    EXPECT_EQ(s.look().decided_by, kA);
}

TEST(GroupStory, AFailedStopRulesAll) {
    Scene s;
    s.state(kA, GroupState::kFailed, "stop failed: Filesystem")
        .state(kB, GroupState::kStarting)
        .row(kB, "x");
    expect(s, {kA, GroupState::kFailed,
               "stop failed: Filesystem; no node starts the group until you run 'hactl cleanup "
               "10.0.0.5'. The group is also starting on node2"});
}

TEST(GroupStory, TheGateIsClosed) {
    Scene s;
    s.alone(kB).row(kB, "node1 is gone");
    s.group(kB).gate_reason = "address held by 52:54:00:00:00:01";
    expect(s, {kB, GroupState::kStopped,
               "node2 is not allowed to start the group yet: address held by 52:54:00:00:00:01"});
    s.state(kA, GroupState::kRunning);
    expect(
        s,
        {kB, GroupState::kStopped,
         "node2 is not allowed to start the group yet: address held by 52:54:00:00:00:01. node1 is "
         "unreachable, and last reported the group as running"});
}

TEST(GroupStory, IsAboutToStart) {
    Scene s;
    s.row(kA, CauseKind::kPreferred);
    expect(s, {kA, GroupState::kStopped,
               "node1 will start the group, because node1 is the group's preferred node"});
    s.state(kA, GroupState::kStopped, "no interface for 10.0.0.5");
    expect(s, {kA, GroupState::kStopped,
               "node1 should run the group, but has not started it (no interface for 10.0.0.5)"});
}

TEST(GroupStory, TheStartFailedEverywhere) {
    Scene s;
    s.state(kA, GroupState::kStopped, "apache exited with return code 1").row(kA, "x");
    s.group(kA).conditions.add({ConditionKind::kStartFailed});
    expect(s, {kA, GroupState::kStopped,
               "node1 could not start the group (apache exited with return code 1)"});
}

TEST(GroupStory, TheOwnerIsSilent) {
    Scene s;
    s.state(kA, GroupState::kRunning).row(kA, CauseKind::kPreferred);
    s.node(kA).status = NodeStatus::kDead;
    const std::string gone = "node1 is unreachable, and last reported the group as running";
    expect(s, {std::nullopt, GroupState::kUnknown, gone});
    s.alone(kB);
    expect(s, {std::nullopt, GroupState::kUnknown, gone});
    s.state(kA, GroupState::kStopped).row(kA, "x");
    s.view.accepted = View{{3, kA, kLife}, {{kA, kLife}, {kB, kLife}}};
    s.row(kA, "x");
    expect(s,
           {std::nullopt, GroupState::kUnknown, "node1 should start the group but is unreachable"});
}

TEST(GroupStory, SomebodyIsAsking) {
    Scene s;
    s.state(kA, GroupState::kUnknown).row(kA, CauseKind::kPreferred);
    expect(s, {kA, GroupState::kUnknown, "node1 is checking which of its resources are running"});
    s.row(kB, "x");
    expect(s, {std::nullopt, GroupState::kUnknown,
               "node1 is checking which of its resources are running"});
}

TEST(GroupStory, NoViewYet) {
    Scene s;
    s.view.accepted.reset();
    s.node(kA).report.reset();
    s.node(kA).status = NodeStatus::kInit;
    s.node(kA).last_heard.reset();
    expect(s, {std::nullopt, GroupState::kStopped,
               "the cluster has not formed yet: waiting for node1"});
    s.node(kB).report.reset();
    expect(s, {std::nullopt, GroupState::kUnknown,
               "the cluster has not formed yet: waiting for node1"});
}

TEST(GroupStory, NoTableYet) {
    Scene s;
    s.node(kA).report->view->number--;
    expect(s, {std::nullopt, GroupState::kStopped,
               "a node has joined or left, and the cluster has not reassigned the groups yet. "
               "It is waiting for a report from node1"});
    s.view.installed = false;
    expect(s, {std::nullopt, GroupState::kStopped,
               "some nodes have not yet confirmed the new list of cluster members"});
    s = Scene();
    s.node(kA).table = Table{s.view.accepted->id, {}};
    expect(s, {std::nullopt, GroupState::kStopped, "node1 has not assigned the group to a node"});
    s.node(kA).report.reset();
    s.node(kB).report.reset();
    expect(s, {std::nullopt, GroupState::kUnknown, "no node has reported the group's state yet"});
}

TEST(ClusterStatus, Nodes) {
    Scene s;
    s.node(kA).report->standby = true;
    s.view.link_names = {"eth1"};
    s.node(kA).links.push_back(
        {.state = {.fault = ipc::LinkFault::kOneWayOut, .detail = "it does not hear us"},
         .last_heard = kNow - 3s});
    const ClusterStatus status = compose_status(s.view, {}, kNow);
    EXPECT_EQ(status.self, kB);
    EXPECT_EQ(status.view, s.view.accepted->id);
    EXPECT_TRUE(status.installed);
    ASSERT_EQ(status.nodes.size(), 2U);
    EXPECT_EQ(status.nodes[0].name, "node1");
    EXPECT_TRUE(status.nodes[0].in_view);
    EXPECT_TRUE(status.nodes[0].standby);
    EXPECT_EQ(status.nodes[0].heard_ago, Duration(1s));
    ASSERT_EQ(status.nodes[0].links.size(), 1U);
    EXPECT_EQ(status.nodes[0].links[0], (LinkStatus{"eth1", s.node(kA).links[0].state, {}}));
    EXPECT_EQ(status.nodes[1].heard_ago, std::nullopt);
    s.node(kA).links[0].state.fault = ipc::LinkFault::kSilent;
    EXPECT_EQ(compose_status(s.view, {}, kNow).nodes[0].links[0].heard_ago, Duration(3s));
}

TEST(ClusterStatus, LinksHaveTheirFigures) {
    Scene s;
    s.node(kA).links.push_back({.state = {.up = true, .flaps = 3}});
    const ipc::LinkQuality quality{.round_trip = 300us, .judged = 100, .lost = 25, .lost_there = 1};
    s.node(kA).links[0].measured = {
        .heard = kNow - 20ms, .quality = quality, .trouble = "a bad cable"};
    const ClusterStatus status = compose_status(s.view, {}, kNow);
    const LinkStatus& link = status.nodes[0].links[0];
    EXPECT_EQ(link.heard_ago, std::nullopt) << "while it is heard";
    EXPECT_EQ(link.newest_ago, Duration(20ms));
    EXPECT_EQ(link.quality, quality);
    EXPECT_EQ(link.state, (ipc::LinkState{.up = true, .detail = "a bad cable", .flaps = 3}));

    Scene later = s;
    later.node(kA).links[0].measured->quality.lost = 24;
    EXPECT_FALSE(differ(status, compose_status(later.view, {}, kNow)));
    later.node(kA).links[0].state.up = false;
    const ClusterStatus dead = compose_status(later.view, {}, kNow);
    EXPECT_EQ(dead.nodes[0].links[0].quality.round_trip, std::nullopt);
    EXPECT_TRUE(differ(status, dead));
}

TEST(ClusterStatus, DiffersByMoreThanAges) {
    Scene s;
    const ClusterStatus before = compose_status(s.view, {{kWeb, kA}}, kNow);
    EXPECT_FALSE(differ(before, compose_status(s.view, {{kWeb, kA}}, kNow + 5s)));
    s.state(kA, GroupState::kRunning);
    EXPECT_TRUE(differ(before, compose_status(s.view, {{kWeb, kA}}, kNow)));
}

TEST(AgesOfGroups, CountSinceTheChange) {
    Scene s;
    auto history = hb::test::history_of({kWeb});
    const auto age_at = [&](MonoTime now) {
        ClusterStatus status = compose_status(s.view, {{kWeb, kA}}, now);
        history.look(status, {now});
        return status.groups.at(0).age;
    };
    EXPECT_EQ(age_at(kNow), Duration(0s));
    EXPECT_EQ(age_at(kNow + 5s), Duration(5s));
    s.row(kA, "only the reason changes");
    s.state(kA, GroupState::kRunning);
    EXPECT_EQ(age_at(kNow + 7s), Duration(0s));
    EXPECT_EQ(age_at(kNow + 9s), Duration(2s));
}

TEST(AgesOfGroups, ARunGoesOnWhileItsNodeIsOutOfSight) {
    Scene s;
    auto history = hb::test::history_of({kWeb});
    const auto age_at = [&](NodeStatus owner, Duration time) {
        s.node(kA).status = owner;
        ClusterStatus status = compose_status(s.view, {{kWeb, kA}}, kNow + time);
        history.look(status, {kNow + time});
        return status.groups.at(0).age;
    };
    s.state(kA, GroupState::kRunning).group(kA).transition = {1, 1, 1};
    EXPECT_EQ(age_at(NodeStatus::kActive, 0s), Duration(0s));
    EXPECT_EQ(age_at(NodeStatus::kDead, 5s), Duration(0s));
    EXPECT_EQ(age_at(NodeStatus::kActive, 9s), Duration(9s));
    EXPECT_EQ(age_at(NodeStatus::kDead, 10s), Duration(0s));
    s.group(kA).transition = {2, 1, 1};
    EXPECT_EQ(age_at(NodeStatus::kActive, 20s), Duration(0s)) << "it was started again meanwhile";
}

TEST(Quorum, IsThatOfTheView) {
    Scene s;
    EXPECT_EQ(quorum_in(s.view), (QuorumSummary{2, 2, false}));
    EXPECT_TRUE(quorum_in(s.view).held());
    s.alone(kB);
    EXPECT_EQ(quorum_in(s.view), (QuorumSummary{1, 2, false}));
    EXPECT_FALSE(quorum_in(s.view).held());
    s.node(kA).report->quorum_ignored = true;
    EXPECT_FALSE(quorum_in(s.view).ignored) << "asked elsewhere";
    s.node(kB).report->quorum_ignored = true;
    EXPECT_TRUE(quorum_in(s.view).ignored);
    s.view.accepted.reset();
    EXPECT_EQ(quorum_in(s.view).present, 0U);
}

// ---- maintenance

const Maintenance kOn{.counter = 3, .by = kA, .on = true};

TEST(GroupStory, InMaintenanceWhereverItRuns) {
    Scene s;
    s.state(kA, GroupState::kRunning).row(kA, CauseKind::kKept);
    s.group(kA).maintenance = kOn;
    expect(s, {kA, GroupState::kRunning,
               "the group was left on node1 during maintenance or a configuration change. The "
               "group is in "
               "maintenance, so ha-suite does not start, stop or move it until you run 'hactl "
               "maintenance off'"});
    EXPECT_EQ(s.look().decided_by, kA);
    EXPECT_TRUE(s.look().maintenance);
    EXPECT_FALSE(s.look().maintenance_known) << "node2 does not know yet";
    s.group(kB).maintenance = kOn;
    EXPECT_TRUE(s.look().maintenance_known);
    s.group(kA).keepers[kA] = {.generation = 10, .step = 1, .released = false};
    EXPECT_FALSE(s.look().maintenance_known) << "... nor who keeps it";
}

TEST(GroupStory, MaintenanceIsUnknownBeforeTheFirstReport) {
    Scene s;
    EXPECT_TRUE(s.look().maintenance_known);
    s.node(kA).report.reset();
    s.node(kB).report.reset();
    EXPECT_FALSE(s.look().maintenance_known);
}

TEST(GroupStory, NobodyHasItInMaintenance) {
    Scene s;
    s.group(kA).maintenance = s.group(kB).maintenance = kOn;
    expect(s, {std::nullopt, GroupState::kStopped,
               "the group is in maintenance, so ha-suite does not start, stop or move it until you "
               "run 'hactl maintenance off'"});
}

TEST(GroupStory, WhoLeftItRunningInMaintenance) {
    Scene s;
    s.alone(kB).state(kA, GroupState::kUnknown);
    s.group(kB).maintenance = kOn;
    s.group(kB).keepers[kA] = {.generation = 10, .step = 1, .released = false};
    expect(s, {std::nullopt, GroupState::kUnknown,
               "node1 left the cluster while it was running the group in maintenance mode, and has "
               "not come back. The group is in maintenance, so ha-suite does not start, stop or "
               "move it until you run 'hactl maintenance off'"});
    s.group(kB).keepers[kA].released = true;
    EXPECT_EQ(s.look().reason.find("node1"), std::string::npos);
}

TEST(GroupStory, HasTheTablesOwnerAndTheWishesOfThisNode) {
    Scene s;
    EXPECT_EQ(s.look().course, std::nullopt);
    s.row(kA, CauseKind::kPreferred);
    s.group(kA).move_away = true;
    s.group(kB).wanted = true;
    EXPECT_EQ(s.look().course, (GroupCourse{.destination = kA, .wanted = true}));
}

TEST(GroupStory, ARemovedGroupCountsUntilItHasStoppedHere) {
    Scene s;
    EXPECT_FALSE(compose_status(s.view, {}, kNow).is_removing);
    s.state(kB, GroupState::kRunning);
    EXPECT_FALSE(compose_status(s.view, {{kWeb, kA}}, kNow).is_removing);
    EXPECT_TRUE(compose_status(s.view, {}, kNow).is_removing);
    s.node(kB).report = Report{.is_removing = true};
    EXPECT_TRUE(compose_status(s.view, {}, kNow).is_removing);
}

TEST(AgesOfGroups, AnOutageGoesOnThroughAttemptsToStart) {
    Scene s;
    auto history = hb::test::history_of({kWeb});
    const auto down_at = [&](GroupState state, Duration time) {
        s.state(kA, state);
        ClusterStatus status = compose_status(s.view, {{kWeb, kA}}, kNow + time);
        history.look(status, {kNow + time});
        return status.groups.at(0).down_for;
    };
    EXPECT_FALSE(down_at(GroupState::kRunning, 0s));
    EXPECT_EQ(down_at(GroupState::kStopped, 1s), Duration(0s));
    EXPECT_EQ(down_at(GroupState::kStarting, 5s), Duration(4s));
    EXPECT_EQ(down_at(GroupState::kStopped, 6s), Duration(5s));
    EXPECT_FALSE(down_at(GroupState::kRunning, 7s));
}

}  // namespace
}  // namespace hb
