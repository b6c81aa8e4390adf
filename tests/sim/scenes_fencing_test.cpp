// Scenes of fencing: a call takes up to 400 ms.
#include <gtest/gtest.h>

#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

void with_fencing(ClusterConfig& c) {
    c.fencing = true;
    c.fence = {100ms, 400ms, 0ns, 0};
}

TEST_F(Scene, ATakeoverWaitsForTheConfirmation) {
    settled(2, with_fencing);
    split();
    while (node('a').powered())
        run_for(1ms);
    EXPECT_EQ(owner(), "") << "b waits for what the device says";
    run_for(3s);
    EXPECT_EQ(owner(), "b");
    EXPECT_TRUE(node('b').powered());
}

TEST_F(Scene, ARaceOfTwoHasOneSurvivor) {
    settled(2, [](ClusterConfig& c) {
        with_fencing(c);
        c.groups.push_back(
            {.name = "h", .preferred = node_id(1), .address = IpAddress::v4(0x0a000065)});
    });
    ASSERT_EQ(cluster_->holders(1), "b");
    split();
    run_for(20s);
    EXPECT_TRUE(node('a').powered()) << "the later one waited";
    EXPECT_FALSE(node('b').powered());
    EXPECT_EQ(cluster_->holders(0) + cluster_->holders(1), "aa");
}

TEST_F(Scene, ANodeWhoseStopFailsIsSwitchedOff) {
    settled(2, with_fencing);
    node('a').kernel().faults(0).stop_fails = true;
    standby('a');
    run_for(20s);
    EXPECT_FALSE(node('a').powered());
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, DevicesThatDoNotAnswerBlockTheTakeoverUntilAHumanConfirms) {
    settled(2, with_fencing);
    cluster_->fence().set_dead(true);
    node('a').power_off();
    run_for(30s);
    EXPECT_EQ(owner(), "");
    EXPECT_NE(gate_reason('b').find("fencing a (attempt "), std::string::npos) << gate_reason('b');
    cluster_->wish(id('b'), ipc::RequestKind::kFenceConfirm, ipc::Scope::kAll, {}, false, id('a'));
    run_for(2s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, DevicesThatDoNotAnswerGiveWayToANodeThatReturns) {
    settled(2, with_fencing);
    cluster_->fence().set_dead(true);
    split();
    run_for(10s);
    EXPECT_EQ(owner(), "a");
    cluster_->network().heal_all();
    cluster_->fence().set_dead(false);
    run_for(20s);
    EXPECT_EQ(owner(), "a");
    EXPECT_TRUE(node('a').powered() && node('b').powered());
}

TEST_F(Scene, ADeadHbFenceIsAskedAgain) {
    settled(2, with_fencing);
    split();
    run_for(1100ms);
    node('b').kill(Kind::kFence);
    run_for(5s);
    EXPECT_FALSE(node('a').powered());
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, TheMinorityOfThreeShootsNobody) {
    settled(3, [](ClusterConfig& c) {
        with_fencing(c);
        c.quorum = true;
        c.keepalive = 150ms;
    });
    for (const char other : {'b', 'c'})
        cluster_->network().cut_both(id('a'), id(other));
    run_for(10s);
    EXPECT_FALSE(node('a').powered());
    EXPECT_TRUE(node('b').powered() && node('c').powered());
    EXPECT_EQ(owner(), "b");
}

// Device tracking of switches asks all the time, from nobody, and wants nothing.
TEST_F(Scene, AStrangerWhoProbesHoldsNoTakeover) {
    settled(2, [](ClusterConfig& c) { c.stranger_asks = true; });
    node('a').power_off();
    run_for(5s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, ItWouldIfItWereTakenForANode) {
    settled(2, [](ClusterConfig& c) {
        c.stranger_asks = true;
        c.drop_world.g9_nodes_only = true;
    });
    node('a').power_off();
    run_for(5s);
    EXPECT_EQ(owner(), "");
}

// A host outside of the cluster has the address, or a clone of a node.
TEST_F(Scene, AFirstOwnerAsksForStrangers) {
    const MacAddress stranger{{0x52, 0x54, 0, 0, 2, 7}};
    build(2, [&](ClusterConfig& c) { c.service.proxy = stranger; });
    cluster_->boot_all();
    run_for(4s);
    EXPECT_EQ(owner(), "");
    EXPECT_NE(gate_reason('a').find("in use by another host (MAC address " + stranger.to_string()),
              std::string::npos);
    cluster_->service().set_quality({});
    run_for(2s);
    EXPECT_EQ(owner(), "a");
}

TEST_F(Scene, TheNextNodeAsksForStrangersIfTheFirstNeverStarted) {
    build(2, [](ClusterConfig& c) { c.service.proxy = MacAddress{{0x52, 0x54, 0, 0, 2, 7}}; });
    cluster_->boot_all();
    run_for(4s);
    cluster_->wish(id('b'), ipc::RequestKind::kTakeover);
    run_for(4s);
    EXPECT_EQ(owner(), "");
    EXPECT_EQ(node('b').resource()->published()->groups.at("g").gate_rule, "G8");
    cluster_->service().set_quality({});
    run_for(2s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(Scene, ItWouldBeASecondOwnerIfItDidNot) {
    build(2, [](ClusterConfig& c) {
        c.service.proxy = MacAddress{{0x52, 0x54, 0, 0, 2, 7}};
        c.drop_resource.g8_strangers = true;
    });
    cluster_->boot_all();
    run_for(4s);
    EXPECT_EQ(owner(), "a");
}

// A fabric goes on answering for the addresses of a host that lost its power.
TEST_F(Scene, AFabricThatAnswersForWhoIsOffHoldsNoTakeover) {
    settled(2);
    node('a').power_off();
    ServiceQuality fabric = cluster_->service().quality();
    fabric.proxy = mac_of(id('a'));
    cluster_->service().set_quality(fabric);
    run_for(5s);
    EXPECT_EQ(owner(), "") << "a may be there, and only its heartbeats not";
    cluster_->wish(id('b'), ipc::RequestKind::kFenceConfirm, ipc::Scope::kAll, {}, false, id('a'));
    run_for(1s);
    EXPECT_EQ(owner(), "b");
}

}  // namespace
}  // namespace hb::sim
