#include "daemons/hb-resource/data/replica_side.hpp"

#include <algorithm>
#include <utility>

#include "daemons/hb-resource/data/record_wishes.hpp"

namespace hb::resource {

namespace {
// Files that do not come are reported, and must not leave the data without a second copy.
constexpr Duration kFilesTake = std::chrono::seconds(15);
}  // namespace

void ReplicaSide::see(const DriverStatus& status, Duration patience, MonoTime now) {
    if (status.role != DataRole::kReplica) last_token_.clear();
    // The admin has not given up the data on a volume that is mounted later.
    if (status.is_held && status.data == CopyState::kMissing) is_rebuild_asked_ = false;
    // A replica that does not answer yet cannot say that it is still empty.
    const bool is_mute = status.role == DataRole::kReplica && !status.knows_replicas;
    is_unused_ = is_unused(status.is_empty || (is_unused_ && is_mute), status.history);
    if (!followed_) return;
    if (status.is_receiving) received_at_ = now;
    has_crashed_ = status.role == DataRole::kStopped;
    // Only another `follow` tells whether the replica has fallen too far behind.
    const bool is_stuck = !followed_->host.empty() && now - received_at_ >= patience;
    if (status.role != DataRole::kReplica || is_stuck) followed_.reset();
}

// D8: only a try shows whether a link works from end to end, firewalls included.
std::string ReplicaSide::host_of(const DataReport& primary) const {
    if (primary.ends.hosts.empty() || primary.token != failed_token_) return primary.host;
    return std::ranges::min(primary.ends.hosts, {}, [this](const std::string& host) {
        const auto failed = std::ranges::find(failed_hosts_, host);
        return failed == failed_hosts_.end() ? -1 : failed - failed_hosts_.begin();
    });
}

void ReplicaSide::note_link(const LocalCopy::Ended& ended) {
    using enum DriverDone::End;
    const DriverAction& action = ended.action;
    if (action.host.empty() || ended.was_cancelled ||
        (ended.end != kFailed && ended.end != kTimedOut))
        return;
    if (std::exchange(failed_token_, action.token) != action.token) failed_hosts_.clear();
    std::erase(failed_hosts_, action.host);
    if (failed_hosts_.size() == limits::kDataHosts) failed_hosts_.erase(failed_hosts_.begin());
    failed_hosts_.push_back(action.host);
}

void ReplicaSide::ended(const LocalCopy::Ended& ended, MonoTime now) {
    const DriverAction& action = ended.action;
    if (action.verb == Verb::kStatus || action.verb == Verb::kDiscard) return;
    // The admin has agreed to one try, and not to a deletion at some later time.
    if (action.deletes_first) deletes_first_ = false;
    note_link(ended);
    if (ended.ok() && (action.verb == Verb::kProbe || !action.host.empty())) fork_ = {fork_.era};
    const bool is_outdated = std::exchange(is_call_outdated_, false);
    followed_.reset();
    if (ended.ok() && action.verb != Verb::kFollow) {
        refusal_.reset();
        has_crashed_ = false;
        last_token_.clear();
    }
    if (ended.ok() && action.verb == Verb::kRejoin) is_rebuild_asked_ = false;
    if (action.verb != Verb::kFollow || ended.was_cancelled) return;
    if (!ended.ok()) {
        refusal_ = Refusal{action.token, ended.end};
        return;
    }
    if (!is_outdated) followed_ = action;
    if (!action.token.empty()) last_token_ = action.token;
    if (!action.host.empty()) has_old_password_ = is_outdated;
    received_at_ = now;
    has_crashed_ = false;
    if (refusal_ && (!action.host.empty() || refusal_->token.empty())) refusal_.reset();
}

// An earlier life of this process may have followed under the number that it finds.
void ReplicaSide::judge(const DataFacts& facts, const LocalCopy& copy) {
    const bool is_used =
        copy.runs(Verb::kFollow) || facts.is_member() || copy.status().stamp == facts.entry.copy;
    if (facts.record().exists() && (!used_copy_ || is_used)) used_copy_ = facts.entry.copy;
    // A server that starts with the settings of its package would need a restart for the group's.
    const bool is_first = is_unused_ || state(facts, copy) == CopyState::kMissing;
    if (!facts.awaits_files)
        awaits_files_until_ = kNever;
    else if (awaits_files_until_ == kNever && is_first && may_rejoin(facts, copy))
        awaits_files_until_ = facts.now + kFilesTake;
    if (fork_.era != facts.record().id.era) fork_ = {facts.record().id.era};
    // A partner that reports the split starts no more, so a rebooted node has to take its word.
    const DataPeer* const partner = facts.partner();
    const bool is_told = fork_.is_partner_ahead && partner != nullptr &&
                         partner->report != nullptr && partner->report->state == CopyState::kSplit;
    if (is_told || refusal(facts) == DriverDone::End::kAhead) fork_.is_own_ahead = true;
}

bool ReplicaSide::has_fresh_number(const DataFacts& facts) const {
    return used_copy_ && used_copy_ != facts.entry.copy && facts.is_settled;
}

bool ReplicaSide::is_split(const DataFacts& facts, const LocalCopy& copy) const {
    if (!copy.status().token.empty()) return false;
    if (facts.entry.is_split || facts.is_contested()) return true;
    // While the other copy is promoted, this one has to report its refusal, which ends that start.
    const bool refuse_each_other = fork_.is_own_ahead && fork_.is_partner_ahead &&
                                   fork_.era == facts.record().id.era && facts.is_member() &&
                                   facts.primary() == nullptr;
    return (refuse_each_other || check_.beside_partner(facts) == Kinship::kForeignFork) &&
           !facts.dropped.d23_fork;
}

// A refusal ends with the promotion that it was about: the copy may be the only one left then.
std::optional<DriverDone::End> ReplicaSide::refusal(const DataFacts& facts) const {
    if (!refusal_) return std::nullopt;
    const DataPeer* const primary = facts.primary();
    const bool holds = refusal_->token.empty() ||
                       (primary != nullptr && primary->report->token == refusal_->token);
    return holds ? std::optional(refusal_->end) : std::nullopt;
}

bool ReplicaSide::has_failed(const DataFacts& facts) const {
    return has_crashed_ || refusal(facts).has_value();
}

CopyState ReplicaSide::state(const DataFacts& facts, const LocalCopy& copy) const {
    const DriverStatus& status = copy.status();
    if (!copy.is_known()) return CopyState::kUnknown;
    if (copy.runs(Verb::kRejoin) || (is_rebuild_asked_ && facts.primary() != nullptr))
        return CopyState::kRebuilding;
    if (status.data != CopyState::kGood) return status.data;
    if (facts.record().exists() && status.lineage != facts.record().lineage)
        return CopyState::kForeign;
    if (is_split(facts, copy)) return CopyState::kSplit;
    if (!check_.why_outdated(facts).empty()) return CopyState::kOutdated;
    const std::optional<DriverDone::End> end = refusal(facts);
    if (end == DriverDone::End::kDiverged || end == DriverDone::End::kNeedsAdmin)
        return CopyState::kDiverged;
    if (end != DriverDone::End::kAhead) return CopyState::kGood;
    // D12: a primary that was forced has lost nothing; it never had those writes.
    return facts.entry.is_preserved ? CopyState::kDiverged : CopyState::kAhead;
}

bool ReplicaSide::needs_admin(const DataFacts& facts, const LocalCopy& copy) const {
    const CopyState now = state(facts, copy);
    return (now == CopyState::kForeign && !copy.status().is_empty) ||
           (now == CopyState::kDiverged && !is_unused_ &&
            (facts.entry.is_preserved || refusal(facts) == DriverDone::End::kNeedsAdmin)) ||
           now == CopyState::kSplit || (now == CopyState::kAhead && !facts.is_member());
}

bool ReplicaSide::may_rejoin(const DataFacts& facts, const LocalCopy& copy) const {
    const CopyState now = state(facts, copy);
    const bool needs_it =
        now != CopyState::kGood && now != CopyState::kUnknown && now != CopyState::kAhead;
    if (check_.is_held(facts) && !is_rebuild_asked_) return false;
    return needs_it && !needs_admin(facts, copy) && facts.primary() != nullptr &&
           (!facts.is_member() || facts.dropped.d9_member);
}

bool ReplicaSide::wants_new_copy(const DataFacts& facts, const LocalCopy& copy) const {
    const bool wants_stamp = check_.is_other_copy(facts) && !check_.is_held(facts) &&
                             state(facts, copy) == CopyState::kGood && facts.primary() != nullptr;
    return (wants_stamp || may_rejoin(facts, copy)) && used_copy_ == facts.entry.copy;
}

std::optional<DriverAction> ReplicaSide::next_action(const DataFacts& facts,
                                                     const LocalCopy& copy) const {
    const DataPeer* const primary = facts.primary();
    if (may_rejoin(facts, copy)) {
        if ((!has_fresh_number(facts) && !facts.dropped.d9_member) || check_.is_stamping() ||
            facts.now < awaits_files_until_)
            return std::nullopt;
        return DriverAction{
            .verb = Verb::kRejoin,
            .host = host_of(*primary->report),
            .token = primary->report->token,
            .is_drastic =
                is_rebuild_asked_ || (is_unused_ && state(facts, copy) == CopyState::kDiverged),
            .needs_tls = primary->report->ends.has_tls,
            .deletes_first = is_rebuild_asked_ && deletes_first_};
    }
    const CopyState now = state(facts, copy);
    if (!facts.record().exists() || check_.is_held(facts) ||
        (now != CopyState::kGood && now != CopyState::kSplit))
        return std::nullopt;
    if (primary == nullptr || now == CopyState::kSplit) {
        // A replica that runs already is promoted sooner, and an admin can look at its data.
        const bool runs = copy.status().role == DataRole::kReplica;
        // D8: it would stream from a backup of its primary that an admin starts at that address.
        const bool calls_in_vain =
            !followed_ && !last_token_.empty() && !copy.status().is_receiving;
        return runs && !calls_in_vain ? std::nullopt : std::optional(DriverAction{Verb::kFollow});
    }
    // D20: the data bears a number before it can join the in-sync set under that number.
    if (!facts.is_member() && check_.lacks_stamp(facts)) return std::nullopt;
    const DriverAction follow{
        .verb = Verb::kFollow,
        .host = host_of(*primary->report),
        .token = primary->report->token,
        .name = replica_name({facts.self, facts.entry.copy}, primary->report->token),
        .needs_tls = primary->report->ends.has_tls};
    return followed_ == follow ? std::nullopt : std::optional(follow);
}

}  // namespace hb::resource
