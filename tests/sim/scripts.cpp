#include "tests/sim/scripts.hpp"

#include <algorithm>
#include <set>

#include "tests/sim/old_heartbeat.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim::scripts {

namespace {

const NodeId kA = node_id(0);
const NodeId kB = node_id(1);

void wait(Cluster& cluster, Duration length) {
    cluster.world().run_until(cluster.world().now() + length);
}

Duration part(Cluster& cluster, int low_percent, int high_percent) {
    const Duration d = cluster.config().deadtime;
    return cluster.world().prng().between(d * low_percent / 100, d * high_percent / 100);
}

void settle(Cluster& cluster) {
    for (std::size_t r = 0; r < cluster.size(); r++)
        cluster.node(r).boot();
    wait(cluster, cluster.config().initdead + cluster.config().deadtime * 3);
}

void all_groups(Cluster& cluster, NodeId n, ipc::RequestKind kind, bool stay = false) {
    cluster.wish(n, kind, ipc::Scope::kAll, {}, stay);
}

}  // namespace

void left_and_came_back(Cluster& cluster, Faults&) {
    settle(cluster);
    all_groups(cluster, kB, ipc::RequestKind::kStandby, /*stay=*/true);
    wait(cluster, part(cluster, 50, 100));
    cluster.node(kA).stop_suite();
    wait(cluster, part(cluster, 30, 60));
    cluster.network().cut_both(kA, kB);
    cluster.disturbed();
    cluster.node(kA).start_suite();
    wait(cluster, cluster.config().initdead + part(cluster, 150, 250));
    all_groups(cluster, kB, ipc::RequestKind::kActive);
    wait(cluster, part(cluster, 200, 300));
}

namespace {

class DistinctViews final : public Checker {
  public:
    void accepted(NodeId, const Incarnation&, const View& view) override { views.insert(view.id); }
    std::set<ViewId> views;
};

}  // namespace

void one_of_many_dies(Cluster& cluster, Faults&) {
    settle(cluster);
    auto counting = std::make_unique<DistinctViews>();
    const std::set<ViewId>& views = counting->views;
    cluster.add(std::move(counting));
    Prng& prng = cluster.world().prng();
    // Mostly the coordinator: each of the others has to find another one.
    const NodeId dies = prng.chance(700) ? kA : node_id(prng.index(cluster.size()));
    cluster.disturbed();
    cluster.node(dies).power_off();
    wait(cluster, cluster.config().deadtime * 3);
    if (!cluster.world().stopped() && views.size() != 1)
        cluster.violated(
            "V7 one view for one failure",
            fmt::format("{} views after {} died", views.size(), cluster.config().node_name(dies)));
}

// The admin says that A is off, as it is. B cannot start the group; A comes back unheard, and can.
void off_and_back_behind_a_cut(Cluster& cluster, Faults&) {
    settle(cluster);
    cluster.disturbed();
    cluster.node(kB).kernel().faults(0).start_fails = true;
    cluster.node(kA).power_off();
    wait(cluster, part(cluster, 150, 200));
    cluster.wish(kB, ipc::RequestKind::kFenceConfirm, ipc::Scope::kAll, {}, false, kA);
    cluster.network().cut_both(kA, kB);
    cluster.node(kA).boot();
    wait(cluster, cluster.config().initdead + part(cluster, 200, 300));
    cluster.node(kB).kernel().faults(0).start_fails = false;
    all_groups(cluster, kB, ipc::RequestKind::kCleanup);
    wait(cluster, part(cluster, 200, 300));
}

void first_boot_behind_a_cut(Cluster& cluster, Faults&) {
    cluster.disturbed();
    cluster.network().cut_both(kA, kB);
    cluster.node(kA).boot();
    wait(cluster, part(cluster, 0, 50));
    cluster.node(kB).boot();
    wait(cluster, cluster.config().initdead + part(cluster, 400, 600));
}

void cut_during_a_start(Cluster& cluster, Faults&) {
    const Duration start = cluster.config().agents.start.longest();
    settle(cluster);
    wait(cluster, 3 * start);
    cluster.disturbed();
    all_groups(cluster, kA, ipc::RequestKind::kStandby);
    wait(cluster, part(cluster, 100, 150));
    cluster.network().cut_both(kA, kB);
    if (cluster.world().prng().chance(500)) {
        cluster.node(kA).power_off();
        cluster.node(kA).boot();
    }
    wait(cluster, 3 * start);
}

void paused_while_fencing(Cluster& cluster, Faults&) {
    settle(cluster);
    cluster.disturbed();
    cluster.fence().set_dead(true);
    cluster.node(kA).power_off();
    wait(cluster, part(cluster, 120, 200));
    cluster.node(kB).freeze(Freeze::kMachine);
    cluster.node(kA).boot();
    wait(cluster, part(cluster, 270, 400));
    cluster.node(kB).thaw();
    wait(cluster, part(cluster, 200, 300));
    cluster.fence().set_dead(false);
}

void there_and_back(Cluster& cluster, Faults&) {
    settle(cluster);
    Prng& prng = cluster.world().prng();
    for (int n = 0; n < 12 && !cluster.world().stopped(); n++) {
        const NodeId who = node_id(prng.index(cluster.size()));
        const auto kind =
            prng.chance(500) ? ipc::RequestKind::kStandby : ipc::RequestKind::kTakeover;
        all_groups(cluster, who, kind);
        wait(cluster, prng.chance(700) ? part(cluster, 0, 12) : part(cluster, 50, 100));
    }
}

void killed_while_starting(Cluster& cluster, Faults&) {
    settle(cluster);
    const std::string owner = cluster.holders(0);
    const NodeId from = owner == "a" ? kA : kB;
    const NodeId to = owner == "a" ? kB : kA;
    all_groups(cluster, from, ipc::RequestKind::kStandby);
    // The other one has begun to start it now, and takes its time.
    while (!cluster.world().stopped() && !cluster.node(to).kernel().start_under_way(0)) {
        if (cluster.world().now() > 60 * cluster.config().deadtime) return;
        wait(cluster, cluster.config().deadtime / 50);
    }
    cluster.network().cut_both(from, to);
    wait(cluster, part(cluster, 65, 80));
    cluster.node(to).kill(Kind::kResource);
    wait(cluster, part(cluster, 150, 200));
}

void cut_off_while_starting(Cluster& cluster, Faults&) {
    settle(cluster);
    wait(cluster, cluster.config().longest_start());
    const std::string owner = cluster.holders(0);
    if (owner.size() != 1) return;
    const NodeId from = node_id(static_cast<std::size_t>(owner[0] - 'a'));
    const std::uint64_t history = cluster.world().prng().below(3);
    const NodeId starter = history == 0 ? from : node_id((rank(from) + 1) % cluster.size());
    SimKernel& kernel = cluster.node(starter).kernel();
    if (history == 0)
        kernel.dies(0, cluster.config().groups[0].resources - 1);
    else
        all_groups(cluster, starter, ipc::RequestKind::kTakeover);
    for (int n = 0; n < 200 && !kernel.start_under_way(0); n++)
        wait(cluster, cluster.config().deadtime / 50);
    if (history == 2) all_groups(cluster, from, ipc::RequestKind::kTakeover);
    wait(cluster, part(cluster, 5, 30));
    cluster.set_all_cables(starter, false);
    wait(cluster, part(cluster, 400, 600));
    cluster.set_all_cables(starter, true);
}

void service_ends_at_once(Cluster& cluster, Faults&) {
    settle(cluster);
    const NodeId broken = cluster.holders(0) == "a" ? kB : kA;
    cluster.node(broken).kernel().faults(0).ends_at_once = true;
    all_groups(cluster, broken, ipc::RequestKind::kTakeover);
    wait(cluster, 10s + cluster.config().deadtime * 4);
}

void others_start_and_stop(Cluster& cluster, Faults& faults) {
    settle(cluster);
    Prng& prng = cluster.world().prng();
    const ClusterConfig& config = cluster.config();
    for (int n = 0; n < 12 && !cluster.world().stopped(); n++) {
        Node& node = cluster.node(prng.index(cluster.size()));
        const std::size_t group = prng.index(config.groups.size());
        SimKernel& kernel = node.kernel();
        cluster.disturbed();
        if (node.resource()->state(config.groups[group].name) == GroupState::kStopped)
            kernel.start_copy(group, prng.index(config.groups[group].resources));
        else if (kernel.all_up(group))
            kernel.dies(group, config.groups[group].resources - 1);
        const std::uint64_t then = prng.below(6);
        if (then == 0) faults.inject(FaultKind::kMaintenance);
        if (then == 1) faults.inject(FaultKind::kMaintenanceOff);
        // Until the copy is being stopped, if it is: the group is asked for just then.
        for (int step = 0; step < 100 && !kernel.change_under_way(group); step++)
            wait(cluster, config.agents.monitor / 10);
        if (then >= 4) all_groups(cluster, node.id(), ipc::RequestKind::kTakeover);
        wait(cluster, part(cluster, 0, 200));
    }
}

void starts_fail_and_kills(Cluster& cluster, Faults&) {
    for (const NodeId n : {kA, kB})
        cluster.node(n).kernel().faults(0).start_fails = true;
    settle(cluster);
    for (int n = 0; n < 12 && !cluster.world().stopped(); n++) {
        wait(cluster, cluster.world().prng().between(1s, 60s));
        cluster.node(node_id(cluster.world().prng().index(2))).kill(Kind::kResource);
    }
}

namespace {

// Group 0 runs on B, A asks for it; B gets the row, then A's frames no longer arrive there. B's
// stop takes longer than A's lease lasts.
void a_waits_for_a_lease(Cluster& cluster) {
    settle(cluster);
    all_groups(cluster, kA, ipc::RequestKind::kTakeover);
    const ResourceProcess* b = cluster.node(kB).resource();
    const GroupName& group = cluster.config().groups[0].name;
    for (int n = 0; n < 200 && b != nullptr && b->state(group) != GroupState::kStopping; n++)
        wait(cluster, cluster.config().deadtime / 500);
    cluster.network().cut(kA, kB);
    cluster.disturbed();
}

}  // namespace

void ack_before_view(Cluster& cluster, Faults&) {
    a_waits_for_a_lease(cluster);
    wait(cluster, part(cluster, 88, 94));
    cluster.network().cut(kB, kA);
    // A's probes would keep B from starting the group again in a view of its own.
    cluster.service().set_cable(kA, false, true);
    wait(cluster, part(cluster, 40, 55));  // A has yet to declare B dead
    cluster.service().heal_all();
    cluster.network().heal_all();
    wait(cluster, part(cluster, 50, 100));
}

void ack_of_the_dead(Cluster& cluster, Faults&) {
    a_waits_for_a_lease(cluster);
    wait(cluster, part(cluster, 88, 94));
    cluster.network().cut(kB, kA);
    cluster.node(kB).kill_at_action(Kind::kMembership,
                                    static_cast<unsigned>(cluster.world().prng().below(24)));
    wait(cluster, part(cluster, 8, 30));
    cluster.network().heal_all();
    wait(cluster, part(cluster, 50, 100));
}

void deadtime_grows_behind_a_cut(Cluster& cluster, Faults&) {
    settle(cluster);
    const Timings longest = cluster.config().timings();
    Node& a = cluster.node(kA);
    a.write_times(longest.keepalive / 2, longest.warntime / 2, longest.deadtime / 2);
    a.reload();
    wait(cluster, longest.deadtime * 2);
    all_groups(cluster, kA, ipc::RequestKind::kTakeover);
    const ResourceProcess* b = cluster.node(kB).resource();
    const GroupName& group = cluster.config().groups[0].name;
    for (int n = 0; n < 200 && b != nullptr && b->state(group) != GroupState::kStopping; n++)
        wait(cluster, longest.deadtime / 500);
    cluster.network().cut(kA, kB);
    cluster.disturbed();
    a.write_times(longest.keepalive, longest.warntime, longest.deadtime);
    a.reload();
    wait(cluster, longest.deadtime);
    cluster.network().heal_all();
    wait(cluster, part(cluster, 50, 100));
}

namespace {

// The newest row that anybody wrote; its version counts what was decided, carried out or not.
std::uint64_t rows_written(Cluster& cluster, const GroupName& group) {
    std::uint64_t newest = 0;
    for (std::size_t r = 0; r < cluster.size(); r++) {
        const ResourceProcess* resource = cluster.node(r).resource();
        if (resource == nullptr || !resource->published_table()) continue;
        const auto& rows = resource->published_table()->rows;
        if (const auto it = rows.find(group); it != rows.end())
            newest = std::max(newest, it->second.version);
    }
    return newest;
}

}  // namespace

void cable_out_for_long(Cluster& cluster, Faults&) {
    settle(cluster);
    const Duration d = cluster.config().deadtime;
    const GroupSpec& group = cluster.config().groups[0];
    cluster.set_service_cable(group.preferred, false, false, true);
    wait(cluster, d * 4);
    const std::uint64_t before = rows_written(cluster, group.name);
    wait(cluster, d * 30);
    const std::uint64_t rows = rows_written(cluster, group.name) - before;
    if (rows > 2) cluster.violated("T4 rests", fmt::format("{} rows while nothing changed", rows));
    cluster.set_service_cable(group.preferred, true, true, true);
}

void back_behind_a_silent_port(Cluster& cluster, Faults&) {
    settle(cluster);
    const Duration d = cluster.config().deadtime;
    const NodeId home = cluster.config().groups[0].preferred;
    cluster.node(home).power_off();
    wait(cluster, d * 4);
    cluster.set_service_cable(home, false, false);
    cluster.node(home).boot();
    cluster.disturbed();
    wait(cluster, std::min<Duration>(d * 10, 40s));
    cluster.set_service_cable(home, true, true);
}

void standby_is_cut_off(Cluster& cluster, Faults&) {
    settle(cluster);
    const ClusterConfig& config = cluster.config();
    Prng& prng = cluster.world().prng();
    if (prng.chance(700)) {  // so that the standby is the preferred node
        all_groups(cluster, config.groups[0].preferred, ipc::RequestKind::kStandby);
        wait(cluster, config.deadtime * 3 + config.longest_start() + config.longest_stop());
    }
    Node& owner = cluster.node(cluster.holders(0) == "a" ? kA : kB);
    Node& standby = cluster.node(owner.id() == kA ? kB : kA);
    const auto is_quiet = [&] {
        return standby.resource()->agents().keeps_quiet(config.groups[0].address);
    };
    cluster.network().cut_both(kA, kB);
    cluster.set_service_cable(standby.id(), false, false);
    wait(cluster, part(cluster, 300, 600) + config.longest_start());
    if (cluster.world().stopped()) return;
    if (!standby.kernel().address_up(0) || !is_quiet())
        return cluster.violated(kReturnsQuietly, standby.name() + " has no quiet address");
    const bool owner_dies = prng.chance(500);
    if (owner_dies) owner.power_off();
    cluster.set_service_cable(standby.id(), true, true);
    wait(cluster, 1s + 2 * config.window());
    if (cluster.world().stopped()) return;
    if (is_quiet() == owner_dies)
        return cluster.violated(
            owner_dies ? kSpeaksUp : kReturnsQuietly,
            standby.name() + (owner_dies ? " stays quiet" : " announces beside the owner"));
    cluster.network().heal_all();
    cluster.disturbed();
    wait(cluster, config.deadtime * 3 + config.longest_stop());
    if (!owner_dies && !cluster.world().stopped() && cluster.holders(0) != owner.name())
        cluster.violated(kReturnsQuietly, owner.name() + " has lost the group");
}

void isolated_briefly(Cluster& cluster, Faults&) {
    settle(cluster);
    const GroupSpec& group = cluster.config().groups[0];
    const std::string owner = cluster.holders(0);
    const NodeId node = owner == "a" ? kA : kB;
    cluster.set_all_cables(node, false);
    const ResourceProcess* resource = cluster.node(node).resource();
    for (int n = 0; n < 110 && resource->state(group.name) == GroupState::kRunning; n++)
        wait(cluster, cluster.config().deadtime / 100);
    cluster.set_all_cables(node, true);
    wait(cluster, cluster.config().deadtime * 4);
}

void standby_and_kill(Cluster& cluster, Faults&) {
    settle(cluster);
    const GroupSpec& group = cluster.config().groups[0];
    const NodeId asked = group.preferred;
    const NodeId other = asked == kA ? kB : kA;
    all_groups(cluster, asked, ipc::RequestKind::kStandby);
    const ResourceProcess* resource = cluster.node(asked).resource();
    for (int n = 0; n < 100 && resource->state(group.name) == GroupState::kRunning; n++)
        wait(cluster, 50us);
    cluster.network().cut_both(kA, kB);
    // Before it judges the other one: alone it would forget the wish. Its successor waits a
    // deadtime before it judges, and the network is whole before that.
    wait(cluster, part(cluster, 35, 60));
    cluster.node(asked).kill(Kind::kMembership);
    const Duration step = cluster.config().deadtime / 50;
    for (int n = 0; n < 40 && !cluster.node(other).kernel().all_up(0); n++)
        wait(cluster, step);
    const bool moved = cluster.node(other).kernel().all_up(0);
    cluster.network().heal_all();
    cluster.disturbed();
    wait(cluster, cluster.config().deadtime * 8);
    if (moved && cluster.holders(0) != cluster.node(other).name())
        cluster.violated("T4 an explicit move was undone",
                         fmt::format("{} is on {} again", group.name, cluster.holders(0)));
}

void successor_is_a_third(Cluster& cluster, Faults&) {
    settle(cluster);
    all_groups(cluster, kA, ipc::RequestKind::kStandby, /*stay=*/true);
    wait(cluster, cluster.config().deadtime * 3);
    for (int n = 0; n < 6 && !cluster.world().stopped(); n++) {
        const std::string owner = cluster.holders(0);
        if (owner.size() != 1) return;
        Node& leaver = cluster.node(static_cast<std::size_t>(owner[0] - 'a'));
        leaver.stop_suite();
        wait(cluster, cluster.config().deadtime * 2);
        leaver.start_suite();
        wait(cluster, cluster.config().initdead + cluster.config().deadtime * 3);
    }
}

void two_leave_at_once(Cluster& cluster, Faults&) {
    settle(cluster);
    Prng& prng = cluster.world().prng();
    for (int n = 0; n < 6 && !cluster.world().stopped(); n++) {
        const std::string owner = cluster.holders(0);
        if (owner.size() != 1) return;
        const std::size_t first = static_cast<std::size_t>(owner[0] - 'a');
        const std::size_t second = (first + 1 + prng.index(2)) % 3;
        const bool other_first = prng.chance(100);
        cluster.node(other_first ? second : first).stop_suite();
        // Before the coordinator, which needs an heir for the first, hears that the second leaves.
        wait(cluster, prng.between(Duration(0us), Duration(2ms)));
        cluster.node(other_first ? first : second).stop_suite();
        wait(cluster, cluster.config().deadtime * 2);
        cluster.node(first).start_suite();
        cluster.node(second).start_suite();
        wait(cluster, cluster.config().initdead + cluster.config().deadtime * 3);
    }
}

void standby_beside_a_leaving_coordinator(Cluster& cluster, Faults&) {
    settle(cluster);
    const Duration d = cluster.config().deadtime;
    Node& leaver = cluster.node(kA);
    if (cluster.holders(0) != leaver.name()) return;
    leaver.stop_suite();
    const auto says_leaving = [&] {
        const auto& report = leaver.resource()->published();
        return report && report->leaving;
    };
    for (int n = 0; n < 20000 && !says_leaving(); n++)
        wait(cluster, 50us);
    cluster.network().cut(kA, node_id(2));
    cluster.wish(kB, ipc::RequestKind::kStandby, ipc::Scope::kAll, {}, /*stay=*/true);
    // With the last table B starts; it gives the group to the third later, in a view of both.
    WorldTime held = cluster.world().now();
    for (const WorldTime end = held + d * 3 / 4; cluster.world().now() < end;) {
        wait(cluster, d / 100);
        if (!cluster.holders(0).empty()) held = cluster.world().now();
        if (cluster.world().now() - held > d / 2) {
            cluster.violated("V6, T12 hand-over", "nobody, long after an orderly stop");
            return;
        }
    }
    cluster.network().heal_all();
    cluster.wish(kB, ipc::RequestKind::kActive);
}

void lost_by_one_then_by_the_other(Cluster& cluster, Faults&) {
    settle(cluster);
    const Duration d = cluster.config().deadtime;
    cluster.node(kA).kernel().faults(0).stop_fails = true;
    cluster.network().cut_both(kA, kB);
    cluster.disturbed();
    wait(cluster, d * 6);
    cluster.network().cut_both(kA, node_id(2));
    wait(cluster, d * 6);
    cluster.network().heal_all();
    cluster.node(kA).kernel().faults(0) = {};
}

void boot_beside_a_healthy_node(Cluster& cluster, Faults&) {
    settle(cluster);
    cluster.node(kB).power_off();
    wait(cluster, cluster.config().deadtime * 4);
    cluster.node(kB).boot();
    wait(cluster, cluster.config().deadtime * 3);
}

void heartbeat_is_replaced(Cluster& cluster, Faults&) {
    const Duration initdead = cluster.config().initdead;
    Prng& prng = cluster.world().prng();
    Node& b = cluster.node(kB);
    settle(cluster);
    wait(cluster, cluster.config().deadtime * 2);  // the latest boot of all was tried
    cluster.node(kA).power_off();
    b.power_off();
    wait(cluster, part(cluster, 0, 100));
    cluster.node(kA).boot_without_suite();
    OldHeartbeat heartbeat(cluster, kA);
    heartbeat.start();
    b.boot();
    wait(cluster, prng.chance(500) ? initdead + part(cluster, 50, 300) : part(cluster, 0, 300));
    for (std::uint64_t n = prng.below(5); n > 0 && !cluster.world().stopped(); n--) {
        static constexpr Kind kVictims[] = {Kind::kComm, Kind::kMembership, Kind::kResource};
        b.kill(kVictims[prng.index(3)]);
        if (prng.chance(300)) b.kill(kVictims[prng.index(3)]);
        wait(cluster, part(cluster, 50, 200));
    }
    if (prng.chance(700)) {
        heartbeat.stop();
        wait(cluster, part(cluster, 0, 300));
    } else {
        cluster.node(kA).power_off();
        heartbeat.is_gone();
        wait(cluster, part(cluster, 0, 300));
        cluster.node(kA).boot_without_suite();
    }
    // The next one finds what its own kernel holds, and asks its peer for the rest.
    while (heartbeat.runs() && !cluster.world().stopped())
        wait(cluster, cluster.config().deadtime / 10);
    cluster.node(kA).start_suite();
    wait(cluster, part(cluster, 100, 300));
}

}  // namespace hb::sim::scripts
