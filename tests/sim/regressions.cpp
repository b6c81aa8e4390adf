#include "tests/sim/regressions.hpp"

#include "tests/sim/data_scripts.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/profiles.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/profiles_disks.hpp"
#include "tests/sim/profiles_rollback.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {
namespace profiles {
namespace {

void await_owner(Cluster& cluster, NodeId node) {
    if (!wait_until(cluster, [&] { return cluster.node(node).kernel().all_up(0); }))
        cluster.violated("rest", cluster.node(node).name() + " does not get the group");
}

// The group moves between b and c while a and d are apart from them. Then b and d are alone in
// views of one number, and a hears d first. As the next coordinator, it must still count the moves.
void move_while_apart(Cluster& cluster, Faults& /*faults*/) {
    const auto [a, b, c, d] = std::array{node_id(0), node_id(1), node_id(2), node_id(3)};
    SimNetwork& network = cluster.network();
    pass(cluster, 10);
    cluster.wish(b, ipc::RequestKind::kTakeover);
    await_owner(cluster, b);
    for (const NodeId node : {a, d})
        cluster.wish(node, ipc::RequestKind::kStandby, ipc::Scope::kAll, {}, /*stay=*/true);
    pass(cluster, 1);
    for (const NodeId node : {a, d})
        for (const NodeId other : {b, c})
            network.cut_both(node, other);
    pass(cluster, 3);
    for (const NodeId owner : {b, c, b, c}) {
        cluster.set_service_cable(owner, false, false, true);
        await_owner(cluster, owner == b ? c : b);
        cluster.set_service_cable(owner, true, true, true);
    }
    const auto view_of = [&](NodeId node) {
        return cluster.node(node).membership()->accepted()->id.number;
    };
    for (int tries = 0; tries < 3 && view_of(a) != view_of(b); tries++) {
        cluster.node(view_of(a) < view_of(b) ? d : c).kill(Kind::kMembership);
        pass(cluster, 1);
    }
    for (const NodeId node : {a, d})
        cluster.wish(node, ipc::RequestKind::kActive);
    cluster.node(c).power_off();
    network.cut_both(a, d);
    pass(cluster, 2);
    network.heal(d, a);
    network.heal(a, d);
    pass(cluster, 1);
    network.heal_all();
    pass(cluster, 2);
    cluster.set_service_cable(b, false, false, true);
    pass(cluster, 3);
}

Profile moves_while_apart() {
    Profile p = scripted(move_while_apart);
    p.nodes_low = p.nodes_high = 4;
    p.adjust = [](ClusterConfig& c) { c.link_on_service = false; };
    return p;
}

// The owner keeps the group without the witness, because the standby has confirmed that it knows.
Profile standby_reboots_in_maintenance() {
    Profile p = scripted([](Cluster& cluster, Faults& /*faults*/) {
        const auto [owner, standby] = std::array{node_id(0), node_id(1)};
        pass(cluster, 15);
        cluster.wish(owner, ipc::RequestKind::kTakeover);
        await_owner(cluster, owner);
        pass(cluster, 1);
        cluster.wish(owner, ipc::RequestKind::kMaintenanceOn);
        pass(cluster, 2);
        cluster.node(standby).power_off();
        cluster.network().cut_both(owner, standby);
        cluster.witness()->cut(owner, /*to_witness=*/false, /*to_node=*/false);
        cluster.node(standby).boot();
        pass(cluster, 6);
        cluster.wish(standby, ipc::RequestKind::kMaintenanceOff);
        pass(cluster, 4);
        if (cluster.holders(0).size() != 1)
            cluster.violated("O2 the holder is remembered", "a is not the only owner");
    });
    p.adjust = [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = c.deadtime / 6;
        for (GroupSpec& group : c.groups)
            group.has_address = false;
    };
    return p;
}

Profile force_waits_for_a_volume() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        Node& primary = cluster.node(kPrimaryNode);
        Node& replica = cluster.node(kReplicaNode);
        cluster.data().front().cut(true);
        wait_until(cluster, [&] { return replica.disk().data.front().record.set.size() == 1; });
        const std::uint64_t era = replica.disk().data.front().record.id.era;
        primary.power_off();
        pass(cluster, 3);
        replica.set_illness(Illness::kVolume);
        cluster.wish(kReplicaNode, ipc::RequestKind::kDataForce, ipc::Scope::kGroup, "g1");
        pass(cluster, 1);
        if (!cluster.was_granted(cluster.requests())) cluster.violated("script", "no force");
        primary.boot();
        expect_writes(cluster, kPrimaryNode);
        replica.set_illness(Illness::kNone);
        pass(cluster, 5);
        if (replica.disk().data.front().record.id.era != era)
            cluster.violated("D12 a late force is cancelled", "b has deposed a");
    });
}

// After two restores, the replica has a record with the primary's id that does not list it.
Profile record_of_another_past() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        Node& replica = cluster.node(kReplicaNode);
        StateDirectory state = replica.disk();
        state.data.front().record.set.pop_back();
        replica.power_off();
        restore_state(replica, state);
        replica.boot();
        expect_writes(cluster, kPrimaryNode);
    });
}

// a boots and waits for c, so b stays the coordinator of a view in which c is dead.
Profile dead_member_looks_better() {
    Profile p = scripted([](Cluster& cluster, Faults& /*faults*/) {
        const auto [a, b, c] = std::array{node_id(0), node_id(1), node_id(2)};
        pass(cluster, 10);
        cluster.node(a).power_off();
        pass(cluster, 3);
        cluster.wish(b, ipc::RequestKind::kTakeover);
        await_owner(cluster, b);
        pass(cluster, 3);
        cluster.node(c).power_off();
        cluster.node(a).boot();
        pass(cluster, 2);
        cluster.set_service_cable(b, false, false, true);
        pass(cluster, 1);
        if (!cluster.node(b).kernel().all_up(0))
            cluster.violated("T4 nothing moves to a dead node", "b has let the group go");
    });
    p.nodes_low = p.nodes_high = 3;
    p.adjust = [](ClusterConfig& c) {
        c.link_on_service = false;
        c.initdead = c.deadtime * 5;
    };
    return p;
}

constexpr NamedProfile kRegressions[] = {
    {"equal-branches", data_branches_end_at_one_position},
    {"fork-and-renewal", data_fork_meets_a_renewal},
    {"forgotten-fork", data_fork_is_forgotten},
    {"both-promoted-by-hand", data_both_are_promoted_by_hand},
    {"volume-outlives-replacement", data_volume_outlives_its_replacement},
    {"move-while-apart", moves_while_apart},
    {"standby-reboots-in-maintenance", standby_reboots_in_maintenance},
    {"force-waits-for-a-volume", force_waits_for_a_volume},
    {"record-of-another-past", record_of_another_past},
    {"dead-member-looks-better", dead_member_looks_better},
    {"lost-winner-boots", lost_winner_boots_behind_a_cut},
    {"path-hangs-after-reset", path_hangs_after_reset},
    {"slow-rivals-are-silent", slow_rivals_are_silent},
};

}  // namespace
}  // namespace profiles

std::span<const NamedProfile> regressions() {
    return profiles::kRegressions;
}

}  // namespace hb::sim
