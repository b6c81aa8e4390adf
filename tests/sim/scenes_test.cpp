// The worked examples of docs/internals/protocol.md section 10 and the figures of section 12, as
// scenes: starts, handovers and deaths.
#include <gtest/gtest.h>

#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

TEST_F(Scene, BothColdNeedNoGateAndAFewHops) {
    build(2);
    cluster_->boot_all();
    run_for(300ms);
    EXPECT_EQ(owner(), "a");
    EXPECT_EQ(members('a'), 2U);
    EXPECT_EQ(members('b'), 2U);
}

TEST_F(Scene, OneAloneWaitsForInitdead) {
    build(2);
    node('a').boot();
    run_for(1900ms);
    EXPECT_EQ(owner(), "");
    run_for(600ms);
    EXPECT_EQ(owner(), "a");
}

TEST_F(Scene, OrderlyStopOfTheOwnerIsOneHop) {
    settled(2);
    node('a').stop_suite();
    run_for(500ms);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
}

TEST_F(Scene, OrderlyStopOfAnOwnerThatDoesNotCoordinateIsOneHop) {
    settled(2, [](ClusterConfig& c) { c.groups[0].preferred = node_id(1); });
    ASSERT_EQ(owner(), "b");
    node('b').stop_suite();
    run_for(500ms);
    EXPECT_EQ(owner(), "a");
    EXPECT_LE(gap('b', 'a'), kHop + kStep);
}

TEST_F(Scene, StandbyIsOneHop) {
    settled(2);
    standby('a');
    run_for(500ms);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
    EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
}

TEST_F(Scene, StandbyToAThirdNodesRowIsOneHopToo) {
    settled(3, [](ClusterConfig& c) { c.groups[0].preferred = node_id(2); });
    standby('c');
    run_for(500ms);
    EXPECT_NE(owner(), "c");
    EXPECT_LE(gap('c', owner()[0]), kHop + kStep);
}

TEST_F(Scene, FailbackIsTwoHopsAndOneOfGap) {
    settled(2, [](ClusterConfig& c) { c.auto_failback = true; });
    node('a').power_off();
    run_for(2s);
    ASSERT_EQ(owner(), "b");
    node('a').boot();
    run_for(5s);
    EXPECT_EQ(owner(), "a");
    EXPECT_LE(gap('b', 'a'), kHop + kStep);
}

TEST_F(Scene, PowerOffBeginsTheTakeoverAtDeadtime) {
    settled(2);
    const WorldTime off = world_.now();
    node('a').power_off();
    run_for(3s);
    EXPECT_EQ(owner(), "b");
    const Duration took = diary_->started.at(id('b')) - off;
    EXPECT_GE(took, 750ms - kHop);  // the last frame may be a keepalive old
    EXPECT_LE(took, 1s + kHop + 20ms);
}

TEST_F(Scene, PowerOffOfOneOfThree) {
    settled(3, [](ClusterConfig& c) { c.quorum = true; });
    const WorldTime off = world_.now();
    node('a').power_off();
    run_for(3s);
    ASSERT_EQ(owner().size(), 1U);
    EXPECT_LE(diary_->started.at(id(owner()[0])) - off, 1s + 5 * kHop + 20ms);
}

// So many milliseconds before its power is lost.
class CoordinatorLosesANodeFirst : public Scene, public testing::WithParamInterface<int> {};

// Node b accepts a view without c while it still hears c. The gate waits until b has lost c too
// (G3), but not for the next heartbeat of b.
TEST_P(CoordinatorLosesANodeFirst, TheTakeoverWaitsForNoHeartbeat) {
    // Without an address: c would answer for it while it lives, and G8 would wait for that.
    settled(3, [](ClusterConfig& c) {
        c.drop_resource.g18_hosts = true;  // the same holds for the address of c's host
        c.groups = {{.name = "g", .preferred = id('c'), .has_address = false, .address = {}}};
    });
    cluster_->network().cut_both(id('c'), id('a'));
    run_for(GetParam() * 1ms);
    const WorldTime off = world_.now();
    node('c').power_off();
    run_for(3s);
    ASSERT_EQ(owner(), "a");
    EXPECT_LE(diary_->started.at(id('a')) - off, 1s + 2 * kHop + kStep);
}

INSTANTIATE_TEST_SUITE_P(Scene, CoordinatorLosesANodeFirst, testing::Range(100, 900, 100));

// G3. Node b no longer knows that it has given c a lease, and a has never learned of it.
TEST_F(Scene, APeerThatComesBackRestartedMayStillBeTheOwnersMajority) {
    settled(3, [](ClusterConfig& c) {
        c.quorum = true;
        c.keepalive = 150ms;
        c.groups = {{.name = "g", .preferred = id('c'), .has_address = false, .address = {}}};
    });
    for (const char other : {'b', 'c'})
        cluster_->network().cut_both(id('a'), id(other));
    run_for(2s);
    ASSERT_EQ(owner(), "c");
    node('b').power_off();
    cluster_->network().heal_all();
    for (const char other : {'a', 'b'})
        cluster_->network().cut_both(id('c'), id(other));
    node('b').boot();
    run_for(4s);
    ASSERT_EQ(owner(), "a");
    EXPECT_GT(gap('c', 'a'), 0s);
}

TEST_F(Scene, KillOfEverythingOnTheOwner) {
    settled(2);
    node('a').kill_all(3s);
    run_for(2900ms);
    EXPECT_EQ(owner(), "a");  // its kernel
    EXPECT_NE(gate_reason('b').find("in use by"), std::string::npos);
    run_for(4s);
    EXPECT_EQ(owner().size(), 1U);
    EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
}

TEST_F(Scene, DeathOfAnyProcessMovesNothing) {
    settled(2);
    for (Kind k : kKinds)
        for (char n : {'a', 'b'}) {
            node(n).kill(k);
            run_for(3s);
            EXPECT_EQ(owner(), "a") << to_string(k) << " of " << n;
            EXPECT_TRUE(diary_->released.empty()) << to_string(k) << " of " << n;
        }
    EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
}

TEST_F(Scene, HbResourceDiesWhileItStarts) {
    build(2, [](ClusterConfig& c) { c.agents.start = {50ms, 60ms, 0ns, 0}; });
    cluster_->boot_all();
    while (!node('a').kernel().start_under_way(0))
        run_for(1ms);
    node('a').kill(Kind::kResource);
    run_for(1s);
    EXPECT_EQ(owner(), "a");
    EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
}

TEST_F(Scene, HbResourceDiesAfterAllStartsHaveFailed) {
    build(2);
    for (char n : {'a', 'b'})
        node(n).kernel().faults(0).start_fails = true;
    cluster_->boot_all();
    const auto said = [&](char n) { return node(n).resource()->published()->groups.at("g"); };
    for (int i = 0; i < 600 && !(i > 5 && said('a').given_up && said('b').given_up); i++)
        run_for(1s);
    for (char n : {'a', 'b'}) {
        const GroupReport before = said(n);
        diary_->started.clear();
        node(n).kill(Kind::kResource);
        run_for(3s);
        EXPECT_TRUE(said(n).given_up);
        EXPECT_EQ(said(n).failures, before.failures);
        EXPECT_EQ(said(n).reason, before.reason);
        EXPECT_TRUE(
            said(n).reason.starts_with(cluster_->config().groups[0].word(0) + " failed to start: "))
            << said(n).reason;
        EXPECT_FALSE(diary_->started.contains(id(n)));
    }
}

TEST_F(Scene, APausedMachineLetsGoWhenItComesBack) {
    settled(2);
    node('a').freeze(Freeze::kMachine);
    run_for(3s);
    EXPECT_EQ(owner(), "ab");  // a's kernel stands still with it
    split();
    node('a').thaw();
    run_for(100ms);
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, TheMastersDeathIsAHandOver) {
    settled(2);
    node('a').kill_master(5s);
    run_for(1s);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
}

// M3. Who lacks the group cannot say that it knows of the maintenance: nothing would keep it from
// starting the group that its haresources gets afterwards.
TEST_F(Scene, WhatAPeerLacksDoesNotRunOnWithoutTheSuite) {
    settled(2, [](ClusterConfig& c) { c.groups.push_back({.name = "h", .preferred = id('b')}); });
    node('a').write_groups({"h"});
    node('a').reload();
    run_for(1s);
    ASSERT_TRUE(node('a').timings().without.contains("h"));
    ASSERT_EQ(cluster_->holders(1), "b");
    cluster_->wish(id('b'), ipc::RequestKind::kMaintenanceOn, ipc::Scope::kAll);
    run_for(1s);
    node('b').stop_suite();
    run_for(5s);
    EXPECT_EQ(cluster_->holders(1), "");
    node('a').stop_suite();
    run_for(1s);
    node('a').write_groups({});
    node('a').start_suite();
    run_for(20s);
    EXPECT_EQ(cluster_->holders(1), "a");
}

TEST_F(Scene, NoGroupFailsBackToARebuiltHostUntilItHasRunThere) {
    settled(2, [](ClusterConfig& c) { c.auto_failback = true; });
    const auto reboot = [&](char name, bool loses_disk) {
        node(name).power_off();
        run_for(3s);
        node(name).boot(loses_disk);
        run_for(10s);
    };
    reboot('a', /*loses_disk=*/true);
    EXPECT_EQ(owner(), "b");
    reboot('a', /*loses_disk=*/false);
    EXPECT_EQ(owner(), "b");
    reboot('b', /*loses_disk=*/false);
    EXPECT_EQ(owner(), "a") << "a failover still goes there";
    reboot('a', /*loses_disk=*/false);
    EXPECT_EQ(owner(), "a");
}

TEST_F(Scene, AGroupFailsBackToANodeThatStartsLateInANewCluster) {
    build(2, [](ClusterConfig& c) { c.auto_failback = true; });
    node('b').boot();
    run_for(5s);
    EXPECT_EQ(owner(), "b");
    node('a').boot();
    run_for(5s);
    EXPECT_EQ(owner(), "a");
}

}  // namespace
}  // namespace hb::sim
