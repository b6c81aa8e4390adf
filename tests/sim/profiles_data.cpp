#include "tests/sim/profiles_data.hpp"

#include "tests/sim/checkers/rest_checker.hpp"
#include "tests/sim/data_scripts.hpp"

namespace hb::sim::profiles {
namespace {

void lose_replica(Cluster& cluster) {
    cluster.node(kReplicaNode).power_off();
    expect_writes(cluster, kPrimaryNode);
}

void cut_witness_off(Cluster& cluster, NodeId node) {
    cluster.witness()->cut(node, false, false);
}

// A pair without witness or fencing would take risks, and then nothing is promised.
Profile with_mirrors(Profile p, bool takes_risks = false) {
    p.adjust = [before = p.adjust, takes_risks](ClusterConfig& c) {
        before(c);
        c.has_mirrors = true;
        for (GroupSpec& g : c.groups)
            if (g.data)
                g.data = takes_risks ? std::vector<std::string>{"failover=risky"}
                                     : std::vector<std::string>();
    };
    return p;
}

SimStore& store_of(Cluster& cluster) {
    return *cluster.stores().front();
}

// The standby is outdated, and the primary goes on alone.
void cut_replication(Cluster& cluster) {
    store_of(cluster).cut(true);
    expect_writes(cluster, kPrimaryNode);
}

void force_on(Cluster& cluster, NodeId node) {
    cluster.wish(node, ipc::RequestKind::kDataForce, ipc::Scope::kGroup,
                 cluster.config().groups.front().name);
}

}  // namespace

Profile data() {
    return random_faults(std::nullopt);
}
Profile data_of_a_pair() {
    return random_faults(Arbiter::kNone);
}
Profile data_with_witness() {
    return random_faults(Arbiter::kVote);
}

Profile data_replica_dies() {
    return scripted_data(Arbiter::kNone, lose_replica);
}

Profile data_primary_leaves() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        cluster.data().front().cut(true);  // no other way to yield is left
        cluster.node(kPrimaryNode).stop_suite();
        expect_writes(cluster, kReplicaNode);
    });
}

Profile data_programs_are_replaced() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        cluster.disturbed();
        data.replace_programs(kReplicaNode);
        data.replace_programs(kPrimaryNode);
        cluster.wish(kPrimaryNode, ipc::RequestKind::kDataRestart, ipc::Scope::kGroup,
                     cluster.config().groups.front().name);
        const bool is_done = wait_until(cluster, [&] {
            return !data.copy(kPrimaryNode).has_old_programs &&
                   !data.copy(kReplicaNode).has_old_programs;
        });
        if (!is_done || data.restarts() != 1 || data.restarts_before_replica() != 0)
            cluster.violated("D26 the replica restarts first", "the order of restarts is wrong");
        expect_writes(cluster, kPrimaryNode);
    });
}

Profile data_is_removed() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cluster.wish(kPrimaryNode, ipc::RequestKind::kDataPart, ipc::Scope::kGroup,
                     cluster.config().groups.front().name);
        const auto is_named = [&] {
            return cluster.node(kReplicaNode).disk().data.front().record.names(kReplicaNode);
        };
        if (!wait_until(cluster, [&] { return !is_named(); }))
            cluster.violated("D27 the replica is dropped", "it still counts as in sync");
        // The admin does not go on, so the replica has to come back.
        if (!wait_until(cluster, is_named)) cluster.violated("rest", "the data has one copy");
    });
}

Profile data_primary_dies() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cluster.node(kPrimaryNode).power_off();
        expect_writes(cluster, kReplicaNode);
    });
}

Profile data_nodes_are_cut() {
    const DataScript script = [](Cluster& cluster) {
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        expect_writes(cluster, kPrimaryNode);
    };
    return scripted_data(Arbiter::kVote, script, /*has_second_group=*/true);
}

// The witness is lost, and the nodes are cut before the replica's yield is on its disk.
Profile data_cut_without_witness() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cut_witness_off(cluster, kPrimaryNode);
        cut_witness_off(cluster, kReplicaNode);
        Node& replica = cluster.node(kReplicaNode);
        wait_until(cluster,
                   [&] { return replica.witness_word().step() == WitnessWord::Step::kWithout; });
        replica.power_off();
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        pass(cluster, 5);
        cluster.node(kPrimaryNode).power_off();
        replica.boot();
        pass(cluster, 10);
    });
}

Profile data_stale_node_boots_alone() {
    return scripted_data(Arbiter::kFencing, [](Cluster& cluster) {
        lose_replica(cluster);
        cluster.node(kPrimaryNode).power_off();  // or its address would keep the peer from fencing
        cluster.node(kReplicaNode).boot();
        pass(cluster, 15);
    });
}

// The admin declares the primary lost, but accepts no loss of what it has written alone.
Profile data_stale_node_claims_the_vote() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        cut_witness_off(cluster, kReplicaNode);
        cut_replication(cluster);
        cluster.node(kPrimaryNode).power_off();
        cluster.witness()->repair();
        pass(cluster, 4);
        cluster.ask(kReplicaNode, {.kind = ipc::RequestKind::kLost, .target = kPrimaryNode});
        pass(cluster, 15);
    });
}

Profile data_survivor_loses_records() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        lose_replica(cluster);
        Node& survivor = cluster.node(kPrimaryNode);
        survivor.power_off();
        survivor.boot(/*lose_disk=*/true);
        cluster.node(kReplicaNode).boot();
        pass(cluster, 20);
        survivor.power_off();
        pass(cluster, 10);
    });
}

// Both nodes die when the primary has dropped the replica, which has not heard of that yet.
Profile data_yielded_node_gets_the_vote() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        Node& primary = cluster.node(kPrimaryNode);
        cluster.data().front().cut(true);
        wait_until(cluster, [&] { return primary.disk().data.front().record.set.size() == 1; });
        primary.power_off();
        cluster.node(kReplicaNode).power_off();
        cluster.node(kReplicaNode).boot();
        pass(cluster, 20);
    });
}

// Each node is told to stop before it hears that the other one is leaving.
Profile data_both_yield() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).set_disk(cluster.config().deadtime / 8);
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        cut_witness_off(cluster, kPrimaryNode);
        cut_witness_off(cluster, kReplicaNode);
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).stop_suite();
        pass(cluster, 10);
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).set_disk({});
    });
}

// The loser of a vote comes back, and cannot catch up. Both nodes lose power when the witness has
// begun the next round, and only the loser boots.
Profile data_loser_cannot_write() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        lose_replica(cluster);
        Node& loser = cluster.node(kReplicaNode);
        const auto round = loser.witness_word().number;
        cluster.data().front().cut(true);
        loser.boot();
        wait_until(cluster, [&] { return loser.witness_word().number > round; });
        World& world = cluster.world();
        world.run_until(world.now() + cluster.config().deadtime / 3);
        cluster.node(kPrimaryNode).power_off();
        loser.power_off();
        loser.boot();
        pass(cluster, 20);
    });
}

// The third node hears one member, and then only the other.
Profile data_third_node_is_asked_twice() {
    return scripted_data(Arbiter::kThird, [](Cluster& cluster) {
        Node& primary = cluster.node(kPrimaryNode);
        Node& third = cluster.node(kThirdNode);
        cluster.node(kReplicaNode).power_off();
        wait_until(cluster, [&] { return !primary.disk().data.front().record.yielded.empty(); });
        cluster.network().cut_both(kPrimaryNode, kThirdNode);
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        Node& replica = cluster.node(kReplicaNode);
        replica.boot();
        replica.fill_disk(true);  // so that it goes on asking, though it hears of its own yield
        wait_until(cluster,
                   [&] { return third.disk().data.front().record.yielded.contains(kPrimaryNode); });
        replica.power_off();
        replica.fill_disk(false);
        replica.boot();
        pass(cluster, 15);
    });
}

// The record that adds the replica is slow to reach the disk, and the replica dies meanwhile.
Profile data_add_is_written_late() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        lose_replica(cluster);
        const SimData& data = cluster.data().front();
        cluster.node(kReplicaNode).boot();
        wait_until(cluster, [&] { return data.copy(kPrimaryNode).waits != resource::kNoReplica; });
        cluster.node(kPrimaryNode).set_disk(cluster.config().data_patience() * 3);
        pass(cluster, 1);
        cluster.node(kReplicaNode).power_off();
        pass(cluster, 12);
        cluster.node(kPrimaryNode).set_disk({});
    });
}

Profile data_only_member_is_lost() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        lose_replica(cluster);
        cluster.data().front().lose(kPrimaryNode);
        pass(cluster, 10);
    });
}

Profile data_is_forced_behind_a_cut() {
    Profile p = scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        expect_writes(cluster, kPrimaryNode);
        pass(cluster, 3);
        cluster.node(kPrimaryNode).power_off();
        force_on(cluster, kReplicaNode);
        expect_writes(cluster, kReplicaNode);
    });
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.forces_behind_cuts = true;
        c.driver_tells_history = c.links == 1;  // with a history, D22 keeps the copy too
    };
    return p;
}

// ---- DRBD

Profile drbd_primary_dies() {
    const DataScript script = [](Cluster& cluster) {
        cluster.node(kPrimaryNode).power_off();
        expect_writes(cluster, kReplicaNode);
    };
    return with_mirrors(scripted_data(Arbiter::kNone, script), /*takes_risks=*/true);
}

// The primary dies at the first moment at which it has gone on alone, and its last frames are lost.
Profile drbd_primary_dies_after_a_cut() {
    const DataScript script = [](Cluster& cluster) {
        SimMirror& mirror = cluster.mirrors().front();
        mirror.cut(true);
        cluster.node(kReplicaNode).set_disk(cluster.config().deadtime * 2);
        const auto is_alone = [&] {
            return cluster.node(kPrimaryNode).disk().data.front().record.set.size() == 1;
        };
        wait_until(cluster, is_alone);
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        wait_until(cluster, [&] {
            return mirror.copy(kPrimaryNode).newest > mirror.copy(kReplicaNode).newest;
        });
        cluster.node(kPrimaryNode).power_off();
        cluster.node(kReplicaNode).set_disk({});
        pass(cluster, 15);
    };
    return with_mirrors(scripted_data(Arbiter::kNone, script), /*takes_risks=*/true);
}

// The record that adds the peer is slow to reach the disk, and the link breaks meanwhile.
Profile drbd_add_is_written_late() {
    return with_mirrors(scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cut_replication(cluster);
        SimMirror& mirror = cluster.mirrors().front();
        cluster.node(kPrimaryNode).set_disk(cluster.config().deadtime * 6);
        cluster.node(kReplicaNode).set_disk(cluster.config().deadtime * 6);
        mirror.cut(false);
        wait_until(cluster, [&] { return mirror.copy(kReplicaNode).disk == DiskState::kUpToDate; });
        pass(cluster, 1);
        mirror.let_calls_fail(kReplicaNode);
        mirror.cut(true);
        pass(cluster, 15);
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).set_disk({});
    }));
}

Profile drbd_only_good_copy_is_restarted() {
    return with_mirrors(scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cut_replication(cluster);
        Node& primary = cluster.node(kPrimaryNode);
        primary.power_off();
        primary.boot();
        expect_writes(cluster, kPrimaryNode);
    }));
}

Profile drbd_stale_node_is_cut_off() {
    return with_mirrors(scripted_data(Arbiter::kFencing, [](Cluster& cluster) {
        cut_replication(cluster);
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        pass(cluster, 10);
        expect_writes(cluster, kPrimaryNode);
    }));
}

// The standby takes over and writes, and dies too. The old primary boots alone.
Profile drbd_old_primary_boots_alone() {
    const DataScript script = [](Cluster& cluster) {
        cluster.node(kPrimaryNode).power_off();
        expect_writes(cluster, kReplicaNode);
        cluster.node(kReplicaNode).power_off();
        cluster.node(kPrimaryNode).boot();
        pass(cluster, 15);
    };
    return with_mirrors(scripted_data(Arbiter::kNone, script), /*takes_risks=*/true);
}

// One cable carries heartbeats and replication. It breaks, and later the primary dies.
Profile drbd_crossover_cable_breaks() {
    const DataScript script = [](Cluster& cluster) {
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        cut_replication(cluster);
        pass(cluster, 8);
        cluster.node(kPrimaryNode).power_off();
        pass(cluster, 15);
    };
    return with_mirrors(scripted_data(Arbiter::kNone, script), /*takes_risks=*/true);
}

Profile drbd_primary_loses_all_cables() {
    Profile p = with_mirrors(scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        cluster.network().cut_both(kPrimaryNode, kReplicaNode);
        cut_witness_off(cluster, kPrimaryNode);
        store_of(cluster).cut(true);
        expect_writes(cluster, kReplicaNode);
    }));
    // As with the shipped limit, DRBD gives its peer up before the time for the stop is over.
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.agents.timeout = std::max(c.agents.timeout, 10 * c.deadtime);
    };
    return p;
}

// The standby has lost its records, and takes over from a primary whose suite is stopped. The link
// breaks, the new primary dies, and the old one comes back with a record of itself alone.
Profile drbd_standby_loses_records() {
    return with_mirrors(scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        SimMirror& mirror = cluster.mirrors().front();
        Node& primary = cluster.node(kPrimaryNode);
        Node& standby = cluster.node(kReplicaNode);
        lose_replica(cluster);
        primary.stop_suite();
        wait_until(cluster, [&] { return !primary.anything_runs(); });
        standby.boot(/*lose_disk=*/true);
        wait_until(cluster, [&] { return mirror.is_primary(kReplicaNode); });
        pass(cluster, 2);
        mirror.cut(true);
        pass(cluster, 10);
        standby.power_off();
        primary.start_suite();
        expect_writes(cluster, kPrimaryNode);
    }));
}

}  // namespace hb::sim::profiles
