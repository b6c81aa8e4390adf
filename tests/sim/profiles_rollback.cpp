#include "tests/sim/profiles_rollback.hpp"

#include "tests/sim/checkers/data_checker.hpp"
#include "tests/sim/data_scripts.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim::profiles {
namespace {

constexpr Duration kPromisedWindow = 10s;  // docs/reference/promises.md

// One node as it was at some moment.
class Snapshot {
  public:
    Snapshot(Cluster& cluster, NodeId node)
        : cluster_(cluster),
          node_(cluster.node(node)),
          state_(node_.disk()),
          data_(cluster.data().front().copy(node)) {}

    void restore_data() const { cluster_.data().front().restore(node_.id(), data_); }
    void restore_state_directory() const { restore_state(node_, state_); }
    void restore_node() const {
        restore_data();
        restore_state_directory();
    }

  private:
    Cluster& cluster_;
    Node& node_;
    StateDirectory state_;
    SimCopy data_;
};

// Returns a write that was acknowledged after the call, and is older than the window now.
std::uint32_t make_old_write(Cluster& cluster, NodeId primary) {
    expect_writes(cluster, primary);
    SimData& data = cluster.data().front();
    wait_until(cluster, [&] { return data.copy(primary).has_all({data.acknowledged().back()}); });
    const std::uint32_t write = data.acknowledged().back();
    cluster.world().run_until(cluster.world().now() + kPromisedWindow);
    data.insist_on(write);
    return write;
}

void power_both_off(Cluster& cluster) {
    cluster.node(kPrimaryNode).power_off();
    cluster.node(kReplicaNode).power_off();
}

void boot_both(Cluster& cluster) {
    cluster.node(kPrimaryNode).boot();
    cluster.node(kReplicaNode).boot();
}

// For a while, no node becomes primary without this write.
void expect_no_primary_without(Cluster& cluster, std::uint32_t write) {
    const SimData& data = cluster.data().front();
    const auto lacks_it = [&](NodeId node) {
        return data.is_primary(node) && !data.copy(node).has_all({write});
    };
    const WorldTime until = cluster.world().now() + cluster.config().deadtime * 15 + 3s;
    wait_until(cluster, [&] {
        if (lacks_it(kPrimaryNode) || lacks_it(kReplicaNode))
            cluster.violated("D no older data is served",
                             fmt::format("write {} is missing", write));
        return cluster.world().now() >= until;
    });
}

void wait_for_two_copies(Cluster& cluster) {
    if (!wait_until(cluster, [&] { return !data_not_at_rest(cluster, cluster.data().front()); }))
        cluster.violated("rest", "the data never comes in sync");
    pass(cluster, 4);
}

std::optional<CopyState> reported_state(Cluster& cluster, NodeId node) {
    const ResourceProcess* const process = cluster.node(node).resource();
    if (process == nullptr || !process->published() || process->published()->data.empty())
        return std::nullopt;
    return process->published()->data.front().state;
}

// The node that the group prefers is the replica from now on.
void fail_over(Cluster& cluster) {
    cluster.node(kPrimaryNode).power_off();
    expect_writes(cluster, kReplicaNode);
    cluster.node(kPrimaryNode).boot();
    wait_for_two_copies(cluster);
}

}  // namespace

// The new copy has only just joined, so the saved position says nothing against the old one.
Profile data_volume_returns() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        Node& replica = cluster.node(kReplicaNode);
        pass(cluster, 3);
        replica.power_off();
        data.hide_positions();
        data.unmount(kReplicaNode, /*is_mount=*/false);
        replica.boot();
        wait_for_two_copies(cluster);
        power_both_off(cluster);
        data.mount(kReplicaNode);
        replica.boot();
        expect_no_primary_without(cluster, data.acknowledged().back());
    });
}

Profile data_log_is_damaged() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        const std::size_t readable = data.copy(kPrimaryNode).log.size();
        const std::uint32_t write = make_old_write(cluster, kPrimaryNode);
        power_both_off(cluster);
        data.damage_log(kPrimaryNode, readable);
        cluster.node(kPrimaryNode).boot();
        expect_no_primary_without(cluster, write);
        cluster.node(kReplicaNode).boot();
        expect_no_primary_without(cluster, write);
    });
}

Profile data_volume_is_missing() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        cluster.node(kPrimaryNode).power_off();
        data.unmount(kPrimaryNode, /*is_mount=*/true);
        cluster.node(kPrimaryNode).boot();
        expect_writes(cluster, kReplicaNode);
        pass(cluster, 10);
        if (data.copy(kPrimaryNode).data != CopyState::kMissing)
            cluster.violated("D20 no copy into a bare mount point", data.name());
        data.mount(kPrimaryNode);
    });
}

Profile data_restored_replica_boots_alone() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const Snapshot snapshot(cluster, kReplicaNode);
        const std::uint32_t write = make_old_write(cluster, kPrimaryNode);
        power_both_off(cluster);
        snapshot.restore_data();
        cluster.node(kReplicaNode).boot();
        expect_no_primary_without(cluster, write);
        cluster.node(kPrimaryNode).boot();
        wait_for_two_copies(cluster);
    });
}

Profile data_restored_node_meets_a_failing_peer() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const Snapshot snapshot(cluster, kReplicaNode);
        const std::uint32_t write = make_old_write(cluster, kPrimaryNode);
        power_both_off(cluster);
        snapshot.restore_node();
        cluster.data().front().let_calls_fail(kPrimaryNode);
        boot_both(cluster);
        expect_no_primary_without(cluster, write);
        cluster.data().front().let_calls_fail(std::nullopt);
    });
}

// Nothing can tell that node that it is old. The intact one must survive its return.
Profile data_restored_node_boots_alone() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const Snapshot snapshot(cluster, kReplicaNode);
        make_old_write(cluster, kPrimaryNode);
        power_both_off(cluster);
        snapshot.restore_node();
        cluster.node(kReplicaNode).boot();
        expect_writes(cluster, kReplicaNode);
        cluster.node(kPrimaryNode).boot();
        pass(cluster, 10);
    });
}

Profile data_recent_snapshot_is_restored() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        fail_over(cluster);
        cluster.data().front().hide_positions();
        const Snapshot snapshot(cluster, kPrimaryNode);
        expect_writes(cluster, kReplicaNode);
        power_both_off(cluster);
        snapshot.restore_data();
        boot_both(cluster);
        expect_no_primary_without(cluster, cluster.data().front().acknowledged().back());
        wait_for_two_copies(cluster);
    });
}

Profile data_replica_is_promoted_by_hand() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        cluster.node(kReplicaNode).power_off();
        cluster.data().front().promote_by_hand(kReplicaNode);
        cluster.node(kReplicaNode).boot();
        expect_writes(cluster, kPrimaryNode);
        pass(cluster, 10);
    });
}

// An admin has recovered the primary to an earlier time, and may want exactly that data.
Profile data_is_recovered_by_hand() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const Snapshot snapshot(cluster, kPrimaryNode);
        make_old_write(cluster, kPrimaryNode);
        power_both_off(cluster);
        snapshot.restore_data();
        cluster.data().front().promote_by_hand(kPrimaryNode);
        boot_both(cluster);
        expect_no_primary_without(cluster, cluster.data().front().acknowledged().back());
    });
}

// The driver reports no history, so only the records can show the split brain.
Profile data_witness_votes_twice() {
    Profile p = scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const witness::Ballot ballot = cluster.witness()->ballot();
        cluster.node(kPrimaryNode).power_off();
        make_old_write(cluster, kReplicaNode);
        cluster.node(kReplicaNode).power_off();
        restore_witness(cluster, ballot);
        cluster.witness()->boot();
        cluster.node(kPrimaryNode).boot();
        const std::uint32_t write = make_old_write(cluster, kPrimaryNode);
        cluster.node(kReplicaNode).boot();
        expect_no_primary_without(cluster, write);
        expect_writes(cluster, kPrimaryNode);
        power_both_off(cluster);
        cluster.node(kReplicaNode).boot();
        expect_no_primary_without(cluster, write);
    });
    p.adjust = [before = p.adjust](ClusterConfig& c) {
        before(c);
        c.driver_tells_history = false;
    };
    return p;
}

// One backup is started twice, and gets only the test write each time. The nodes then have saved
// positions that differ in nothing but the token, and must agree on which one counts.
Profile data_branches_end_at_one_position() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        const auto saved = [&](NodeId node) { return data.copy(node).acknowledged; };
        const auto grow_branch = [&] {
            const auto before = saved(kReplicaNode);
            boot_both(cluster);
            wait_until(cluster, [&] {
                return saved(kReplicaNode)->token != before->token &&
                       saved(kReplicaNode) == saved(kPrimaryNode);
            });
            power_both_off(cluster);
        };
        data.pause_clients(true);
        pass(cluster, 4);
        power_both_off(cluster);
        const Snapshot first(cluster, kPrimaryNode);
        const Snapshot second(cluster, kReplicaNode);
        grow_branch();
        const Snapshot branch(cluster, kReplicaNode);
        first.restore_node();
        second.restore_node();
        grow_branch();
        branch.restore_node();
        data.pause_clients(false);
        boot_both(cluster);
        const WorldTime booted = cluster.world().now();
        if (!wait_until(cluster, [&] { return data.acknowledged_at() > booted; }))
            cluster.violated("D writes go on", "neither branch gives way");
    });
}

// The replica has promised in advance to stay one. That promise has lost its reason after the
// boot, so the record is renewed while the nodes already know of the fork.
Profile data_fork_meets_a_renewal() {
    return scripted_data(Arbiter::kNone, [](Cluster& cluster) {
        power_both_off(cluster);
        for (const NodeId node : {kPrimaryNode, kReplicaNode}) {
            cluster.data().front().promote_by_hand(node);
            cluster.node(node).set_disk(cluster.config().deadtime / 4);
        }
        boot_both(cluster);
        const WorldTime until = cluster.world().now() + cluster.config().deadtime * 15;
        bool knew_of_fork = false;
        wait_until(cluster, [&] {
            const std::optional<CopyState> state = reported_state(cluster, kPrimaryNode);
            if (!state) return false;
            const bool knows = state == CopyState::kSplit;
            if (std::exchange(knew_of_fork, knows) && !knows)
                cluster.violated("D23 a fork lasts", "a has lost sight of it");
            return cluster.world().now() >= until;
        });
        if (!knew_of_fork) cluster.violated("D23 a fork lasts", "a has not found it");
        for (const NodeId node : {kPrimaryNode, kReplicaNode})
            cluster.node(node).set_disk({});
    });
}

// Each node has served alone. After the restores, only the positions in the data still show that.
Profile data_fork_is_forgotten() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        const Snapshot first(cluster, kPrimaryNode);
        const Snapshot second(cluster, kReplicaNode);
        const witness::Ballot ballot = cluster.witness()->ballot();
        for (const NodeId node : {kPrimaryNode, kReplicaNode}) {
            power_both_off(cluster);
            restore_witness(cluster, ballot);
            cluster.witness()->boot();
            cluster.node(node).boot();
            make_old_write(cluster, node);
        }
        power_both_off(cluster);
        first.restore_state_directory();
        second.restore_state_directory();
        boot_both(cluster);
        const WorldTime booted = cluster.world().now();
        const auto both_ask_for_a_choice = [&] {
            return reported_state(cluster, kPrimaryNode) == CopyState::kSplit &&
                   reported_state(cluster, kReplicaNode) == CopyState::kSplit;
        };
        const auto expect_both_to_wait = [&] {
            wait_until(cluster, both_ask_for_a_choice);
            pass(cluster, 10);
            if (!both_ask_for_a_choice() || cluster.data().front().acknowledged_at() > booted)
                cluster.violated("D23 a fork lasts", "the nodes do not wait for an admin's choice");
        };
        expect_both_to_wait();
        // What the refusals have shown is on no disk.
        for (const NodeId node : {kPrimaryNode, kReplicaNode}) {
            cluster.node(node).power_off();
            pass(cluster, 4);
            cluster.node(node).boot();
            expect_both_to_wait();
        }
    });
}

// The two timelines look alike, and the shorter one must not pass for a part of the longer one.
Profile data_both_are_promoted_by_hand() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        data.pause_clients(true);
        wait_until(cluster,
                   [&] { return data.copy(kPrimaryNode).log == data.copy(kReplicaNode).log; });
        power_both_off(cluster);
        data.promote_by_hand(kPrimaryNode, /*writes=*/3);
        data.promote_by_hand(kReplicaNode);
        data.pause_clients(false);
        boot_both(cluster);
        expect_no_primary_without(cluster, data.acknowledged().back());
    });
}

// The record names the replacement, so the checker must not demand its writes of the old volume.
Profile data_volume_outlives_its_replacement() {
    return scripted_data(Arbiter::kVote, [](Cluster& cluster) {
        SimData& data = cluster.data().front();
        Node& replica = cluster.node(kReplicaNode);
        replica.power_off();
        data.unmount(kReplicaNode, /*is_mount=*/false);
        replica.boot();
        wait_for_two_copies(cluster);
        replica.power_off();
        data.lose(kReplicaNode);
        data.mount(kReplicaNode);
        replica.boot();
        wait_for_two_copies(cluster);
    });
}

}  // namespace hb::sim::profiles
