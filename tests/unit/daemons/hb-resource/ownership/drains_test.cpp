// When the old host reloads its server, and how long a drain lasts (K7, K8).
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;
using ipc::RequestKind;

class OldHost : public testing::Test {
  protected:
    static OwnershipSettings with_drain() {
        OwnershipSettings s = settings(kA);
        s.config.drain = 30s;
        s.config.drain_reload = true;
        s.config.drain_move = 10min;
        s.groups[0].has_only_addresses = true;
        s.groups[0].units_to_reload = {"nginx.service"};
        return s;
    }
    void peer_says(GroupState state, bool forwards) {
        Report report{.incarnation = {7, 1}, .view = a_.view().id};
        report.drains = true;
        report.groups["g"] = {.bar = 1, .state = state};
        if (forwards)
            report.groups["g"].drain = {
                .step = DrainReport::Step::kForwards, .peer = kA, .longest = peers_longest_};
        a_.tell(ipc::PeerReport{.peer = kB, .report = report});
    }
    // The group has left, and the peer has yet to start it.
    void step_back(RequestKind kind, const ReloadNews& examined = {"g", ReloadWord::kPossible}) {
        a_.tell(GroupPlaces{.group = "g",
                            .places = {kVip},
                            .macs = {MacAddress::parse("52:54:00:00:00:01").value()}});
        a_.runs();
        peer_says(GroupState::kStopped, /*forwards=*/false);
        ASSERT_TRUE(a_.ask({.kind = kind, .scope = ipc::Scope::kGroup, .target = kB}).ok);
        peer_says(GroupState::kStopped, /*forwards=*/true);
        ASSERT_TRUE(a_.did<StartDrain>());
        a_.tell(examined);
        a_.tell(DrainNews{"g", DrainWord::kReady});
        a_.kernel_says(GroupAnswer::kStopped);
    }
    void leave(RequestKind kind, const ReloadNews& examined = {"g", ReloadWord::kPossible}) {
        step_back(kind, examined);
        a_.tell(DrainNews{.group = "g", .word = DrainWord::kOpen, .open = 3});
        peer_says(GroupState::kRunning, /*forwards=*/true);
        if (a_.did<ReloadServers>()) a_.tell(ReloadNews{"g", ReloadWord::kDone});
    }
    void expect_end_after(Duration time) {
        a_.run(time - 1ms);
        EXPECT_FALSE(a_.did<EndDrain>());
        a_.run(1ms);
        EXPECT_TRUE(a_.did<EndDrain>());
    }
    void expect_no_reload() {
        EXPECT_FALSE(a_.did<ReloadServers>());
        EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kNotDrained));
        EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kLettingGo));
        expect_end_after(30s);
    }

    Scene a_{kA, with_drain()};
    Duration peers_longest_ = 10min;
};

TEST_F(OldHost, ReloadsOnceWhenThePeerServesAndClientsAreLeft) {
    step_back(RequestKind::kMove);
    a_.tell(DrainNews{.group = "g", .word = DrainWord::kOpen, .open = 3});
    EXPECT_FALSE(a_.did<ReloadServers>());
    a_.tell(DrainNews{.group = "g", .word = DrainWord::kOpen, .open = 0});
    peer_says(GroupState::kRunning, /*forwards=*/true);
    EXPECT_FALSE(a_.did<ReloadServers>());
    for (const std::size_t open : {2U, 1U})
        a_.tell(DrainNews{.group = "g", .word = DrainWord::kOpen, .open = open});
    EXPECT_EQ(a_.took<ReloadServers>().size(), 1U);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kLettingGo));
    a_.tell(ReloadNews{"g", ReloadWord::kDone});
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kLettingGo));
    expect_end_after(10min);
}

TEST_F(OldHost, AStandbyReloadsButGetsNoLongerTime) {
    leave(RequestKind::kStandby);
    EXPECT_TRUE(a_.did<ReloadServers>());
    expect_end_after(30s);
}

TEST_F(OldHost, ALaterStandbyShortensTheTimeButItsDryRunDoesNot) {
    leave(RequestKind::kMove);
    a_.ask({.kind = RequestKind::kStandby, .scope = ipc::Scope::kAll, .dry_run = true});
    a_.run(1min);
    a_.ask(RequestKind::kStandby);
    a_.run(10s);
    a_.ask(RequestKind::kStandby);
    expect_end_after(20s);
}

TEST_F(OldHost, ALaterShutdownShortensTheTime) {
    leave(RequestKind::kMove);
    a_.run(1min);
    a_.tell(StopRequested{});
    expect_end_after(30s);
}

TEST_F(OldHost, APeerThatNamesNoLongerTimeGetsNone) {
    peers_longest_ = {};
    leave(RequestKind::kMove);
    expect_end_after(30s);
}

TEST_F(OldHost, TheServersOwnTimeoutLimitsTheLongerTime) {
    leave(RequestKind::kMove, {.group = "g", .word = ReloadWord::kPossible, .stop_timeout = 2min});
    expect_end_after(2min);
}

TEST_F(OldHost, AServerThatWouldCutItsClientsEarlyIsLeftAlone) {
    leave(RequestKind::kMove, {.group = "g", .word = ReloadWord::kPossible, .stop_timeout = 29s});
    expect_no_reload();
}

TEST_F(OldHost, InDoubtItDrainsWithoutAReload) {
    leave(RequestKind::kMove, {"g", ReloadWord::kFailed, "a file is new"});
    expect_no_reload();
}

}  // namespace
}  // namespace hb::resource
