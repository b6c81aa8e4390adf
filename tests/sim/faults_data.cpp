// Faults of replicated data, and the admin who decides where the rules leave that to an admin.
#include <algorithm>
#include <array>

#include "tests/sim/faults.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {
namespace {

const DataReport* report_on(Node& node, const SimStore& data) {
    const ResourceProcess* const resource = node.resource();
    if (resource == nullptr || !resource->published()) return nullptr;
    return find_report(resource->published()->data, data.name());
}

// The table in docs/guide/replication.md: only these two losses and a rollback need an admin.
bool has_lost_something(Cluster& cluster, const SimData& data) {
    bool has_lost = data.has_lost_a_copy() || data.has_gone_back();
    for (std::size_t r = 0; r < cluster.size(); r++)
        has_lost = has_lost || cluster.node(r).disk().was_lost;
    return has_lost;
}

void force_best_copy(Cluster& cluster, SimData& data) {
    const GroupSpec& group = cluster.config().groups[data.group()];
    const auto worth = [&](NodeId node) {
        const SimCopy& copy = data.copy(node);
        return std::tuple(copy.data == CopyState::kGood, copy.has_all(data.acknowledged()),
                          copy.role == DataRole::kPrimary, copy.log.size());
    };
    NodeId best = group.preferred;
    for (std::size_t r = 0; r < cluster.size(); r++)
        if (worth(node_id(r)) > worth(best)) best = node_id(r);
    if (data.copy(best).data != CopyState::kGood) data.create(best);
    cluster.wish(best, ipc::RequestKind::kDataForce, ipc::Scope::kGroup, group.name);
}

// D24: a restored node may write a record that contradicts one from before the restore. If no
// primary is running then, the status asks for a force.
void settle_contradiction(Cluster& cluster, const SimMirror& mirror) {
    const auto [a, b] = std::array{node_id(0), node_id(1)};
    const auto is_split = [&](NodeId node) {
        const DataReport* const said = report_on(cluster.node(node), mirror);
        return said != nullptr && said->entry.is_split;
    };
    if (!cluster.node(a).disk().was_restored && !cluster.node(b).disk().was_restored) return;
    if (mirror.can_acknowledge(a) || mirror.can_acknowledge(b)) return;
    if (!is_split(a) && !is_split(b)) return;
    cluster.wish(mirror.copy(b).newest >= mirror.copy(a).newest ? b : a,
                 ipc::RequestKind::kDataForce, ipc::Scope::kGroup,
                 cluster.config().groups[mirror.group()].name);
}

}  // namespace

void Faults::data(FaultKind kind) {
    World& world = cluster_.world();
    const std::size_t index = world.prng().index(cluster_.stores().size());
    SimStore& data = *cluster_.stores().at(index);
    SimData* const database = cluster_.data().empty() ? nullptr : &cluster_.data().at(index);
    Node& node = cluster_.node(any_node());
    const Duration lasts = a_while();
    cluster_.disturbed();
    if (kind == FaultKind::kDataCrash && database == nullptr) {
        world.say("world", "the connection of {} BREAKS", data.name());
        cluster_.mirrors().at(index).break_connection();
    } else if (kind == FaultKind::kDataCrash) {
        world.say(node.name(), "the database {} CRASHES", data.name());
        database->kill_backend(node.id());
    } else if (kind == FaultKind::kDataCut) {
        world.say("world", "the replication of {} is CUT", data.name());
        data.cut(true);
        undo(lasts * 2, [&data] { data.cut(false); });
        if (database != nullptr || !world.prng().chance(300)) return;
        world.say(node.name(), "the address of {} is LOST with the carrier", data.name());
        SimMirror& mirror = cluster_.mirrors().at(index);
        mirror.lose_address(node.id(), true);
        undo(lasts * 2, [&mirror, id = node.id()] { mirror.lose_address(id, false); });
    } else if (kind == FaultKind::kDataSlow) {
        world.say("world", "the replicas, recoveries and checkpoints of {} are SLOW", data.name());
        data.slow_down(true);
        if (database != nullptr) database->make_large(lasts * 2);
        undo(lasts * 2, [&data, database] {
            data.slow_down(false);
            if (database != nullptr) database->make_large({});
        });
    } else if (kind == FaultKind::kDataFails) {
        world.say(node.name(), "the driver of {} WILL FAIL", data.name());
        data.let_calls_fail(node.id());
        undo(lasts, [&data] { data.let_calls_fail(std::nullopt); });
    } else if (kind == FaultKind::kDataLost && database != nullptr &&
               !database->has_lost_a_copy()) {
        world.say(node.name(), "its copy of {} is LOST", data.name());
        database->lose(node.id());
    } else if (kind == FaultKind::kDataRebuild) {
        cluster_.wish(node.id(), ipc::RequestKind::kDataRebuild, ipc::Scope::kGroup,
                      cluster_.config().groups[data.group()].name);
    } else if (kind == FaultKind::kDataRestart && database != nullptr) {
        if (world.prng().chance(500))
            return cluster_.wish(node.id(), ipc::RequestKind::kDataRestart, ipc::Scope::kGroup,
                                 cluster_.config().groups[data.group()].name);
        world.say("world", "the programs of {} are REPLACED", data.name());
        for (std::size_t r = 0; r < cluster_.size(); r++)
            if (world.prng().chance(800)) database->replace_programs(node_id(r));
    } else {
        is_played_if([] { return false; });
    }
}

void Faults::lose_volume() {
    World& world = cluster_.world();
    SimData& data = cluster_.data().at(world.prng().index(cluster_.data().size()));
    Node& node = cluster_.node(any_node());
    if (data.is_unmounted(node.id())) return;
    node.power_off();
    world.say(node.name(), "the volume of {} is MISSING", data.name());
    data.unmount(node.id(), world.prng().chance(300));
    undo(a_while(), [&node] { node.boot(); });
    world.after(cluster_.config().deadtime * 3 + a_while() * 3, [&world, &data, &node] {
        node.power_off();
        world.say(node.name(), "the volume of {} is BACK", data.name());
        data.mount(node.id());
        node.boot();
    });
}

void Faults::rebuild_waiting_copies(const SimData& data) {
    for (std::size_t r = 0; r < cluster_.size(); r++)
        if (const DataReport* const said = report_on(cluster_.node(r), data);
            said != nullptr && said->needs_admin)
            cluster_.wish(node_id(r), ipc::RequestKind::kDataRebuild, ipc::Scope::kGroup,
                          cluster_.config().groups[data.group()].name);
}

// The admin first gives the rules time to do what they can.
void Faults::decide_for_data() {
    const Duration patience = cluster_.config().deadtime * 20 + 10s;
    // D12 keeps the copy that `hactl lost` has overruled.
    if (has_run_lost_)
        cluster_.world().after(cluster_.config().deadtime * 5, [this] {
            for (const SimData& data : cluster_.data())
                rebuild_waiting_copies(data);
        });
    cluster_.world().after(patience, [this, patience] {
        // A second copy needs the node that was still leaving, or being fenced, at the repair.
        for (std::size_t r = 0; r < cluster_.size(); r++) {
            Node& node = cluster_.node(r);
            if (node.powered() && (node.suite_wanted() || node.anything_runs())) continue;
            if (node.powered())
                node.kernel().clean_up([&node] { node.start_suite(); });
            else
                node.boot();
            // That node may be the only one that knows of a maintenance.
            cluster_.world().after(patience / 2, [this] { end_maintenance(); });
        }
        for (SimData& data : cluster_.data()) {
            if (!has_lost_something(cluster_, data) && !cluster_.config().forces_behind_cuts)
                continue;
            if (cluster_.world().now() - data.acknowledged_at() >= patience / 2)
                force_best_copy(cluster_, data);
            rebuild_waiting_copies(data);
        }
        for (const SimMirror& mirror : cluster_.mirrors())
            settle_contradiction(cluster_, mirror);
        decide_for_data();
    });
}

}  // namespace hb::sim
