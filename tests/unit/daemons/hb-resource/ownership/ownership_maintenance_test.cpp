// M1 to M5: what one core makes of maintenance.
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;

const Maintenance kOn{.counter = 9, .by = kB, .on = true};

ipc::AdminRequest on(ipc::Scope scope = ipc::Scope::kAll) {
    return {.id = 1,
            .kind = ipc::RequestKind::kMaintenanceOn,
            .scope = scope,
            .group = "g",
            .who = "root"};
}
ipc::AdminRequest off() {
    return {.id = 2, .kind = ipc::RequestKind::kMaintenanceOff, .who = "root"};
}

// Another node has the word of `a`, and that it keeps the group.
void peer_knows(Scene& a, GroupState state = GroupState::kStopped, bool leaving = false) {
    static Maintenance word;
    static Keeper keeper;
    static bool leaves;
    word = a.mine().maintenance;
    keeper = a.mine().keepers.contains(kA) ? a.mine().keepers.at(kA) : Keeper{};
    leaves = leaving;
    a.peer_reports(state, 100, [](Report& r) {
        r.leaving = leaves;
        r.groups["g"].maintenance = word;
        r.groups["g"].keepers[kA] = keeper;
    });
    a.acknowledged();
}

OwnershipSettings with_pings() {
    OwnershipSettings s = settings(kA);
    s.config.pings = {{.name = "router"}};
    s.pings_known = true;
    return s;
}

// a coordinates and runs g.
Scene running(OwnershipSettings s = settings(kA)) {
    Scene a(kA, std::move(s));
    a.runs();
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    return a;
}

ipc::AdminRequest of_change(ipc::AdminRequest request) {
    request.is_of_change = true;
    return request;
}

TEST(Maintenance, AChangeEndsOnlyItsOwn) {
    for (const auto& requests :
         {std::vector{of_change(on())}, {on(), of_change(on())}, {of_change(on()), on()}}) {
        Scene a = running();
        for (const ipc::AdminRequest& request : requests)
            a.tell(request);
        a.tell(of_change(off()));
        EXPECT_EQ(a.mine().maintenance.on, requests.size() == 2);
        a.tell(off());
        EXPECT_FALSE(a.mine().maintenance.on);
    }
}

TEST(Maintenance, AnAdminsWordIsPublishedWithItsKeeperAndRemembered) {
    Scene a = running();
    a.forget();
    a.tell(on());
    EXPECT_TRUE(a.mine().maintenance.on);
    EXPECT_EQ(a.mine().maintenance.by, kA);
    EXPECT_GE(a.mine().maintenance.counter, 7U) << "not below our generation";
    EXPECT_EQ(a.mine().keepers.at(kA), (Keeper{.generation = 7, .step = 1, .released = false}));
    ASSERT_GE(a.place(StateFile::kMaintenance), 0);
    EXPECT_LT(a.place(StateFile::kMaintenance), a.place<ipc::Publish>())
        << "before others may count on it";
    EXPECT_TRUE(parse_memory(a.stored(StateFile::kMaintenance), settings(kA).config.nodes)
                    .value()
                    .at("g")
                    .maintenance.on);
    EXPECT_TRUE(a.newest<LeaveAlone>().on);
    EXPECT_TRUE(a.newest<ipc::AdminAnswer>().ok);
    a.tell(off());
    EXPECT_FALSE(a.mine().maintenance.on);
    EXPECT_TRUE(a.mine().keepers.at(kA).released);
    EXPECT_FALSE(a.newest<LeaveAlone>().on);
}

TEST(Maintenance, TheGreaterWordCounts) {
    Scene a = running();
    const auto says = [&](std::uint64_t counter, bool is_on) {
        static Maintenance word;
        word = {.counter = counter, .by = kB, .on = is_on};
        a.peer_reports(GroupState::kStopped, 1,
                       [](Report& r) { r.groups["g"].maintenance = word; });
        return a.mine().maintenance.on;
    };
    EXPECT_TRUE(says(20, true));
    EXPECT_FALSE(says(21, false));
    EXPECT_FALSE(says(20, true)) << "older";
    EXPECT_TRUE(says(22, true));
}

TEST(Maintenance, NothingMovesIt) {
    Scene a = running();
    a.tell(on());
    peer_knows(a);
    a.forget();
    for (const auto kind : {ipc::RequestKind::kStandby, ipc::RequestKind::kMoveBack}) {
        a.ask(kind);
        EXPECT_FALSE(a.did<StopGroup>());
    }
    a.ask({.kind = ipc::RequestKind::kMove, .target = kB});
    EXPECT_FALSE(a.newest<ipc::AdminAnswer>().ok);
    a.ask({.kind = ipc::RequestKind::kStandby, .stay = true});
    a.run(30s);
    EXPECT_FALSE(a.did<StopGroup>());
    EXPECT_EQ(a.core().table()->rows.at("g").owner, kA);
    // It ends, and the lasting standby is in force.
    a.tell(off());
    a.peer_reports(GroupState::kStopped, 100);
    EXPECT_EQ(a.core().table()->rows.at("g").owner, kB);
    EXPECT_TRUE(a.did<StopGroup>());
}

TEST(Maintenance, AOneShotWishEndsWithIt) {
    Scene a = running();
    a.ask(ipc::RequestKind::kTakeover);
    a.ask(ipc::RequestKind::kStandby);
    a.tell(on());
    EXPECT_FALSE(a.mine().move_away);
    EXPECT_FALSE(a.mine().wanted);
}

TEST(Maintenance, NobodyStartsWhatNobodyHas) {
    Scene a(kA);
    a.kernel_says(GroupAnswer::kStopped);
    a.ready();
    a.tell(on());
    a.peer_is(ipc::Hearing::kHeard, true);
    a.enter(a.view_of(1, kA, {kA, kB}));
    peer_knows(a);
    EXPECT_FALSE(a.did<StartGroup>());
    EXPECT_FALSE(a.core().table()->rows.contains("g"));
    a.tell(off());
    peer_knows(a);
    EXPECT_TRUE(a.did<StartGroup>());
}

// ---- an orderly stop

TEST(Maintenance, AnOrderlyStopLeavesItRunningOnceTheOtherKnows) {
    Scene a = running();
    a.tell(on());
    a.forget();
    a.tell(StopRequested{});
    EXPECT_FALSE(a.core().report().leaving) << "b may not know yet";
    EXPECT_FALSE(a.did<StopGroup>());
    peer_knows(a);
    EXPECT_TRUE(a.core().report().leaving);
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    a.run(2s);
    EXPECT_FALSE(a.did<StopGroup>());
    EXPECT_TRUE(a.did<LeaveDone>());
}

TEST(Maintenance, WhoIsHeardAndDoesNotSayThatItKnowsGetsItStopped) {
    Scene a = running();
    a.tell(on());
    a.forget();
    a.tell(StopRequested{});
    a.run(900ms);
    EXPECT_FALSE(a.did<StopGroup>());
    a.run(200ms);
    EXPECT_TRUE(a.did<StopGroup>());
    EXPECT_FALSE(a.core().report().leaving);
}

TEST(Maintenance, WhileItWaitsForThatIsolationStillCounts) {
    Scene a = running(with_pings());
    a.tell(ipc::PingAnswered{.when = a.now()});
    a.tell(on());
    a.forget();
    a.run(700ms);
    a.tell(StopRequested{});
    a.run(200ms);
    EXPECT_TRUE(a.core().report().isolated);
    EXPECT_TRUE(a.did<StopGroup>()) << "b may count on it, and was not told otherwise";
}

TEST(Maintenance, AfterTheGoodbyeNothingIsChangedAnyMore) {
    Scene a = running();
    a.tell(on());
    peer_knows(a);
    a.tell(StopRequested{});
    EXPECT_TRUE(a.core().report().leaving);
    a.peer_reports(GroupState::kStopped, 1,
                   [](Report& r) { r.groups["g"].maintenance = {.counter = 99, .by = kB}; });
    EXPECT_TRUE(a.mine().maintenance.on);
    EXPECT_FALSE(a.did<StopGroup>());
}

TEST(Maintenance, WhoLeavesWithNothingStillLearnsOfIt) {
    Scene b(kB);
    b.kernel_says(GroupAnswer::kStopped);
    b.ready();
    b.peer_is(ipc::Hearing::kHeard, true);
    b.enter(b.view_of(2, kA, {kA, kB}));
    b.tell(StopRequested{});
    EXPECT_TRUE(b.core().report().leaving);
    b.peer_reports(GroupState::kRunning, 0, [](Report& r) {
        r.groups["g"].maintenance = kOn;
        r.groups["g"].keepers[kA] = {.generation = 7, .step = 1, .released = false};
    });
    ASSERT_GE(b.place(StateFile::kMaintenance), 0);
    EXPECT_TRUE(parse_memory(b.stored(StateFile::kMaintenance), settings(kA).config.nodes)
                    .value()
                    .at("g")
                    .keepers.contains(kA));
}

// ---- the next life

Memory remembered() {
    Memory m;
    m["g"].maintenance = kOn;
    m["g"].keepers[kA] = {.generation = 6, .step = 1, .released = false};
    m["g"].pinned = true;
    m["g"].pinned_generation = 7;
    return m;
}

TEST(Maintenance, ALaterLifeFindsItRunningAndMovesNothing) {
    OwnershipSettings s = settings(kB);
    s.memory = remembered();
    s.memory["g"].keepers = {{kB, {.generation = 6, .step = 1, .released = false}}};
    Scene b(kB, s);
    EXPECT_TRUE(b.newest<LeaveAlone>().on);
    EXPECT_LT(b.place<LeaveAlone>(), b.place<AskGroup>());
    b.kernel_says(GroupAnswer::kRunning);
    b.ready();
    EXPECT_EQ(b.mine().keepers.at(kB), (Keeper{.generation = 7, .step = 1, .released = false}));
    EXPECT_TRUE(b.mine().pinned);
}

TEST(Maintenance, OfAChangeIsForgottenForAGroupThatItHasRemoved) {
    OwnershipSettings s = settings(kB);
    s.is_changing = true;
    s.memory["gone"] = {.maintenance = {.counter = 5, .by = kA, .on = true},
                        .keepers = {{kA, {.generation = 6, .step = 1, .released = false}}}};
    s.memory["of-an-admin"] = s.memory["kept"] = s.memory["gone"];
    s.memory["of-an-admin"].maintenance.by_admin = true;
    s.memory["kept"].keepers[kB] = {.generation = 6, .step = 1, .released = false};
    Scene b(kB, s);
    const Memory left = parse_memory(b.stored(StateFile::kMaintenance), s.config.nodes).value();
    EXPECT_FALSE(left.contains("gone"));
    EXPECT_TRUE(left.contains("of-an-admin") && left.contains("kept"));
}

TEST(Maintenance, APartIsLeftAloneAndRepairedAtTheEnd) {
    OwnershipSettings s = settings(kA);
    s.stored.files = {{StateFile::kLastOwner, "g\n"}};
    s.memory = remembered();
    Scene a(kA, s);
    a.kernel_says(GroupAnswer::kPartial);
    a.ready();
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    EXPECT_EQ(a.mine().conditions.remarks(), "test");
    EXPECT_FALSE(a.did<StopGroup>() || a.did<StartGroup>());
    a.tell(off());
    EXPECT_TRUE(a.did<StartGroup>());
    EXPECT_TRUE(a.mine().conditions.remarks().empty());
}

TEST(Maintenance, APartIsAlsoRepairedIfItIsFoundJustAfterTheEnd) {
    OwnershipSettings s = settings(kA);
    s.stored.files = {{StateFile::kLastOwner, "g\n"}};
    s.memory = remembered();
    Scene a(kA, s);
    a.ready();
    a.tell(off());
    ASSERT_FALSE(a.mine().maintenance.on);
    a.kernel_says(GroupAnswer::kPartial);
    EXPECT_FALSE(a.did<StopGroup>());
    EXPECT_TRUE(a.did<StartGroup>());
    EXPECT_FALSE(a.newest<LeaveAlone>().on);
}

TEST(Maintenance, APartThatIsFoundJustAfterTheEndStaysWhileRemovedResourcesStop) {
    OwnershipSettings s = settings(kA);
    s.stored.files = {{StateFile::kLastOwner, "g\n"}};
    s.memory = remembered();
    s.retired = {{.name = removed_part("g")}};
    Scene a(kA, s);
    a.tell(GroupDone{.group = removed_part("g"), .answer = GroupAnswer::kRunning});
    a.ready();
    a.tell(off());
    a.kernel_says(GroupAnswer::kPartial);
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    EXPECT_FALSE(a.did<StartGroup>());
    a.tell(GroupDone{.group = removed_part("g"), .answer = GroupAnswer::kStopped});
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    EXPECT_TRUE(a.did<StartGroup>());
}

TEST(Maintenance, AStandbyWhoseStatusHangsStartsNothingAtTheEnd) {
    for (const bool answers_first : {false, true}) {
        OwnershipSettings s = settings(kB);
        s.memory = remembered();
        Scene b(kB, s);
        b.ready();
        const GroupDone unknown{
            .group = "g", .answer = GroupAnswer::kPartial, .detail = {}, .is_unconfirmed = true};
        if (answers_first) b.tell(unknown);
        b.tell(off());
        if (!answers_first) b.tell(unknown);
        EXPECT_EQ(b.did<StopGroup>(), !answers_first);
        b.peer_is(ipc::Hearing::kHeard, true);
        b.enter(b.view_of(1, kA, {kA, kB}));
        b.peer_rows({.version = 1, .owner = kA, .pred = 0});
        EXPECT_TRUE(b.did<StopGroup>());
        EXPECT_FALSE(b.did<StartGroup>());
    }
}

// b has started during a maintenance in which a keeps the group, and found something of it.
Scene found_beside_a(bool is_unconfirmed) {
    OwnershipSettings s = settings(kB);
    s.memory = remembered();
    Scene b(kB, s);
    b.tell(GroupDone{.group = "g",
                     .answer = GroupAnswer::kPartial,
                     .detail = {},
                     .is_unconfirmed = is_unconfirmed});
    b.ready();
    return b;
}

TEST(Maintenance, NothingIsCompletedBesideAnAbsentKeeper) {
    for (const bool is_unconfirmed : {false, true}) {
        Scene b = found_beside_a(is_unconfirmed);
        b.peer_is(ipc::Hearing::kSilent);
        b.enter(b.view_of(2, kB, {kB}));
        b.run(1s);
        b.tell(off());
        b.run(2s);
        EXPECT_FALSE(b.did<StartGroup>());
        EXPECT_TRUE(b.did<StopGroup>());
    }
}

TEST(Maintenance, NothingIsCompletedBesideAHolderThatHasNotJoinedYet) {
    Scene b = found_beside_a(false);
    b.peer_is(ipc::Hearing::kHeard, true);
    b.peer_reports(GroupState::kRunning, 0, [](Report& r) {
        r.groups["g"].maintenance = {.counter = 11, .by = kA, .on = false};
        r.groups["g"].keepers[kA] = {.generation = 7, .step = 2, .released = true};
    });
    b.run(100ms);
    ASSERT_FALSE(b.mine().maintenance.on);
    EXPECT_FALSE(b.did<StartGroup>());
}

TEST(Maintenance, AGroupIsCompletedOnlyAfterTheOtherHolderHasStopped) {
    for (const bool is_unconfirmed : {false, true}) {
        Scene b = found_beside_a(is_unconfirmed);
        b.peer_is(ipc::Hearing::kHeard, true);
        b.enter(b.view_of(1, kA, {kA, kB}));
        b.peer_reports(GroupState::kStopping);
        b.peer_rows({.version = 1, .owner = kB, .pred = 0});
        b.tell(off());
        b.run(100ms);
        EXPECT_FALSE(b.did<StartGroup>());
        b.peer_reports(GroupState::kStopped, 1);
        EXPECT_TRUE(b.did<StartGroup>());
        EXPECT_FALSE(b.did<StopGroup>());
    }
}

TEST(Maintenance, APartOfAStoppedGroupIsNotRepairedAtTheEnd) {
    OwnershipSettings s = settings(kA);
    s.memory = remembered();
    Scene a(kA, s);
    a.kernel_says(GroupAnswer::kPartial);
    a.ready();
    a.peer_reports(GroupState::kStopped, 1, [](Report& report) {
        report.groups["g"].order = {.counter = 1, .is_stopped = true};
    });
    EXPECT_FALSE(a.did<StopGroup>());
    a.tell(off());
    EXPECT_TRUE(a.did<StopGroup>());
    EXPECT_FALSE(a.did<StartGroup>());
}

// ---- keepers (M4)

// b, alone: a left with the group running.
Scene alone_after_a_left() {
    OwnershipSettings s = settings(kB);
    s.memory = remembered();
    Scene b(kB, s);
    b.kernel_says(GroupAnswer::kStopped);
    b.ready();
    b.peer_is(ipc::Hearing::kSilent);
    b.enter(b.view_of(2, kB, {kB}));
    b.tell(off());
    b.run(2s);
    return b;
}
bool starts(Scene& b) {
    b.forget();
    for (int i = 0; i < 30 && !b.did<StartGroup>(); i++) {
        b.address_quiet();
        b.run(100ms);
    }
    return b.did<StartGroup>();
}

TEST(Maintenance, WhatAKeeperLeftRunningStartsNowhere) {
    Scene b = alone_after_a_left();
    EXPECT_FALSE(starts(b));
    EXPECT_EQ(b.mine().gate_reason,
              "a left the cluster while it was running the group in maintenance mode, and has not "
              "come back");
}

TEST(Maintenance, AGroupFoundRunningAfterAPauseStaysOnlyInMaintenance) {
    for (const bool on : {false, true}) {
        OwnershipSettings s = settings(kA);
        s.memory["g"] = {.maintenance = {.counter = 5, .by = kA, .on = on},
                         .keepers = {{kA, {.generation = 7, .step = 1, .released = false}}},
                         .others_knew = true};
        Scene a(kA, s);
        a.ready();
        a.tell(ipc::CommStoodStill{.gap = 2s, .whole_host = true, .noticed = a.now()});
        a.kernel_says(GroupAnswer::kRunning);
        EXPECT_EQ(a.did<StopGroup>(), !on);
    }
}

TEST(Maintenance, ARefusedReloadSaysThatTheKeeperCameBackWithoutTheGroup) {
    Scene b = alone_after_a_left();
    EXPECT_EQ(b.core().may_change("g"),
              "g might still be running in maintenance mode on a, which has left the cluster");
    b.peer_is(ipc::Hearing::kHeard, true);
    b.enter(b.view_of(3, kB, {kA, kB}));
    b.peer_reports(GroupState::kStopped, 0, [](Report& r) { r.groups.clear(); });
    EXPECT_TRUE(b.core().may_change("g").contains("whose haresources no longer lists the group"));
}

TEST(Maintenance, AKeeperThatIsKnownToBeOffKeepsNothing) {
    Scene b = alone_after_a_left();
    const ipc::AdminRequest confirm{
        .id = 3, .kind = ipc::RequestKind::kFenceConfirm, .target = kA, .who = "root"};
    b.peer_is(ipc::Hearing::kHeard);
    b.tell(confirm);
    EXPECT_FALSE(b.newest<ipc::AdminAnswer>().ok) << "it is heard";
    b.peer_is(ipc::Hearing::kSilent);
    b.tell(confirm);
    EXPECT_TRUE(b.newest<ipc::AdminAnswer>().ok);
    EXPECT_TRUE(b.mine().keepers.at(kA).released);
    EXPECT_TRUE(starts(b));
}

TEST(Maintenance, ANewLifeOfTheKeeperThatHasNothingReleasesIt) {
    Scene b = alone_after_a_left();
    b.peer_is(ipc::Hearing::kHeard, true);
    b.enter(b.view_of(3, kB, {kA, kB}));
    b.peer_reports(GroupState::kUnknown);
    EXPECT_FALSE(b.mine().keepers.at(kA).released) << "it does not know yet";
    b.peer_reports(GroupState::kStopped, 0, [](Report& r) { r.incarnation = {6, 9}; });
    EXPECT_FALSE(b.mine().keepers.at(kA).released) << "of the same life: only its own word";
    b.peer_reports(GroupState::kStopped, 0);
    EXPECT_TRUE(b.mine().keepers.at(kA).released);
}

// ---- M3

TEST(Maintenance, AnIsolatedNodeKeepsItOnlyIfAllKnow) {
    for (const bool told : {false, true}) {
        Scene a = running(with_pings());
        a.tell(ipc::PingAnswered{.when = a.now()});
        a.tell(on());
        if (told) peer_knows(a);
        a.forget();
        a.run(3s);
        EXPECT_TRUE(a.core().report().isolated);
        EXPECT_EQ(a.did<StopGroup>(), !told);
    }
}

TEST(Maintenance, AfterStandingStillItIsKeptOnlyIfAllKnow) {
    for (const bool told : {false, true}) {
        Scene a = running();
        a.tell(on());
        if (told) peer_knows(a);
        a.forget();
        a.tell(StoodStill{.gap = 5s});
        a.tell(ipc::CommStoodStill{.gap = 5s, .whole_host = true, .noticed = a.now()});
        EXPECT_EQ(a.did<StopGroup>(), !told);
    }
}

// All suites were stopped in maintenance; this one is started first.
TEST(Maintenance, TheFirstThatIsStartedAgainKeepsItWithoutAMajority) {
    for (const bool others_knew : {false, true}) {
        SCOPED_TRACE(others_knew);
        OwnershipSettings s = settings(kA);
        s.config.quorum = true;
        s.memory["g"] = {.maintenance = kOn,
                         .keepers = {{kA, {.generation = 1, .step = 1, .released = false}}},
                         .others_knew = others_knew};
        Scene a(kA, std::move(s));
        a.tell(ipc::CommReady{.session = {}, .listens_since = a.now()});
        a.kernel_says(GroupAnswer::kRunning);
        a.ready();
        a.run(5s);
        EXPECT_EQ(a.did<StopGroup>(), !others_knew);
    }
}

// A node that joins asks for maintenance itself (N2), and may be heard before it gives a lease.
TEST(Maintenance, OnlyItsEndMakesAKeeperWithoutAMajorityStop) {
    OwnershipSettings s = settings(kA);
    s.config.quorum = true;
    s.memory["g"] = {.maintenance = {.counter = kOn.counter, .by = kA, .on = true},
                     .keepers = {{kA, {.generation = 1, .step = 1, .released = false}}},
                     .others_knew = true};
    Scene a(kA, std::move(s));
    a.tell(ipc::CommReady{.session = {}, .listens_since = a.now()});
    a.kernel_says(GroupAnswer::kRunning);
    a.ready();
    a.run(5s);
    a.peer_is(ipc::Hearing::kHeard);
    a.peer_reports(GroupState::kStopped, 0, [](Report& r) { r.groups["g"].maintenance = kOn; });
    EXPECT_EQ(a.mine().maintenance.by, kB);
    EXPECT_FALSE(a.did<StopGroup>());
    a.peer_reports(GroupState::kStopped, 0, [](Report& r) {
        r.groups["g"].maintenance = {.counter = kOn.counter + 1, .by = kB, .on = false};
    });
    EXPECT_TRUE(a.did<StopGroup>());
}

TEST(Maintenance, WhatIsHereAgainThePeersMustKnowAnew) {
    for (const bool again : {false, true}) {
        SCOPED_TRACE(again);
        OwnershipSettings s = settings(kA);
        s.config.quorum = true;
        Scene a = running(std::move(s));
        a.tell(on());
        peer_knows(a);
        if (again) {
            a.kernel_says(GroupAnswer::kStopped);
            a.kernel_says(GroupAnswer::kRunning);
        }
        a.forget();
        a.run(5s);
        EXPECT_EQ(a.did<StopGroup>(), again) << "without a majority";
    }
}

TEST(Maintenance, OfTwoThatHaveItTheRowsOwnerKeepsIt) {
    Scene b(kB);
    b.kernel_says(GroupAnswer::kRunning);
    b.ready();
    b.peer_is(ipc::Hearing::kHeard, true);
    b.enter(b.view_of(2, kA, {kA, kB}));
    b.tell(on());
    b.peer_reports(GroupState::kStopped);
    b.peer_rows({.version = 1, .owner = kA, .pred = 0, .reason = "the group already runs there"});
    EXPECT_FALSE(b.did<StopGroup>()) << "the owner does not have it: the only one stays";
    b.peer_reports(GroupState::kRunning);
    EXPECT_TRUE(b.did<StopGroup>());
}

}  // namespace
}  // namespace hb::resource
