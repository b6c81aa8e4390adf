#include "tests/sim/profiles_routed.hpp"

namespace hb::sim::profiles {
namespace {

// Until the witness counts, a pair is as one without it.
void wait_for_witness(Cluster& cluster, Faults& /*faults*/) {
    cluster.world().run_until(cluster.world().now() + cluster.config().deadtime * 12);
}

}  // namespace

Profile draining() {
    using enum FaultKind;
    Profile p;
    p.nodes_low = 2;
    p.nodes_high = 3;
    p.max_groups = 2;
    p.faults = weights({{kMove, 8},
                        {kStandby, 6},
                        {kStopStart, 6},
                        {kPowerOff, 2},
                        {kCutPair, 1},
                        {kFreezeProcesses, 1},
                        {kKillResource, 1},
                        {kKillMembership, 1},
                        {kKillAtAction, 2},
                        {kStartFails, 1}});
    p.adjust = [](ClusterConfig& c) {
        c.drain = 5 * c.deadtime;
        for (GroupSpec& g : c.groups) {
            g.has_address = true;
            g.resources = 1;
        }
    };
    return p;
}

Profile routed() {
    using enum FaultKind;
    Profile p;
    p.nodes_low = 2;
    p.nodes_high = 4;
    p.quorum = true;
    p.ping_nodes = p.fencing = false;
    p.max_groups = 2;
    p.faults = weights({{kPowerOff, 6},
                        {kStopStart, 3},
                        {kCutNode, 4},
                        {kCutOneWay, 3},
                        {kCutPair, 2},
                        {kCarrierFlaps, 4},
                        {kFreezeProcesses, 2},
                        {kFreezeMachine, 2},
                        {kKillResource, 2},
                        {kKillMembership, 1},
                        {kKillTwo, 1},
                        {kKillAtAction, 3},
                        {kKillAll, 1},
                        {kStandby, 5},
                        {kMove, 5},
                        {kDies, 2},
                        {kStartFails, 1},
                        {kUpgrade, 1}});
    p.script = wait_for_witness;
    p.adjust = [](ClusterConfig& c) {
        c.witness = c.nodes == 2;
        c.keepalive = c.deadtime / 6;
        for (GroupSpec& g : c.groups) {
            g.has_address = false;
            g.is_routed = true;
        }
    };
    return p;
}

Profile routed_and_power_failures() {
    Profile p = routed();
    p.nodes_high = 2;
    p.faults = weights({{FaultKind::kPowerOff, 4}, {FaultKind::kStandby, 2}});
    return p;
}

Profile routed_and_one_way_cuts() {
    Profile p = routed();
    p.faults =
        weights({{FaultKind::kCutOneWay, 4}, {FaultKind::kPowerOff, 2}, {FaultKind::kMove, 6}});
    return p;
}

Profile routed_and_lost_sessions() {
    Profile p = routed();
    p.nodes_low = 3;
    p.failback = true;
    p.loss_per_mille = 0;
    p.faults = weights({{FaultKind::kCarrierFlaps, 6}, {FaultKind::kStopStart, 4}});
    p.adjust = [make_routed = p.adjust](ClusterConfig& c) {
        make_routed(c);
        c.heartbeats_fine = true;
        c.link.delay = {100us, 500us, 0ns, 0};
    };
    return p;
}

Profile provider() {
    using enum FaultKind;
    Profile p = routed();
    p.nodes_high = 3;
    p.faults = weights({{kPowerOff, 5},
                        {kCutNode, 5},
                        {kCutOneWay, 2},
                        {kFreezeMachine, 2},
                        {kKillResource, 3},
                        {kKillAtAction, 2},
                        {kStandby, 4},
                        {kMove, 5},
                        {kDies, 3},
                        {kStartFails, 1},
                        {kMaintenance, 1},
                        {kMaintenanceOff, 1}});
    p.adjust = [](ClusterConfig& c) {
        c.quorum = c.nodes > 2;
        c.witness = c.nodes == 2 && c.groups.size() == 2;
        c.keepalive = c.deadtime / 6;
        c.provider_interval = c.deadtime / 2;
        for (GroupSpec& g : c.groups)
            g.has_address = false;
    };
    return p;
}

Profile provider_and_split_brains() {
    Profile p = provider();
    p.nodes_high = 2;
    p.max_groups = 1;
    p.faults = weights({{FaultKind::kCutNode, 1}});
    return p;
}

Profile provider_that_is_not_asked() {
    Profile p = provider_and_split_brains();
    p.adjust = [with_provider = p.adjust](ClusterConfig& c) {
        with_provider(c);
        c.provider_interval = Duration{};
    };
    return p;
}

}  // namespace hb::sim::profiles
