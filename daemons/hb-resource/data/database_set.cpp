#include "daemons/hb-resource/data/database_set.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "daemons/hb-resource/data/data_log.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

constexpr Duration kLongestStatusPause = 1s;
constexpr int kStatusesInPatience = 5;
constexpr Duration kPartingTime = 30s;
constexpr const char* kWaitsForAdmin = "its copy waits for an admin";

}  // namespace

// ---- inputs

void DatabaseSet::take(const DataOperation& operation, MonoTime now) {
    operations_.add(operation, now);
    if (operation.operation == Operation::kStatus) {
        if (is_owner_) copy_.look_again();
        return;
    }
    has_looked_ = true;
    is_owner_ = operation.operation == Operation::kStart;
    if (!is_owner_) primary_.reset();
    if (is_owner_) clean_stop_took_ = {};
    crash_.revival_has_ended();
    copy_.forget_failure();
}

void DatabaseSet::take(const DataOperationCancelled& cancelled, DataOutput& out) {
    operations_.cancel(cancelled, out);
}

// The data may have been exchanged since the last status. The new record must be about what is
// on the disk now, or the copy that the admin has chosen would count as outdated.
bool DatabaseSet::force(const DataFacts& facts) {
    force_awaits_status_ = true;
    copy_.look_again();
    check_.agree();
    forced_without_ = {};
    for (const DataPeer& peer : facts.peers)
        if (peer.is_absent) forced_without_.insert(peer.node);
    if (!forced_without_.empty() && !serves() && !facts.dropped.d12_effect) return false;
    forced_on_ = facts.record().id;
    return true;
}

void DatabaseSet::part(MonoTime now) {
    if (primary_) primary_->part(now + kPartingTime);
}

void DatabaseSet::password_changed() {
    if (primary_) primary_->repeat_wait(copy_.runs(Verb::kPromote) || copy_.runs(Verb::kWait));
    replica_.repeat_follow(copy_.runs(Verb::kFollow));
}

void DatabaseSet::take(const DriverAdvanced& advanced, MonoTime now) {
    preparation_.take(advanced);
    if (!copy_.take(advanced)) return;
    operations_.extend(now);
    crash_.recovery_advances();
}

void DatabaseSet::take(const DriverDone& done, const DataFacts& facts, DataOutput& out) {
    using enum OperationDone::Outcome;
    preparation_.take(done, facts, out);
    if (check_.take(done, facts, out)) copy_.look_again();
    if (chores_.take(done, facts, out)) copy_.look_again();
    const std::optional<LocalCopy::Ended> ended = copy_.take(done, facts.now);
    if (!ended) return;
    log_call(*ended, facts, out);
    const Verb verb = ended->action.verb;
    if (verb == Verb::kStatus) return take_status(*ended, facts, out);
    if (primary_) primary_->ended(*ended, facts.now);
    replica_.ended(*ended, facts.now);
    if (verb == Verb::kProbe && ended->ok()) commits_.test_passed(facts.pace, facts.now);
    if (verb == Verb::kRestart && crash_.revives()) {
        crash_.revival_has_ended();
        if (!ended->ok()) primary_.reset();
        out.actions.emplace_back(PrimaryChanged{facts.spec.group, facts.spec.name});
    }
    if (serves() || (ended->ok() && (verb == Verb::kFollow || verb == Verb::kRejoin))) crash_.end();
    if (verb == Verb::kDemote && !ended->action.is_drastic && copy_.status().can_prepare)
        clean_stop_took_ += ended->took;
    if (ended->was_cancelled) return;
    if (verb == Verb::kDiscard) has_discarded_ = true;
    if (verb == Verb::kDemote && ended->ok()) chores_.primary_has_ended();
    if (verb == Verb::kRejoin && ended->ok()) check_.forget_volume();
    const auto outcome = ended->ok()                                ? kOk
                         : ended->end == DriverDone::End::kTimedOut ? kTimeout
                                                                    : kFailed;
    const std::string detail = ended->ok() ? std::string() : ended->text;
    if (verb == Verb::kDemote) operations_.answer(Operation::kStop, outcome, detail, out);
    if (verb == Verb::kProbe && ended->ok()) operations_.answer(Operation::kStart, kOk, "", out);
    if (verb == Verb::kPromote && !ended->ok())
        operations_.answer(Operation::kStart, outcome, detail, out);
    if (verb == Verb::kStop && !ended->ok()) leaves_until_ = kNever;
}

void DatabaseSet::take_status(const LocalCopy::Ended& ended, const DataFacts& facts,
                              DataOutput& out) {
    using enum OperationDone::Outcome;
    force_awaits_status_ = false;
    if (!ended.ok())
        return operations_.answer(Operation::kStatus,
                                  ended.end == DriverDone::End::kTimedOut ? kTimeout : kUnknown,
                                  ended.text, out);
    const DriverStatus& status = copy_.status();
    if (!std::exchange(has_looked_, true) && status.role == DataRole::kPrimary &&
        !status.token.empty()) {
        is_owner_ = true;
        primary_.emplace(status.token);
    }
    check_.see_status(facts);
    chores_.see(status);
    if (turn_ == Turn::kChecking) turn_ = Turn::kChecked;
    if (status.data == CopyState::kGood) {
        volumes_ = {status.volume, status.log_volume};
        std::erase_if(volumes_, [](const std::string& path) { return !path.starts_with('/'); });
    }
    const std::uint64_t end = status.history ? status.history->end : 0;
    writes_nothing_ =
        std::exchange(end_of_writes_, end) == end && status.role != DataRole::kStopped;
    replica_.see(status, facts.spec.patience, facts.now);
    if (serves()) {
        if (primary_->was_overridden(status))
            say_of_data(
                facts, Level::kWarn, "data-wait-lost",
                fmt::format("a database setting was changed, so {} may be acknowledging writes "
                            "without waiting for its replica. Restoring synchronous replication",
                            facts.spec.name),
                out);
        primary_->see(status, facts.now);
        loses_by_move_ = !status.weakness.empty();
        commits_.see(status.acknowledged, facts.pace, facts.now);
        if ((writes_nothing_ || !status.acknowledged) && !shows_trouble(facts))
            commits_.see_calm(facts.pace, facts.now);
        return operations_.answer(Operation::kStatus, kRunning, "", out);
    }
    if (!is_owner_) return;
    if (operations_.has(Operation::kStart)) {
        if (copy_.may_be_primary() && status.role != DataRole::kPrimary && primary_)
            operations_.answer(Operation::kStart, kFailed,
                               "the database stopped after it was promoted to primary", out);
        return;
    }
    if (primary_ && !crash_.revives()) lose_primary(facts, out);
    operations_.answer(Operation::kStatus, kNotRunning, "", out);
}

void DatabaseSet::lose_primary(const DataFacts& facts, DataOutput& out) {
    out.actions.emplace_back(PrimaryChanged{facts.spec.group, facts.spec.name});
    crash_.begin(copy_.status(), loses_by_move_, facts);
    // Another primary can only be one that an admin has started by hand.
    const bool has_rival = std::ranges::any_of(facts.peers, [](const DataPeer& peer) {
        return peer.report != nullptr && peer.report->role == DataRole::kPrimary;
    });
    if (has_rival || !unfit(facts).empty()) crash_.revival_has_ended();
    if (!crash_.revives()) primary_.reset();
}

// ---- what holds

bool DatabaseSet::serves() const {
    return primary_ && copy_.status().role == DataRole::kPrimary &&
           copy_.status().token == primary_->token();
}

// H2: of a primary that serves. A server that does not answer leaves its replicas unknown.
bool DatabaseSet::shows_trouble(const DataFacts& facts) const {
    const DriverStatus& status = copy_.status();
    return facts.host_is_doubted || status.is_committing || !status.knows_replicas ||
           status.is_blocked || (primary_ && primary_->is_blocked(facts));
}

// A test write that has failed is repeated, because its failure stays in the status until then.
bool DatabaseSet::wants_probe(const DataFacts& facts) const {
    return serves() && !facts.in_maintenance && !facts.is_leaving && !facts.is_stopping &&
           (facts.now >= commits_.test_due() || copy_.has_failed(Verb::kProbe));
}

bool DatabaseSet::can_prepare(const DataFacts& facts) const {
    return serves() && copy_.status().can_prepare && !facts.is_cut_off &&
           !facts.dropped.d29_prepare;
}

bool DatabaseSet::is_restart_due(const DataFacts& facts) const {
    return serves() && !copy_.runs(Verb::kRestart) &&
           restarts_.is_turn_of_primary(facts, copy_.status());
}

bool DatabaseSet::is_struggling() const {
    return commits_.waits_since() || !operations_.is_empty() || copy_.has_failed_status() ||
           copy_.has_failed(Verb::kPromote) || copy_.has_failed(Verb::kDemote) ||
           (is_owner_ && !serves());
}

// A database that no record is about is not touched, and neither is one that would lose by it.
bool DatabaseSet::is_ours(const DataFacts& facts) const {
    return facts.record().exists() && copy_.status().lineage == facts.record().lineage &&
           !check_.awaits_consent();
}

// The admin has set aside all that the record and the marks say about the copy.
std::string DatabaseSet::unfit_if_chosen(const DataFacts& facts) const {
    const DriverStatus& status = copy_.status();
    if (facts.choice == Choice::kVoid) return "its copy was forced, but another node has come back";
    if (status.data != CopyState::kGood) return fmt::format("its copy {}", describe(status.data));
    return status.is_held || check_.awaits_consent() ? kWaitsForAdmin : "";
}

std::string DatabaseSet::unfit(const DataFacts& facts) const {
    if (facts.choice != Choice::kNone) return unfit_if_chosen(facts);
    const CopyState state = replica_.state(facts, copy_);
    if (!facts.record().exists()) {
        if (is_owner_) return {};  // it was found running, and hb-membership has not answered yet
        const std::string why = first_record_waits(facts, standing(facts));
        if (why.empty() && check_.is_held(facts)) return kWaitsForAdmin;
        return why.empty() ? "the nodes are still initializing the replication state" : why;
    }
    const bool is_usable = state == CopyState::kGood || state == CopyState::kAhead ||
                           (state == CopyState::kMissing && facts.dropped.d2_good);
    if (!is_usable) return fmt::format("its copy {}", describe(state));
    if (check_.is_held(facts) && !serves()) return kWaitsForAdmin;
    if (facts.dropped.d2_member) return {};
    if (facts.is_member()) {
        // A primary is not stopped for a copy that may turn out to have diverged.
        const DataPeer* const primary = facts.owner == self_ ? nullptr : facts.primary();
        if (is_owner_ || primary == nullptr || primary->report->token == replica_.followed_token())
            return {};
        return fmt::format("its database is not replicating from the primary on {}", primary->name);
    }
    return facts.entry.is_relearned && facts.record().names(self_)
               ? "its saved replication state was lost, so its data might be out of date"
               : "its copy of the data may be out of date";
}

std::string DatabaseSet::start_waits(const DataFacts& facts) const {
    if (facts.choice == Choice::kHolds && !force_awaits_status_) return {};
    if (facts.choice != Choice::kNone) return "saving the admin's choice of this copy";
    if (std::string why = promotion_waits(facts); !why.empty()) return why;
    if (check_.is_undecided(facts)) return "checking that the copy has every acknowledged write";
    // D23: a member that is present says what it has, unless its driver fails.
    const DataPeer* const other = facts.partner();
    if (other == nullptr || other->report == nullptr || !replica_.last_token().empty()) return {};
    if (!other->report->caution.empty())
        return fmt::format("the copy on {} may be newer, and waits for an admin", other->name);
    return other->report->state != CopyState::kUnknown || !other->report->problem.empty()
               ? std::string()
               : fmt::format("waiting for {} to examine its copy", other->name);
}

// A replica lacks only unacknowledged writes of the primary that it was following. So a planned
// move and a takeover need no comparison.
std::optional<Kinship> DatabaseSet::beside_partner(const DataFacts& facts) const {
    const std::optional<Kinship> found = check_.beside_partner(facts);
    if (!found || facts.choice != Choice::kNone || facts.dropped.d23_ahead) return std::nullopt;
    const auto& theirs = facts.partner()->report->history;
    const bool has_followed = theirs && !theirs->timelines.empty() &&
                              !replica_.last_token().empty() &&
                              theirs->timelines.back().token == replica_.last_token();
    return has_followed && found == Kinship::kBehind ? std::nullopt : found;
}

OwnStanding DatabaseSet::standing(const DataFacts& facts) const {
    const CopyState state = replica_.state(facts, copy_);
    return {.state = state,
            .lineage = copy_.status().lineage,
            .is_owner = is_owner_,
            .is_primary =
                is_owner_ ? serves()
                          : copy_.may_be_primary() && is_ours(facts) && !facts.has_stepped_aside,
            // D25: the fault may be this node's own, and the replica's promise would bind it.
            .wants_drop = serves() && primary_->wants_drop(facts) && !facts.host_is_doubted,
            .wants_new_copy = !is_owner_ && !facts.is_leaving && !facts.in_maintenance &&
                              replica_.wants_new_copy(facts, copy_),
            .candidate = serves() ? primary_->confirmed_candidate() : std::nullopt,
            .is_contested = state == CopyState::kSplit && facts.is_member(),
            .is_empty = copy_.status().is_empty,
            .is_held = check_.is_held(facts),
            .is_replica = copy_.status().role == DataRole::kReplica};
}

std::optional<ipc::DataWish> DatabaseSet::wish(const DataFacts& facts) {
    replica_.judge(facts, copy_);
    if (facts.choice != Choice::kNone) {
        if (facts.choice != Choice::kHolds || !serves() || !is_owner_) return std::nullopt;
        return ipc::DataWish{.name = facts.spec.name,
                             .on = facts.record().id,
                             .step = ipc::DataStep::kForce,
                             .lineage = copy_.status().lineage};
    }
    if (serves()) primary_->judge(facts);
    if (forced_on_ != facts.record().id || copy_.status().lineage.empty()) forced_on_.reset();
    // A hanging volume can delay the force until a node with the newer data is back.
    for (const DataPeer& peer : facts.peers)
        if (peer.report != nullptr && forced_without_.contains(peer.node)) forced_on_.reset();
    if (!forced_on_) return next_wish(facts, standing(facts));
    if (force_awaits_status_) return std::nullopt;
    return ipc::DataWish{.name = facts.spec.name,
                         .on = *forced_on_,
                         .step = ipc::DataStep::kForce,
                         .lineage = copy_.status().lineage};
}

// ---- the next call of the driver

bool DatabaseSet::must_demote(const DataFacts& facts) const {
    if (!copy_.may_be_primary()) return operations_.has(Operation::kStop) && !copy_.is_certain();
    if (operations_.has(Operation::kStop)) return true;
    if (facts.choice == Choice::kVoid && !facts.in_maintenance) return true;
    if (facts.choice != Choice::kNone && is_owner_) return false;
    if (!is_ours(facts)) return false;
    // An admin may have put a former copy to another use.
    if (facts.is_dismissed && !facts.is_member() && copy_.status().token.empty()) return false;
    const bool is_deposed = !facts.is_member() && !facts.dropped.d2_member;
    return is_deposed || (!is_owner_ && !facts.in_maintenance);
}

// Writes would wait from the stop of the replica until the primary has dropped it.
bool DatabaseSet::may_stop_replica(const DataFacts& facts) const {
    if (!leaves_until_) return false;
    if (facts.is_dismissed) return !facts.record().names(self_) || facts.record().set.size() == 1;
    const bool has_to_yield = wants_yield(facts, standing(facts)) && !facts.has_yielded(self_);
    const bool is_awaited = facts.is_member() && facts.primary() != nullptr;
    return facts.now >= *leaves_until_ || (!has_to_yield && !is_awaited);
}

// D26. The primary drops such a replica, so that no write waits for its restart.
bool DatabaseSet::steps_out(const DataFacts& facts) const {
    return turn_ == Turn::kChecked && !is_owner_ &&
           restarts_.is_turn_of_replica(facts, copy_.status());
}

bool DatabaseSet::has_stopped(const DataFacts& facts) const {
    if (is_owner_) return facts.in_maintenance;
    if (!may_stop_replica(facts) || copy_.running() != nullptr) return false;
    // No suite will look after this replica again, so it is stopped even in maintenance.
    if (facts.is_dismissed)
        return leaves_until_ == kNever || !is_ours(facts) ||
               copy_.status().role != DataRole::kReplica;
    return leaves_until_ == kNever || facts.in_maintenance || !is_ours(facts) ||
           copy_.status().role == DataRole::kStopped;
}

std::optional<DriverAction> DatabaseSet::next_action(const DataFacts& facts) const {
    if (must_demote(facts)) {
        const DataPeer* const other = facts.partner();
        const bool has_time = operations_.has(Operation::kStop) && !facts.must_hurry &&
                              facts.is_member() && (other == nullptr || !other->is_absent);
        return DriverAction{.verb = Verb::kDemote,
                            .is_drastic = !has_time && !check_.awaits_consent()};
    }
    if (!copy_.is_certain()) return std::nullopt;
    if (facts.choice != Choice::kNone && is_owner_) {
        if (!primary_ || serves() || !operations_.has(Operation::kStart) ||
            !start_waits(facts).empty())
            return std::nullopt;
        return DriverAction{.verb = Verb::kPromote,
                            .token = primary_->token(),
                            .name = kNobodyReplica,
                            .admission = peer_ends_.admission(facts)};
    }
    if (serves()) {
        if (!facts.is_member() && !facts.dropped.d2_member) return std::nullopt;
        if (auto action = primary_->next_action(facts, peer_ends_.admission(facts),
                                                operations_.has(Operation::kStart)))
            return action;
        // The copy may have been promoted before it could discard as a replica.
        const bool has_two_copies = facts.record().set.size() == 2 && !primary_->is_blocked(facts);
        if (has_two_copies && !has_discarded_ && !facts.is_leaving)
            return DriverAction{Verb::kDiscard};
        if (primary_->is_blocked(facts)) return std::nullopt;
        if (wants_probe(facts)) return DriverAction{Verb::kProbe};
        return is_restart_due(facts) && !is_unprepared(facts)
                   ? std::optional(DriverAction{Verb::kRestart})
                   : std::nullopt;
    }
    if (crash_.revives() && primary_)
        return DriverAction{.verb = Verb::kRestart, .token = primary_->token()};
    if (is_owner_) {
        if (!primary_ || !operations_.has(Operation::kStart) || !facts.record().exists() ||
            !start_waits(facts).empty())
            return std::nullopt;
        const auto name = facts.dropped.d2_wait ? kNoReplica : primary_->awaited(facts);
        if (!name) return std::nullopt;
        return DriverAction{
            .verb = Verb::kPromote,
            .token = primary_->token(),
            .name = *name,
            .admission = peer_ends_.admission(facts),
            .required = facts.dropped.d21_reached ? std::nullopt : check_.acknowledged(facts)};
    }
    if (facts.has_stepped_aside && !facts.is_leaving) return std::nullopt;
    if (facts.in_maintenance && !facts.is_dismissed) return action_in_maintenance(facts);
    if (facts.is_leaving)
        return may_stop_replica(facts) && !has_stopped(facts)
                   ? std::optional(DriverAction{Verb::kStop})
                   : std::nullopt;
    if (steps_out(facts) && (!facts.is_member() || facts.spec.needs_two))
        return DriverAction{Verb::kStop};
    if (auto action = replica_.next_action(facts, copy_)) return action;
    const bool may_discard =
        !has_discarded_ && facts.is_member() && !replica_.followed_token().empty();
    return may_discard ? std::optional(DriverAction{Verb::kDiscard}) : std::nullopt;
}

// The primary ends the sessions of the old password, so a running replica needs the new one. It
// also stops calling a primary that is known to have ended (D8), and returns after a crash (D30).
std::optional<DriverAction> DatabaseSet::action_in_maintenance(const DataFacts& facts) const {
    const bool revives = copy_.status().has_crashed && !facts.dropped.d30_revive;
    if (facts.is_leaving || (copy_.status().role != DataRole::kReplica && !revives))
        return std::nullopt;
    const std::optional<DriverAction> action = replica_.next_action(facts, copy_);
    if (!action || action->verb != Verb::kFollow) return std::nullopt;
    const auto may_serve = [&](const DataPeer& peer) {
        const DataReport* const said = peer.report;
        return facts.record().names(peer.node) &&
               (said == nullptr || said->role == DataRole::kUnknown ||
                (said->role == DataRole::kPrimary && !said->token.empty()));
    };
    const bool is_due = action->host.empty() ? std::ranges::none_of(facts.peers, may_serve)
                                             : replica_.has_old_password();
    return is_due || revives ? action : std::nullopt;
}

bool DatabaseSet::must_cancel(const DriverAction& running, const DataFacts& facts) const {
    const std::optional<DriverAction> next = next_action(facts);
    const bool demotes = next && next->verb == Verb::kDemote;
    switch (running.verb) {
        case Verb::kStatus:
        case Verb::kStop:
        case Verb::kStamp:
        case Verb::kTend:
        case Verb::kPrepare:
        case Verb::kWatch:
        case Verb::kBringUp:
        case Verb::kOutdate:
        case Verb::kAbandon:
            return false;
        case Verb::kDemote:
            return !running.is_drastic && demotes && next->is_drastic;
        case Verb::kPromote:
        case Verb::kWait:
            return demotes;
        case Verb::kRestart:
            // A planned stop takes less time if it lets the restart end, but not a long recovery.
            return demotes && (next->is_drastic || !running.token.empty());
        case Verb::kProbe:
            return next && next != running;
        case Verb::kDiscard:
            return (is_owner_ && !serves()) || facts.is_leaving || (next && next != running);
        case Verb::kFollow:
        case Verb::kRejoin:
            break;
    }
    // D28: the server would be killed with the call, and begin its recovery again. A `follow` fails
    // by itself when it gets to a primary that has died.
    if (running.verb == Verb::kFollow && copy_.has_long_work()) return facts.is_leaving;
    if (running.host.empty()) return false;
    if (is_owner_ || facts.is_leaving) return true;
    // A call that talks to a dead primary would hold the takeover up. A peer whose hb-resource is
    // being restarted may still be the primary.
    return facts.has_view && std::ranges::none_of(facts.peers, [&](const DataPeer& peer) {
               const DataReport* const said = peer.report;
               if (said == nullptr) return !peer.is_absent;
               return said->role == DataRole::kUnknown ||
                      (said->role == DataRole::kPrimary && said->token == running.token);
           });
}

// ---- answers to the runner

void DatabaseSet::answer_start(const DataFacts& facts, DataOutput& out) {
    using enum OperationDone::Outcome;
    if (!operations_.has(Operation::kStart) || !copy_.is_known()) return;
    if (const std::string why = unfit(facts); !why.empty())
        return operations_.answer(Operation::kStart, kFailed, why, out);
    if (!primary_)
        primary_.emplace(fmt::format("{}x{:x}x{:x}x{:x}", rank(self_) + 1, incarnation_.generation,
                                     incarnation_.respawn, ++promotions_));
    if (!serves() || facts.choice != Choice::kNone) return;
    const DataPeer* const other = facts.partner();
    if (other != nullptr && other->report != nullptr && other->report->state == CopyState::kAhead &&
        other->report->token == primary_->token()) {
        replica_.partner_was_ahead();
        return operations_.answer(
            Operation::kStart, kFailed,
            fmt::format("the local database has lost data that still exists on {}", other->name),
            out);
    }
    // No probe can pass, and a replica can be rebuilt only from a primary that stays.
    if (facts.spec.needs_two && primary_->is_blocked(facts))
        operations_.answer(Operation::kStart, kOk, "", out);
}

void DatabaseSet::answer_the_rest(const DataFacts& facts, DataOutput& out) {
    using enum OperationDone::Outcome;
    if (copy_.is_certain() && !copy_.may_be_primary())
        operations_.answer(Operation::kStop, kOk, "", out);
    if (copy_.runs(Verb::kRestart))
        operations_.answer(Operation::kStatus,
                           crash_.revives() && facts.in_maintenance ? kNotRunning : kRunning, "",
                           out);
    // The first table needs to know whether this node is eligible.
    if (!is_owner_ && copy_.is_known() && (facts.record().exists() || facts.is_settled))
        operations_.answer(Operation::kStatus, kNotRunning, "", out);
    operations_.expire(
        facts.now,
        [&](Operation operation) {
            if (std::string why = copy_.problem(); !why.empty() || operation != Operation::kStart)
                return why;
            return serves() ? "no replica has confirmed a write" : start_waits(facts);
        },
        out);
}

void DatabaseSet::act(const DataFacts& facts, DataOutput& out) {
    peer_ends_.learn(facts);
    restarts_.judge(facts, copy_.status().server);
    if (!restarts_.is_turn_of_replica(facts, copy_.status())) {
        turn_ = Turn::kNotYet;
    } else if (turn_ == Turn::kNotYet) {
        turn_ = Turn::kChecking;
        copy_.look_again();
    }
    if (!facts.is_member()) has_discarded_ = false;
    if (!facts.is_leaving)
        leaves_until_.reset();
    else if (!leaves_until_ && !is_owner_ && !operations_.has(Operation::kStop))
        leaves_until_ = facts.now + kYieldPatience;
    // A copy that was promoted by a choice must not be stamped before its era has begun.
    if (facts.choice == Choice::kNone)
        check_.act(facts,
                   {.serves = serves(),
                    .is_usable = replica_.state(facts, copy_) == CopyState::kGood,
                    .token = serves() ? copy_.status().token : replica_.last_token(),
                    .has_fresh_number = replica_.has_fresh_number(facts)},
                   out);
    answer_start(facts, out);
    answer_the_rest(facts, out);
    // The wait counts also if another call hangs in front of the test write. Discarding a large
    // copy is the only call that may take long.
    if (!serves() || facts.in_maintenance || copy_.runs(Verb::kRestart)) commits_ = {};
    if (wants_probe(facts) && facts.now >= commits_.test_due() && !copy_.runs(Verb::kDiscard))
        commits_.test_begins(facts.now);
    if (const DriverAction* const running = copy_.running()) {
        if (must_cancel(*running, facts)) copy_.cancel(out);
    } else if (const std::optional<DriverAction> action = next_action(facts)) {
        const bool is_first_try = !copy_.has_failed(Verb::kRejoin);
        copy_.begin(*action, facts.spec, facts.now, out);
        if (copy_.runs(Verb::kRejoin) && is_first_try)
            say_of_data(facts, Level::kInfo, "data-role",
                        fmt::format("the local copy of {} is being resynchronized from {}",
                                    facts.spec.name, action->host),
                        out);
        replica_.judge(facts, copy_);
    }
    chores_.act(facts, copy_, out);
    preparation_.act(can_prepare(facts) && (facts.awaits_preparation || is_restart_due(facts)),
                     facts, out);
    if (copy_.is_known() && operations_.is_empty() && !is_owner_ && has_stopped(facts)) return;
    Duration interval = std::min(kLongestStatusPause, facts.spec.patience / kStatusesInPatience);
    if (serves() && primary_->expects_candidate(facts)) interval /= 4;
    if (copy_.poll(facts.spec, interval, facts.now, out, peer_ends_.hosts()))
        check_.status_begins(facts);
}

DataReport DatabaseSet::report(const DataFacts& facts) const {
    const OwnStanding own = standing(facts);
    const DriverStatus& status = copy_.status();
    DataReport report{.entry = facts.entry,
                      .role = status.role,
                      .state = own.state,
                      .lineage = own.lineage,
                      .is_leaving = facts.is_leaving,
                      .wants_yield = wants_yield(facts, own),
                      .asks_yield = asks_yield(facts, own),
                      .needs_admin = replica_.needs_admin(facts, copy_),
                      .problem = shortened(check_.problem(facts), limits::kDataProblemBytes),
                      .ends = copy_.ends(),
                      .has_weak_key = facts.has_weak_key,
                      .acknowledged = check_.acknowledged(facts),
                      .history = facts.is_member() ? check_.resting_history() : std::nullopt,
                      .server = status.server,
                      .restarts = restarts_.asked()};
    report.weakness = status.weakness;
    report.is_chosen = facts.choice == Choice::kHolds;
    report.work = work();
    report.remedy = status.remedy;
    report.server.unapplied = shown_lag(status.server.unapplied);
    if (status.data == CopyState::kGood) report.is_empty = status.is_empty;
    if (!facts.record().exists() && is_unused(status.is_empty, status.history))
        report.history = status.history;
    if (check_.awaits_consent()) report.caution = status.caution;
    if (!facts.spec.link.empty() && copy_.is_known() && !IpAddress::parse(copy_.host()))
        report.problem = fmt::format(
            "the replication interface (link={}) cannot be used. Check that it exists, is up and "
            "has a fixed IP address",
            facts.spec.link);
    if (own.state == CopyState::kRebuilding) report.progress = status.progress;
    if (serves()) {
        report.token = primary_->token();
        report.host = copy_.host();
        report.is_blocked = status.is_blocked || (facts.has_view && primary_->is_blocked(facts));
        report.lags = primary_->lags(facts);
        report.is_stalled =
            commits_.waits_since().value_or(kForever) <= facts.now - facts.pace.interval;
    } else if (crash_.revives() && primary_) {
        // The promotion goes on, so the replica has to keep calling (D8).
        report.role = DataRole::kPrimary;
        report.token = primary_->token();
        report.host = copy_.host();
    } else if (own.state == CopyState::kAhead) {
        if (const DataPeer* const primary = facts.primary()) report.token = primary->report->token;
    } else {
        report.token = replica_.followed_token();
    }
    // The driver may hang with its disk, and then its last word is out of date.
    if (facts.has_stepped_aside && report.role == DataRole::kPrimary)
        report.role = DataRole::kStopped;
    const bool is_usable = own.state == CopyState::kGood || own.state == CopyState::kUnknown;
    const bool is_resting = facts.in_maintenance && status.role == DataRole::kStopped;
    report.is_down =
        facts.is_leaving || facts.has_stepped_aside ||
        (steps_out(facts) && !facts.spec.needs_two) ||
        (!is_owner_ && (!is_usable || is_resting || own.is_held || replica_.has_failed(facts) ||
                        crash_.keeps_copy_down(facts.now) ||
                        (facts.record().names(self_) && !facts.is_member())));
    return report;
}

MonoTime DatabaseSet::next_deadline(const config::DataSpec& spec, MonoTime from) const {
    Soonest next(from);
    next.at(copy_.next_deadline(from));
    if (primary_) next.at(primary_->next_deadline(spec, from));
    if (leaves_until_) next.at(*leaves_until_);
    next.at(operations_.next_deadline(from));
    next.at(commits_.test_due());
    next.at(chores_.next_deadline());
    next.at(preparation_.next_deadline());
    next.at(crash_.next_deadline());
    next.at(replica_.awaits_files_until());
    return next.get();
}

}  // namespace hb::resource
