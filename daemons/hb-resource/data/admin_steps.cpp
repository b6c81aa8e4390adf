#include "daemons/hb-resource/data/admin_steps.hpp"

#include <fmt/format.h>

namespace hb::resource {
namespace {

std::string stake_at(const DataFacts& facts, const DataPeer& peer) {
    const bool is_alone = facts.record().set.size() == 1 && facts.record().names(peer.node);
    if (is_alone)
        return fmt::format(
            " {0} has continued without this copy: every write that {0} has acknowledged since "
            "then is lost.",
            peer.name);
    if (!peer.is_absent && facts.record().exists() && !facts.record().names(peer.node) &&
        !facts.entry.is_relearned)
        return {};
    return fmt::format(
        " If {0} has continued without this copy, the writes that it has acknowledged since then "
        "are lost.{1}",
        peer.name,
        peer.is_absent ? " Make sure that the node is off, or two primaries will accept writes."
                       : "");
}

}  // namespace

Result<std::string> stake_of_rebuild(const DataFacts& facts, const DataReport& own) {
    const DataName& name = facts.spec.name;
    if (own.role == DataRole::kPrimary && !own.token.empty())
        return failure(
            fmt::format("this node is the primary of {}: move the group away first", name));
    if (facts.in_maintenance)
        return failure("the group is in maintenance: run 'hactl maintenance off' first");
    if (own.state == CopyState::kRebuilding)
        return failure(fmt::format("the copy of {} here is being rebuilt already", name));
    const DataPeer* const primary = facts.primary();
    if (primary == nullptr)
        return failure(
            fmt::format("no other node runs a primary of {} that could be copied", name));
    if (facts.entry.is_relearned && facts.record().names(facts.self))
        return failure(
            fmt::format("this node has lost its records of {} while its copy was in sync: first "
                        "run 'hactl data force' on the node with the newer copy",
                        name));
    const char* const fate =
        own.state == CopyState::kForeign ? " The database that is here now is moved aside."
        : own.state == CopyState::kSplit
            ? " Everything that was written to this copy since the split brain is lost at once."
        : own.mirror && !own.mirror->is_connected()
            ? " DRBD is not connected, and any writes that only this copy has are lost at once."
        : own.needs_admin || own.state == CopyState::kAhead
            ? " Writes that only this copy has are lost when the new copy is in sync."
        : !facts.is_member()   ? ""
        : facts.spec.needs_two ? " Until that is done, writes wait, because of copies=2."
                               : " Until that is done, the data has only one copy.";
    return fmt::format("The copy of {} on this node is replaced by a new one from {}.{}", name,
                       primary->name, fate);
}

Result<std::string> stake_of_force(const DataFacts& facts, const DataReport& own) {
    const DataName& name = facts.spec.name;
    if (!facts.is_settled || !facts.has_view)
        return failure("this node is starting, or is just writing its records; try again");
    if (own.lineage.empty() || own.state == CopyState::kMissing ||
        own.state == CopyState::kBroken || own.state == CopyState::kRebuilding ||
        own.state == CopyState::kDown)
        return failure(fmt::format("the copy of {} on this node {}", name, describe(own.state)));
    if (facts.is_member() && facts.record().set.size() == 1 && own.state == CopyState::kGood)
        return failure(fmt::format("this node already has the only up-to-date copy of {}", name));
    std::string text = fmt::format(
        "The copy of {} on this node becomes the only one that counts as up to date.{}", name,
        own.state == CopyState::kForeign
            ? " It is not the database that the cluster has served so far."
            : "");
    for (const DataPeer& peer : facts.peers) {
        const DataReport* const said = peer.report;
        if (said != nullptr && said->role == DataRole::kPrimary && !said->token.empty() &&
            !said->is_blocked)
            return failure(
                fmt::format("{} is the primary of {} and acknowledges writes: use 'hactl move', "
                            "which loses no data",
                            peer.name, name));
        if (said != nullptr && own.role == DataRole::kPrimary && !own.is_blocked &&
            facts.is_member() && facts.record().names(peer.node))
            return failure(
                fmt::format("{} has two copies in sync: there is nothing to force", name));
        text += stake_at(facts, peer);
    }
    if (facts.spec.needs_two) text += " With copies=2, writes still wait for a second copy.";
    return text;
}

}  // namespace hb::resource
