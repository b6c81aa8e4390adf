#include "daemons/hb-resource/data/replica_side.hpp"

#include <algorithm>
#include <utility>

namespace hb::resource {

void ReplicaSide::see(const DriverStatus& status, Duration patience, MonoTime now) {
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
    note_link(ended);
    const bool is_outdated = std::exchange(is_call_outdated_, false);
    followed_.reset();
    if (ended.ok() && action.verb != Verb::kFollow) {
        refusal_.reset();
        has_crashed_ = false;
    }
    if (ended.ok() && action.verb == Verb::kRejoin) is_rebuild_asked_ = false;
    if (action.verb != Verb::kFollow || ended.was_cancelled) return;
    if (!ended.ok()) {
        refusal_ = Refusal{action.token, ended.end};
        return;
    }
    if (!is_outdated) followed_ = action;
    if (!action.host.empty()) has_old_password_ = is_outdated;
    received_at_ = now;
    has_crashed_ = false;
    if (refusal_ && (!action.host.empty() || refusal_->token.empty())) refusal_.reset();
}

// An earlier life of this process may have followed under the number that it finds.
void ReplicaSide::judge(const DataFacts& facts, const LocalCopy& copy) {
    if (facts.record().exists() && (!used_copy_ || copy.runs(Verb::kFollow) || facts.is_member()))
        used_copy_ = facts.entry.copy;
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
    if (refusal(facts) == DriverDone::End::kDiverged) return CopyState::kDiverged;
    return refusal(facts) == DriverDone::End::kAhead ? CopyState::kAhead : CopyState::kGood;
}

bool ReplicaSide::needs_admin(const DataFacts& facts, const LocalCopy& copy) const {
    const CopyState now = state(facts, copy);
    return (now == CopyState::kForeign && !copy.status().is_empty) ||
           (now == CopyState::kDiverged && facts.entry.is_preserved) ||
           (now == CopyState::kAhead && !facts.is_member());
}

bool ReplicaSide::may_rejoin(const DataFacts& facts, const LocalCopy& copy) const {
    const CopyState now = state(facts, copy);
    const bool needs_it =
        now != CopyState::kGood && now != CopyState::kUnknown && now != CopyState::kAhead;
    return needs_it && !needs_admin(facts, copy) && facts.primary() != nullptr &&
           (!facts.is_member() || facts.dropped.d9_member);
}

bool ReplicaSide::wants_new_copy(const DataFacts& facts, const LocalCopy& copy) const {
    return may_rejoin(facts, copy) && used_copy_ == facts.entry.copy;
}

std::optional<DriverAction> ReplicaSide::next_action(const DataFacts& facts,
                                                     const LocalCopy& copy) const {
    const DataPeer* const primary = facts.primary();
    if (may_rejoin(facts, copy)) {
        const bool has_new_number = used_copy_ != facts.entry.copy && facts.is_settled;
        if (!has_new_number && !facts.dropped.d9_member) return std::nullopt;
        return DriverAction{.verb = Verb::kRejoin,
                            .host = host_of(*primary->report),
                            .token = primary->report->token,
                            .is_drastic = is_rebuild_asked_,
                            .needs_tls = primary->report->ends.has_tls};
    }
    if (!facts.record().exists() || state(facts, copy) != CopyState::kGood) return std::nullopt;
    if (primary == nullptr) {
        // A replica that runs already is promoted sooner.
        const bool runs = copy.status().role == DataRole::kReplica;
        return runs ? std::nullopt : std::optional(DriverAction{Verb::kFollow});
    }
    const DriverAction follow{
        .verb = Verb::kFollow,
        .host = host_of(*primary->report),
        .token = primary->report->token,
        .name = replica_name({facts.self, facts.entry.copy}, primary->report->token),
        .needs_tls = primary->report->ends.has_tls};
    return followed_ == follow ? std::nullopt : std::optional(follow);
}

}  // namespace hb::resource
