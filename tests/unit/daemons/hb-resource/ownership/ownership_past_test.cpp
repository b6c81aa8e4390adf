// What one core concludes from the routes, ports and failures that it has seen (H6, H7, T10).
#include <gtest/gtest.h>

#include "daemons/hb-resource/groups/group_monitor.hpp"
#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;

template <std::uint32_t Families>
void has_routes(Report& r) {
    r.tests_itself = true;
    r.working_routes = Families;
}

class Past : public testing::Test {
  protected:
    void pass(Duration time) {
        for (const MonoTime end = a_.now() + time; a_.now() < end; a_.acknowledged())
            a_.run(250ms);
    }
    NodeId owner() { return a_.core().table().value_or(Table{}).rows.at("g").owner; }
    void run_with_routes(std::uint32_t families, void (*peer)(Report&)) {
        a_.tell(DefaultRoutes{families});
        a_.runs();
        a_.peer_reports(GroupState::kStopped, 1, peer);
        pass(2s);
    }
    void move_away() {
        ASSERT_TRUE(
            a_.ask({.kind = ipc::RequestKind::kMove, .scope = ipc::Scope::kGroup, .target = kB})
                .ok);
    }
    void see_ports(const Ports& good, const Ports& bad, bool listens = true) {
        a_.tell(PortsSeen{"g", a_.newest<TestPlan>().services.at("g").run, good, bad, listens});
    }
    void agree_on(std::uint64_t digest) {
        a_.tell(ipc::FilesStanding{1, {{.group = "g", .agreed = digest}}});
    }
    void learn_two_ports() {
        a_.runs();
        agree_on(1);
        see_ports({80, 8080}, {});
    }
    void fail_over(const Ports& taken) {
        a_.starts();
        a_.kernel_says(GroupAnswer::kStopped, true);
        a_.tell(PortsTaken{"g", taken});
        a_.peer_reports(GroupState::kRunning, 1,
                        [](Report& r) { r.groups["g"].ports.listened = {80}; });
    }
    static OwnershipSettings with_service(bool moves) {
        OwnershipSettings s = settings(kA);
        s.groups.front().resources = {1};
        s.groups.front().services = {{.name = "web.service", .unit = "web.service"}};
        if (moves) s.groups.front().resources.push_back(2);
        if (moves) s.groups.front().services.front().resource = 1;
        return s;
    }

    explicit Past(bool moves = true) : a_(kA, with_service(moves)) {}

    Scene a_;
};

// The parameter says whether the service moves, or runs on all hosts.
class PastPorts : public Past, public testing::WithParamInterface<bool> {
  protected:
    PastPorts() : Past(GetParam()) {}
};
INSTANTIATE_TEST_SUITE_P(BothForms, PastPorts, testing::Bool());

TEST_F(Past, ALostRouteMovesTheGroupOnlyOnceItWorksOnAPeer) {
    run_with_routes(kIpv4Bit, has_routes<kIpv6Bit>);
    a_.tell(DefaultRoutes{0});
    pass(30s);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kNoRoute));
    EXPECT_EQ(owner(), kA);
    a_.peer_reports(GroupState::kStopped, 1, has_routes<kIpv4Bit>);
    pass(1s);
    EXPECT_EQ(owner(), kB);
}

TEST_F(Past, EachFamilyHasItsOwnTenSecondsAndNothingFailsBackToTheFault) {
    run_with_routes(kIpv4Bit | kIpv6Bit, has_routes<kIpv4Bit | kIpv6Bit>);
    a_.tell(DefaultRoutes{kIpv4Bit});
    pass(20s);
    a_.tell(DefaultRoutes{0});
    pass(9s);
    EXPECT_EQ(owner(), kA);
    pass(2s);
    EXPECT_EQ(owner(), kB);
    a_.kernel_says(GroupAnswer::kStopped);
    EXPECT_EQ(a_.core().report().lost_routes, 0U) << "0.3.0 would inherit the need";
    a_.peer_reports(GroupState::kRunning, 1, has_routes<0>);
    pass(3min);
    EXPECT_EQ(owner(), kB);
    a_.tell(DefaultRoutes{kIpv4Bit});
    pass(10s);
    EXPECT_EQ(owner(), kA);
}

TEST_F(Past, ARouteThatGoesWithTheGroupIsNotMissed) {
    run_with_routes(kIpv4Bit, has_routes<kIpv4Bit>);
    move_away();
    a_.kernel_says(GroupAnswer::kStopped);
    a_.tell(DefaultRoutes{0});
    pass(20s);
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kNoRoute));
    EXPECT_EQ(a_.stored(StateFile::kRoutes), "4");
}

TEST_F(Past, NorIsOneThatTheGroupBroughtLateAndLostEarly) {
    run_with_routes(0, has_routes<0>);
    a_.tell(DefaultRoutes{kIpv4Bit});
    a_.tell(DefaultRoutes{0});
    pass(20s);
    move_away();
    a_.kernel_says(GroupAnswer::kStopped);
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kNoRoute));
}

TEST_F(Past, ARouteThatGoesWithTheCarrierIsMissed) {
    run_with_routes(kIpv4Bit, has_routes<kIpv4Bit>);
    a_.tell(NoCarrier{{"eth0"}});
    pass(250ms);
    ASSERT_EQ(a_.mine().state, GroupState::kStopping);
    a_.tell(DefaultRoutes{0});
    pass(20s);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kNoRoute));
}

TEST_F(Past, NoNeedForARouteIsInherited) {
    run_with_routes(0, [](Report& r) {
        r.tests_itself = true;
        r.lost_routes = kIpv4Bit;
    });
    pass(20s);
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kNoRoute));
}

TEST_F(Past, AGroupWhoseStatusGivesNoAnswerIsStoppedButNotSaidToRun) {
    for (const bool is_unconfirmed : {false, true}) {
        Scene b(kB);
        b.ready();
        b.tell(GroupDone{
            .group = "g", .answer = GroupAnswer::kPartial, .is_unconfirmed = is_unconfirmed});
        EXPECT_EQ(b.mine().state, GroupState::kStopping);
        EXPECT_EQ(b.took<StopGroup>().size(), 1U);
        EXPECT_EQ(b.mine().conditions.has(ConditionKind::kUnconfirmed), is_unconfirmed);
        b.tell(ipc::AddressConflict{.where = kVip, .by = *MacAddress::parse("52:54:00:00:00:02")});
        EXPECT_EQ(b.mine().conditions.has(ConditionKind::kConflict), !is_unconfirmed);
        b.kernel_says(GroupAnswer::kStopped);
        EXPECT_FALSE(b.mine().conditions.has(ConditionKind::kUnconfirmed));
    }
}

TEST_P(PastPorts, AClosedPortIsAProblemUntilTheChangeIsApplied) {
    learn_two_ports();
    see_ports({80, 8080}, {8080});
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kPortClosed));
    agree_on(2);
    EXPECT_EQ(a_.mine().conditions.remarks(), "");
    EXPECT_EQ(a_.mine().ports, (LearnedPorts{1, {80}, {}}));
}

TEST_P(PastPorts, ACleanupForgetsThemOnlyIfOneIsReported) {
    learn_two_ports();
    a_.ask(ipc::RequestKind::kCleanup);
    EXPECT_EQ(a_.mine().ports.listened, (Ports{80, 8080}));
    see_ports({80, 8080}, {8080});
    a_.ask(ipc::RequestKind::kCleanup);
    EXPECT_EQ(a_.mine().ports, (LearnedPorts{1, {}, {}}));
}

TEST_P(PastPorts, AReloadMayCloseSomePortsButNotAll) {
    learn_two_ports();
    a_.tell(ipc::FilesStanding{2});
    const std::uint64_t run = a_.newest<TestPlan>().services.at("g").run;
    a_.tell(PortsSeen{"g", run, {80, 8080}, {80, 8080}, true, a_.now()});
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kPortClosed));
    a_.tell(PortsSeen{"g", run, {80, 8080}, {8080}, true, a_.now()});
    EXPECT_EQ(a_.mine().ports, (LearnedPorts{1, {80}, {}}));
}

TEST_P(PastPorts, AChangeExcusesNeitherADeafServiceNorAnotherEditNorALateLoss) {
    learn_two_ports();
    agree_on(2);
    see_ports({80, 8080}, {80, 8080}, /*listens=*/false);
    agree_on(0);
    see_ports({80, 8080}, {8080});
    pass(11min);
    agree_on(2);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kPortClosed));
    EXPECT_EQ(a_.mine().ports.resets, 0U);
}

TEST_P(PastPorts, ABlockedPortIsNoProblemWhileTheOwnerHasVisitors) {
    fail_over({});
    pass(1s);
    see_ports({80}, {});
    see_ports({80}, {80});
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kPortBlocked));
    a_.peer_reports(GroupState::kRunning, 1, [](Report& r) { r.groups["g"].visited_ports = {80}; });
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kPortBlocked));
    a_.peer_reports(GroupState::kRunning, 1);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kPortBlocked));
}

TEST_P(PastPorts, TheOwnerLooksForVisitorsOnlyWhileAPeerMissesAPort) {
    learn_two_ports();
    a_.peer_reports(GroupState::kStopped, 1, [](Report& r) { r.groups["g"].missed_ports = {80}; });
    EXPECT_EQ(a_.newest<TestPlan>().services.at("g").missed, Ports{80});
    a_.peer_reports(GroupState::kStopped, 1);
    EXPECT_EQ(a_.newest<TestPlan>().services.at("g").missed, Ports{});
}

TEST_P(PastPorts, AreForgottenWhenAUnitOnAllHostsIsNoLongerNamed) {
    learn_two_ports();
    OwnershipSettings fresh = with_service(GetParam());
    fresh.groups.front().services.push_back({.name = "dns.service", .unit = "dns.service"});
    a_.tell(NewSettings{.to = fresh});
    EXPECT_EQ(a_.mine().ports.listened, (Ports{80, 8080}));
    a_.tell(NewSettings{.to = with_service(GetParam())});
    EXPECT_EQ(a_.mine().ports.listened, Ports{});
}

TEST_F(Past, AFailureEndsWhenItsPortIsFreeAndNothingFailsBack) {
    fail_over({22, 80});
    pass(1min);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kStartFailed));
    a_.tell(PortsTaken{"g", {22}});
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kStartFailed));
    EXPECT_EQ(a_.mine().conditions.detail(ConditionKind::kFailedBefore), "");
    pass(3min);
    EXPECT_EQ(owner(), kB);

    Scene respawned(kA);
    respawned.ready(a_.core().report());
    respawned.both_up();
    EXPECT_TRUE(respawned.mine().has_recovered);

    a_.ask(ipc::RequestKind::kCleanup);
    pass(10s);
    EXPECT_EQ(owner(), kA);
}

TEST_F(Past, AFailureEndsWhenTheFilesPassTheirTestAgain) {
    fail_over({});
    a_.tell(ipc::FilesStanding{1, {{.group = "g", .failed_test = "a typo"}}});
    pass(1min);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kStartFailed));
    agree_on(1);
    EXPECT_FALSE(a_.mine().conditions.has(ConditionKind::kStartFailed));
}

TEST_F(Past, AFailureOfUnknownCauseStays) {
    fail_over({22});
    pass(1min);
    a_.tell(PortsTaken{"g", {80}});
    a_.tell(ipc::FilesStanding{1, {{.group = "g", .failed_test = "a later typo"}}});
    a_.tell(PortsTaken{"g", {}});
    agree_on(1);
    EXPECT_TRUE(a_.mine().conditions.has(ConditionKind::kStartFailed));
}

TEST_F(Past, AFailedStopStays) {
    a_.starts();
    a_.tell(ipc::FilesStanding{1, {{.group = "g", .failed_test = "a typo"}}});
    a_.kernel_says(GroupAnswer::kFailed, true);
    agree_on(1);
    pass(1min);
    EXPECT_EQ(a_.mine().state, GroupState::kFailed);
}

TEST(LentPort, IsWaitedForButNotForEver) {
    const auto fails_after = [](Duration loan) {
        GroupMonitor monitor({{.interval = 10s}}, 3, 10min);
        monitor.begin(MonoTime{}, /*seen=*/true);
        const MonoTime stopped = monitor.next_deadline();
        MonoTime now = stopped;
        while (now < stopped + 10min && !monitor.take_due(now).empty() &&
               monitor.answered(0, now < stopped + loan ? Health::kMadeRoom : Health::kEndedInOrder,
                                now) == GroupMonitor::Verdict::kUndecided)
            now = monitor.next_deadline();
        return now - stopped;
    };
    EXPECT_EQ(fails_after(0s), 2s);
    EXPECT_EQ(fails_after(8s), 10s);
    EXPECT_EQ(fails_after(1h), 62s);
}

}  // namespace
}  // namespace hb::resource
