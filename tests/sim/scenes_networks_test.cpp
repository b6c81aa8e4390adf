// Scenes of networks that answer ARP from a table (G8), of short pauses (L5) and of pulled cables
// (L14).
#include <gtest/gtest.h>

#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

class Tables : public Scene, public testing::WithParamInterface<ArpTable> {
  protected:
    void settle(bool drops_ip, bool has_witness = false) {
        settled(2, [&](ClusterConfig& c) {
            c.service.table = GetParam();
            c.service.drops_ip = drops_ip;
            c.witness = has_witness;
        });
    }
};

TEST_P(Tables, ADeadOwnerIsReplacedWithinAWindowOfTheDeadtime) {
    settle(/*drops_ip=*/false);
    const WorldTime off = world_.now();
    node('a').power_off();
    run_for(3s);
    ASSERT_EQ(owner(), "b");
    EXPECT_LE(diary_->started.at(id('b')) - off, 1s + cluster_->config().window());
}

TEST_P(Tables, ALivingOwnerKeepsItsGroupBehindBlockedHeartbeats) {
    settle(/*drops_ip=*/false);
    split();
    run_for(10s);
    nothing_moved();
}

TEST_P(Tables, TwoOwnersNeedAnAnswerForAnyMacAndAFirewall) {
    settle(/*drops_ip=*/true);
    split();
    run_for(10s);
    EXPECT_EQ(owner(), GetParam() >= ArpTable::kForAnyMac ? "ab" : "a");
}

TEST_P(Tables, AWitnessPreventsThem) {
    settle(/*drops_ip=*/true, /*has_witness=*/true);
    split();
    run_for(10s);
    EXPECT_EQ(owner().size(), 1U);
}

TEST_P(Tables, TheGroupStartsAgainOnAnotherNodeThanTheTableNames) {
    settle(/*drops_ip=*/false);
    cluster_->wish(id('b'), ipc::RequestKind::kTakeover);
    run_for(1s);
    for (const char name : {'a', 'b'})
        node(name).power_off();
    cluster_->boot_all();
    run_for(4s);
    EXPECT_EQ(owner(), "a");
}

INSTANTIATE_TEST_SUITE_P(Each, Tables,
                         testing::Values(ArpTable::kNone, ArpTable::kForBroadcasts,
                                         ArpTable::kForAnyMac, ArpTable::kIsolated));

class IsolatedPortsWithoutUcast : public Scene {
  protected:
    static void configure(ClusterConfig& c) {
        c.service.table = ArpTable::kIsolated;
        c.service.has_ucast_lines = false;
        c.service.proxy_delay = 800ms;
    }
    void boot_behind_a_cut() {
        for (const char name : {'a', 'b'})
            node(name).power_off();
        split();
        cluster_->boot_all();
        run_for(10s);
    }
};

TEST_F(IsolatedPortsWithoutUcast, NodesThatHaveMetFindOneOwnerBehindACut) {
    settled(2, configure);
    boot_behind_a_cut();
    EXPECT_EQ(owner().size(), 1U);
}

TEST_F(IsolatedPortsWithoutUcast, WithoutTheSavedAddressesNeitherStarts) {
    settled(2, [](ClusterConfig& c) {
        configure(c);
        c.drop_resource.g8_saved = true;
    });
    boot_behind_a_cut();
    for (const char name : {'a', 'b'})
        EXPECT_EQ(node(name).resource()->published()->groups.at("g").gate_rule, "G18");
}

TEST_F(IsolatedPortsWithoutUcast, AWitnessDoesInsteadOfTheAddresses) {
    settled(2, [](ClusterConfig& c) {
        configure(c);
        c.witness = c.drop_resource.g8_saved = true;
    });
    boot_behind_a_cut();
    EXPECT_EQ(owner().size(), 1U);
}

// A node of 0.5.0 tells no addresses, and replies to no ping in the suite's name.
class BesideAnOldNode : public Scene {
  protected:
    void lose_the_owner(ArpTable table, bool has_witness = false) {
        settled(2, [&](ClusterConfig& c) {
            c.drop_resource.g8_told = c.drop_world.g8_claim_pings = true;
            c.service.table = table;
            c.witness = has_witness;
        });
        node('a').power_off();
        run_for(10s);
    }
};

TEST_F(BesideAnOldNode, ATableThatPassesUnicastQuestionsDelaysNoFailover) {
    lose_the_owner(ArpTable::kForBroadcasts);
    EXPECT_EQ(owner(), "b");
}

TEST_F(BesideAnOldNode, ATableForAnyMacDelaysItUntilItForgetsTheAddress) {
    lose_the_owner(ArpTable::kForAnyMac);
    EXPECT_EQ(node('b').resource()->published()->groups.at("g").gate_rule, "G18");
    cluster_->service().set_quality({});
    run_for(2s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(BesideAnOldNode, AWitnessEndsThatWait) {
    lose_the_owner(ArpTable::kForAnyMac, /*has_witness=*/true);
    EXPECT_EQ(owner(), "b");
}

// The parameter is the owner, which is the coordinator or not.
class Hiccups : public Scene, public testing::WithParamInterface<char> {
  protected:
    void settle(std::size_t resources, bool has_witness = false,
                const resource::TestOnlyRulesDropped& dropped = {}) {
        settled(2, [&](ClusterConfig& c) {
            c.drop_resource = dropped;
            c.keepalive = 50ms;
            c.witness = has_witness;
            c.groups.front().preferred = id(GetParam());
            c.groups.front().resources = resources;
        });
    }
    void pause(Duration length) {
        node(GetParam()).freeze(Freeze::kMachine);
        run_for(length);
        node(GetParam()).thaw();
        run_for(3s);
    }
    void unplug(bool is_out) {
        cluster_->set_all_cables(id(GetParam()), !is_out);
        cluster_->set_service_cable(id(GetParam()), !is_out, !is_out, true);
    }
    [[nodiscard]] static char peer() { return GetParam() == 'a' ? 'b' : 'a'; }
};

TEST_P(Hiccups, AShortPauseStopsNoGroupOfAddresses) {
    settle(1);
    pause(880ms);
    EXPECT_TRUE(diary_->released.empty());
    EXPECT_TRUE(diary_->started.empty());
}

TEST_P(Hiccups, AShortPauseStopsAGroupWithAService) {
    settle(2);
    pause(880ms);
    EXPECT_TRUE(diary_->released.contains(id(GetParam())));
}

TEST_P(Hiccups, AShortPauseStopsEveryGroupWhereAWitnessVotes) {
    settle(1, /*has_witness=*/true);
    pause(880ms);
    EXPECT_TRUE(diary_->released.contains(id(GetParam())));
}

TEST_P(Hiccups, CablesThatAreOutForAMomentStopNoGroupOfAddresses) {
    settle(1);
    unplug(true);
    run_for(600ms);
    unplug(false);
    run_for(3s);
    EXPECT_TRUE(diary_->released.empty());
    EXPECT_TRUE(diary_->started.empty());
}

TEST_P(Hiccups, CablesThatStayOutEndTheGroupBeforeThePeerTakesOver) {
    settle(1);
    unplug(true);
    run_for(3s);
    EXPECT_EQ(owner(), std::string(1, peer()));
    EXPECT_GT(gap(GetParam(), peer()), 0s);
}

TEST_P(Hiccups, WithASecondLinkTheGroupMovesAtOnce) {
    settle(1);
    const WorldTime out = world_.now();
    cluster_->set_service_cable(id(GetParam()), false, false, true);
    run_for(1s);
    EXPECT_LE(diary_->started.at(id(peer())) - out, 10ms + 4 * (kHop + kStep));
}

TEST_P(Hiccups, WithoutItsRuleAShortPauseStopsTheGroup) {
    settle(1, /*has_witness=*/false, {.l5_short_pause = true});
    pause(880ms);
    EXPECT_TRUE(diary_->released.contains(id(GetParam())));
}

TEST_P(Hiccups, WithoutItsRuleTheCoordinatorGivesTheGroupToAPeerThatCannotHearIt) {
    settle(1, /*has_witness=*/false, {.l14_keeps = true});
    unplug(true);
    run_for(600ms);
    EXPECT_EQ(diary_->released.contains(id(GetParam())), GetParam() == 'a');
}

TEST_P(Hiccups, WithoutItsRuleTheGroupStaysBesideItsNewOwner) {
    settle(1, /*has_witness=*/false, {.l14_releases = true});
    unplug(true);
    run_for(3s);
    EXPECT_EQ(owner(), "ab");
}

INSTANTIATE_TEST_SUITE_P(OnEachNode, Hiccups, testing::Values('a', 'b'));

}  // namespace
}  // namespace hb::sim
