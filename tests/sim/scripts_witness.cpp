// Histories of two nodes with a witness. A owns the group, which has no address.
#include <algorithm>

#include "common/status/verdict.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/scripts.hpp"

namespace hb::sim::scripts {

namespace {

const NodeId kOwner = node_id(0);
const NodeId kOther = node_id(1);

void wait_deadtimes(Cluster& cluster, int percent) {
    World& world = cluster.world();
    const Duration d = cluster.config().deadtime;
    world.run_until(world.now() + d * percent / 100 + world.prng().between(0ms, d / 10));
}

// Until the witness counts.
void settle_with_witness(Cluster& cluster) {
    for (const NodeId n : {kOwner, kOther})
        cluster.node(n).boot();
    cluster.world().run_until(cluster.world().now() + cluster.config().initdead);
    wait_deadtimes(cluster, 500);
}

void cut_nodes(Cluster& cluster, bool cut) {
    cluster.disturbed();
    if (cut) return cluster.network().cut_both(kOwner, kOther);
    cluster.network().heal(kOwner, kOther);
    cluster.network().heal(kOther, kOwner);
}

// A is cut off from both, so B has the vote and the group.
void take_over_by_vote(Cluster& cluster) {
    settle_with_witness(cluster);
    cut_nodes(cluster, true);
    cluster.witness()->cut(kOwner, false, false);
    wait_deadtimes(cluster, 300);
}

void cut_off(Cluster& cluster, NodeId node) {
    cut_nodes(cluster, true);
    cluster.witness()->cut(node, false, false);
}

// Returns true as soon as both nodes do without the witness.
bool is_set_aside_within(Cluster& cluster, Duration time) {
    World& world = cluster.world();
    const auto is_aside = [&] {
        return cluster.node(kOwner).witness_word().step() == WitnessWord::Step::kWithout &&
               cluster.node(kOther).witness_word().step() == WitnessWord::Step::kWithout;
    };
    const WorldTime end = world.now() + time;
    while (!is_aside() && !world.stopped() && world.step(end)) {
    }
    return is_aside();
}

void cut_holder_off(Cluster& cluster) {
    cut_off(cluster, cluster.node(kOwner).kernel().holds(0) ? kOwner : kOther);
    wait_deadtimes(cluster, 300);
}

}  // namespace

void reboots_while_witness_is_aside(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.witness()->power_off();
    wait_deadtimes(cluster, 300);
    cut_nodes(cluster, true);
    cluster.witness()->cut(kOwner, false, false);
    cluster.node(kOther).power_off();
    cluster.node(kOther).boot();
    cluster.witness()->boot();
    cluster.world().run_until(cluster.world().now() + cluster.config().initdead);
    wait_deadtimes(cluster, 400);
}

void owner_is_slow_to_part(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.node(kOwner).set_disk(cluster.config().deadtime * 6);
    cluster.witness()->cut(kOther, false, false);
    wait_deadtimes(cluster, 150);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 300);
}

void voted_node_is_cut_off(Cluster& cluster, Faults&) {
    take_over_by_vote(cluster);
    cluster.witness()->cut(kOther, false, false);
    cluster.witness()->cut(kOwner, true, true);
    if (cluster.world().prng().chance(500)) {
        cluster.witness()->power_off();
        cluster.witness()->boot();
    }
    wait_deadtimes(cluster, 400);
}

void starts_as_the_nodes_part(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    for (const NodeId n : {kOwner, kOther})
        cluster.node(n).kernel().faults(0).start_fails = true;
    cluster.node(kOwner).kernel().dies(0, 0);
    wait_deadtimes(cluster, 300);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 35);
    cluster.witness()->cut(kOwner, false, true);
    for (const NodeId n : {kOwner, kOther}) {
        cluster.node(n).kernel().faults(0).start_fails = false;
        cluster.wish(n, ipc::RequestKind::kCleanup, ipc::Scope::kAll);
    }
    wait_deadtimes(cluster, 300);
}

void group_is_back_before_the_word(Cluster& cluster, Faults&) {
    take_over_by_vote(cluster);
    if (cluster.world().prng().chance(500)) {  // then only B's word tells of the vote
        cluster.witness()->power_off();
        cluster.witness()->boot(/*lose_disk=*/true);
    }
    cluster.node(kOwner).set_disk(cluster.config().deadtime * 8);
    cut_nodes(cluster, false);
    cluster.witness()->cut(kOwner, true, true);
    cluster.witness()->cut(kOther, false, false);  // so B does not begin the next round
    wait_deadtimes(cluster, 100);
    cluster.wish(kOwner, ipc::RequestKind::kTakeover, ipc::Scope::kAll);
    wait_deadtimes(cluster, 100);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 300);
}

// Each repair lasts anything from a moment to three deadtimes.
void cables_fail_again_and_again(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    World& world = cluster.world();
    for (int time = 0; time < 4; ++time) {
        const NodeId node = world.prng().chance(700) ? kOwner : kOther;
        cut_nodes(cluster, true);
        cluster.witness()->cut(node, false, false);
        wait_deadtimes(cluster, 300);
        cut_nodes(cluster, false);
        cluster.witness()->cut(node, true, true);
        const Duration longest = cluster.config().deadtime * (world.prng().chance(500) ? 1 : 6) / 2;
        world.run_until(world.now() + world.prng().between(0ms, longest));
    }
}

void cut_is_followed_by_a_fault(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    World& world = cluster.world();
    Prng& prng = world.prng();
    const Duration d = cluster.config().deadtime;
    for (int time = 0; time < 6; ++time) {
        const NodeId node = prng.chance(500) ? kOwner : kOther;
        cut_off(cluster, node);
        const Duration longest = prng.chance(700) ? d : d * 3;
        world.run_until(world.now() + prng.between(d / 10, longest));
        cut_nodes(cluster, false);
        // A switch port or the router's ARP entry takes its time.
        world.run_until(world.now() + prng.between(d / 4, d * 6 / 10));
        cluster.witness()->cut(node, true, true);
        if (is_set_aside_within(cluster, prng.between(d / 2, d * 2))) break;
    }
    cut_holder_off(cluster);
}

void vote_is_not_used(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    World& world = cluster.world();
    const Duration d = cluster.config().deadtime;
    cut_off(cluster, kOwner);
    const WorldTime end = world.now() + d * 3;
    while (!cluster.witness()->ballot().vote && world.step(end)) {
    }
    cluster.witness()->cut(kOther, true, false);
    cut_nodes(cluster, false);
    cluster.witness()->cut(kOwner, true, true);
    wait_deadtimes(cluster, 40);
    cluster.witness()->cut(kOther, true, true);
    is_set_aside_within(cluster, d * 3);
    cut_holder_off(cluster);
}

void restored_node_boots_behind_a_cut(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.witness()->power_off();
    is_set_aside_within(cluster, cluster.config().deadtime * 5);
    Node& restored = cluster.node(kOther);
    const StateDirectory backup = restored.disk();
    cluster.witness()->boot();
    wait_deadtimes(cluster, 800);
    restored.power_off();
    restored.restore_state(backup);
    cut_nodes(cluster, true);
    restored.boot();
    wait_deadtimes(cluster, 500);
}

void witness_restarts_behind_a_cut(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 200);
    cluster.witness()->power_off();
    cluster.witness()->cut(kOwner, false, false);
    cluster.witness()->boot();
    wait_deadtimes(cluster, 300);
}

void new_witness_hears_the_loser(Cluster& cluster, Faults&) {
    take_over_by_vote(cluster);
    cluster.witness()->power_off();
    cluster.witness()->cut(kOther, false, false);
    cluster.witness()->cut(kOwner, true, true);
    cluster.witness()->boot(/*lose_disk=*/true);
    wait_deadtimes(cluster, 400);
}

void owner_is_cut_off(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cut_off(cluster, kOwner);
    if (cluster.world().prng().chance(500)) cluster.set_service_cable(kOwner, false, false);
    wait_deadtimes(cluster, 800);
}

void slow_stop_was_seen(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    for (const NodeId to : {kOther, kOwner}) {
        cluster.wish(to, ipc::RequestKind::kTakeover);
        wait_deadtimes(cluster, 700);
    }
    const auto is_dropped = [&](const Problem& finding) {
        return cluster.config().drop_world.findings.contains(finding.id);
    };
    if (!std::ranges::all_of(all_findings(cluster.node(kOwner).membership()->status()), is_dropped))
        return;
    cut_off(cluster, kOwner);
    wait_deadtimes(cluster, 150);
    if (cluster.holders(0).size() > 1)
        cluster.violated("all well is true",
                         "all was well; then a was cut off, and the group runs twice");
}

void preferred_node_returns(Cluster& cluster, Faults&) {
    take_over_by_vote(cluster);
    World& world = cluster.world();
    const Duration d = cluster.config().deadtime;
    cluster.node(kOwner).set_disk(d / 2);
    cut_nodes(cluster, false);
    cluster.witness()->cut(kOwner, true, true);
    const WorldTime end = world.now() + d * 6;
    while (world.now() < end && cluster.holders(0) == cluster.config().node_name(kOther))
        world.run_until(world.now() + d / 50);
    const WitnessWord word = cluster.node(kOther).witness_word();
    if (word.step() != WitnessWord::Step::kWith || word != cluster.node(kOwner).witness_word())
        cluster.violated("Q11 nothing moves", "the group left B before the witness counted again");
}

void witness_is_far_away(Cluster& cluster, Faults&) {
    const Duration d = cluster.config().deadtime;
    cluster.witness()->slow_down(cluster.world().prng().between(d / 10, d));
    settle_with_witness(cluster);
    wait_deadtimes(cluster, 300);
    const std::string before = cluster.holders(0);
    cluster.node(kOther).power_off();
    for (int look = 0; look < 40; ++look) {
        wait_deadtimes(cluster, 5);
        if (cluster.holders(0) != before)
            return cluster.violated("Q12 never worse", "the owner stopped when the standby died");
    }
}

void witness_is_heard_by_one(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.witness()->cut(kOther, true, false);
    wait_deadtimes(cluster, 300 + static_cast<int>(cluster.world().prng().below(1000)));
    cluster.node(kOwner).power_off();
    wait_deadtimes(cluster, 300);
    if (cluster.holders(0).empty())
        cluster.violated("Q12 never worse", "no owner, three deadtimes after a power-off");
}

// Without a witness: the network of the clients is all that is left between the nodes.
void heartbeats_are_cut(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 500);
}

void vote_is_written_late(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.witness()->fill_disk(true);
    cut_nodes(cluster, true);
    cluster.witness()->cut(kOwner, false, false);
    wait_deadtimes(cluster, 300);
    cluster.witness()->cut(kOwner, true, true);
    wait_deadtimes(cluster, 100);
    cut_nodes(cluster, false);
    wait_deadtimes(cluster, 100);
    cut_nodes(cluster, true);
    wait_deadtimes(cluster, 200);
    cluster.witness()->fill_disk(false);
    cluster.world().run_until(cluster.world().now() + 1s);
    wait_deadtimes(cluster, 200);
}

void owner_dies_in_a_flood(Cluster& cluster, Faults&) {
    settle_with_witness(cluster);
    cluster.node(kOwner).power_off();
    World& world = cluster.world();
    for (int burst = 0; burst < 60; ++burst) {
        cluster.witness()->replay(300);
        world.run_until(world.now() + cluster.config().deadtime / 20);
    }
    if (cluster.holders(0).empty())
        cluster.violated("Q10 vote in a flood", "no owner, three deadtimes after a power-off");
}

}  // namespace hb::sim::scripts
