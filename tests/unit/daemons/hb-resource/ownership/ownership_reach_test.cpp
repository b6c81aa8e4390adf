// T4 for hb-ipfail's sake: what the coordinator makes of what every member reaches.
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;

NodeId owner(Scene& a) {
    return a.core().table()->rows.at("g").owner;
}

void says(Scene& a, NodeId who, PingReport ping) {
    a.tell(ipc::PeerPing{.peer = who, .ping = std::move(ping)});
}

const PingReport kBoth{{"router", "dns"}, {}}, kOne{{"dns"}, {}}, kNone{},
    kOneUnsure{{"router", "dns"}, {"router"}};

// a coordinates and runs g; both reach everything.
Scene running(bool failback = true) {
    OwnershipSettings s = settings(kA);
    if (!failback) s.config.auto_failback = config::AutoFailback::kOff;
    s.config.pings = {{.name = "router"}};
    s.config.respawn = {{.is_ipfail = true}};
    s.config.deadping = 2s;
    Scene a(kA, s);
    a.tell(PingPlaces{});
    a.runs();
    says(a, kA, kBoth);
    says(a, kB, kBoth);
    EXPECT_EQ(owner(a), kA);
    return a;
}

// Time in which the peer goes on as it is.
void pass(Scene& a, Duration how_long, GroupState peer = GroupState::kStopped) {
    for (Duration t{}; t < how_long; t += 250ms) {
        a.run(250ms);
        a.peer_reports(peer, 100);
        a.acknowledged();
    }
}

TEST(OwnershipReach, WhoReachesMoreGetsItAtOnce) {
    Scene a = running();
    says(a, kA, kOne);
    EXPECT_EQ(owner(a), kB);
    EXPECT_EQ(a.core().table()->rows.at("g").reason,
              "b reached more ping nodes than the previous owner");
    EXPECT_TRUE(a.did<StopGroup>());
}

TEST(OwnershipReach, BalancedNothingMoves) {
    Scene a = running();
    says(a, kB, kOne);
    says(a, kA, kOne);
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kNone);
    says(a, kA, kNone);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, WhoMayBeGoingBlindIsNoBetterOff) {
    Scene a = running();
    says(a, kB, kOneUnsure);
    says(a, kA, kOne);
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kOne);
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kOneUnsure);  // it comes back there first
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kBoth);
    EXPECT_EQ(owner(a), kB);
}

// A carrier needs no hb-ipfail to be seen.
TEST(OwnershipReach, WithoutAnOpinionOnlyTheCarrierCounts) {
    Scene a(kA);
    a.runs();
    says(a, kA, kNone);
    EXPECT_EQ(owner(a), kA);
    a.tell(NoCarrier{{"eth0"}});
    a.run(10ms);
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, LossOfCarrierMovesWhatLivesThereAfterAMoment) {
    Scene a = running();
    a.tell(NoCarrier{{"eth1"}});
    a.run(100ms);
    EXPECT_EQ(owner(a), kA) << "another interface";
    EXPECT_FALSE(a.mine().conditions.is_unreachable());
    a.tell(NoCarrier{{"eth0"}});
    EXPECT_TRUE(a.mine().conditions.is_unreachable());
    a.run(9ms);
    EXPECT_EQ(owner(a), kA);
    a.run(1ms);
    EXPECT_EQ(owner(a), kB);
    EXPECT_EQ(a.core().table()->rows.at("g").reason,
              "a had no carrier on the group's network interface");
}

// Its `fall` was the wait.
TEST(OwnershipReach, AFailedCheckMovesWithoutAWait) {
    Scene a = running();
    a.tell(ipc::GroupsHealth{{{"g", "tcp 127.0.0.1:80: refused"}}, {}});
    EXPECT_EQ(owner(a), kB);
    EXPECT_EQ(a.core().table()->rows.at("g").reason, "the group's health check failed on a");
}

// A link that is set down takes its routes along, and so the places.
TEST(OwnershipReach, AGroupWithoutAPlaceHasNoCarrierWhereItLivedLast) {
    Scene a = running();
    a.tell(GroupPlaces{.group = "g", .problem = "eth0 is down"});
    a.tell(NoCarrier{{"eth0"}});
    EXPECT_TRUE(a.mine().conditions.is_unreachable());
    a.tell(GroupPlaces{.group = "g", .places = {{kVip.address, "eth1"}}});
    EXPECT_FALSE(a.mine().conditions.is_unreachable());
}

TEST(OwnershipReach, WithoutCarrierOnBothNothingMoves) {
    Scene a = running();
    a.tell(NoCarrier{{"eth0"}});
    a.run(5ms);
    a.peer_reports(GroupState::kStopped, 100,
                   [](Report& r) { r.groups["g"].conditions.add({ConditionKind::kNoCarrier}); });
    a.run(200ms);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, CarrierCountsMoreThanPingNodes) {
    Scene a = running();
    says(a, kB, kOneUnsure);
    says(a, kB, kOne);
    a.tell(NoCarrier{{"eth0"}});
    a.run(10ms);
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, ButNothingIsGainedByMovingToOneThatIsBlindToo) {
    Scene a = running();
    says(a, kB, kNone);
    a.tell(NoCarrier{{"eth0"}});
    a.run(200ms);
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kOneUnsure);  // it has found one again
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, FailbackWaitsUntilThePreferredNodeIsNoWorseForTheHold) {
    Scene a = running();
    says(a, kA, kOne);
    ASSERT_EQ(owner(a), kB);
    a.kernel_says(GroupAnswer::kStopped);
    pass(a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB) << "it is still worse off";
    says(a, kA, kOneUnsure);
    pass(a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB) << "and not surely better";
    says(a, kA, kBoth);
    a.address_answered();
    pass(a, 1500ms, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    pass(a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kA);
}

// A member that a new hb-membership has not heard itself yet: no time is the time from then on.
TEST(OwnershipReach, AMemberThatWasNeverHeardMayFallSilentAtAnyMoment) {
    Scene b(kB);
    b.both_up();
    b.peer_rows({.version = 1, .owner = kA});
    b.peer_reports(GroupState::kRunning);
    b.tell(ipc::PeerStatus{.peer = kA,
                           .hearing = ipc::Hearing::kHeard,
                           .last_heard = kNever,
                           .late = true,
                           .judged = true,
                           .connected = true,
                           .hears_us = true,
                           .deadtime = 1s,
                           .generation = 7});
    EXPECT_EQ(b.newest<ipc::Watch>().probes, std::vector{kVip});
    EXPECT_EQ(b.newest<ipc::Watch>().decided_from, kNever);
}

// a is back, coordinates, and has a carrier; b runs g.
Scene back_home() {
    Scene a(kA);
    a.both_up();
    a.peer_reports(GroupState::kRunning, 1);
    a.acknowledged();
    return a;
}

TEST(OwnershipReach, FailbackWaitsUntilTheOwnerAnswersThroughTheSwitch) {
    Scene a = back_home();
    EXPECT_EQ(owner(a), kB);
    EXPECT_TRUE(a.mine().port_silent);
    EXPECT_EQ(a.newest<ipc::Watch>().probes, std::vector{kVip});
    EXPECT_EQ(a.newest<ipc::Watch>().decided_from, kForever) << "now and then is enough";
    pass(a, 30s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    EXPECT_EQ(std::ranges::count(a.took<Event>(), "port-silent", &Event::id), 1);
    a.address_answered();
    EXPECT_EQ(owner(a), kA);
    EXPECT_TRUE(a.newest<ipc::Watch>().probes.empty());
}

TEST(OwnershipReach, WhereHostsCannotSeeEachOtherFailbackWaitsAMinute) {
    Scene a = back_home();
    pass(a, 59s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    pass(a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, WhereNobodyCanBeAskedFailbackDoesNotWait) {
    Scene a(kA);
    a.tell(GroupPlaces{.group = "g", .places = {kVip}, .without_neighbours = {kVip.interface}});
    a.both_up();
    a.peer_reports(GroupState::kRunning, 1);
    a.acknowledged();
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, AnAnswerFromBeforeTheCarrierWasLostSaysNothing) {
    Scene a = back_home();
    a.tell(NoCarrier{{"eth0"}});
    a.address_answered();
    pass(a, 5s, GroupState::kRunning);
    EXPECT_TRUE(a.mine().port_silent);
    EXPECT_EQ(std::ranges::count(a.took<Event>(), "port-silent", &Event::id), 0)
        << "it has no carrier, and that was said";
    a.tell(NoCarrier{});
    EXPECT_TRUE(a.mine().port_silent);
    pass(a, 5s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    a.address_answered();
    pass(a, 5s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, ASecondMoveWaitsAndAThirdForLonger) {
    Scene a = running(/*failback=*/false);
    says(a, kA, kOne);
    ASSERT_EQ(owner(a), kB);
    a.kernel_says(GroupAnswer::kStopped);
    pass(a, 500ms, GroupState::kRunning);
    says(a, kA, kBoth);
    says(a, kB, kOne);
    pass(a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB) << "2 d have not passed";
    pass(a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kA);
    a.kernel_says(GroupAnswer::kRunning, true);
    says(a, kA, kOne);
    says(a, kB, kBoth);
    pass(a, 3250ms);  // the move was half a second ago
    EXPECT_EQ(owner(a), kA) << "4 d have not passed";
    pass(a, 500ms);
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, ThatAMoveWaitsIsSaidOnlyOfANodeThatMayHaveTheGroup) {
    Scene a = running(/*failback=*/false);
    says(a, kA, kOne);
    ASSERT_EQ(owner(a), kB);
    a.kernel_says(GroupAnswer::kStopped);
    const auto said = [&] {
        return std::ranges::any_of(a.took<Event>(),
                                   [](const Event& e) { return e.id == "reach-held"; });
    };
    a.ask({.kind = ipc::RequestKind::kStandby, .stay = true});
    says(a, kA, kBoth);
    says(a, kB, kOne);
    EXPECT_FALSE(said());
    a.ask(ipc::RequestKind::kActive);
    EXPECT_TRUE(said());
}

TEST(OwnershipReach, WhereItWasWantedItStaysUntilThatNodeIsWorseOff) {
    Scene a = running();
    says(a, kB, kOne);
    a.ask({.kind = ipc::RequestKind::kMove, .scope = ipc::Scope::kGroup, .target = kB});
    ASSERT_EQ(owner(a), kB) << "by request, although it reaches less there";
    a.kernel_says(GroupAnswer::kStopped);
    pass(a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    says(a, kB, {{"dns"}, {"dns"}});
    says(a, kB, kOne);
    EXPECT_EQ(owner(a), kB);
    says(a, kB, kNone);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, AForcedMoveAcceptsAFailingCheckOnlyUntilItsRepair) {
    Scene a = running(false);
    const ipc::GroupsHealth ill{{{"g", "refused"}}, {}};
    a.tell(ill);
    a.kernel_says(GroupAnswer::kStopped);
    pass(a, 10s, GroupState::kRunning);
    const ipc::AdminRequest takeover{.kind = ipc::RequestKind::kTakeover,
                                     .scope = ipc::Scope::kGroup};
    for (const ipc::GroupsHealth& doubt : {ipc::GroupsHealth{{}, {"g"}}, ill}) {
        a.tell(doubt);
        a.ask(takeover);
        EXPECT_EQ(owner(a), kB) << "refused without --force";
    }
    ipc::AdminRequest forced = takeover;
    forced.force = true;
    a.ask(forced);
    pass(a, 10s);
    EXPECT_EQ(owner(a), kA);
    a.tell(ipc::GroupsHealth{});
    a.tell(ill);
    EXPECT_EQ(owner(a), kB);
}

// g is at b, by request, where it reaches less; a coordinates.
Scene wanted_at_b() {
    Scene a = running();
    says(a, kB, kOne);
    a.ask({.kind = ipc::RequestKind::kMove, .scope = ipc::Scope::kGroup, .target = kB});
    EXPECT_EQ(owner(a), kB);
    a.kernel_says(GroupAnswer::kStopped);
    pass(a, 1s, GroupState::kRunning);
    return a;
}

TEST(OwnershipReach, WhereItWasWantedItStaysAlsoWhenTheOthersWereNoBetterForAWhile) {
    Scene a = wanted_at_b();
    says(a, kA, kOne);
    pass(a, 1s, GroupState::kRunning);
    says(a, kA, kBoth);
    pass(a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(a), kB);
    says(a, kB, kNone);
    EXPECT_EQ(owner(a), kA);
}

TEST(OwnershipReach, WithoutAnOpinionForAWhileItStaysWhereItWasWanted) {
    Scene a = wanted_at_b();
    ipc::PeerStatus newer;
    newer.peer = kB;
    newer.hearing = ipc::Hearing::kHeard;
    newer.judged = newer.connected = newer.hears_us = true;
    newer.generation = 8;
    a.tell(newer);  // what it said is forgotten
    says(a, kB, kOne);
    EXPECT_EQ(owner(a), kB);
}

// The row that follows is pinned too, and is no new wish.
TEST(OwnershipReach, WhoLetsGoOfAWantedGroupWithoutCarrierLosesIt) {
    Scene a = wanted_at_b();
    const std::uint64_t version = a.core().table()->rows.at("g").version;
    a.tell(ipc::PeerReport{.peer = kB, .report = [&] {
                               Report r;
                               r.incarnation = {7, 1};
                               r.view = a.view().id;
                               r.groups["g"].state = GroupState::kStopped;
                               r.groups["g"].bar = version;
                               r.groups["g"].conditions.add({ConditionKind::kNoCarrier});
                               return r;
                           }()});
    EXPECT_EQ(owner(a), kB) << "a moment for the others";
    a.run(10ms);
    EXPECT_EQ(owner(a), kA);
}

// a's hb-resource dies, and its next life is told what hb-membership and the kernel know.
struct Newborn {
    explicit Newborn(Scene& before, PingReport a_has, PingReport b_has, GroupState b_state) {
        a.run(before.now() + 10ms - a.now());
        a.ready(before.core().report(), before.core().table());
        a.peer_is(ipc::Hearing::kHeard, true);
        a.enter(before.view());
        says(a, kA, std::move(a_has));
        says(a, kB, std::move(b_has));
        a.peer_reports(b_state, 100);
        a.acknowledged();
        a.tell(GroupPlaces{.group = "g", .places = {kVip}});
        a.kernel_says(b_state == GroupState::kRunning ? GroupAnswer::kStopped
                                                      : GroupAnswer::kRunning);
    }
    Scene a{kA, [] {
                OwnershipSettings s = settings(kA);
                s.incarnation = {7, 2};
                s.config.pings = {{.name = "router"}};
                s.config.respawn = {{.is_ipfail = true}};
                s.config.deadping = 2s;
                return s;
            }()};
};

TEST(OwnershipReach, ANewbornWaitsUntilItKnowsWhichPingNodesConcernAGroup) {
    Scene before = running();
    before.tell(PingPlaces{{{"router", {"eth1"}}, {"dns", {"eth0"}}}});
    says(before, kA, kOne);
    ASSERT_EQ(owner(before), kA);
    Newborn n(before, kOne, kBoth, GroupState::kStopped);
    pass(n.a, 1s);
    EXPECT_EQ(owner(n.a), kA);
    n.a.tell(PingPlaces{{{"router", {"eth1"}}, {"dns", {"eth0"}}}});
    pass(n.a, 10s);
    EXPECT_EQ(owner(n.a), kA);
}

TEST(OwnershipReach, ANewbornLeavesAGroupWhereItWasWanted) {
    Scene before = wanted_at_b();
    Newborn n(before, kBoth, kOne, GroupState::kRunning);
    n.a.tell(PingPlaces{});
    pass(n.a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kB);
    says(n.a, kB, kNone);
    EXPECT_EQ(owner(n.a), kA);
}

TEST(OwnershipReach, ANewbornCountsTheMovesOfItsPredecessor) {
    Scene before = running(/*failback=*/false);
    says(before, kA, kOne);
    ASSERT_EQ(owner(before), kB);
    before.kernel_says(GroupAnswer::kStopped);
    pass(before, 500ms, GroupState::kRunning);
    Newborn n(before, kBoth, kOne, GroupState::kRunning);
    n.a.tell(PingPlaces{});
    pass(n.a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kB) << "2 d have not passed";
    pass(n.a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kA);
    EXPECT_EQ(n.a.core().table()->rows.at("g").reach_moves, 2U);
}

TEST(OwnershipReach, ANewbornFailsBackOnlyToWhomItFoundNoWorseForTheHold) {
    Scene before = running();
    says(before, kA, kNone);
    ASSERT_EQ(owner(before), kB);
    before.kernel_says(GroupAnswer::kStopped);
    pass(before, 10s, GroupState::kRunning);
    Newborn n(before, kNone, kBoth, GroupState::kRunning);
    pass(n.a, 1s, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kB);
    n.a.tell(PingPlaces{});
    says(n.a, kA, kBoth);
    n.a.address_answered();
    pass(n.a, 750ms, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kB);
    pass(n.a, 10s, GroupState::kRunning);
    EXPECT_EQ(owner(n.a), kA);
}

// b led while a was away, and moved g for hb-ipfail's sake three times.
void moved_by_b(Scene& a) {
    a.tell(ipc::PeerTable{
        .peer = kB,
        .table = {.view = {.number = 4, .coordinator = kB, .coordinator_incarnation = {7, 1}},
                  .rows = {{"g", Row{.version = 4,
                                     .owner = kA,
                                     .pred = 3,
                                     .reach_moves = 3,
                                     .reach_moved = MonoTime{} + 1s}}}}});
}
void lead_view(Scene& a, std::uint64_t number) {
    a.enter(a.view_of(number, kA, {kA, kB}));
    a.peer_reports(GroupState::kStopped, 1);
    a.acknowledged();
    ASSERT_EQ(owner(a), kA);
}
void moves_after_the_hold(Scene& a) {
    says(a, kA, kOne);
    pass(a, 7750ms);
    EXPECT_EQ(owner(a), kA) << "8 d have not passed";
    pass(a, 500ms);
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, AnotherCoordinatorReadsItInTheRows) {
    Scene a = running(/*failback=*/false);
    moved_by_b(a);
    lead_view(a, 5);
    EXPECT_EQ(a.core().table()->rows.at("g").reach_moves, 3U);
    moves_after_the_hold(a);
}

TEST(OwnershipReach, AlsoWhenThatTableComesAfterItsOwnFirstRow) {
    Scene a = running(/*failback=*/false);
    lead_view(a, 5);
    moved_by_b(a);
    moves_after_the_hold(a);
}

TEST(OwnershipReach, ATableOlderThanTheViewBeforeTellsNothing) {
    Scene a = running(/*failback=*/false);
    lead_view(a, 5);
    lead_view(a, 6);
    moved_by_b(a);
    says(a, kA, kOne);
    EXPECT_EQ(owner(a), kB);
}

TEST(OwnershipReach, WhoHasNoOpinionYetIsWaitedForAndNotForEver) {
    OwnershipSettings s = settings(kB);
    s.config.pings = {{.name = "router"}};
    s.config.respawn = {{.is_ipfail = true}};
    s.config.deadping = 2s;
    Scene b(kB, s);
    b.tell(PingPlaces{});
    b.kernel_says(GroupAnswer::kRunning);
    b.ready();
    b.peer_is(ipc::Hearing::kHeard, true);
    says(b, kB, kBoth);
    b.enter(b.view_of(1, kB, {kA, kB}));
    b.peer_reports(GroupState::kStopped, 1);
    b.acknowledged();
    ASSERT_EQ(owner(b), kB) << "the group already runs there";
    pass(b, 2750ms);
    EXPECT_EQ(owner(b), kB) << "its hb-ipfail may still be judging";
    pass(b, 500ms);
    EXPECT_EQ(owner(b), kA) << "none runs there";
}

TEST(OwnershipReach, AnotherLifeOfThePeerSaysItAgain) {
    Scene a = running();
    says(a, kA, kNone);
    ASSERT_EQ(owner(a), kB);
    Scene c = running();
    ipc::PeerStatus newer;
    newer.peer = kB;
    newer.hearing = ipc::Hearing::kHeard;
    newer.judged = newer.connected = newer.hears_us = true;
    newer.generation = 8;
    c.tell(newer);
    says(c, kA, kOne);
    EXPECT_EQ(owner(c), kA) << "what it said in an earlier life";
}

TEST(OwnershipReach, OnlyPingNodesBehindItsInterfaceConcernAGroup) {
    Scene a = running();
    a.tell(PingPlaces{{{"router", {"eth1"}}, {"dns", {"eth0"}}}});
    says(a, kA, kOne);
    EXPECT_EQ(owner(a), kA) << "the router is behind eth1";
    a.tell(PingPlaces{{{"router", {"eth1"}}, {"dns", {}}}});
    says(a, kA, kNone);
    EXPECT_EQ(owner(a), kB) << "what is not known concerns it";
}

TEST(OwnershipReach, WhereNoPingNodeIsOnlyCarrierCounts) {
    Scene a = running();
    a.tell(PingPlaces{{{"router", {"eth1"}}, {"dns", {"eth1"}}}});
    says(a, kB, kNone);
    says(a, kA, kNone);
    says(a, kB, kBoth);
    EXPECT_EQ(owner(a), kA);
    says(a, kB, kNone);
    a.tell(NoCarrier{{"eth0"}});
    a.run(10ms);
    EXPECT_EQ(owner(a), kB) << "it is not blind there";
}

}  // namespace
}  // namespace hb::resource
