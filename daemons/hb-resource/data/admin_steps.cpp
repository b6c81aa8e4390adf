#include "daemons/hb-resource/data/admin_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb::resource {
namespace {

std::string stake_at(const DataFacts& facts, const DataReport& own, const DataPeer& peer) {
    if (const DataReport* const said = peer.report;
        said != nullptr && said->lineage != own.lineage) {
        if (own.is_empty == true && said->is_empty == false)
            return fmt::format(" This database is empty, and the one on {} is not.", peer.name);
        const bool has_nothing = said->is_empty == true || said->state == CopyState::kMissing;
        if (has_nothing && !facts.record().exists()) return {};
    }
    if (facts.is_contradicted_by(peer))
        return fmt::format(" Data that was written only on {} will no longer be served.",
                           peer.name);
    const bool is_alone = facts.record().set.size() == 1 && facts.record().names(peer.node);
    if (is_alone)
        return fmt::format(
            " {0} kept running after it stopped replicating to this node. All data written on {0} "
            "since then will be lost.",
            peer.name);
    if (!peer.is_absent && facts.record().exists() && !facts.record().names(peer.node) &&
        !facts.entry.is_relearned)
        return {};
    return fmt::format(
        " {0} might have kept running after it stopped replicating to this node. Any data written "
        "on {0} since then will be lost.{1}",
        peer.name,
        peer.is_absent
            ? fmt::format(
                  " Make sure that {} is powered off. Otherwise two primaries will accept writes.",
                  peer.name)
            : std::string());
}

Result<std::string> stake_of_rebuild(const DataFacts& facts, const DataReport& own) {
    const DataName& name = facts.spec.name;
    if (own.role == DataRole::kPrimary && !own.token.empty())
        return failure(
            fmt::format("this node is the primary of {}: first move the group to another node with "
                        "'hactl move'",
                        name));
    if (facts.in_maintenance)
        return failure("the group is in maintenance: run 'hactl maintenance off' first");
    if (own.state == CopyState::kRebuilding)
        return failure(fmt::format("the local copy of {} is already being rebuilt", name));
    const DataPeer* const primary = facts.primary();
    if (primary == nullptr)
        return failure(fmt::format(
            "there is nothing to copy from, because no other node is the primary of {}", name));
    if (facts.entry.is_relearned && facts.record().names(facts.self))
        return failure(
            fmt::format("the local copy of {} might be the newest, but the record of which copies "
                        "are up to date was lost. Find out which node has the newest data, and run "
                        "'hactl data force' on it first",
                        name));
    if (own.state == CopyState::kMissing && !own.mirror && !own.problem.empty())
        return fmt::format(
            "A fresh copy of {} will be made from {}, unless this problem prevents it: {}.", name,
            primary->name, own.problem);
    const char* const fate =
        own.state == CopyState::kForeign && own.needs_admin && primary->report->is_empty == true
            ? " The primary's database is empty, and the local one is not. The local database will "
              "be moved aside. To serve it instead, run 'hactl data force'."
        : own.state == CopyState::kForeign ? " The existing local database will be moved aside."
        : own.state == CopyState::kSplit && own.mirror
            ? " All data written to the replaced copy since the split brain will be lost "
              "immediately."
        : own.mirror && !own.mirror->is_connected()
            ? " DRBD is not connected. Any data that exists only in the replaced copy will be lost "
              "immediately."
        : own.needs_admin || own.state == CopyState::kAhead
            ? " Any data that exists only in the replaced copy will be lost once the new copy is "
              "in sync."
        : !facts.is_member() ? ""
        : facts.spec.needs_two
            ? " Because copies=2 is set, writes will be blocked until the rebuild finishes."
            : " Until the rebuild finishes, there will be only one copy of the data.";
    return fmt::format("The copy of {} on {} will be replaced by a fresh copy from {}.{}", name,
                       facts.own_name, primary->name, fate);
}

Result<std::string> stake_of_force(const DataFacts& facts, const DataReport& own) {
    const DataName& name = facts.spec.name;
    if (!facts.is_settled || !facts.has_view)
        return failure("this node is still starting or is saving its replication state; try again");
    if (own.lineage.empty() || own.state == CopyState::kMissing ||
        own.state == CopyState::kBroken || own.state == CopyState::kRebuilding ||
        own.state == CopyState::kDown)
        return failure(fmt::format("the copy of {} on this node {}", name, describe(own.state)));
    const bool is_in_sync =
        facts.is_member() && own.state == CopyState::kGood && own.caution.empty();
    // Without the vote, the record may be one from a backup.
    const bool lacks_vote =
        facts.witness_counts && std::ranges::any_of(facts.peers, &DataPeer::is_absent);
    if (is_in_sync && facts.record().set.size() == 1 && !lacks_vote)
        return failure(fmt::format("this node already has the only up-to-date copy of {}", name));
    std::string text = fmt::format(
        "The copy of {} on {} will be declared the only up-to-date copy.{}", name, facts.own_name,
        own.state == CopyState::kForeign ? " This copy holds a different database from the one "
                                           "that the cluster has been serving."
                                         : "");
    if (own.state == CopyState::kOutdated && !own.mirror)
        text += " This copy is older than the data that the cluster has been serving.";
    if (!own.caution.empty()) text += fmt::format(" When it starts, {}.", own.caution);
    // No move can reach a database that waits for an admin, so this is the only way to choose it.
    const bool is_rival = own.needs_admin && !own.mirror;
    for (const DataPeer& peer : facts.peers) {
        const DataReport* const said = peer.report;
        if (said != nullptr && said->role == DataRole::kPrimary && !said->token.empty() &&
            !said->is_blocked && !is_rival)
            return failure(
                fmt::format("{} is the primary of {} and is still accepting writes. Use 'hactl "
                            "move' instead, which switches the primary without losing data",
                            peer.name, name));
        if (said != nullptr && own.role == DataRole::kPrimary && !own.is_blocked && is_in_sync &&
            facts.record().names(peer.node))
            return failure(fmt::format(
                "both copies of {} are in sync, so 'hactl data force' is not needed", name));
        text += stake_at(facts, own, peer);
    }
    if (facts.spec.needs_two)
        text +=
            " Because copies=2 is set, writes will stay blocked until a second copy is in sync.";
    return text;
}

// The driver asks the primary for a test write once more, just before it deletes.
Result<std::string> stake_of_rebuild_in_place(const DataFacts& facts, const DataReport& own) {
    if (const Result<std::string> usual = stake_of_rebuild(facts, own); !usual) return usual;
    if (facts.spec.driver != config::kPostgresqlRow.name)
        return failure("only the driver for PostgreSQL can delete a copy before it has a new one");
    if (facts.record().names(facts.self))
        return failure("the copy on this node is recorded as in sync, so it is not deleted");
    const DataPeer& primary = *facts.primary();
    if (primary.report->is_blocked || primary.report->is_stalled)
        return failure(fmt::format("the primary on {} does not pass a test write", primary.name));
    return fmt::format(
        "The copy of {0} on this node will be DELETED, with any data that only this node has, and "
        "then copied from {1}. If {1} loses its data meanwhile, only your backups are left.",
        facts.spec.name, primary.name);
}

Result<std::string> stake_of_restart(const DataFacts& facts, const DataReport& own) {
    if (facts.in_maintenance)
        return failure("the group is in maintenance: run 'hactl maintenance off' first");
    std::vector<DataPeer> all = facts.peers;
    all.push_back({.name = "this node", .report = &own});
    std::string primary;
    for (const DataPeer& node : all) {
        const DataReport* const said = node.report;
        if (said == nullptr || said->role < DataRole::kReplica) continue;
        if (said->server.id == 0 && (said->role == DataRole::kPrimary || !said->is_down))
            return failure(fmt::format(
                "the server on {} is still starting, or its driver or its version of ha-suite "
                "cannot restart it",
                node.name));
        if (!said->server.no_restart.empty())
            return failure(fmt::format("the server on {} cannot be restarted, because {}",
                                       node.name, said->server.no_restart));
        if (said->role == DataRole::kPrimary && !said->is_blocked) primary = node.name;
    }
    if (primary.empty())
        return failure(fmt::format("{} has no primary that accepts writes", facts.spec.name));
    if (std::ranges::none_of(all, [](const DataPeer& node) {
            return node.report != nullptr && node.report->role == DataRole::kReplica;
        }))
        return fmt::format(
            "The primary of {} on {} is restarted. No replica runs, so none can show first that a "
            "server starts, or take over if it does not.",
            facts.spec.name, primary);
    return fmt::format(
        "Each replica of {} is restarted first, and then the primary on {}, which interrupts its "
        "clients once.",
        facts.spec.name, primary);
}

Result<std::string> stake_of_parting(const DataFacts& facts, const DataReport& own) {
    if (own.role != DataRole::kPrimary || own.token.empty())
        return failure(fmt::format("this node is not the primary of {}", facts.spec.name));
    return fmt::format("The primary of {} stops waiting for its replica.", facts.spec.name);
}

}  // namespace

Result<std::string> stake_of(ipc::RequestKind step, const DataFacts& facts, const DataReport& own) {
    using enum ipc::RequestKind;
    if (step == kDataForce) return stake_of_force(facts, own);
    if (step == kDataRebuild) return stake_of_rebuild(facts, own);
    if (facts.spec.is_mirror()) return failure("this command is for databases, and not for DRBD");
    if (step == kDataRebuildInPlace) return stake_of_rebuild_in_place(facts, own);
    return step == kDataRestart ? stake_of_restart(facts, own) : stake_of_parting(facts, own);
}

}  // namespace hb::resource
