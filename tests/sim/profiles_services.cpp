#include "tests/sim/profiles_services.hpp"

#include <utility>

#include "tests/sim/checkers/rest_checker.hpp"
#include "tests/sim/data_scripts.hpp"

namespace hb::sim::profiles {
namespace {

void let_pass(Cluster& cluster, Duration length) {
    cluster.world().run_until(cluster.world().now() + length);
}

Node* writer(Cluster& cluster) {
    for (const NodeId node : {kPrimaryNode, kReplicaNode})
        if (cluster.stores().front()->can_acknowledge(node)) return &cluster.node(node);
    return nullptr;
}

// The limit is far below the minute for which a group pauses after it has failed everywhere.
Node* await_writer(Cluster& cluster, const char* property) {
    const WorldTime limit = cluster.world().now() + cluster.config().deadtime * 12 + 10s;
    let_pass(cluster, cluster.config().deadtime);
    wait_until(cluster,
               [&] { return writer(cluster) != nullptr || cluster.world().now() >= limit; });
    if (writer(cluster) == nullptr) cluster.violated(property, "no node acknowledges a write");
    return writer(cluster);
}

Profile database_and_worker(DataScript script) {
    Profile p = scripted_data(Arbiter::kVote, script);
    p.adjust = [adjust = p.adjust](ClusterConfig& c) {
        adjust(c);
        c.groups.front().resources = 2;
        c.agents.are_scripts = c.agents.have_no_status = false;
        c.agents.restart_window = 10min;
    };
    return p;
}

}  // namespace

Profile worker_is_broken() {
    return database_and_worker([](Cluster& cluster) {
        constexpr const char* kProperty = "T10 a broken unit keeps no database down";
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).kernel().faults(0) = {.start_fails = true, .only = 1};
        cluster.disturbed();
        cluster.node(kPrimaryNode).kernel().dies(0, 1);
        let_pass(cluster, cluster.config().deadtime * 12 + 30s);
        const Node* const owner = await_writer(cluster, kProperty);
        for (int look = 0; look < 300 && owner != nullptr; look++) {
            let_pass(cluster, 200ms);
            if (writer(cluster) != owner || !owner->kernel().address_up(0))
                return cluster.violated(kProperty, "the group does not stay on " + owner->name());
        }
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).kernel().faults(0) = {};
        let_pass(cluster, 25s);
        if (owner != nullptr && (writer(cluster) != owner || !owner->kernel().all_up(0)))
            cluster.violated(kProperty, "the unit is not started again by itself");
    });
}

Profile database_keeps_crashing() {
    return database_and_worker([](Cluster& cluster) {
        constexpr const char* kProperty = "T10 a database that starts well is not paused";
        const Node* last = nullptr;
        unsigned turns = 0;
        const auto crash = [&] {
            Node* const owner = await_writer(cluster, kProperty);
            if (owner == nullptr) return;
            if (std::exchange(last, owner) != owner && ++turns > 2)
                return cluster.violated("T10 a group leaves only for a fit node",
                                        "it has returned to " + owner->name());
            pass(cluster, 3);
            cluster.disturbed();
            cluster.data().front().kill_backend(owner->id());
        };
        for (unsigned n = 0; n < 3 * (cluster.config().agents.restarts + 1); n++)
            crash();
        await_writer(cluster, kProperty);
    });
}

Profile address_follows_a_role() {
    Profile p;
    p.nodes_low = p.nodes_high = 2;
    p.faults_low = p.faults_high = 0;
    p.loss_per_mille = 0;
    p.max_groups = 1;
    p.failback = p.quorum = p.ping_nodes = p.fencing = false;
    p.slow_agents = p.groups_without_address = false;
    p.adjust = [](ClusterConfig& c) {
        c.health = true;
        c.groups.front().resources = 1;
    };
    p.script = [](Cluster& cluster, Faults&) {
        wait_until(cluster, [&] { return !not_at_rest(cluster); });
        for (int switchover = 0; switchover < 8 && !cluster.world().stopped(); switchover++) {
            const bool is_first = cluster.node(node_id(0)).kernel().address_up(0);
            const Node& to = cluster.node(node_id(is_first ? 1 : 0));
            cluster.set_ill(to.id(), false);
            cluster.set_ill(node_id(is_first ? 0 : 1), true);
            let_pass(cluster, 9s + cluster.config().deadtime * 4);
            if (!to.kernel().address_up(0))
                cluster.violated("T4 an address leaves a failing check within seconds",
                                 "it has not followed to " + to.name());
        }
        for (std::size_t r = 0; r < cluster.size(); r++)
            cluster.set_ill(node_id(r), false);
    };
    return p;
}

Profile load_follows_the_address() {
    Profile p = address_follows_a_role();
    p.nodes_high = 3;
    p.failback = true;
    p.script = [](Cluster& cluster, Faults&) {
        const Duration a_long_while = cluster.config().deadtime * 8;
        const auto owner = [&]() -> Node& {
            std::size_t r = 0;
            while (r + 1 < cluster.size() && !cluster.node(r).kernel().holds(0))
                r++;
            return cluster.node(r);
        };
        const auto must_leave = [&](const Node& node, const char* why) {
            let_pass(cluster, a_long_while);
            if (node.kernel().holds(0)) cluster.violated("T4 a failure still moves the group", why);
        };
        wait_until(cluster, [&] { return !not_at_rest(cluster); });
        cluster.set_load(Load::kFills);
        let_pass(cluster, a_long_while);
        cluster.set_load(Load::kChokes);
        must_leave(owner(), "the first timeout has not moved it");
        Node& second = owner();
        second.kill(Kind::kResource);
        let_pass(cluster, a_long_while);
        cluster.set_ill(second.id(), true);
        must_leave(second, "a closed port has not moved it");
        cluster.set_ill(second.id(), false);
        cluster.set_load(Load::kUsual);
    };
    return p;
}

}  // namespace hb::sim::profiles
