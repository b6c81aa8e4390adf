#include "daemons/hb-resource/data/primary_side.hpp"

#include <algorithm>
#include <bit>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

// Writes wait while a new member receives this much.
constexpr std::uint64_t kNearlyCaughtUp = std::uint64_t{4} << 20;
constexpr Duration kUnfinishedPause = 10s;

bool needs_new_copy(const DataReport& report, const DataMember& named) {
    const bool may_be_good = report.state == CopyState::kGood ||
                             report.state == CopyState::kUnknown ||
                             report.state == CopyState::kAhead;
    return !may_be_good || (report.entry.copy != 0 && report.entry.copy != named.copy);
}

// D23: a copy that reports a fork is about to see the promotion, and to refuse it.
bool stays_down(const DataReport* report) {
    return report != nullptr && report->is_down &&
           (report->state != CopyState::kSplit || report->entry.is_split);
}

}  // namespace

// Otherwise each status would make a new report.
std::uint64_t shown_lag(std::uint64_t bytes) {
    return bytes < limits::kLeastLagBytes ? 0 : std::bit_floor(bytes);
}

void PrimarySide::see(const DriverStatus& status, MonoTime now) {
    if (applied_ != status.waits) applied_.reset();
    is_unfinished_ = status.is_unfinished;
    if (!status.knows_replicas) return;
    std::map<std::string, Seen> seen;
    for (const DriverStatus::Replica& replica : status.replicas) {
        const auto before = seen_.find(replica.name);
        const bool has_moved = before == seen_.end() || before->second.position != replica.position;
        seen[replica.name] = {replica.position, replica.lag, has_moved || replica.lag == 0};
    }
    seen_ = std::move(seen);
    const auto awaited = seen_.find(status.waits);
    if (looked_at_ == MonoTime{} && confirmed_at_ == MonoTime{}) confirmed_at_ = now;
    if (awaited != seen_.end() && awaited->second.makes_progress) confirmed_at_ = now;
    looked_at_ = now;
}

void PrimarySide::ended(const LocalCopy::Ended& ended, MonoTime now) {
    const DriverAction& action = ended.action;
    if (action.verb == Verb::kProbe && ended.ok()) {
        confirmed_at_ = now;
        if (growth_ && growth_->is_awaited) growth_->is_confirmed = true;
    }
    if (action.verb == Verb::kRestart) confirmed_at_ = now;  // the replica has to connect again
    if (action.verb != Verb::kPromote && action.verb != Verb::kWait) return;
    if (applied_ != action.name) confirmed_at_ = now;
    applied_ = ended.ok() ? std::optional(action.name) : std::nullopt;
    admitted_ = std::exchange(is_call_outdated_, false) ? std::nullopt : action.admission;
    told_at_ = now;
    if (growth_ && applied_ == replica_name(growth_->candidate, token_)) growth_->is_awaited = true;
}

const PrimarySide::Seen* PrimarySide::seen_of(const DataPeer& peer) const {
    if (peer.report == nullptr) return nullptr;
    const auto seen = seen_.find(replica_name({peer.node, peer.report->entry.copy}, token_));
    return seen == seen_.end() ? nullptr : &seen->second;
}

bool PrimarySide::follows_us(const DataPeer& peer) const {
    return peer.report != nullptr && peer.report->role == DataRole::kReplica &&
           peer.report->token == token_ && !peer.report->is_down;
}

bool PrimarySide::may_be_added(const DataPeer& peer, const DataFacts& facts) const {
    const Seen* const seen = follows_us(peer) ? seen_of(peer) : nullptr;
    return seen != nullptr && seen->makes_progress && seen->lag <= kNearlyCaughtUp &&
           !facts.record().names(peer.node);
}

// D31
const DataPeer* PrimarySide::wished_candidate(const DataFacts& facts) const {
    const DataPeer* const wished = facts.successor ? facts.peer(*facts.successor) : nullptr;
    return wished != nullptr && may_be_added(*wished, facts) && !facts.dropped.d31_exchange
               ? wished
               : nullptr;
}

const DataPeer* PrimarySide::candidate(const DataFacts& facts) const {
    if (const DataPeer* const wished = wished_candidate(facts)) return wished;
    for (const DataPeer& peer : facts.peers)
        if (may_be_added(peer, facts)) return &peer;
    return nullptr;
}

void PrimarySide::judge(const DataFacts& facts) {
    const bool is_alone = facts.is_member() && facts.record().set.size() == 1;
    if (!is_alone) {
        growth_.reset();
        if (silence() >= facts.spec.patience && facts.now >= pause_.ends()) pause_.begin(facts.now);
        return;
    }
    if (growth_) {
        const DataPeer* const peer = facts.peer(growth_->candidate.node);
        const bool is_gone = peer == nullptr || peer->is_absent ||
                             (peer->report != nullptr && peer->report->is_down);
        if (is_gone || facts.now >= growth_->since + facts.spec.patience) {
            growth_.reset();
            pause_.begin(facts.now);
        } else if (facts.dropped.d7_wait || (facts.dropped.d7_probe && growth_->is_awaited)) {
            growth_->is_confirmed = true;
        }
        return;
    }
    // Writes that wait are acknowledged first, and no earlier call is taken for one of D7.
    const bool is_at_rest = facts.is_settled && applied_ && applied_ == awaited(facts);
    if (!is_at_rest || facts.now < std::max(pause_.ends(), parts_until_)) return;
    if (const DataPeer* const peer = candidate(facts))
        growth_ = Growth{.candidate = {peer->node, peer->report->entry.copy}, .since = facts.now};
}

std::optional<std::string> PrimarySide::awaited(const DataFacts& facts) const {
    if (const DataMember* const other = facts.record().beside(facts.self))
        return facts.dropped.d6_order && wants_drop(facts) ? kNoReplica
                                                           : replica_name(*other, token_);
    if (growth_ && !facts.dropped.d7_wait) return replica_name(growth_->candidate, token_);
    if (!facts.is_settled && !facts.dropped.d7_settled) return std::nullopt;
    return facts.spec.needs_two ? kNobodyReplica : kNoReplica;
}

std::optional<DriverAction> PrimarySide::next_action(const DataFacts& facts,
                                                     const Admission& admission,
                                                     bool wants_probe) const {
    const std::optional<std::string> name = awaited(facts);
    if (!name) return std::nullopt;
    const bool tries_again = is_unfinished_ && looked_at_ >= told_at_ + kUnfinishedPause;
    if (applied_ != name || admitted_ != admission || tries_again)
        return DriverAction{.verb = Verb::kWait, .name = *name, .admission = admission};
    if (wants_probe || (growth_ && !growth_->is_confirmed)) return DriverAction{Verb::kProbe};
    return std::nullopt;
}

bool PrimarySide::wants_drop(const DataFacts& facts) const {
    const DataMember* const named = facts.record().beside(facts.self);
    if (named == nullptr || !facts.has_view) return false;
    const DataPeer* const other = facts.partner();
    const DataReport* const report = other == nullptr ? nullptr : other->report;
    if (report != nullptr && report->state == CopyState::kAhead) return false;
    if (facts.now < parts_until_ && !facts.dropped.d27_part) return true;
    if (wished_candidate(facts) != nullptr && facts.now >= pause_.ends()) return true;
    const bool is_missing = other == nullptr || other->is_absent || stays_down(report) ||
                            silence() >= facts.spec.patience;
    // With copies=2 nothing is acknowledged without the other member, so it may as well stay one.
    if (!is_missing || !facts.spec.needs_two) return is_missing;
    return (report != nullptr && needs_new_copy(*report, *named)) || candidate(facts) != nullptr;
}

std::optional<DataMember> PrimarySide::confirmed_candidate() const {
    return growth_ && growth_->is_confirmed ? std::optional(growth_->candidate) : std::nullopt;
}

bool PrimarySide::is_blocked(const DataFacts& facts) const {
    if (facts.record().set.size() == 1) return facts.spec.needs_two;
    const DataPeer* const other = facts.partner();
    return other == nullptr || other->is_absent || stays_down(other->report) ||
           2 * silence() >= facts.spec.patience;
}

bool PrimarySide::expects_candidate(const DataFacts& facts) const {
    return facts.record().set.size() == 1 && !growth_ && facts.now >= pause_.ends() &&
           std::ranges::any_of(facts.peers, [this](const DataPeer& peer) {
               return follows_us(peer) && seen_of(peer) == nullptr;
           });
}

std::map<NodeId, std::uint64_t> PrimarySide::lags(const DataFacts& facts) const {
    std::map<NodeId, std::uint64_t> all;
    for (const DataPeer& peer : facts.peers)
        if (const Seen* const seen = seen_of(peer)) all[peer.node] = shown_lag(seen->lag);
    return all;
}

MonoTime PrimarySide::next_deadline(const config::DataSpec& spec, MonoTime from) const {
    Soonest next(from);
    if (growth_) next.at(growth_->since + spec.patience);
    next.at(pause_.ends());
    next.at(parts_until_);
    return next.get();
}

}  // namespace hb::resource
