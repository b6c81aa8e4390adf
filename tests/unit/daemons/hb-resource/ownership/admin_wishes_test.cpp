// AdminWishes: how long a wish counts.
#include "daemons/hb-resource/ownership/admin_wishes.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

ipc::AdminRequest request(std::optional<NodeId> target = {}) {
    ipc::AdminRequest r;
    r.scope = ipc::Scope::kAll;
    r.target = target;
    r.who = "root";
    return r;
}

// Node b coordinates and runs the group.
struct Follower : Parts {
    Follower() {
        enter({kB, kA});
        reports(kB, GroupState::kRunning);
        becomes(GroupState::kStopped);
        accepts({.version = 1, .owner = kB});
    }
};

TEST(AdminRequests, AMoveThatTheCoordinatorDoesNotGrantIsCancelled) {
    Scene b(kB);
    b.both_up();
    b.peer_rows({.version = 1, .owner = kB, .pred = 0});
    b.peer_reports(GroupState::kStopped);
    ASSERT_TRUE(
        b.ask({.kind = ipc::RequestKind::kMove, .scope = ipc::Scope::kGroup, .target = kA}).ok);
    b.run(2min);
    EXPECT_EQ(std::ranges::count_if(b.took<Event>(),
                                    [](const Event& e) { return e.id == "move-cancelled"; }),
              1);
}

TEST(AdminRequests, TwoNodesWithoutAWitnessHaveNoQuorumToIgnore) {
    Scene a(kA);
    a.runs();
    EXPECT_FALSE(a.ask(ipc::RequestKind::kQuorumIgnore).ok);
}

TEST(AdminWishes, ATakeoverIsDroppedWhenTheRowNamesThisNode) {
    Follower a;
    a.wishes.takeover(request(), kStart);
    EXPECT_TRUE(a.g().wishes.wanted);
    a.wishes.drop_what_is_over(kStart + 1s);
    EXPECT_TRUE(a.g().wishes.wanted);
    a.accepts({.version = 2, .owner = kA, .pred = 1});
    a.took();
    a.wishes.drop_what_is_over(kStart + 1s);
    EXPECT_FALSE(a.g().wishes.wanted);
    EXPECT_TRUE(a.events().empty());
}

TEST(AdminWishes, ATakeoverThatIsNotGrantedIsCancelledAloud) {
    Follower a;
    a.wishes.takeover(request(), kStart);
    a.took();
    const MonoTime end = a.wishes.next_deadline(kStart);
    a.wishes.drop_what_is_over(end);
    EXPECT_FALSE(a.g().wishes.wanted);
    EXPECT_EQ(a.events(), std::vector<std::string>{"takeover-cancelled"});
    EXPECT_EQ(a.wishes.next_deadline(end), kForever);
}

TEST(AdminWishes, AMoveEndsWhereItWasAskedFor) {
    Follower a;
    a.accepts({.version = 2, .owner = kA, .pred = 1});
    a.wishes.move(request(kB), kStart);
    EXPECT_EQ(a.g().wishes.move_to, kB);
    a.accepts({.version = 3, .owner = kB, .pred = 2});
    a.wishes.drop_what_is_over(kStart);
    EXPECT_EQ(a.g().wishes.move_to, std::nullopt);
}

TEST(AdminWishes, StandbyWaitsADeadtimeForANodeThatMayCome) {
    Follower a;
    a.becomes(GroupState::kRunning);
    a.reports(kB, GroupState::kStopped);
    a.wishes.standby(request());
    EXPECT_TRUE(a.g().wishes.move_away);
    a.known.peers.at(kB).report->groups["g"].conditions.add(
        {ConditionKind::kStartFailed});  // now no other node can have it
    a.wishes.drop_what_is_over(kStart);
    EXPECT_TRUE(a.g().wishes.move_away);
    EXPECT_EQ(a.wishes.next_deadline(kStart), kStart + a.known.s.config.deadtime);
    a.wishes.drop_what_is_over(kStart + a.known.s.config.deadtime);
    EXPECT_FALSE(a.g().wishes.move_away);
}

}  // namespace
}  // namespace hb::resource::test
