#include "tests/sim/profiles.hpp"

#include <utility>

#include "tests/sim/profiles_sick.hpp"
#include "tests/sim/scripts.hpp"

namespace hb::sim::profiles {

using F = FaultKind;

Profile base(std::size_t nodes_low, std::size_t nodes_high,
             std::initializer_list<std::pair<FaultKind, unsigned>> faults) {
    Profile p;
    p.nodes_low = nodes_low;
    p.nodes_high = nodes_high;
    p.faults = weights(faults);
    p.quorum = p.ping_nodes = p.fencing = false;
    p.groups_without_address = false;
    p.slow_agents = false;
    p.max_groups = 1;
    return p;
}

Profile scripted(void (*script)(Cluster&, Faults&)) {
    Profile p = base(2, 2, {});
    p.faults_low = p.faults_high = 0;
    p.failback = false;
    p.loss_per_mille = 0;
    p.script = script;
    return p;
}

Profile wishes_and_kills() {
    Profile p = base(2, 3,
                     {{F::kStandby, 10},
                      {F::kTakeover, 4},
                      {F::kKillResource, 6},
                      {F::kKillAtAction, 8},
                      {F::kKillMembership, 2}});
    p.faults_high = 20;
    return p;
}

Profile wishes_without_comm() {
    return base(2, 3, {{F::kStandby, 10}, {F::kTakeover, 4}, {F::kKillComm, 10}});
}

// Little happens before VerdictTrial, which brings its own faults.
Profile verdicts() {
    Profile p = base(2, 2, {{F::kMove, 1}});
    p.faults_low = 0;
    p.faults_high = 1;
    p.groups_without_address = true;
    p.ping_nodes.reset();
    p.adjust = [](ClusterConfig& c) {
        c.health = true;
        c.witness = c.links == 1 && !c.fencing && !c.ping_nodes;
        if (c.witness) c.keepalive = c.deadtime / 8;
    };
    return p;
}

Profile verdicts_on_resources() {
    Profile p = base(2, 2, {{F::kMove, 1}});
    p.faults_low = 0;
    p.faults_high = 1;
    p.max_groups = 2;
    p.adjust = [](ClusterConfig& c) {
        c.groups[0].resources = 2;
        c.agents.copies_are_watched = true;
        c.agents.timeout = c.deadtime * 60;  // a call that hangs outlasts the trial
        c.agents.are_scripts = c.agents.have_no_status = c.link_on_service;
    };
    return p;
}

Profile owner_checks() {
    Profile p = base(2, 3,
                     {{F::kDies, 12},
                      {F::kDiesOften, 4},
                      {F::kPowerOff, 2},
                      {F::kStopStart, 2},
                      {F::kKillResource, 3},
                      {F::kKillMembership, 2},
                      {F::kMove, 3}});
    p.adjust = [](ClusterConfig& c) {
        c.groups[0].resources = 2;
        c.health = c.owner_check = true;
    };
    return p;
}

Profile health() {
    Profile p = base(2, 5,
                     {{F::kIll, 12},
                      {F::kServiceCable, 2},
                      {F::kPowerOff, 3},
                      {F::kStopStart, 2},
                      {F::kKillResource, 2},
                      {F::kKillMembership, 1},
                      {F::kTakeover, 2},
                      {F::kStandby, 1},
                      {F::kMove, 2},
                      {F::kStartFails, 1},
                      {F::kFreezeMachine, 1}});
    p.adjust = [](ClusterConfig& c) { c.health = true; };
    return p;
}

Profile applies() {
    Profile p = base(2, 5,
                     {{F::kApply, 16},
                      {F::kOldState, 2},
                      {F::kPowerOff, 6},
                      {F::kStopStart, 4},
                      {F::kKillMembership, 2},
                      {F::kKillMaster, 2},
                      {F::kKillAtAction, 3},
                      {F::kCutPair, 3},
                      {F::kStandby, 2}});
    p.faults_high = 20;
    return p;
}

Profile standby_stay() {
    return base(2, 3, {{F::kStandbyStay, 8}, {F::kStandby, 4}, {F::kActive, 2}});
}

Profile standby_with_failback() {
    Profile p = base(2, 3, {{F::kStandby, 8}, {F::kTakeover, 4}});
    p.failback = true;
    return p;
}

Profile standby_with_failing_starts() {
    Profile p = base(2, 2, {{F::kStandby, 8}, {F::kStartFails, 6}, {F::kStandbyStay, 3}});
    p.failback = false;
    p.keep_start_failures = true;
    return p;
}

Profile failing_agents() {
    return base(2, 2, {{F::kStopFails, 8}, {F::kStartFails, 4}, {F::kStandby, 8}});
}

Profile cuts() {
    return base(2, 3,
                {{F::kCutOneWay, 8},
                 {F::kCutPair, 6},
                 {F::kCutNode, 3},
                 {F::kBadLinks, 3},
                 {F::kStandby, 3},
                 {F::kKillMembership, 2},
                 {F::kKillResource, 2}});
}

Profile three_and_cuts() {
    Profile p = cuts();
    p.nodes_low = 3;
    return p;
}

Profile boots() {
    Profile p = base(2, 2,
                     {{F::kKillAll, 6},
                      {F::kPowerOff, 4},
                      {F::kStopStart, 4},
                      {F::kBadLinks, 2},
                      {F::kCutPair, 4},
                      {F::kCutOneWay, 4}});
    p.faults_high = 16;
    return p;
}

Profile old_frames() {
    Profile p = boots();
    p.replay_per_mille = 100;
    return p;
}

Profile maintenance() {
    Profile p = base(2, 3,
                     {{F::kMaintenance, 8},
                      {F::kMaintenanceOff, 3},
                      {F::kUpgrade, 4},
                      {F::kStandby, 3},
                      {F::kStandbyStay, 2},
                      {F::kPowerOff, 2},
                      {F::kDies, 4},
                      {F::kKillResource, 2}});
    p.max_groups = 2;
    return p;
}

Profile orders() {
    Profile p = base(2, 3,
                     {{F::kStopGroup, 6},
                      {F::kRestartGroup, 6},
                      {F::kOrderForPeer, 5},
                      {F::kLost, 1},
                      {F::kPowerOff, 5},
                      {F::kStopStart, 2},
                      {F::kLeaveTwo, 3},
                      {F::kAllCables, 2},
                      {F::kMove, 2},
                      {F::kMaintenance, 1},
                      {F::kKillResource, 2},
                      {F::kKillTwo, 1}});
    p.max_groups = 2;
    return p;
}

// The request stays in the report. StopChecker cannot tell a second restart that follows at once
// from an aborted start, so this script counts for itself.
Profile restart_is_not_answered() {
    return plain_service(Arbiter::kNone, [](Cluster& cluster) {
        World& world = cluster.world();
        const WorldTime end = world.now() + cluster.config().deadtime / 2;
        cluster.network().cut(kPrimaryNode, kReplicaNode);
        cluster.wish(kReplicaNode, ipc::RequestKind::kRestart, ipc::Scope::kGroup,
                     cluster.config().groups.front().name);
        int stops = 0;
        for (bool was_up = true; world.now() < end; world.run_until(world.now() + 1ms)) {
            const bool is_up = cluster.node(kPrimaryNode).kernel().all_up(0);
            if (std::exchange(was_up, is_up) && !is_up) stops++;
        }
        if (stops > 1) cluster.violated("O4 at most once", "the group is restarted twice");
        cluster.network().heal(kPrimaryNode, kReplicaNode);
    });
}

Profile maintenance_and_islands() {
    Profile p = quorum_islands();
    p.faults = weights({{F::kMaintenance, 6},
                        {F::kMaintenanceOff, 4},
                        {F::kAllCables, 8},
                        {F::kSplitAndCable, 6},
                        {F::kKillTwo, 1}});
    p.groups_without_address = true;
    return p;
}

Profile regroupings() {
    Profile p = base(2, 3,
                     {{F::kReloadGroups, 30},
                      {F::kStandby, 6},
                      {F::kMove, 4},
                      {F::kStopStart, 4},
                      {F::kFailsAFewTimes, 2},
                      {F::kKillResource, 1}});
    p.faults_low = 8;
    p.faults_high = 20;
    p.adjust = [](ClusterConfig& c) {
        c.watchdog.reset();
        c.watchdog_evidence = false;
        c.shortest_deadtime = c.deadtime / 2;
        c.groups.front().resources = 3;
    };
    return p;
}

// From 32 groups on, hb-resource lets some of its reports wait (ownership/publication.cpp).
Profile many_groups() {
    Profile p;
    p.nodes_high = 4;
    p.min_groups = p.max_groups = 40;
    return p;
}

Profile upgrades() {
    Profile p = base(2, 3,
                     {{F::kUpgrade, 10},
                      {F::kMaintenanceOff, 6},
                      {F::kKillMembership, 2},
                      {F::kKillResource, 2},
                      {F::kKillTwo, 2},
                      {F::kCutPair, 2}});
    p.groups_without_address = true;
    p.faults_low = 3;
    p.adjust = [](ClusterConfig& c) { c.groups[0].has_address = false; };
    return p;
}

Profile quorum_islands() {
    Profile p = ping_islands();
    p.nodes_low = p.nodes_high = 3;
    p.quorum = true;
    p.ping_nodes = false;
    return p;
}

Profile slow_stops_of_a_minority() {
    Profile p = quorum_islands();
    p.adjust = [](ClusterConfig& c) {
        c.handover = c.deadtime * 2;
        c.agents.start = {1ms, c.deadtime / 50, 0ns, 0};
        c.agents.stop = {c.deadtime / 2, c.deadtime * 9 / 10, 0ns, 0};
    };
    return p;
}

namespace {

void slow_starts(ClusterConfig& c) {
    c.agents.start = {c.deadtime / 2, c.deadtime * 3, 0ns, 0};
    c.agents.timeout = c.deadtime * 6;
}

}  // namespace

Profile slow_starts_of_a_minority() {
    Profile p = quorum_islands();
    p.faults = weights({{F::kAllCables, 8}, {F::kCutNode, 3}, {F::kMove, 6}, {F::kDies, 3}});
    p.adjust = slow_starts;
    return p;
}

Profile ping_islands() {
    Profile p = base(
        2, 2,
        {{F::kAllCables, 8}, {F::kSplitAndCable, 8}, {F::kCutOneWay, 2}, {F::kServiceCable, 3}});
    p.ping_nodes = true;
    return p;
}

Profile mute_pings() {
    Profile p = base(2, 2, {{F::kPowerOff, 8}, {F::kStopStart, 4}, {F::kKillAll, 2}});
    p.ping_nodes = true;
    p.adjust = [](ClusterConfig& c) { c.mute_pings = true; };
    return p;
}

Profile fabric() {
    Profile p = cuts();
    p.adjust = [](ClusterConfig& c) { c.service.drops_probes = true; };
    return p;
}

Profile table_for_the_dead() {
    Profile p = base(2, 2, {{F::kPowerOff, 8}, {F::kStopStart, 4}, {F::kKillAll, 2}});
    p.adjust = [](ClusterConfig& c) { c.service.table = ArpTable::kForAnyMac; };
    return p;
}

Profile table_for_any_mac() {
    Profile p = cuts();
    p.adjust = [](ClusterConfig& c) { c.service.table = ArpTable::kForAnyMac; };
    return p;
}

Profile table_and_slow_starts() {
    Profile p = base(2, 3, {{F::kCutOneWay, 4}, {F::kCutPair, 6}, {F::kStandby, 8}});
    p.adjust = [](ClusterConfig& c) {
        slow_starts(c);
        c.service.table = ArpTable::kForAnyMac;
    };
    return p;
}

Profile isolated_ports_and_slow_starts() {
    Profile p = table_and_slow_starts();
    p.adjust = [](ClusterConfig& c) {
        slow_starts(c);
        c.service.table = ArpTable::kIsolated;
    };
    return p;
}

Profile isolated_ports_without_ucast() {
    Profile p = scripted(scripts::first_boot_behind_a_cut);
    p.adjust = [](ClusterConfig& c) {
        slow_starts(c);
        c.service.table = ArpTable::kIsolated;
        c.service.has_ucast_lines = false;
        c.service.proxy_delay = 4 * c.window();
    };
    return p;
}

namespace {

// Each node looks to the other like one of 0.5.0: it tells no addresses and replies to no ping.
template <ArpTable kTable>
void beside_an_old_node(ClusterConfig& c) {
    c.drop_resource.g8_told = c.drop_world.g8_claim_pings = true;
    c.service.table = kTable;
    const Duration start = c.initdead + c.deadtime * 6;
    c.agents.start = {start, start, 0ns, 0};
    c.agents.timeout = 2 * start;
}

}  // namespace

Profile table_beside_an_old_node() {
    Profile p = scripted(scripts::cut_during_a_start);
    p.adjust = beside_an_old_node<ArpTable::kForAnyMac>;
    return p;
}

Profile isolated_ports_beside_an_old_node() {
    Profile p = scripted(scripts::cut_during_a_start);
    p.adjust = beside_an_old_node<ArpTable::kIsolated>;
    return p;
}

Profile table_and_firewall() {
    Profile p = cuts();
    p.adjust = [](ClusterConfig& c) {
        c.service.table = ArpTable::kForBroadcasts;
        c.service.drops_ip = true;
    };
    return p;
}

Profile off_and_back_behind_a_cut() {
    return scripted(scripts::off_and_back_behind_a_cut);
}

Profile connectivity() {
    Profile p = base(2, 3,
                     {{F::kPingFlaps, 8},
                      {F::kCarrierFlaps, 6},
                      {F::kServiceBlind, 6},
                      {F::kServiceCable, 4},
                      {F::kPingLost, 4},
                      {F::kKillResource, 6},
                      {F::kMove, 4},
                      {F::kStandby, 1}});
    p.ping_nodes = true;
    p.ping_hosts = 3;
    p.loss_per_mille = 0;
    p.adjust = [](ClusterConfig& c) {
        c.heartbeats_fine = true;
        c.link.delay = {100us, 500us, 0ns, 0};
        c.link_on_service = false;
        c.far_host = c.groups.front().preferred == node_id(0);
    };
    return p;
}

Profile freezes() {
    Profile p = base(2, 2,
                     {{F::kFreezeMachine, 8},
                      {F::kFreezeMachineAndClock, 8},
                      {F::kFreezeProcesses, 4},
                      {F::kCutPair, 3}});
    p.loss_per_mille = 0;
    return p;
}

Profile leaving() {
    Profile p = base(3, 3, {{F::kStopStart, 10}, {F::kLeaveTwo, 6}, {F::kStandby, 1}});
    p.faults_low = 2;
    p.faults_high = 8;
    p.loss_per_mille = 0;
    p.peaceful = true;
    p.adjust = [](ClusterConfig& c) {
        c.link.delay = {50us, 200us, 0ns, 0};
        c.channel = {20us, 100us, 0ns, 0};
    };
    return p;
}

Profile leaving_with_groups() {
    Profile p = leaving();
    p.max_groups = 4;
    p.adjust = [](ClusterConfig& c) {
        c.link.delay = {50us, 200us, 0ns, 0};
        c.channel = {20us, 100us, 0ns, 0};
        c.agents.stop = {1ms, c.deadtime / 2, 0ns, 0};
    };
    return p;
}

Profile fenced() {
    Profile p = base(
        2, 2,
        {{F::kAllCables, 6}, {F::kCutPair, 6}, {F::kSplitAndCable, 6}, {F::kFreezeMachine, 4}});
    p.fencing = true;
    return p;
}

Profile paused_while_fencing() {
    Profile p = fenced();
    p.faults_low = p.faults_high = 0;
    p.script = scripts::paused_while_fencing;
    return p;
}

Profile fencing_in_trouble() {
    Profile p = base(2, 3,
                     {{F::kAllCables, 4},
                      {F::kCutPair, 6},
                      {F::kPowerOff, 6},
                      {F::kFreezeMachine, 3},
                      {F::kStopFails, 4},
                      {F::kStandby, 4},
                      {F::kKillFence, 6},
                      {F::kKillResource, 3},
                      {F::kFenceDevicesDead, 6},
                      {F::kHumanConfirms, 6}});
    p.fencing = true;
    p.max_groups = 3;
    p.adjust = [](ClusterConfig& c) { c.fence_fails_per_mille = 200; };
    return p;
}

namespace {

void watchdogs(ClusterConfig& c) {
    c.watchdog = c.deadtime;
}

}  // namespace

Profile left_and_came_back() {
    return scripted(scripts::left_and_came_back);
}

Profile one_of_many_dies() {
    Profile p = scripted(scripts::one_of_many_dies);
    p.nodes_low = 3;
    p.nodes_high = 8;
    return p;
}

Profile there_and_back() {
    Profile p = scripted(scripts::there_and_back);
    p.nodes_high = 3;
    p.adjust = [](ClusterConfig& c) { c.link.delay = {c.deadtime / 100, c.deadtime / 15, 0ns, 0}; };
    return p;
}

Profile cut_off_while_starting() {
    Profile p = scripted(scripts::cut_off_while_starting);
    p.nodes_low = p.nodes_high = 3;
    p.quorum = true;
    p.adjust = slow_starts;
    return p;
}

Profile service_ends_at_once() {
    Profile p = scripted(scripts::service_ends_at_once);
    p.adjust = [](ClusterConfig& c) {
        c.agents.are_scripts = true;
        c.groups[0].resources = 2;
    };
    return p;
}

Profile others_start_and_stop() {
    Profile p = scripted(scripts::others_start_and_stop);
    p.nodes_high = 3;
    p.max_groups = 2;
    p.adjust = [](ClusterConfig& c) {
        c.agents.copies_are_watched = true;
        c.agents.stop = {1ms, c.deadtime / 2, 0ns, 0};
    };
    return p;
}

Profile killed_while_starting() {
    Profile p = scripted(scripts::killed_while_starting);
    p.adjust = [](ClusterConfig& c) {
        const Duration d = c.deadtime;
        c.respawn = {d * 6 / 10, d * 8 / 10, 0ns, 0};
        c.agents.start = {d * 2, d * 3, 0ns, 0};
        c.agents.timeout = d * 6;
    };
    return p;
}

namespace {

void slow_stop_at_b(ClusterConfig& c) {
    const Duration d = c.deadtime;
    c.groups[0].preferred = node_id(1);
    c.groups[0].resources = 1;
    c.respawn = {d / 2, d * 3 / 4, 0ns, 0};
    c.agents.stop = {d * 82 / 100, d * 86 / 100, 0ns, 0};
}

}  // namespace

Profile ack_before_view() {
    Profile p = scripted(scripts::ack_before_view);
    p.adjust = [](ClusterConfig& c) {
        slow_stop_at_b(c);
        c.always_one_owner = true;
    };
    return p;
}

Profile ack_of_the_dead() {
    Profile p = scripted(scripts::ack_of_the_dead);
    p.adjust = slow_stop_at_b;
    return p;
}

Profile deadtime_grows_behind_a_cut() {
    Profile p = scripted(scripts::deadtime_grows_behind_a_cut);
    p.adjust = [](ClusterConfig& c) {
        slow_stop_at_b(c);
        c.shortest_deadtime = c.deadtime / 2;
        c.agents.stop = {c.deadtime * 45 / 100, c.deadtime * 65 / 100, 0ns, 0};
    };
    return p;
}

Profile cable_out_for_long() {
    Profile p = scripted(scripts::cable_out_for_long);
    p.failback = true;
    p.ping_nodes = true;
    return p;
}

Profile back_behind_a_silent_port() {
    Profile p = scripted(scripts::back_behind_a_silent_port);
    p.failback = true;
    return p;
}

Profile standby_is_cut_off() {
    Profile p = scripted(scripts::standby_is_cut_off);
    p.adjust = [](ClusterConfig& c) { c.service.gateway = true; };
    return p;
}

Profile isolated_briefly() {
    Profile p = scripted(scripts::isolated_briefly);
    p.ping_nodes = true;
    return p;
}

Profile starts_fail_and_kills() {
    return scripted(scripts::starts_fail_and_kills);
}

Profile standby_and_kill() {
    Profile p = scripted(scripts::standby_and_kill);
    p.failback = true;
    return p;
}

namespace {

// Hops as different as can be, and still far below a probe window.
void uneven_hops(ClusterConfig& c) {
    c.service.loss_per_mille = 0;
    c.link.delay = {100us, c.window() / 21, 0ns, 0};
    c.link.duplicate_per_mille = 0;
    c.channel = {20us, 100us, 0ns, 0};
    c.links = 1;
    c.link_on_service = false;
}

}  // namespace

Profile successor_is_a_third() {
    Profile p = scripted(scripts::successor_is_a_third);
    p.nodes_low = p.nodes_high = 3;
    p.adjust = uneven_hops;
    return p;
}

Profile two_leave_at_once() {
    Profile p = scripted(scripts::two_leave_at_once);
    p.nodes_low = p.nodes_high = 3;
    p.adjust = uneven_hops;
    return p;
}

Profile standby_beside_a_leaving_coordinator() {
    Profile p = scripted(scripts::standby_beside_a_leaving_coordinator);
    p.nodes_low = p.nodes_high = 3;
    p.adjust = [](ClusterConfig& c) {
        uneven_hops(c);
        c.groups[0].preferred = node_id(0);
        c.agents.start = c.agents.stop = {1ms, c.deadtime / 20, 0ns, 0};
    };
    return p;
}

Profile lost_by_one_then_by_the_other() {
    Profile p = scripted(scripts::lost_by_one_then_by_the_other);
    p.nodes_low = p.nodes_high = 3;
    p.quorum = true;
    p.adjust = [](ClusterConfig& c) {
        watchdogs(c);
        c.groups[0].preferred = node_id(0);
        c.groups[0].has_address = false;
    };
    return p;
}

Profile boot_beside_a_healthy_node() {
    Profile p = scripted(scripts::boot_beside_a_healthy_node);
    p.fencing = true;
    return p;
}

Profile heartbeat_is_replaced() {
    Profile p = scripted(scripts::heartbeat_is_replaced);
    p.max_groups = 3;
    p.adjust = [](ClusterConfig& c) { c.groups[0].has_address = false; };
    return p;
}

}  // namespace hb::sim::profiles
