#include "tests/sim/profiles_disks.hpp"

#include "tests/sim/lost_command.hpp"
#include "tests/sim/profiles_sick.hpp"

namespace hb::sim::profiles {
namespace {

constexpr NodeId kOwner = kPrimaryNode;
constexpr NodeId kStandby = kReplicaNode;

// With a vote, the nodes have watchdogs; otherwise they have fence devices.
Profile shared_disk(Arbiter arbiter, DataScript script, void (*more)(ClusterConfig&) = nullptr) {
    Profile p = plain_service(arbiter, script);
    p.adjust = [before = p.adjust, more](ClusterConfig& c) {
        before(c);
        c.groups.front().disk = 1;
        c.auto_failback = false;
        c.fence_check = 10 * c.deadtime;
        c.fence_fails_per_mille = 0;
        c.link_on_service = false;
        c.service.loss_per_mille = 0;
        if (c.witness) c.watchdog = c.deadtime;
        if (more != nullptr) more(c);
    };
    return p;
}

void expect_power(Cluster& cluster, bool is_kept, const char* otherwise) {
    if (!is_kept) cluster.violated("G fencing hits the right host", otherwise);
}

// The node keeps its carrier, without which it would let go at once.
void cut_off(Cluster& cluster, NodeId node) {
    cluster.network().cut_both(kOwner, kStandby);
    cluster.set_service_cable(node, false, false);
    if (cluster.config().witness) cluster.witness()->cut(node, false, false);
}

void reboot(Node& node) {
    node.power_off();
    node.boot();
}

void restart_suite(Cluster& cluster, NodeId id) {
    Node& node = cluster.node(id);
    node.stop_suite();
    wait_until(cluster, [&] { return !node.anything_runs(); });
    pass(cluster, 1);  // hb-master ends last
    node.start_suite();
}

// The devices need longer than `fence_delay`. They report two hosts that switch each other off.
Profile slow_controllers(DataScript script) {
    return shared_disk(Arbiter::kFencing, script, [](ClusterConfig& c) {
        c.fence_lag = 6 * c.deadtime;
        c.groups.push_back(
            {.name = "second", .preferred = kStandby, .address = IpAddress::v4(0x0a000065)});
    });
}

// The devices need half of `fence_delay`.
Profile timely_controllers(DataScript script) {
    Profile p = slow_controllers(script);
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.fence_lag = c.fence_delay() / 2;
    };
    return p;
}

// A node that was slow to boot may have been hit by an order from before its boot.
void give_standby_a_group(Cluster& cluster) {
    pass(cluster, 15);
    for (const NodeId node : {kOwner, kStandby})
        if (!cluster.node(node).powered()) cluster.node(node).boot();
    pass(cluster, 5);
    cluster.wish(kStandby, ipc::RequestKind::kTakeover, ipc::Scope::kGroup, "second");
    pass(cluster, 5);
}

// Two attempts at fencing fit into this time.
void expect_one_survivor(Cluster& cluster) {
    pass(cluster, 100);
    const int on =
        (cluster.node(kOwner).powered() ? 1 : 0) + (cluster.node(kStandby).powered() ? 1 : 0);
    expect_power(cluster, on == 1, "no node has fenced the other");
}

}  // namespace

// The winner also takes over when it boots alone, by what it has saved.
Profile outvoted_owner_cannot_stop() {
    return shared_disk(Arbiter::kVote, [](Cluster& cluster) {
        cluster.node(kOwner).kernel().faults(0).stop_fails = true;
        cut_off(cluster, kOwner);
        expect_owner(cluster, kStandby);
        cluster.node(kOwner).kernel().clear_faults(false);
        reboot(cluster.node(kStandby));
        expect_owner(cluster, kStandby);
    });
}

Profile cut_while_witness_is_aside() {
    return shared_disk(Arbiter::kVote, [](Cluster& cluster) {
        cluster.witness()->power_off();
        pass(cluster, 10);
        cut_off(cluster, kOwner);
        expect_no_move(cluster, kOwner, 20 * cluster.config().deadtime);
    });
}

Profile winner_cannot_forget_its_vote() {
    return shared_disk(Arbiter::kVote, [](Cluster& cluster) {
        Node& winner = cluster.node(kStandby);
        cut_off(cluster, kOwner);
        expect_owner(cluster, kStandby);
        cluster.witness()->cut(kStandby, false, false);
        winner.fill_disk(true);
        cluster.network().heal_all();
        cluster.set_service_cable(kOwner, true, true);
        pass(cluster, 10);
        cluster.wish(kOwner, ipc::RequestKind::kTakeover);
        expect_owner(cluster, kOwner);
        winner.power_off();
        winner.fill_disk(false);
        cut_off(cluster, kOwner);
        cluster.witness()->cut(kStandby, true, true);
        winner.boot();
        expect_owner(cluster, kStandby);
    });
}

Profile lost_winner_boots_behind_a_cut() {
    return shared_disk(Arbiter::kVote, [](Cluster& cluster) {
        cluster.node(kOwner).power_off();
        expect_owner(cluster, kStandby);
        cluster.node(kStandby).power_off();
        cluster.node(kOwner).boot();
        pass(cluster, 10);
        run_lost_command(cluster.node(kOwner), false);
        expect_owner(cluster, kOwner);
        cut_off(cluster, kStandby);
        cluster.node(kStandby).boot();
        expect_no_move(cluster, kOwner, 20 * cluster.config().initdead);
    });
}

// The standby has to remember the lie through a reboot.
Profile device_of_stopped_machine() {
    return shared_disk(Arbiter::kFencing, [](Cluster& cluster) {
        cluster.fence().set_lie(kOwner, FenceDevice::Lie::kAlwaysOff);
        pass(cluster, 15);
        cut_off(cluster, kOwner);
        pass(cluster, 10);
        reboot(cluster.node(kStandby));
        expect_no_move(cluster, kOwner, 20 * cluster.config().initdead);
    });
}

Profile device_of_running_machine() {
    return shared_disk(Arbiter::kFencing, [](Cluster& cluster) {
        cluster.fence().set_lie(kOwner, FenceDevice::Lie::kPlaysAlong);
        cluster.network().cut_both(kOwner, kStandby);
        expect_no_move(cluster, kOwner, 20 * cluster.config().deadtime);
    });
}

// When the owner then falls silent with its power on, the pair recovers unattended.
Profile standby_boots_behind_firewall() {
    return shared_disk(Arbiter::kFencing, [](Cluster& cluster) {
        Node& owner = cluster.node(kOwner);
        cluster.node(kStandby).power_off();
        cluster.network().cut_both(kOwner, kStandby);
        cluster.node(kStandby).boot();
        World& world = cluster.world();
        world.run_until(world.now() + 15 * cluster.config().initdead);
        expect_power(cluster, owner.powered(), "a node that has just booted fences the owner");
        owner.freeze(Freeze::kMachine);
        world.run_until(world.now() + 5 * cluster.config().initdead);
        expect_power(cluster, owner.powered(), "a silent node gets no time to boot");
        world.run_until(world.now() + 5 * cluster.config().initdead);
        expect_owner(cluster, kStandby);
    });
}

Profile controllers_are_slow() {
    return slow_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cluster.network().cut_both(kOwner, kStandby);
        expect_one_survivor(cluster);
    });
}

// Both hosts may go off, but they never write at once, and they recover when they are switched on.
Profile slow_rivals_are_silent() {
    return slow_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cut_off(cluster, kOwner);
        pass(cluster, 30);
    });
}

Profile timely_rivals_are_silent() {
    return timely_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cut_off(cluster, kOwner);
        expect_one_survivor(cluster);
    });
}

// The first node goes on hearing the second until the second's `fence_delay` is over.
Profile rivals_are_cut_in_two_steps() {
    return timely_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cluster.network().cut(kOwner, kStandby);
        World& world = cluster.world();
        world.run_until(world.now() + cluster.config().fence_delay());
        cut_off(cluster, kOwner);
        expect_one_survivor(cluster);
    });
}

// The first node's device says "on". Its attempt would take four times the lag of a device.
Profile first_rival_hangs() {
    return slow_controllers([](Cluster& cluster) {
        const ClusterConfig& c = cluster.config();
        give_standby_a_group(cluster);
        cluster.wish(kOwner, ipc::RequestKind::kTakeover, ipc::Scope::kGroup,
                     c.groups.front().name);
        pass(cluster, 5);
        cluster.node(kOwner).freeze(Freeze::kMachine);
        World& world = cluster.world();
        world.run_until(world.now() + c.fence_delay() + 2 * c.fence_lag);
        if (cluster.node(kOwner).powered())
            cluster.violated("H the fit node serves", "the hung node has not been fenced yet");
        expect_owner(cluster, kStandby);
    });
}

// Both nodes start in the same moment behind a cut, and so their peers' time to boot ends together.
Profile both_rivals_reboot() {
    return timely_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        for (const NodeId node : {kOwner, kStandby}) {
            cluster.node(node).power_off();
            cluster.node(node).boot_without_suite();
        }
        cut_off(cluster, kOwner);
        for (const NodeId node : {kOwner, kStandby})
            cluster.node(node).start_suite();
        pass(cluster, 1);
        cluster.node(kOwner).set_carrier(true);  // the cut is behind the switch
        expect_one_survivor(cluster);
    });
}

// The first node has given its order when the second returns, and then cannot stop its group.
Profile rival_returns_too_late() {
    return slow_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cluster.network().cut_both(kOwner, kStandby);
        pass(cluster, 2);
        cluster.network().heal_all();
        pass(cluster, 1);
        cluster.node(kOwner).kernel().faults(0).stop_fails = true;
        cluster.wish(kOwner, ipc::RequestKind::kStandby);
        expect_one_survivor(cluster);
    });
}

Profile stops_fail_on_both_rivals() {
    return slow_controllers([](Cluster& cluster) {
        give_standby_a_group(cluster);
        cluster.node(kOwner).kernel().faults(0).stop_fails = true;
        cluster.node(kStandby).kernel().faults(1).stop_fails = true;
        cluster.wish(kStandby, ipc::RequestKind::kTakeover, ipc::Scope::kGroup,
                     cluster.config().groups.front().name);
        pass(cluster, static_cast<int>(cluster.world().prng().below(4)));
        cluster.wish(kOwner, ipc::RequestKind::kTakeover, ipc::Scope::kGroup, "second");
        expect_one_survivor(cluster);
    });
}

Profile path_to_disk_hangs() {
    return shared_disk(Arbiter::kFencing, [](Cluster& cluster) {
        for (const NodeId node : {kOwner, kStandby})
            cluster.node(node).set_illness(Illness::kDiskPath);
        expect_no_move(cluster, kOwner, 4 * cluster.config().sick_timeout.value_or(0s));
        cluster.node(kStandby).set_illness(Illness::kNone);
        expect_owner(cluster, kStandby);
    });
}

// The host is back before its peer has waited for the watchdog, and its path still hangs.
Profile path_hangs_after_reset() {
    return shared_disk(Arbiter::kVote, [](Cluster& cluster) {
        Node& owner = cluster.node(kOwner);
        owner.power_off();
        owner.boot();
        owner.set_illness(Illness::kDiskPath);
        expect_owner(cluster, kStandby);
        expect_no_move(cluster, kStandby, 20 * cluster.config().deadtime);
        if (owner.kernel().holds(0))
            cluster.violated("H the fit node serves", "the sick node has begun a start");
    });
}

// An earlier resource provides the disk, so the standby cannot see that it hangs there too.
Profile unread_disk_hangs() {
    const DataScript script = [](Cluster& cluster) {
        for (const NodeId node : {kOwner, kStandby})
            cluster.node(node).set_illness(Illness::kDiskPath);
        expect_no_move(cluster, kOwner, 4 * cluster.config().sick_timeout.value_or(0s));
    };
    return shared_disk(Arbiter::kFencing, script, [](ClusterConfig& c) {
        c.groups.front().resources = 3;
        c.groups.front().disk = 2;
    });
}

// The standby waits for a living owner, and for a dead one until an admin has spoken.
Profile disk_without_proof() {
    return shared_disk(Arbiter::kNone, [](Cluster& cluster) {
        cut_off(cluster, kOwner);
        expect_no_move(cluster, kOwner, 20 * cluster.config().deadtime);
        cluster.node(kOwner).power_off();
        pass(cluster, 5);
        run_lost_command(cluster.node(kStandby), /*accepts_data_loss=*/false);
        expect_owner(cluster, kStandby);
    });
}

Profile former_owner_is_cut_off() {
    return shared_disk(Arbiter::kNone, [](Cluster& cluster) {
        cluster.wish(kStandby, ipc::RequestKind::kTakeover);
        expect_owner(cluster, kStandby);
        cut_off(cluster, kOwner);
        expect_no_move(cluster, kStandby, 20 * cluster.config().deadtime);
    });
}

Profile survivor_is_restarted() {
    return shared_disk(Arbiter::kNone, [](Cluster& cluster) {
        cluster.node(kStandby).power_off();
        pass(cluster, 5);
        restart_suite(cluster, kOwner);
        expect_owner(cluster, kOwner);
    });
}

// An admin tries the service on the standby, which does not hear the owner.
Profile part_is_found_behind_a_cut() {
    return shared_disk(Arbiter::kNone, [](Cluster& cluster) {
        cluster.network().cut_both(kOwner, kStandby);
        pass(cluster, 5);
        cluster.wish(kStandby, ipc::RequestKind::kMaintenanceOn);
        pass(cluster, 2);
        cluster.node(kStandby).kernel().start_copy(0, 1);
        restart_suite(cluster, kStandby);
        pass(cluster, 20);
        cluster.wish(kStandby, ipc::RequestKind::kMaintenanceOff);
        expect_no_move(cluster, kOwner, 20 * cluster.config().deadtime);
        if (cluster.node(kStandby).kernel().all_up(0))
            cluster.violated("I10 one owner", "the standby has completed the group");
    });
}

namespace {

template <Storage Kind>
Profile on_storage(DataScript script) {
    return shared_disk(Arbiter::kNone, script,
                       [](ClusterConfig& c) { c.groups.front().storage = Kind; });
}

void pass_seconds(Cluster& cluster, int seconds) {
    cluster.world().run_until(cluster.world().now() + seconds * 1s);
}

}  // namespace

Profile disk_has_other_data() {
    return on_storage<Storage::kHasOtherData>(
        [](Cluster& cluster) { expect_no_move(cluster, kOwner, 10s); });
}

Profile storage_only_pretends() {
    return on_storage<Storage::kOnlyPretends>([](Cluster& cluster) {
        cluster.node(kOwner).freeze(Freeze::kMachine);
        pass_seconds(cluster, 30);
    });
}

// A test may take the right path by chance, but each move brings a new one.
Profile storage_hides_paths() {
    return on_storage<Storage::kHidesPaths>([](Cluster& cluster) {
        for (const NodeId owner : {kOwner, kStandby, kOwner, kStandby}) {
            if (!cluster.node(owner).kernel().all_up(0))
                cluster.wish(owner, ipc::RequestKind::kTakeover);
            expect_owner(cluster, owner);
            expect_no_move(cluster, owner, 10s);
            if (cluster.storage().hinders_holder(0))
                cluster.violated(kHolderWrites, "the disk stays reserved");
        }
    });
}

// The standby wins as soon as the owner is really gone.
Profile holder_is_cut_off() {
    return on_storage<Storage::kEnforces>([](Cluster& cluster) {
        cut_off(cluster, kOwner);
        expect_no_move(cluster, kOwner, 30s);
        cluster.node(kOwner).power_off();
        expect_owner(cluster, kStandby);
    });
}

// Only the storage can tell the owner, because its cables are cut.
Profile holder_misses_its_defence() {
    return on_storage<Storage::kEnforces>([](Cluster& cluster) {
        Node& owner = cluster.node(kOwner);
        owner.set_illness(Illness::kDiskPath);
        cut_off(cluster, kOwner);
        expect_owner(cluster, kStandby);
        owner.set_illness(Illness::kNone);
        pass_seconds(cluster, 30);
        if (owner.kernel().any_up(0))
            cluster.violated("I10 one owner", "the node that has lost the disk keeps the group");
    });
}

Profile winner_stops_before_the_thaw() {
    return on_storage<Storage::kEnforces>([](Cluster& cluster) {
        cluster.node(kOwner).freeze(Freeze::kMachine);
        expect_owner(cluster, kStandby);
        // The group stops while the suite still runs, which gives a release all the time it needs.
        cluster.node(kStandby).kernel().faults(0).start_fails = true;
        cluster.node(kStandby).kernel().dies(0, 1);
        pass_seconds(cluster, 30);
        cluster.node(kStandby).stop_suite();
        pass_seconds(cluster, 10);
        cluster.node(kOwner).thaw();
        pass_seconds(cluster, 10);
    });
}

Profile worker_without_heartbeats() {
    Profile p = plain_service(Arbiter::kNone, [](Cluster& cluster) {
        cluster.network().cut_both(kOwner, kStandby);
        expect_no_move(cluster, kOwner, 20 * cluster.config().deadtime);
        cluster.node(kOwner).power_off();
        expect_owner(cluster, kStandby);
    });
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.groups.front().has_address = false;
        c.service.loss_per_mille = 0;
        c.always_one_owner = true;
    };
    return p;
}

}  // namespace hb::sim::profiles
