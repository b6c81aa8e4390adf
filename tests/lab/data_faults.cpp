#include "tests/lab/data_faults.hpp"

#include <fmt/format.h>

#include "common/model/cause.hpp"
#include "daemons/hb-master/state/generation_store.hpp"

namespace hb::lab {
namespace {

using enum Arbiter;

constexpr const char* kDataGroup = ReplicatedPostgresql::kGroup;
// The command is `lost` while the node with the data is away, and `data force` otherwise.
constexpr const char* kAdminDecides = "gone for good, run 'hactl ";
constexpr const char* kNoMajority = "quorum";

// ---- a host

// A force loses nothing where the copy was in sync when the other node went off.
void waits_for_admin(FaultPlay& p, unsigned survivor, unsigned lost) {
    p.waits(survivor, kAdminDecides);
    if (p.node(lost).is_on() || p.pick(2) == 0) return;
    p.force(survivor);
    p.goes_on(survivor, lost);
}

void third_node_is_added(FaultPlay& p, unsigned primary) {
    p.db.wait("the third node is in the in-sync set",
              [&] { return p.db.replicas_of(primary) == std::vector{p.third}; });
}

void replica_takes_over(FaultPlay& p) {
    if (p.arbiter == kNone) return waits_for_admin(p, p.replica, p.primary);
    p.goes_on(p.replica, p.primary);
    if (p.arbiter == kFencing && p.node(p.primary).is_on())
        throw LabError("the replica has taken over from a primary that was not fenced");
    if (p.third != 0) third_node_is_added(p, p.replica);
}

void primary_goes_on(FaultPlay& p) {
    p.goes_on(p.primary, p.replica);
    if (p.third != 0) third_node_is_added(p, p.primary);
}

void primary_off(FaultPlay& p) {
    p.power_off(p.primary);
    replica_takes_over(p);
}

void primary_paused(FaultPlay& p) {
    p.pause(p.primary);
    replica_takes_over(p);
}

void primary_cut_off(FaultPlay& p) {
    p.cut_off(p.primary);
    replica_takes_over(p);
}

void replica_off(FaultPlay& p) {
    p.power_off(p.replica);
    primary_goes_on(p);
}

void replica_paused(FaultPlay& p) {
    p.pause(p.replica);
    primary_goes_on(p);
}

// ---- a database or a connection

// Whether the primary has given way by D30, which a busy machine brings about: the recovery that
// began after `killed` had not ended in time.
bool recovered_too_slowly(FaultPlay& p, LabTime killed, std::size_t mark) {
    constexpr Duration kRecoveryPatience = 3s;
    const std::optional<LogLine> released = p.db.cluster().lab().log().find(
        p.node(p.primary).name(), describe(CauseKind::kOwnerCrashed, "", ""), mark);
    return released && released->at - killed >= kRecoveryPatience;
}

void primary_database_killed(FaultPlay& p) {
    constexpr unsigned kRestartsInPlace = 3;
    const unsigned kills = p.pick(2) == 0 ? kRestartsInPlace + 1 : 1;
    p.note(fmt::format("it is killed {} times", kills));
    p.ask(p.primary, {"cleanup", kDataGroup});
    for (unsigned kill = 1; kill <= kills; ++kill) {
        const std::size_t mark = p.db.cluster().lab().log().mark();
        const LabTime killed = LabClock::now();
        p.kill_database(p.primary);
        const unsigned serves = p.db.wait_whole().primary;
        const bool has_moved = serves != p.primary;
        if (has_moved == (kill > kRestartsInPlace)) continue;
        if (!has_moved || !recovered_too_slowly(p, killed, mark))
            throw LabError(fmt::format("node{} is the primary after {} kills", serves, kill));
        return p.note(fmt::format("recovery {} takes too long", kill));
    }
}

void replication_blocked(FaultPlay& p) {
    p.block_replication(p.replica);
    primary_goes_on(p);
}

// Clients reach both nodes, so this is the fault that shows two primaries.
void nodes_split(FaultPlay& p) {
    p.db.cluster().lab().split({p.primary}, {p.replica});
    if (p.arbiter == kNone || p.arbiter == kWitness) return p.goes_on(p.primary, p.replica);
    const LabTime split = LabClock::now();
    p.db.wait("one of the two goes on", [&] {
        return p.db.writers().begun_after(split, /*only_through_address=*/true).has_value();
    });
}

// The old primary is cut off from all that could speak for it, but not from its clients.
void primary_split_from_all(FaultPlay& p) {
    if (p.third != 0) {
        p.db.cluster().lab().split({p.primary}, {p.replica, p.third});
    } else {
        p.node(p.primary).network().run({"ip", "route", "del", "default"});
        p.db.cluster().lab().split({p.primary}, {p.replica});
    }
    replica_takes_over(p);
    if (p.third != 0) return;
    p.node(p.primary).network().run({"ip", "route", "add", "default", "via", kRouter});
}

// ---- two losses

void replica_then_primary(FaultPlay& p) {
    const LabTime alone = LabClock::now();
    p.power_off(p.replica);
    primary_goes_on(p);
    p.power_off(p.primary);
    p.boot(p.replica);
    if (p.third != 0) return p.goes_on(p.third, p.primary);
    p.waits(p.replica, "db is not running on any reachable node");
    if (p.pick(2) == 0) return;
    p.db.give_up_commits_since(alone);
    // The witness's vote is with the node that is off.
    if (p.db.has_witness()) p.ask(p.replica, {"quorum", "ignore"});
    p.force(p.replica);
    p.goes_on(p.replica, p.primary);
}

void all_power_lost(FaultPlay& p) {
    p.power_off_all();
    const unsigned back = p.pick_member();
    const unsigned other = p.primary + p.replica - back;
    p.note(fmt::format("node{} comes back", back));
    p.boot(back);
    if (p.third != 0) p.boot(p.third);
    if (p.arbiter == kFencing || (p.arbiter == kNone && back == p.replica))
        return waits_for_admin(p, back, other);
    p.goes_on(back, other);
}

// The status does not tell this from `parting`, in which a node still stops without its peer (Q7).
bool works_without_witness(const Node& node) {
    const auto stored = master::parse_generations(node.read_file("/var/lib/ha-suite/generations"));
    return stored && master::witness_word(*stored).step() == WitnessWord::Step::kWithout;
}

void lose_arbiter(FaultPlay& p) {
    if (p.third != 0) {
        p.power_off(p.third);
        p.db.wait("the third node is dead", [&] {
            return p.db.cluster().node_status(p.primary, p.third) == "dead" &&
                   p.db.cluster().node_status(p.replica, p.third) == "dead";
        });
        return;
    }
    p.db.witness().connect(false);
    p.db.wait("the nodes have agreed to work without the witness", [&] {
        return works_without_witness(p.db.cluster().node(p.primary)) &&
               works_without_witness(p.db.cluster().node(p.replica));
    });
    if (p.arbiter != kWitness) return;
    p.db.wait("the replica has yielded in advance",
              [&] { return p.db.copy(p.primary, p.replica).value("yielded", false); });
}

void arbiter_then_replica(FaultPlay& p) {
    lose_arbiter(p);
    p.power_off(p.replica);
    if (p.third != 0) return p.waits(p.primary, kNoMajority);
    p.goes_on(p.primary, p.replica);
}

void arbiter_then_primary(FaultPlay& p) {
    lose_arbiter(p);
    p.power_off(p.primary);
    if (p.third != 0) return p.waits(p.replica, kNoMajority);
    if (p.arbiter == kWitness) return waits_for_admin(p, p.replica, p.primary);
    p.goes_on(p.replica, p.primary);
}

// ---- a disk

void data_of_one_member_lost(FaultPlay& p) {
    const unsigned n = p.pick_member();
    p.power_off(n);
    p.boot_without(n, ReplicatedPostgresql::kData);
}

void data_of_only_member_lost(FaultPlay& p) {
    if (p.third != 0) p.block_replication(p.third);
    p.block_replication(p.replica);
    // The replica has every commit whose answer has come by now.
    const LabTime blocked = LabClock::now();
    p.goes_on(p.primary, p.replica);
    p.power_off(p.primary);
    p.boot_without(p.primary, ReplicatedPostgresql::kData);
    p.db.cluster().start(p.primary);
    p.waits(p.replica, kAdminDecides);
    p.db.give_up_commits_since(blocked);
    p.db.cluster().wait_all_active();
    p.force(p.replica);
}

void records_lost(FaultPlay& p) {
    const unsigned n = p.pick_member();
    const unsigned other = p.primary + p.replica - n;
    p.power_off_all();
    p.boot_without(n, p.pick(2) == 0 ? "/var/lib/ha-suite/data" : "/var/lib/ha-suite/*");
    const LabTime since = LabClock::now();
    for (unsigned each = 1; each <= p.db.cluster().config().nodes; ++each)
        p.boot(each);
    if (p.arbiter == kNone && n == p.replica) return;  // it had yielded
    // The other member may be spoken for before it has heard of the loss.
    std::optional<AcknowledgedCommit> commit;
    p.db.wait("the other member goes on, or the status tells the loss", [&] {
        commit = p.db.writers().begun_after(since);
        return commit || p.db.complaints(other).contains("has lost track of which copies");
    });
    if (commit && commit->node != other) throw LabError("a node without records has served");
    if (commit) return p.note("the other member was first");
    p.waits(other, "hactl data force");
    p.force(other);
}

// ---- in the middle of the driver's work

// `hactl move` would pin the group, and so move it back after each later fault.
void begin_move(FaultPlay& p) {
    p.ask(p.replica, {"takeover", "--no-wait"});
}

// The driver works on `busy`, and has `file` meanwhile. No outcome is demanded before the repair.
void strike_driver(FaultPlay& p, unsigned busy, const std::string& file, Duration after,
                   const std::function<bool()>& is_over) {
    const unsigned other = p.primary + p.replica - busy;
    const unsigned deed = p.pick(6);
    if (p.catch_driver(busy, file, is_over)) p.db.pass(after);
    const bool is_in_time = p.driver_has(busy, file);
    if (deed == 0) {
        p.power_off(busy);
        p.note(fmt::format("node{} loses its power", busy));
    } else if (deed == 1 && p.node(other).is_on()) {
        p.power_off(other);
        p.note(fmt::format("node{} loses its power", other));
    } else if (deed == 1) {
        p.boot(other);
        p.note(fmt::format("node{} comes back", other));
    } else if (deed == 2) {
        p.db.cluster().lab().split({busy}, {other});
        p.note("the nodes are split");
    } else if (deed == 3) {
        for (const char* name : {"hb-postgresql", "pg_rewind", "pg_basebackup"})
            p.node(busy).kill(name);
        p.kill_database(busy);
        p.note(fmt::format("the driver and the database of node{} are killed", busy));
    } else {
        const char* const daemon = deed == 4 ? "hb-resource" : "hb-membership";
        p.node(busy).kill(daemon);
        p.note(fmt::format("{} of node{} is killed", daemon, busy));
    }
    p.note(is_in_time ? "that was in time" : "that was too late");
    p.db.pass(1s);
}

void during_promotion(FaultPlay& p) {
    const LabTime since = LabClock::now();
    if (p.arbiter == kNone || p.pick(2) == 0) {
        begin_move(p);
    } else {
        p.power_off(p.primary);
        p.note("it is off");
    }
    strike_driver(p, p.replica, "promoting", 10ms, [&] {
        const auto commit = p.db.writers().begun_after(since);
        return commit && commit->node == p.replica;
    });
}

// The old primary has a write that its successor lacks, unless it was demoted first.
void diverge(FaultPlay& p) {
    p.cut_off(p.primary);
    try {
        p.db.sql(p.primary,
                 "SET synchronous_commit = local; SELECT pg_logical_emit_message(true, '', '')");
    } catch (const LabError&) {
        p.note("it was demoted at once");
    }
    p.power_off(p.primary);
    if (p.arbiter == kNone) {
        p.db.wait_complaint(p.replica, kAdminDecides);
        p.force(p.replica);
    }
    p.goes_on(p.replica, p.primary);
}

void during_rewind(FaultPlay& p) {
    diverge(p);
    p.boot(p.primary);
    strike_driver(p, p.primary, "rejoining", 100ms, [&] {
        const nlohmann::json copy = p.db.copy(p.primary, p.primary);
        return p.db.whole() || (copy.is_object() && copy.at("needs_admin"));
    });
}

void during_rebuild(FaultPlay& p) {
    const nlohmann::json record = p.db.data(p.primary).at("record");
    p.ask(p.replica, {"data", "rebuild", kDataGroup, "--yes"});
    // The first file is there during the copy, the second while the copy replaces the old data.
    const bool is_early = p.pick(2) == 0;
    p.note(is_early ? "during the copy" : "during the swap");
    strike_driver(p, p.replica, is_early ? "new" : "rejoining", 30ms,
                  [&] { return p.db.whole() && p.db.data(p.primary).at("record") != record; });
}

}  // namespace

const std::vector<DataFault>& data_faults() {
    static const std::set<Arbiter> all = {kNone, kWitness, kFencing, kThirdNode};
    static const std::set<Arbiter> third_party = {kWitness, kWitnessAndFencing, kThirdNode};
    static const std::vector<DataFault> faults = {
        {"primary-off", primary_off, all, 2},
        {"primary-paused", primary_paused, all},
        {"primary-cut-off", primary_cut_off, all},
        {"primary-split-from-all", primary_split_from_all, {kWitness, kThirdNode}},
        {"replica-off", replica_off, {kFencing, kThirdNode}},
        {"replica-paused", replica_paused, all},
        {"primary-database-killed", primary_database_killed, {kNone, kWitness}, 2},
        {"replication-blocked", replication_blocked, all},
        {"nodes-split", nodes_split, all},
        {"replica-then-primary", replica_then_primary, all, 2},
        {"all-power-lost", all_power_lost, all, 4},
        {"arbiter-then-replica", arbiter_then_replica, third_party},
        {"arbiter-then-primary", arbiter_then_primary, third_party, 2},
        {"data-of-one-member-lost", data_of_one_member_lost, all, 2},
        {"data-of-only-member-lost", data_of_only_member_lost, all},
        {"records-lost", records_lost, all, 4},
        {"during-promotion", during_promotion, all, 12},
        {"during-rewind", during_rewind, all, 6},
        {"during-rebuild", during_rebuild, {kNone, kWitness}, 12},
    };
    return faults;
}

}  // namespace hb::lab
