#include "tests/sim/profiles_changes.hpp"

namespace hb::sim::profiles {
namespace {

// OwnerChecker takes two ports for a cut, behind which a group without an address may run twice.
class SwitchChecker final : public Checker {
  public:
    explicit SwitchChecker(Cluster& cluster) : cluster_(cluster) {}

    void starts(NodeId id, const GroupName& group) override {
        Node& starter = cluster_.node(id);
        if (starter.disk().change.phase != ChangePhase::kSwitched) return;
        cluster_.violated(
            "N2 groups are held still",
            fmt::format("{} starts {} before it has met the other nodes", starter.name(), group));
    }

  private:
    Cluster& cluster_;
};

std::size_t nodes_in_phase(Cluster& cluster, bool (*is_meant)(ChangePhase)) {
    std::size_t count = 0;
    for (std::size_t r = 0; r < cluster.size(); ++r)
        count += is_meant(cluster.node(r).disk().change.phase) ? 1U : 0U;
    return count;
}

void strike_change(Cluster& cluster, Faults& faults) {
    using enum FaultKind;
    World& world = cluster.world();
    world.run_until(world.now() + world.prng().between(0ms, cluster.config().deadtime + 300ms));
    if (world.prng().chance(600))
        return faults.inject_any(weights({{kKillResource, 1},
                                          {kKillMembership, 1},
                                          {kKillComm, 1},
                                          {kCutPair, 1},
                                          {kCutOneWay, 1}}));
    Node& victim = cluster.node(world.prng().index(cluster.size()));
    victim.power_off();
    world.run_until(world.now() + world.prng().between(
                                      0ms, 2 * config::change_patience(cluster.config().deadtime)));
    victim.boot();
}

void change_under_faults(Cluster& cluster, Faults& faults) {
    World& world = cluster.world();
    const Duration deadtime = cluster.config().deadtime;
    cluster.add(std::make_unique<SwitchChecker>(cluster));
    world.run_until(world.now() + 12 * deadtime);
    Node& author = cluster.node(world.prng().index(cluster.size()));
    Timings files = author.written();
    files.other_port = true;
    if (world.prng().chance(400)) files.without = {cluster.config().groups.back().name};
    author.change_all(files);
    world.run_until(world.now() + deadtime / 2);
    const std::size_t strikes = world.prng().index(3);
    for (std::size_t n = 0; n < strikes; ++n)
        strike_change(cluster, faults);
    world.run_until(world.now() + 8 * deadtime);
    cluster.repair();
    const WorldTime end = world.now() + 20 * config::change_patience(deadtime);
    while (nodes_in_phase(cluster, is_open) > 0 && world.now() < end && !world.stopped())
        world.run_until(world.now() + deadtime);
    const std::size_t changed = nodes_in_phase(cluster, config::runs_new_files);
    if (nodes_in_phase(cluster, is_open) > 0)
        cluster.violated("N5 a change ends", "a node still waits");
    else if (changed != cluster.size() && (changed > 0 || strikes == 0))
        cluster.violated("N3 all or none", fmt::format("{} nodes have the new files", changed));
}

}  // namespace

Profile changes() {
    Profile p;
    p.faults_low = p.faults_high = 0;
    p.fencing = false;
    p.loss_per_mille = 0;
    p.script = change_under_faults;
    p.adjust = [](ClusterConfig& c) { c.watchdog.reset(); };
    return p;
}

}  // namespace hb::sim::profiles
