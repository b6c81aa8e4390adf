// Scenes of what lies between the nodes: splits, links that flap, the service network.
#include <gtest/gtest.h>

#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

TEST_F(Scene, SplitWithTheServiceNetWholeIsRefusedAndHealsWithoutAMove) {
    settled(2);
    split();
    run_for(5s);
    EXPECT_EQ(owner(), "a");
    EXPECT_NE(gate_reason('b').find("is in use by "), std::string::npos);
    EXPECT_NE(gate_reason('b').find("(MAC address 52:54:00:00:00:01)"), std::string::npos);
    cluster_->network().heal_all();
    run_for(1s);
    EXPECT_EQ(owner(), "a");
    EXPECT_EQ(members('b'), 2U);
    EXPECT_TRUE(diary_->released.empty());
    EXPECT_TRUE(diary_->started.empty());
}

TEST_F(Scene, SplitWithPingNodesMovesFromTheIsolated) {
    settled(2, [](ClusterConfig& c) {
        c.ping_nodes = true;
        c.keepalive = 200ms;
    });
    const WorldTime out = world_.now();
    cluster_->set_all_cables(id('a'), false);
    run_for(4s);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->released.at(id('a')) - out, 1s);
    EXPECT_GE(diary_->started.at(id('b')), diary_->released.at(id('a')));
}

// One link of two, in both directions or in one: the membership does not notice.
TEST_F(Scene, AFlappingLinkOfTwoMakesNoView) {
    settled(2);
    flap(link_id(1), true);
    EXPECT_EQ(views_->views_accepted(), 0U);
    nothing_moved();
}

TEST_F(Scene, AFlappingDirectionOfOneLinkOfTwoMakesNoView) {
    settled(2);
    flap(link_id(1), false);
    EXPECT_EQ(views_->views_accepted(), 0U);
    nothing_moved();
}

// A third of what one node sends is lost on one link of two.
TEST_F(Scene, AnAsymmetricLinkOfTwoMakesNoView) {
    settled(2);
    count_views();
    for (int i = 0; i < 2000; i++) {
        cluster_->network().set_cut(id('a'), id('b'), link_id(1), i % 3 == 0);
        run_for(30ms);
    }
    EXPECT_EQ(views_->views_accepted(), 0U);
    nothing_moved();
}

// The only link: each loss that is longer than deadtime is, for each of the two, a view without the
// other and one with it, no more, and moves nothing (decision 18).
TEST_F(Scene, AFlappingOnlyLinkMakesTwoViewsEachTimeAndMovesNothing) {
    settled(2, [](ClusterConfig& c) {
        c.links = 1;
        c.auto_failback = true;
    });
    flap(link_id(0), true);
    EXPECT_EQ(views_->views_accepted(), kFlaps * 4);
    nothing_moved();
}

// b hears nothing of a for a while: it makes views of its own, and a takes it back.
TEST_F(Scene, AFlappingDirectionOfTheOnlyLinkMovesNothing) {
    settled(2, [](ClusterConfig& c) {
        c.links = 1;
        c.auto_failback = true;
    });
    flap(link_id(0), false);
    EXPECT_LE(views_->views_accepted(), kFlaps * 4);
    nothing_moved();
}

// T4: not later than the carrier and the word of it need, and the moment for the others' word.
class LossOfCarrier : public Scene, public testing::WithParamInterface<bool> {};
INSTANTIATE_TEST_SUITE_P(PingNodes, LossOfCarrier, testing::Bool());

TEST_P(LossOfCarrier, MovesAtOnce) {
    settled(2, [](ClusterConfig& c) {
        c.ping_nodes = GetParam();
        c.keepalive = 200ms;
    });
    const WorldTime out = world_.now();
    cluster_->set_service_cable(id('a'), false, false, true);
    run_for(500ms);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->released.at(id('a')) - out, 10ms + 2 * kStep);
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
}

// The service of the owner fails, and works again; nothing goes back before it did for a while.
TEST_F(Scene, AHealthCheckThatFailsMovesAndNothingGoesWhereItFails) {
    settled(2, [](ClusterConfig& c) {
        c.health = true;
        c.auto_failback = true;
    });
    cluster_->set_ill(id('a'), true);
    run_for(1s);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
    run_for(10s);
    EXPECT_EQ(owner(), "b");
    cluster_->set_ill(id('b'), true);
    run_for(5s);
    EXPECT_EQ(owner(), "b") << "all fail: it stays";
    cluster_->set_ill(id('b'), false);
    run_for(1s);
    cluster_->set_ill(id('a'), false);
    run_for(1s);
    EXPECT_EQ(owner(), "b");
    run_for(10s);
    EXPECT_EQ(owner(), "a");
}

TEST_F(Scene, TheLatchEndsAfterTenMinutesOfPassesAndNotOfAFullServer) {
    settled(2, [](ClusterConfig& c) { c.health = c.auto_failback = true; });
    cluster_->set_load(Load::kChokes);
    run_for(20s);
    EXPECT_EQ(owner(), "b");
    EXPECT_TRUE(node('a').membership()->status().groups.at(0).course->stays_after_timeout);
    cluster_->set_load(Load::kFills);
    run_for(1min);
    cluster_->set_load(Load::kUsual);
    run_for(590s);
    EXPECT_EQ(owner(), "b");
    run_for(20s);
    EXPECT_EQ(owner(), "a");
    cluster_->set_load(Load::kChokes);
    run_for(20s);
    EXPECT_EQ(owner(), "b") << "this timeout is a first one again";
}

TEST_F(Scene, AnAdminsMoveOrCleanupEndsTheLatch) {
    settled(2, [](ClusterConfig& c) { c.health = true; });
    const auto choke = [this] {
        cluster_->set_load(Load::kChokes);
        run_for(30s);
        cluster_->set_load(Load::kUsual);
        run_for(2s);
        return owner();
    };
    EXPECT_EQ(choke(), "b");
    EXPECT_EQ(choke(), "b");
    cluster_->wish(id('a'), ipc::RequestKind::kMove, ipc::Scope::kAll, {}, false, id('a'));
    run_for(2s);
    EXPECT_EQ(owner(), "a");
    EXPECT_EQ(choke(), "b");
    cluster_->wish(id('b'), ipc::RequestKind::kCleanup);
    run_for(1s);
    node('b').kill(Kind::kResource);
    run_for(2s);
    EXPECT_EQ(choke(), "a") << "the row that has set the latch does not set it again";
}

// ... or deadping, from the last request that was answered on.
TEST_F(Scene, FewerPingNodesMoveAfterDeadping) {
    settled(2, [](ClusterConfig& c) {
        c.ping_nodes = true;
        c.keepalive = 200ms;
    });
    const WorldTime out = world_.now();
    cluster_->set_service_cable(id('a'), false, false);
    run_for(2s);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->released.at(id('a')) - out, 1s + 2 * kStep);
    EXPECT_LE(gap('a', 'b'), kHop + kStep);
}

TEST_F(Scene, BothBlindMovesNothing) {
    settled(2, [](ClusterConfig& c) {
        c.ping_nodes = true;
        c.keepalive = 200ms;
        c.auto_failback = true;
    });
    for (const bool carrier_follows : {false, true}) {
        for (const char name : {'a', 'b'}) {
            cluster_->set_service_cable(id(name), false, false, carrier_follows);
            run_for(2ms);
        }
        run_for(3s);
        for (const char name : {'a', 'b'}) {
            cluster_->set_service_cable(id(name), true, true, true);
            run_for(300ms);
        }
        run_for(3s);
        EXPECT_TRUE(diary_->released.empty());
        EXPECT_TRUE(diary_->started.empty());
    }
}

// What hb-ipfail published last is its memory, and stands while it is dead.
TEST_F(Scene, TheDeathOfHbIpfailMovesNothing) {
    settled(2, [](ClusterConfig& c) {
        c.ping_nodes = true;
        c.keepalive = 200ms;
        c.auto_failback = true;
    });
    const auto kill = [&](char name) {
        node(name).kill(Kind::kIpfail, 100ms);
        run_for(50ms);
    };
    const auto said = [&](char name) { return node(name).membership()->ping(); };
    for (const char name : {'a', 'b'}) {
        kill(name);
        EXPECT_FALSE(said(name).reachable.empty()) << "what it said stands";
        run_for(3s);
    }
    nothing_moved();
    // What was back for a moment only is so still after a respawn, and moves nothing.
    cluster_->set_service_cable(id('a'), false, false);
    run_for(3s);
    ASSERT_EQ(owner(), "b");
    cluster_->set_service_cable(id('a'), true, true);
    while (said('a').reachable.empty())
        run_for(10ms);
    EXPECT_EQ(said('a').unsure, said('a').reachable);
    kill('a');
    run_for(500ms);
    EXPECT_EQ(said('a').unsure, said('a').reachable) << "unsure for deadping anew";
    EXPECT_EQ(owner(), "b");
    run_for(3s);
    EXPECT_TRUE(said('a').unsure.empty());
    EXPECT_EQ(owner(), "a") << "failback, in the end";
}

TEST_F(Scene, ThreeNodesAndOneCutOff) {
    settled(3, [](ClusterConfig& c) {
        c.quorum = true;
        c.keepalive = 200ms;
    });
    ASSERT_EQ(owner(), "a");
    const WorldTime out = world_.now();
    cluster_->set_all_cables(id('a'), false);
    run_for(4s);
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->released.at(id('a')) - out, 800ms);
}

TEST_F(Scene, ADeafStandbyStartsNothingUntilTheOwnerIsReallyGone) {
    settled(2);
    cluster_->network().cut(id('a'), id('b'));
    run_for(5s);
    EXPECT_EQ(owner(), "a");
    node('a').power_off();
    run_for(3s);
    EXPECT_EQ(owner(), "b");
}

// Nothing gets in to the owner, and all hear it: it has to let go, and says that it has.
TEST_F(Scene, WhatADeafOwnerOfThreeGivesUpAnotherNodeStarts) {
    settled(3, [](ClusterConfig& c) { c.quorum = true; });
    ASSERT_EQ(owner(), "a");
    for (const char peer : {'b', 'c'})
        cluster_->network().cut(id(peer), id('a'));
    run_for(5s);
    EXPECT_EQ(owner(), "b") << gate_reason('b');
}

TEST_F(Scene, HearingThatIsNotTransitive) {
    settled(3);
    cluster_->network().cut_both(id('a'), id('c'));
    run_for(5s);
    EXPECT_EQ(owner(), "a");
    EXPECT_EQ(members('a'), 2U);
    EXPECT_EQ(members('b'), 2U);
    EXPECT_EQ(members('c'), 1U);
    EXPECT_FALSE(gate_reason('c').empty());
}

}  // namespace
}  // namespace hb::sim
