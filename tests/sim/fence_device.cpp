#include "tests/sim/fence_device.hpp"

#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

namespace {

// Heartbeats of each get to the other on some link that loses none, by its cables too.
bool in_touch(Cluster& cluster, NodeId a, NodeId b) {
    const ClusterConfig& config = cluster.config();
    for (std::size_t l = 0; l < config.links; l++) {
        const bool shared = config.link_on_service && l + 1 == config.links;
        if (shared && !(cluster.service().connected(a) && cluster.service().connected(b))) continue;
        if (cluster.network().quality(link_id(l)).loss_per_mille > 0) continue;
        if (cluster.network().passes(a, b, link_id(l)) &&
            cluster.network().passes(b, a, link_id(l)))
            return true;
    }
    return false;
}

// G16 accepts the race of a pair without a witness, whose links are all cut and whose device is
// slower than `fence_delay`. Where neither ARP nor IP passes, no marked packet does, so
// the first node counts as silent, whatever its device.
bool is_race_accepted(Cluster& cluster, NodeId a, NodeId b) {
    const ClusterConfig& config = cluster.config();
    if (config.nodes != 2 || config.witness) return false;
    if ((config.service.passes_arp() || !config.service.drops_ip) &&
        (config.fence_lag <= config.fence_delay() ||
         (cluster.service().connected(a) && cluster.service().connected(b))))
        return false;
    for (std::size_t l = 0; l < config.links; l++)
        if (cluster.network().passes(a, b, link_id(l)) ||
            cluster.network().passes(b, a, link_id(l)))
            return false;
    return true;
}

}  // namespace

// Nobody has a healthy member switched off, unless a stop failed on it.
void FenceDevice::check_asker(NodeId by, NodeId victim) {
    World& world = cluster_.world();
    const Duration deadtime = cluster_.config().deadtime;
    Node& sick = cluster_.node(victim);
    const auto for_long = [&](WorldTime since) { return world.now() - since > deadtime * 5 / 2; };
    bool healthy = in_touch(cluster_, by, victim) && for_long(cluster_.service().whole_since(by)) &&
                   for_long(cluster_.service().whole_since(victim)) &&
                   for_long(cluster_.network().changed_at()) && sick.all_work();
    for (Kind k : kKinds)
        healthy = healthy && for_long(sick.works_since(k));
    healthy = healthy && !sick.kernel().state_hangs() && !sick.kernel().volume_hangs() &&
              !sick.kernel().shared_disks_hang() && for_long(sick.ill_until());
    if (!healthy) return;
    if (sick.resource() != nullptr && sick.resource()->published())
        for (const auto& [name, g] : sick.resource()->published()->groups)
            if (g.state == GroupState::kFailed) return;
    cluster_.violated("G nobody fences the healthy",
                      cluster_.node(by).name() + " asks for " + sick.name());
}

void FenceDevice::set_lie(NodeId victim, Lie lie) {
    cluster_.world().say("fence device", "those of {} LIE", cluster_.node(victim).name());
    lies_[victim] = lie;
}

void FenceDevice::switch_off(NodeId by, NodeId victim) {
    if (const auto lie = lies_.find(victim); lie != lies_.end()) {
        lie->second = Lie::kAlwaysOff;
        deceived_.emplace(by, victim);
        return;
    }
    const auto cut_power = [this, by, &node = cluster_.node(victim),
                            ordered = cluster_.world().now(),
                            is_accepted = is_race_accepted(cluster_, by, victim)] {
        if (!node.powered()) return;
        if (const auto cut = cut_at_.find({node.id(), by});
            cut != cut_at_.end() && cut->second > ordered)
            cluster_.violated("G fencing hits the right host",
                              "the nodes have switched each other off",
                              excuse_if(is_accepted, Excuse::kSlowDevice));
        cut_at_[{by, node.id()}] = cluster_.world().now();
        cluster_.world().say("fence device", "{} is off", node.name());
        node.power_off();
    };
    if (cluster_.config().fence_lag == Duration::zero()) return cut_power();
    cluster_.world().after(cluster_.config().fence_lag, cut_power);
}

std::shared_ptr<FenceDevice::Call> FenceDevice::run(NodeId by, NodeId victim,
                                                    fence::AgentAction action, Answer answer) {
    World& world = cluster_.world();
    const auto call = std::make_shared<Call>();
    const ClusterConfig& config = cluster_.config();
    if (action == fence::AgentAction::kOff) check_asker(by, victim);
    const bool fails =
        dead_ || dead_for_ == victim || world.prng().chance(config.fence_fails_per_mille);
    const Duration length = config.fence.draw(world.prng());
    const Duration effect = world.prng().between(Duration(0), length);
    world.say("fence device", "{} says {} of {}{}", cluster_.node(by).name(), to_string(action),
              cluster_.node(victim).name(), fails ? " to a device that does not answer" : "");
    if (!fails)
        world.after(effect, [this, call, action, by, victim] {
            if (call->killed) return;
            if (action == fence::AgentAction::kOff) switch_off(by, victim);
            if (action == fence::AgentAction::kOn) cluster_.node(victim).boot();
        });
    const Duration lag = action == fence::AgentAction::kOff ? config.fence_lag : Duration::zero();
    world.after(length + lag, [this, call, fails, action, victim, answer = std::move(answer)] {
        call->over = true;
        if (fails || call->killed) return answer(fence::Outcome::kFailed, "no answer");
        const auto lie = lies_.find(victim);
        const bool off = action == fence::AgentAction::kStatus &&
                         (lie == lies_.end() ? !cluster_.node(victim).powered()
                                             : lie->second == Lie::kAlwaysOff);
        answer(off ? fence::Outcome::kOff : fence::Outcome::kDone, "");
    });
    return call;
}

}  // namespace hb::sim
