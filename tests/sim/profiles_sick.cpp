#include "tests/sim/profiles_sick.hpp"

#include <algorithm>
#include <utility>

#include "tests/sim/data_scripts.hpp"

namespace hb::sim::profiles {
namespace {

Duration sick_timeout_of(const ClusterConfig& c) {
    return std::max<Duration>(3s, 4 * c.deadtime);
}

Profile with_self_tests(Profile p, std::function<void(ClusterConfig&)> more = {}) {
    p.adjust = [before = p.adjust, more = std::move(more)](ClusterConfig& c) {
        before(c);
        c.sick_timeout = sick_timeout_of(c);
        if (more) more(c);
    };
    p.script = [script = p.script](Cluster& cluster, Faults& faults) {
        if (script) script(cluster, faults);
        for (std::size_t r = 0; r < cluster.size(); r++)
            cluster.node(r).set_illness(Illness::kNone);
    };
    return p;
}

}  // namespace

Profile plain_service(Arbiter arbiter, DataScript script) {
    Profile p = scripted_data(arbiter, script);
    p.script = [script](Cluster& cluster, Faults&) {
        if (!wait_until(cluster, [&] { return cluster.node(kPrimaryNode).kernel().all_up(0); }))
            return;
        cluster.world().run_until(cluster.world().now() + 4s +
                                  2 * sick_timeout_of(cluster.config()));
        script(cluster);
    };
    return with_self_tests(p, [](ClusterConfig& c) {
        c.groups.front().data.reset();
        c.groups.front().resources = 2;
        c.auto_failback = true;
        c.services_can_be_killed = !c.fencing;
    });
}

void expect_owner(Cluster& cluster, NodeId node) {
    if (!wait_until(cluster, [&] { return cluster.node(node).kernel().all_up(0); }))
        cluster.violated("H the fit node serves",
                         cluster.node(node).name() + " does not get the group");
}

void expect_no_move(Cluster& cluster, NodeId owner, Duration length) {
    const WorldTime end = cluster.world().now() + length;
    const auto has_left = [&] { return !cluster.node(owner).kernel().all_up(0); };
    wait_until(cluster, [&] { return has_left() || cluster.world().now() >= end; });
    if (has_left())
        cluster.violated("H no stop for a weak reason",
                         cluster.node(owner).name() + " stops the group");
}

namespace {

template <Illness Which>
void leaves_group(Cluster& cluster) {
    cluster.node(kPrimaryNode).set_illness(Which);
    expect_no_move(cluster, kPrimaryNode, TestPace(sick_timeout_of(cluster.config())).interval);
    expect_owner(cluster, kReplicaNode);
}

// The standby's loss is too young to count when the owner's does, but it has no route to offer.
void follows_the_route(Cluster& cluster) {
    const TestPace pace(sick_timeout_of(cluster.config()));
    cluster.node(kPrimaryNode).set_illness(Illness::kNoRoute);
    expect_no_move(cluster, kPrimaryNode, pace.interval);
    cluster.node(kReplicaNode).set_illness(Illness::kNoRoute);
    expect_no_move(cluster, kPrimaryNode, 3 * pace.lasting);
    cluster.node(kReplicaNode).set_illness(Illness::kNone);
    expect_owner(cluster, kReplicaNode);
    cluster.node(kReplicaNode).set_illness(Illness::kNoRoute);
    expect_no_move(cluster, kReplicaNode, 6 * pace.lasting);
}

template <Illness Which>
void keeps_group(Cluster& cluster) {
    cluster.node(kPrimaryNode).set_illness(Which);
    expect_no_move(cluster, kPrimaryNode, 4 * sick_timeout_of(cluster.config()));
}

template <Illness Which>
void replica_goes_on(Cluster& cluster) {
    cluster.node(kPrimaryNode).set_illness(Which);
    expect_writes(cluster, kReplicaNode);
}

// The seed has drawn this value already.
void choose_arbiter(ClusterConfig& c) {
    give_data(c, static_cast<Arbiter>(1 + c.link.duplicate_per_mille % 3));
}

}  // namespace

Profile sick_primary() {
    return with_self_tests(scripted_data(Arbiter::kVote, replica_goes_on<Illness::kAllDisks>),
                           choose_arbiter);
}

Profile sick_primary_with_witness() {
    return with_self_tests(scripted_data(Arbiter::kVote, replica_goes_on<Illness::kAllDisks>));
}

Profile sick_replica() {
    const DataScript script = [](Cluster& cluster) {
        cluster.node(kReplicaNode).set_illness(Illness::kAllDisks);
        expect_writes(cluster, kPrimaryNode);
    };
    return with_self_tests(scripted_data(Arbiter::kVote, script, /*has_second_group=*/true),
                           choose_arbiter);
}

Profile sick_volume() {
    return with_self_tests(scripted_data(Arbiter::kNone, replica_goes_on<Illness::kVolume>));
}

Profile sick_primary_without_arbiter() {
    return with_self_tests(scripted_data(Arbiter::kNone, keeps_group<Illness::kAllDisks>));
}

Profile sick_owner() {
    return plain_service(Arbiter::kNone, leaves_group<Illness::kAllDisks>);
}

Profile sick_owner_that_serves() {
    return plain_service(Arbiter::kNone, keeps_group<Illness::kStateDisk>);
}

Profile sick_owner_that_cannot_kill() {
    return plain_service(Arbiter::kFencing, leaves_group<Illness::kAllDisks>);
}

Profile sick_everywhere() {
    return plain_service(Arbiter::kNone, [](Cluster& cluster) {
        cluster.node(kReplicaNode).set_illness(Illness::kAllDisks);
        keeps_group<Illness::kAllDisks>(cluster);
        cluster.node(kReplicaNode).set_illness(Illness::kNone);
        expect_no_move(cluster, kPrimaryNode, TestPace(sick_timeout_of(cluster.config())).interval);
    });
}

// The restart fails before the self-test has noticed anything.
Profile sick_during_a_start() {
    return plain_service(Arbiter::kNone, [](Cluster& cluster) {
        Node& node = cluster.node(kPrimaryNode);
        node.kernel().faults(0).start_fails = true;
        node.kernel().dies(0, 1);
        expect_owner(cluster, kReplicaNode);
        node.set_illness(Illness::kAllDisks);
        expect_no_move(cluster, kReplicaNode, sick_timeout_of(cluster.config()));
        node.kernel().clear_faults(false);
        node.set_illness(Illness::kNone);
        expect_owner(cluster, kPrimaryNode);
    });
}

Profile owner_loses_its_route() {
    return plain_service(Arbiter::kNone, follows_the_route);
}

Profile owner_pauses() {
    const DataScript script = [](Cluster& cluster) {
        cluster.node(kPrimaryNode).freeze(Freeze::kMachine);
        expect_owner(cluster, kReplicaNode);
        cluster.node(kPrimaryNode).thaw();
        expect_no_move(cluster, kReplicaNode, cluster.config().failback_delay * 9 / 10);
        expect_owner(cluster, kPrimaryNode);
    };
    return with_self_tests(plain_service(Arbiter::kNone, script),
                           [](ClusterConfig& c) { c.failback_delay = 20 * c.deadtime; });
}

}  // namespace hb::sim::profiles
