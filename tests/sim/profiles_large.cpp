#include "tests/sim/profiles_large.hpp"

#include "tests/sim/checkers/data_checker.hpp"
#include "tests/sim/data_scripts.hpp"

namespace hb::sim::profiles {
namespace {

// Returns how long each recovery and checkpoint takes from now on.
Duration make_large(Cluster& cluster, Duration most = 1h) {
    const Duration work = std::min<Duration>(
        most, 4 * cluster.config().agents.timeout + 60 * cluster.config().deadtime + 90s);
    cluster.data().front().make_large(work);
    return work;
}

// Runs until this node acknowledges writes. Returns the longest time in which no node did.
Duration longest_wait_until_served_by(Cluster& cluster, NodeId node, Duration most) {
    World& world = cluster.world();
    const SimData& data = cluster.data().front();
    const WorldTime began = world.now();
    Duration longest{};
    while (!world.stopped() && world.now() < began + most) {
        cluster.disturbed();  // the usual limits are for a database that is quick
        pass(cluster, 1);
        longest = std::max(longest, world.now() - data.acknowledged_at());
        if (data.can_acknowledge(node) && data.acknowledged_at() > began) break;
    }
    return longest;
}

void ask_for_group(Cluster& cluster, NodeId node, ipc::RequestKind kind,
                   std::optional<NodeId> target = {}) {
    cluster.disturbed();
    cluster.wish(node, kind, ipc::Scope::kGroup, cluster.config().groups.front().name, false,
                 target);
}

// The admin thinks again while the move is being prepared.
void take_move_back(Cluster& cluster) {
    const SimData& data = cluster.data().front();
    const std::string token = data.copy(kPrimaryNode).token;
    if (cluster.world().prng().chance(500)) {
        ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kMove, kReplicaNode);
        pass(cluster, 2);
        ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kMove, kPrimaryNode);
    } else {
        ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kStandby);
        pass(cluster, 2);
        cluster.ask(kReplicaNode, {.kind = ipc::RequestKind::kActive, .node = kPrimaryNode});
    }
    pass(cluster, 4);
    if (data.copy(kPrimaryNode).token != token || data.killed_work() == 0)
        cluster.violated("D29 slow work lies outside the outage", "the move was not taken back");
}

// A slot keeps a crashed primary in place, unless it would only crash again.
void crash_with_slot(Cluster& cluster) {
    SimData& data = cluster.data().front();
    data.set_slot(true);
    for (const NodeId next : {kPrimaryNode, kReplicaNode}) {
        pass(cluster, 20);
        cluster.world().run_until(cluster.world().now() + 10s);  // the driver has been asked
        cluster.disturbed();
        if (next == kReplicaNode) data.set_full_disk(kPrimaryNode);
        data.kill_backend(kPrimaryNode);
        if (!wait_until(cluster, [&] { return data.can_acknowledge(next); }))
            cluster.violated("D30 a ready replica takes over", "the wrong copy serves, or none");
    }
    data.set_full_disk({});
    data.set_slot(false);
}

}  // namespace

Profile data_recovery_is_long() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        cluster.node(kReplicaNode).power_off();
        expect_writes(cluster, kPrimaryNode);
        const Duration work = make_large(cluster);
        data.kill_backend(kPrimaryNode);
        std::ignore = longest_wait_until_served_by(cluster, kPrimaryNode, 2 * work);
        if (data.killed_work() > 0 || !data.can_acknowledge(kPrimaryNode))
            cluster.violated("D28 work that advances is not killed", "the recovery has not ended");
        data.make_large({});
    });
}

// The seed chooses among a move, a standby and a shutdown.
Profile data_checkpoint_is_long() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        // A preparation has a limit.
        const Duration work = make_large(cluster, 20 * cluster.config().deadtime + 30s);
        if (cluster.world().prng().chance(500)) take_move_back(cluster);
        const std::size_t way = cluster.world().prng().index(3);
        if (way == 0) ask_for_group(cluster, kReplicaNode, ipc::RequestKind::kMove, kReplicaNode);
        if (way == 1) ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kStandby);
        if (way == 2) cluster.node(kPrimaryNode).stop_suite();
        if (longest_wait_until_served_by(cluster, kReplicaNode, 3 * work) > work / 2)
            cluster.violated("D29 slow work lies outside the outage", "clients have waited for it");
        expect_writes(cluster, kReplicaNode);
        cluster.data().front().make_large({});
    });
}

// The seed chooses between a full disk and a long recovery.
Profile data_large_primary_crashes() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        if (cluster.world().prng().chance(500)) {
            crash_with_slot(cluster);
            return;
        }
        const Duration work = make_large(cluster);
        cluster.data().front().kill_backend(kPrimaryNode);
        if (longest_wait_until_served_by(cluster, kReplicaNode, work) > work / 2)
            cluster.violated("D30 a ready replica takes over", "clients wait for the recovery");
        cluster.data().front().make_large({});
    });
}

Profile data_crashes_in_maintenance() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kMaintenanceOn);
        pass(cluster, 4);
        const std::string token = data.copy(kPrimaryNode).token;
        for (const NodeId node : {kPrimaryNode, kReplicaNode}) {
            cluster.disturbed();
            data.kill_backend(node);
            expect_writes(cluster, kPrimaryNode);
            if (!wait_until(cluster, [&] { return !data_not_at_rest(cluster, data); }) ||
                data.copy(kPrimaryNode).token != token)
                cluster.violated("D writes go on", "the pair is not as it was before the crash");
        }
        ask_for_group(cluster, kPrimaryNode, ipc::RequestKind::kMaintenanceOff);
    });
}

Profile data_moves_to_third_copy() {
    return scripted_data(Arbiter::kThird, [](Cluster& cluster) {
        ask_for_group(cluster, node_id(cluster.world().prng().index(3)), ipc::RequestKind::kMove,
                      kThirdNode);
        expect_writes(cluster, kThirdNode);
    });
}

namespace {

// The replica boots alone and is forced. `then` ends before its copy has served.
void force_in_vain(Cluster& cluster, void (*then)(Cluster&)) {
    Node& replica = cluster.node(kReplicaNode);
    cluster.witness()->cut(kReplicaNode, false, false);
    cluster.node(kPrimaryNode).power_off();
    replica.power_off();
    replica.boot();
    cluster.world().run_until(cluster.world().now() + cluster.config().initdead +
                              10 * cluster.config().deadtime);
    cluster.wish(kReplicaNode, ipc::RequestKind::kDataForce, ipc::Scope::kGroup,
                 cluster.config().groups.front().name);
    pass(cluster, 4);
    if (!cluster.was_granted(cluster.requests())) cluster.violated("script", "no force");
    then(cluster);
    replica.power_off();
    cluster.data().front().let_calls_fail(std::nullopt);
    cluster.node(kPrimaryNode).boot();
    expect_writes(cluster, kPrimaryNode);
    cluster.witness()->cut(kReplicaNode, true, true);
    replica.boot();
    pass(cluster, 10);
    expect_writes(cluster, kPrimaryNode);
}

}  // namespace

// As after `hactl data restore`, or a `hactl lost` that is killed halfway.
Profile data_is_forced_without_vote() {
    return scripted_data(Arbiter::kVote,
                         [](Cluster& cluster) { force_in_vain(cluster, [](Cluster&) {}); });
}

Profile forced_data_fails_to_start() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        force_in_vain(cluster, [](Cluster& forced) {
            forced.data().front().let_calls_fail(kReplicaNode);
            forced.wish(kReplicaNode, ipc::RequestKind::kQuorumIgnore);
            pass(forced, 10);
        });
    });
}

}  // namespace hb::sim::profiles
