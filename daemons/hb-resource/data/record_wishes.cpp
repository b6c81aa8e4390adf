#include "daemons/hb-resource/data/record_wishes.hpp"

#include <fmt/format.h>

namespace hb::resource {
namespace {

using ipc::DataStep;

ipc::DataWish wish_for(const DataFacts& facts, DataStep step) {
    return {.name = facts.spec.name, .on = facts.record().id, .step = step};
}

// D10: such a third node gives no yield before there is a new record.
bool third_node_needs_renewal(const DataFacts& facts) {
    return std::ranges::any_of(facts.peers, [&](const DataPeer& peer) {
        const DataReport* const report = facts.agreeing(peer);
        return report != nullptr && report->entry.is_relearned && !facts.record().names(peer.node);
    });
}

// A replica in this node's view may be cut off from its primary, and then it never hears the
// question.
bool may_yield_for(const DataFacts& facts, const DataPeer& member, const DataReport& asker) {
    if (member.is_absent) return true;
    const DataReport* const said = facts.agreeing(member);
    return asker.role == DataRole::kPrimary && said != nullptr &&
           said->role != DataRole::kPrimary && said->state != CopyState::kAhead &&
           !said->asks_yield;
}

std::optional<ipc::DataWish> wish_of_third_node(const DataFacts& facts) {
    if (facts.entry.is_relearned || !facts.spec.nodes.contains(facts.self)) return std::nullopt;
    if (!facts.record().yielded.empty() && !facts.dropped.d5_once) return std::nullopt;
    for (const DataPeer& asker : facts.peers) {
        const DataMember* const named = facts.record().beside(asker.node);
        const DataPeer* const other = named == nullptr ? nullptr : facts.peer(named->node);
        const DataReport* const report = facts.agreeing(asker);
        if (other == nullptr || report == nullptr || !report->asks_yield ||
            !may_yield_for(facts, *other, *report))
            continue;
        ipc::DataWish wish = wish_for(facts, DataStep::kYieldAsThirdNode);
        wish.node = other->node;
        return wish;
    }
    return std::nullopt;
}

// Returns the step for a node that has not been granted the other one's yield.
std::optional<ipc::DataWish> wish_towards_yield(const DataFacts& facts, const OwnStanding& own,
                                                const DataPeer& other) {
    const DataReport* const report = facts.agreeing(other);
    const bool is_asked = report != nullptr && report->asks_yield && !own.is_owner &&
                          !own.is_primary && own.state != CopyState::kAhead;
    if (wants_yield(facts, own) || is_asked) return wish_for(facts, DataStep::kYield);
    if (!other.off_in || !asks_yield(facts, own)) return std::nullopt;
    ipc::DataWish wish = wish_for(facts, DataStep::kYieldForFenced);
    wish.node = other.node;
    wish.number = *other.off_in;
    return wish;
}

std::optional<ipc::DataWish> wish_of_pair(const DataFacts& facts, const OwnStanding& own,
                                          const DataPeer& other) {
    const DataEntry* const theirs = other.report == nullptr ? nullptr : &other.report->entry;
    if (may_write_next(facts.entry, facts.self, theirs, facts.dropped)) {
        if (own.wants_drop && facts.is_member()) return wish_for(facts, DataStep::kDrop);
        const DataReport* const report = facts.agreeing(other);
        const bool has_lost_reason =
            report != nullptr && report->state != CopyState::kUnknown &&
            (!report->wants_yield || (facts.has_yielded(facts.self) && !wants_yield(facts, own)) ||
             third_node_needs_renewal(facts));
        if (has_lost_reason && facts.has_yielded(other.node))
            return wish_for(facts, DataStep::kRenew);
    }
    if (facts.spec.is_risky && !facts.has_arbiter && facts.gate_is_open && other.is_absent &&
        own.may_take_risk && !promotion_waits(facts).empty()) {
        ipc::DataWish wish = wish_for(facts, DataStep::kForce);
        wish.lineage = own.lineage;
        return wish;
    }
    if (!facts.record().yielded.empty() || facts.entry.is_relearned) return std::nullopt;
    return wish_towards_yield(facts, own, other);
}

// D24: a primary that serves goes on, and every other node gives way to it.
std::optional<ipc::DataWish> wish_after_split(const DataFacts& facts, const OwnStanding& own) {
    if (own.is_owner && own.is_primary) return std::nullopt;
    ipc::DataWish wish = wish_for(facts, DataStep::kSplit);
    for (const DataPeer& peer : facts.peers) {
        if (!facts.is_contradicted_by(peer) || peer.report->role != DataRole::kPrimary ||
            peer.report->token.empty())
            continue;
        // A primary whose record lists this node may be blocked for that very reason.
        const bool is_only_member =
            facts.record().set.size() == 1 && facts.record().names(peer.node);
        if (peer.report->entry.record.names(facts.self) ? is_only_member : !peer.report->is_blocked)
            wish.node = peer.node;
    }
    const bool is_news = facts.is_contested() && !facts.entry.is_split;
    return wish.node || is_news ? std::optional(wish) : std::nullopt;
}

// The preferred node begins, unless its database is empty and another one is not. A driver
// without `contract=2` does not say which, and begins if it is preferred.
std::string why_not_first(const DataFacts& facts, const OwnStanding& own) {
    const auto full = std::ranges::find_if(
        facts.peers, [](const DataPeer& peer) { return peer.report->is_empty == false; });
    if (own.is_empty && full != facts.peers.end())
        return fmt::format("its database is empty, and the one on {} is not", full->name);
    const DataPeer* const preferred = facts.preferred ? facts.peer(*facts.preferred) : nullptr;
    if (facts.preferred == facts.self) return {};
    if (own.is_empty || preferred == nullptr || preferred->report->is_empty != true)
        return "the first start of the database must take place on the group's preferred node";
    return full == facts.peers.end()
               ? std::string()
               : fmt::format("{} has a database with user data too", full->name);
}

}  // namespace

bool is_unused(bool is_empty, const std::optional<DataHistory>& history) {
    return is_empty && history && history->timelines.size() == 1 &&
           history->timelines.front().token.empty();
}

bool wants_yield(const DataFacts& facts, const OwnStanding& own) {
    const DataPeer* const other = facts.partner();
    if (other == nullptr || own.is_owner || own.is_primary || own.is_contested) return false;
    if (own.state == CopyState::kUnknown || own.state == CopyState::kAhead) return false;
    if (own.state != CopyState::kGood || !facts.is_member()) return true;
    if (other->report == nullptr || other->report->is_down) return false;
    if (facts.is_leaving && !facts.dropped.d4_leave) return true;
    const bool is_replica =
        facts.owner ? facts.owner == other->node : other->report->role == DataRole::kPrimary;
    return is_replica && !facts.has_arbiter && !facts.is_leaving && !facts.dropped.d4_advance;
}

bool asks_yield(const DataFacts& facts, const OwnStanding& own) {
    const DataPeer* const other = facts.partner();
    if (other == nullptr || !facts.is_member() || !facts.record().yielded.empty()) return false;
    if (own.is_owner && own.wants_drop) return true;
    if (own.is_primary && own.is_owner) return third_node_needs_renewal(facts);
    return other->is_absent && (facts.gate_is_open || own.is_owner);
}

std::string promotion_waits(const DataFacts& facts) {
    const DataPeer* const other = facts.partner();
    if (other == nullptr) return {};
    if (facts.has_yielded(facts.self) && !facts.dropped.d3_own)
        return other->is_absent
                   ? fmt::format(
                         "{} might have kept running without replicating, so its data could be "
                         "newer",
                         other->name)
                   : fmt::format("waiting for {} to record which copies are in sync", other->name);
    if (facts.has_yielded(other->node) || facts.dropped.d3_yield) return {};
    if (other->is_absent)
        return fmt::format("{} is unreachable and may have newer data", other->name);
    return facts.agreeing(*other) != nullptr
               ? std::string()
               : fmt::format("waiting for {} to confirm which copies are in sync", other->name);
}

std::string first_record_waits(const DataFacts& facts, const OwnStanding& own) {
    for (const DataPeer& peer : facts.peers) {
        const DataReport* const report = peer.report;
        if (report == nullptr || report->state == CopyState::kUnknown)
            return fmt::format(
                "it is not known which copies are in sync, because {} has not reported its "
                "replication state",
                peer.name);
        if (report->entry.record.exists())
            return "the node is finding out which copies are in sync";
        // The records may have been lost, and the other copy may be the newer one. An unused clone
        // is not, unless it is the primary of this copy.
        const bool is_spare =
            !own.is_replica && is_unused(report->is_empty == true, report->history);
        if (!own.lineage.empty() && report->lineage == own.lineage && !is_spare)
            return fmt::format(
                "{} has a copy of the same database, and it is not known which copy is newer",
                peer.name);
    }
    if (facts.has_weak_key)
        return "the key in authkeys is too weak for a new database; see 'man authkeys'";
    if (std::string why = why_not_first(facts, own); !why.empty()) return why;
    return own.state == CopyState::kGood ? "" : fmt::format("its copy {}", describe(own.state));
}

std::optional<ipc::DataWish> next_wish(const DataFacts& facts, const OwnStanding& own) {
    if (!facts.record().exists()) {
        if (facts.is_leaving || own.is_held || !first_record_waits(facts, own).empty())
            return std::nullopt;
        ipc::DataWish wish = wish_for(facts, DataStep::kBegin);
        wish.lineage = own.lineage;
        return wish;
    }
    if (auto wish = wish_after_split(facts, own)) return wish;
    if (own.candidate) {
        ipc::DataWish wish = wish_for(facts, DataStep::kAdd);
        wish.node = own.candidate->node;
        wish.number = own.candidate->copy;
        return wish;
    }
    std::optional<ipc::DataWish> wish;
    if (const DataPeer* const other = facts.partner())
        wish = wish_of_pair(facts, own, *other);
    else if (!facts.record().names(facts.self))
        wish = wish_of_third_node(facts);
    if (wish || !own.wants_new_copy) return wish;
    wish = wish_for(facts, DataStep::kNewCopy);
    wish->number = facts.entry.copy;
    return wish;
}

}  // namespace hb::resource
