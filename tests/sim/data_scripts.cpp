#include "tests/sim/data_scripts.hpp"

#include "tests/sim/checkers/rest_checker.hpp"

namespace hb::sim::profiles {

void give_data(ClusterConfig& c, Arbiter arbiter) {
    c.witness = arbiter == Arbiter::kVote;
    c.fencing = arbiter == Arbiter::kFencing;
    c.nodes = arbiter == Arbiter::kThird ? 3 : 2;
    c.quorum = c.nodes == 3;
    c.keepalive = c.deadtime / 6;
    for (GroupSpec& g : c.groups)
        g.preferred = node_id(rank(g.preferred) % c.nodes);
    c.groups.front().data.emplace();
}

// The variants come from values that the seed has drawn already.
void vary_data(ClusterConfig& c) {
    const unsigned drawn = c.link.duplicate_per_mille;
    c.data_has_own_link = drawn % 2 == 0;
    c.driver_tells_history = drawn % 11 != 1;
    c.data_first_link_is_dead = drawn % 11 == 1;
    if (drawn % 5 == 0) c.groups.front().data->emplace_back("copies=2");
    if (drawn % 3 == 0) c.groups.back().data = c.groups.front().data;
    if (drawn % 7 == 0 && c.witness) c.fencing = true;
}

Profile random_faults(std::optional<Arbiter> arbiter) {
    using F = FaultKind;
    Profile p;
    p.faults = weights({{F::kPowerOff, 10},
                        {F::kStopStart, 4},
                        {F::kLeaveTwo, 1},
                        {F::kLoseDisk, 1},
                        {F::kCutPair, 6},
                        {F::kCutOneWay, 3},
                        {F::kCutNode, 3},
                        {F::kAllCables, 3},
                        {F::kFlap, 1},
                        {F::kBadLinks, 1},
                        {F::kKillComm, 1},
                        {F::kKillMembership, 3},
                        {F::kKillResource, 3},
                        {F::kKillAtAction, 3},
                        {F::kKillAll, 1},
                        {F::kKillAllForGood, 1},
                        {F::kKillMaster, 1},
                        {F::kFreezeMachine, 3},
                        {F::kFreezeMachineAndClock, 1},
                        {F::kFreezeOne, 2},
                        {F::kStandby, 4},
                        {F::kMove, 4},
                        {F::kMaintenance, 1},
                        {F::kUpgrade, 1},
                        {F::kWitnessOff, 2},
                        {F::kWitnessCut, 2},
                        {F::kReloadGroups, 1},
                        {F::kFenceDevicesDead, 1},
                        {F::kDataCrash, 5},
                        {F::kDataCut, 5},
                        {F::kDataSlow, 3},
                        {F::kDataFails, 2},
                        {F::kDataLost, 1},
                        {F::kDataRebuild, 2},
                        {F::kDataRestart, 4},
                        {F::kStateDisk, 3}});
    p.nodes_low = p.nodes_high = 3;
    p.quorum = p.ping_nodes = p.fencing = false;
    p.slow_agents = p.groups_without_address = false;
    p.max_groups = 2;
    p.faults_high = 16;
    p.adjust = [arbiter](ClusterConfig& c) {
        give_data(c, arbiter.value_or(static_cast<Arbiter>(c.service.loss_per_mille % 4)));
        vary_data(c);
    };
    return p;
}

// ---- scripts

void pass(Cluster& cluster, int deadtimes) {
    World& world = cluster.world();
    world.run_until(world.now() + cluster.config().deadtime * deadtimes);
}

namespace {

// Node a is the primary, node b its replica, and the witness counts if there is one.
bool come_in_sync(Cluster& cluster) {
    const auto is_ready = [&] {
        const DataEntry* const entry =
            find_entry(cluster.node(kPrimaryNode).disk().data, cluster.stores().front()->name());
        return entry != nullptr && entry->record.beside(kPrimaryNode) != nullptr &&
               !not_at_rest(cluster);
    };
    if (!wait_until(cluster, is_ready)) cluster.violated("rest", "the data never comes in sync");
    pass(cluster, 4);
    return cluster.stores().front()->can_acknowledge(kPrimaryNode) &&
           cluster.node(kPrimaryNode).disk().data.front().record.names(kReplicaNode);
}

}  // namespace

void expect_writes(Cluster& cluster, NodeId node) {
    const SimStore& data = *cluster.stores().front();
    pass(cluster, 1);
    const WorldTime since = cluster.world().now();
    if (!wait_until(cluster,
                    [&] { return data.can_acknowledge(node) && data.acknowledged_at() > since; }))
        cluster.violated("D writes go on",
                         fmt::format("{} acknowledges nothing", cluster.node(node).name()));
}

Profile scripted_data(Arbiter arbiter, DataScript script, bool has_second_group) {
    Profile p = random_faults(arbiter);
    p.faults_low = p.faults_high = 0;
    p.failback = false;
    p.loss_per_mille = 0;
    p.min_groups = p.max_groups = has_second_group ? 2 : 1;
    p.adjust = [arbiter](ClusterConfig& c) {
        give_data(c, arbiter);
        c.groups.back().preferred = kReplicaNode;
        c.groups.front().preferred = kPrimaryNode;
        c.auto_failback = c.groups.size() > 1;
    };
    p.script = [script](Cluster& cluster, Faults&) {
        if (come_in_sync(cluster)) script(cluster);
    };
    return p;
}

}  // namespace hb::sim::profiles
