#include "daemons/hb-resource/data/mirror_rules.hpp"

#include <fmt/format.h>

#include "daemons/hb-resource/data/record_wishes.hpp"

namespace hb::resource {
namespace {

// A cluster of one node has no peer.
const DataPeer& mirror_peer(const DataFacts& facts) {
    static const DataPeer kNoPeer{.name = "the peer", .is_absent = true, .is_silent = true};
    return facts.peers.empty() ? kNoPeer : facts.peers.front();
}

}  // namespace

MirrorRules::MirrorRules(const DataFacts& facts, const DriverStatus& status,
                         const MirrorMemory& memory, bool is_owner)
    : facts_(facts),
      status_(status),
      mirror_(status.mirror),
      memory_(memory),
      peer_(mirror_peer(facts)),
      applied_(mirror_value<PeerVerdict>(status.waits)),
      is_owner_(is_owner) {}

// ---- what is known

bool MirrorRules::goes_by_record() const {
    return facts_.record().exists() && !peer_.is_older;
}

bool MirrorRules::is_coming_up() const {
    return !memory_.has_been_up && !facts_.in_maintenance && !facts_.is_leaving;
}

bool MirrorRules::is_sole_member() const {
    return goes_by_record() && facts_.is_member() && facts_.record().set.size() == 1;
}

// Without a fencing policy DRBD also calls a disk UpToDate that has booted alone.
bool MirrorRules::is_current() const {
    return (memory_.has_been_in_sync && mirror_.disk == DiskState::kUpToDate) ||
           facts_.dropped.d16_booted;
}

bool MirrorRules::is_peer_in_sync() const {
    const DataReport* const said = facts_.agreeing(peer_);
    return mirror_.is_in_sync() && said != nullptr && said->state == CopyState::kGood &&
           said->mirror && said->mirror->is_in_sync();
}

bool MirrorRules::is_learning() const {
    return !facts_.record().exists() && peer_.report != nullptr &&
           peer_.report->entry.record.exists();
}

bool MirrorRules::is_peer_behind() const {
    return mirror_.disk == DiskState::kUpToDate && mirror_.peer_disk != DiskState::kUnknown &&
           mirror_.peer_disk < DiskState::kConsistent;
}

// D19: a peer that has a record would later start by it, without the writes that were made here.
bool MirrorRules::may_go_on_without_record() const {
    if (peer_.is_older || peer_.ran_heartbeat || facts_.dropped.d19_unheard) return true;
    if (peer_.report != nullptr) return !is_learning();
    return facts_.spec.is_risky && !facts_.has_arbiter;
}

bool MirrorRules::sees_silent_primary() const {
    return peer_.is_absent && mirror_.is_connected() && mirror_.peer_is_primary;
}

bool MirrorRules::is_peer_rebuilding() const {
    return is_primary() && peer_.report != nullptr && peer_.report->state == CopyState::kRebuilding;
}

bool MirrorRules::must_reconnect() const {
    if (mirror_.link != MirrorLink::kStandAlone || mirror_.disk == DiskState::kDown) return false;
    if (is_peer_rebuilding()) return true;
    const DataReport* const said = facts_.agreeing(peer_);
    if (facts_.now < memory_.reconnect_at.value_or(kForever) || facts_.in_maintenance ||
        said == nullptr || !said->mirror)
        return false;
    const bool has_old_primary =
        (is_primary() && !facts_.is_member()) ||
        (said->role == DataRole::kPrimary && !said->entry.is_member(peer_.node));
    return !has_old_primary && !(mirror_.has_own_writes && said->mirror->has_own_writes);
}

// ---- D16: fitness

CopyState MirrorRules::state() const {
    // An abandoned disk is attached again in a moment, and has lost nothing that was acknowledged.
    if (mirror_.disk == DiskState::kUnknown || applied_ == PeerVerdict::kAbandoned)
        return CopyState::kUnknown;
    if (memory_.is_rebuild_asked) return CopyState::kRebuilding;
    if (mirror_.disk == DiskState::kDown)
        return is_coming_up() ? CopyState::kUnknown : CopyState::kDown;
    if (mirror_.disk == DiskState::kDiskless) return CopyState::kMissing;
    if (mirror_.disk == DiskState::kInconsistent)
        return mirror_.is_connected() ? CopyState::kRebuilding : CopyState::kBroken;
    return state_of_whole_disk();
}

CopyState MirrorRules::state_of_whole_disk() const {
    if (memory_.is_forced) return CopyState::kGood;
    if (facts_.is_contested() && !is_primary()) return CopyState::kSplit;
    const bool peer_has_own_writes = !mirror_.is_connected() && peer_.report != nullptr &&
                                     peer_.report->mirror && peer_.report->mirror->has_own_writes;
    if (peer_has_own_writes && !is_primary() && !is_sole_member())
        return mirror_.has_own_writes ? CopyState::kSplit : CopyState::kOutdated;
    return mirror_.disk == DiskState::kOutdated && !facts_.dropped.d16_fit ? CopyState::kOutdated
                                                                           : CopyState::kGood;
}

std::string MirrorRules::unfit() const {
    if (state() != CopyState::kGood) return fmt::format("its copy {}", describe(state()));
    if (goes_by_record() && !facts_.is_member() && !facts_.dropped.d16_fit)
        return facts_.entry.is_relearned && facts_.record().names(facts_.self)
                   ? "the node has lost its saved replication state and cannot tell whether its "
                     "data is up to date"
                   : "its copy of the data may be out of date";
    if (is_owner_ || is_sole_member() || memory_.is_forced || !facts_.has_view) return {};
    const DataReport* const said = peer_.report;
    if (!mirror_.is_connected() && said != nullptr && said->role == DataRole::kPrimary &&
        said->state == CopyState::kGood)
        return fmt::format("DRBD is not connected to the primary on {}", peer_.name);
    if (!goes_by_record()) return unfit_without_record();
    return peer_.is_absent && !facts_.dropped.d16_fit ? unfit_alone() : std::string();
}

// A node that could not start anyway must not take the vote from the good copy, or fence it.
std::string MirrorRules::unfit_alone() const {
    if (facts_.spec.is_risky && !facts_.has_arbiter) {
        if (is_current()) return {};
    } else if (facts_.has_yielded(facts_.self)) {
        return fmt::format(
            "{} might have kept running without replicating, so its data could be newer",
            peer_.name);
    } else if (facts_.has_yielded(peer_.node) || facts_.witness_counts || is_current()) {
        return {};
    }
    return fmt::format(
        "{} may have newer data, because DRBD has not been in sync since this node started",
        peer_.name);
}

// D19: DRBD's own state decides, as it did under Heartbeat.
std::string MirrorRules::unfit_without_record() const {
    if (is_learning()) return "the node is finding out which copies are in sync";
    // A peer that is heard tells whether it has writes of its own, if it can read its disk.
    const bool has_peer_told = peer_.report != nullptr && peer_.report->mirror &&
                               peer_.report->mirror->disk > DiskState::kDiskless;
    if (mirror_.is_connected() || is_peer_behind() || has_peer_told) return {};
    if (peer_.is_absent && is_current() && may_go_on_without_record()) return {};
    return fmt::format("DRBD is not connected, and {} may have newer data", peer_.name);
}

std::string MirrorRules::start_waits() const {
    if (sees_silent_primary())
        return fmt::format("DRBD is still connected to the primary on {}", peer_.name);
    if (goes_by_record()) return promotion_waits(facts_);
    return is_owner_ && !is_primary() ? unfit_without_record() : std::string();
}

// A promotion that relies on the link fails if the link has broken unnoticed, because the handler
// refuses it then.
bool MirrorRules::may_promote() const {
    if (applied_ != verdict()) return false;
    if (releases(applied_)) return true;
    if (!goes_by_record()) return mirror_.is_in_sync() || is_peer_behind();
    return mirror_.is_in_sync() && promotion_waits(facts_).empty();
}

// ---- D13, D14: the handler's answer

PeerVerdict MirrorRules::release() const {
    if (releases(applied_)) return applied_.value_or(PeerVerdict::kOutdated);
    if (peer_.off_in) return PeerVerdict::kFenced;
    if (peer_.is_absent && !facts_.has_arbiter) return PeerVerdict::kUnreachable;
    const bool is_inconsistent = peer_.report != nullptr && peer_.report->mirror &&
                                 peer_.report->mirror->disk == DiskState::kInconsistent;
    return is_inconsistent ? PeerVerdict::kInconsistent : PeerVerdict::kOutdated;
}

bool MirrorRules::wants_add() const {
    return is_sole_member() && is_peer_in_sync() && !peer_.report->is_leaving && !facts_.is_leaving;
}

std::optional<PeerVerdict> MirrorRules::verdict() const {
    if (facts_.dropped.d13_mark && is_primary() && mirror_.is_frozen) return release();
    if (goes_by_record() && !facts_.record().names(facts_.self)) return PeerVerdict::kStale;
    if (goes_by_record() && !is_sole_member()) return PeerVerdict::kAwaited;
    if (wants_add() && !facts_.dropped.d14_armed) return PeerVerdict::kAwaited;
    if (!facts_.is_settled) return std::nullopt;
    if (is_sole_member()) return release();
    const bool needs_release = is_primary() || (is_owner_ && !mirror_.is_in_sync());
    return needs_release && may_go_on_without_record() ? release() : PeerVerdict::kAwaited;
}

std::optional<DataMember> MirrorRules::candidate() const {
    if (!wants_add() || (applied_ != PeerVerdict::kAwaited && !facts_.dropped.d14_armed))
        return std::nullopt;
    return DataMember{peer_.node, peer_.report->entry.copy};
}

// ---- D15: going on alone

bool MirrorRules::wants_alone() const {
    const DataMember* const named = facts_.record().beside(facts_.self);
    if (!is_owner_ || !goes_by_record() || named == nullptr || !facts_.is_member() ||
        state() != CopyState::kGood)
        return false;
    // The writes of a node that is cut off would make a split brain if the other one has taken
    // over.
    if (peer_.is_absent && (facts_.must_hurry || facts_.is_cut_off)) return false;
    const DataReport* const said = facts_.agreeing(peer_);
    return !mirror_.is_in_sync() ||
           (said != nullptr && (said->entry.copy != named->copy || is_peer_rebuilding()));
}

bool MirrorRules::wants_drop() const {
    if (!wants_alone() || !facts_.has_view) return false;
    const bool has_waited = memory_.alone_wanted_since &&
                            facts_.now >= *memory_.alone_wanted_since + facts_.spec.patience;
    return peer_.is_absent || (peer_.report != nullptr && peer_.report->is_down) || has_waited ||
           facts_.dropped.d15_read_back;
}

bool MirrorRules::is_asked_to_outdate() const {
    const DataReport* const said = facts_.agreeing(peer_);
    return facts_.is_member() && said != nullptr && said->wants_alone;
}

bool MirrorRules::must_outdate() const {
    if (is_owner_ || mirror_.disk < DiskState::kConsistent || memory_.is_rebuild_asked)
        return false;
    if (facts_.dropped.d15_asked && !mirror_.is_connected() && goes_by_record() &&
        peer_.report != nullptr)
        return true;
    if (is_sole_member() || memory_.is_forced) return false;
    if (is_asked_to_outdate()) return true;
    if (mirror_.is_connected()) return false;
    if (goes_by_record() && !facts_.record().names(facts_.self)) return true;
    // D17: the owner lives, and goes on without this copy.
    return facts_.spec.is_risky && !facts_.has_arbiter && peer_.is_absent && memory_.link_lost_at &&
           facts_.address_answered > *memory_.link_lost_at && !facts_.dropped.d17_answered;
}

// ---- D17: without witness or fencing

bool MirrorRules::may_take_risk() const {
    return !sees_silent_primary() && unfit().empty() && !must_outdate();
}

bool MirrorRules::goes_on_by_risk() const {
    return facts_.spec.is_risky && !facts_.has_arbiter && peer_.is_silent && wants_drop() &&
           !may_write_next(facts_.entry, facts_.self, nullptr, facts_.dropped);
}

// ---- D18: letting go while frozen

bool MirrorRules::must_abandon() const {
    if (!mirror_.is_frozen || !is_primary() || facts_.dropped.d18_abandon) return false;
    if (applied_ == PeerVerdict::kAbandoned) return true;
    if (!facts_.is_stopping || is_sole_member()) return false;
    if (!goes_by_record()) return !may_go_on_without_record();
    if (facts_.has_yielded(facts_.self) && !goes_on_by_risk()) return true;
    const bool may_get_yield =
        !peer_.is_absent || facts_.has_yielded(peer_.node) || goes_on_by_risk();
    return !wants_alone() || !may_get_yield;
}

// ---- D19: without a record

bool MirrorRules::may_begin() const {
    const DataReport* const said = peer_.report;
    return !facts_.record().exists() && is_primary() && state() == CopyState::kGood &&
           said != nullptr && !is_learning() && said->role != DataRole::kUnknown &&
           said->role != DataRole::kPrimary;
}

// Both nodes see equal copies, so no record is needed to tell which one is newer.
bool MirrorRules::may_repair_records() const {
    if (!goes_by_record() || !is_peer_in_sync() || peer_.report->role == DataRole::kPrimary)
        return false;
    const bool has_lost = facts_.entry.is_relearned && facts_.record().names(facts_.self);
    const bool peer_has_lost =
        peer_.report->entry.is_relearned && facts_.record().names(peer_.node);
    return peer_has_lost && (!has_lost || facts_.self < peer_.node);
}

}  // namespace hb::resource
