#include "daemons/hb-resource/data/mirror_set.hpp"

#include <fmt/format.h>

#include <bit>
#include <utility>

#include "common/base/doubling.hpp"
#include "common/base/text.hpp"
#include "daemons/hb-resource/data/data_log.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

constexpr Duration kPauseWithoutWatch = 1s;
constexpr Duration kPauseInResync = 2s;  // no event tells the progress
constexpr Duration kPauseWithWatch = 20s;
// DRBD gives up again at once while the cause lasts. The first pause lets a `drbdadm down` finish.
constexpr Doubling kReconnectPauses{2s, 30s};

void log_mirror(const MirrorState& mirror, const DataFacts& facts, DataOutput& out) {
    say_of_data(
        facts, mirror.is_in_sync() ? Level::kInfo : Level::kWarn, "data-role",
        fmt::format("the state of {} is now: connection {}, local disk {}, peer disk {}{}",
                    facts.spec.name, to_string(mirror.link), to_string(mirror.disk),
                    to_string(mirror.peer_disk), mirror.is_frozen ? "; writes are frozen" : ""),
        out);
}

}  // namespace

// ---- inputs

void MirrorSet::take(const DataOperation& operation, MonoTime now) {
    operations_.add(operation, now);
    copy_.doubt();
    if (operation.operation == Operation::kStatus) return;
    is_serving_ = false;
    failed_promotion_.reset();
    copy_.forget_failure();
}

void MirrorSet::take(const DataOperationCancelled& cancelled, DataOutput& out) {
    operations_.cancel(cancelled, out);
}

void MirrorSet::rebuild(bool /*deletes_first*/) {
    memory_.is_rebuild_asked = true;
    has_rejoined_ = false;
}

void MirrorSet::take(const DriverDone& done, const DataFacts& facts, DataOutput& out) {
    if (watch_ && watch_->id == done.id) {
        watch_.reset();
        if (done.end == DriverDone::End::kOk) copy_.doubt();
        return;
    }
    const std::optional<LocalCopy::Ended> ended = copy_.take(done, facts.now);
    if (!ended) return;
    log_call(*ended, facts, out);
    ended->action.verb == Verb::kStatus ? take_status(*ended, facts, out)
                                        : take_action(*ended, out);
}

void MirrorSet::take_action(const LocalCopy::Ended& ended, DataOutput& out) {
    using enum OperationDone::Outcome;
    const DriverAction& action = ended.action;
    const MirrorState& before = copy_.status().mirror;
    copy_.doubt();
    if (action.verb == Verb::kDemote)
        operations_.answer(Operation::kStop, ended.ok() ? kOk : kFailed,
                           ended.ok() ? "" : ended.text, out);
    if (action.verb == Verb::kPromote && ended.ok())
        operations_.answer(Operation::kStart, kOk, "", out);
    if (action.verb == Verb::kPromote && !ended.ok())
        failed_promotion_ = {ended.text, before.is_in_sync()};
    if (action.verb == Verb::kBringUp && !ended.ok()) memory_.has_been_up = true;
    if (action.verb == Verb::kBringUp) must_connect_ = !ended.ok();
    if (action.verb == Verb::kBringUp) memory_.reconnect_at.reset();
    if (action.verb == Verb::kOutdate && before.link != MirrorLink::kStandAlone)
        must_connect_ = !ended.ok();
    if (action.verb == Verb::kRejoin) has_rejoined_ = ended.ok();
}

void MirrorSet::take_status(const LocalCopy::Ended& ended, const DataFacts& facts,
                            DataOutput& out) {
    using enum OperationDone::Outcome;
    if (!ended.ok())
        return operations_.answer(Operation::kStatus,
                                  ended.end == DriverDone::End::kTimedOut ? kTimeout : kUnknown,
                                  ended.text, out);
    const MirrorState& mirror = copy_.status().mirror;
    if (mirror.disk != DiskState::kDown) memory_.has_been_up = true;
    if (mirror.disk <= DiskState::kDiskless) memory_.has_been_in_sync = false;
    if (mirror.is_in_sync()) {
        memory_.has_been_in_sync = true;
        weakness_ = copy_.status().weakness;
        reconnect_pause_ = {};
    }
    if (mirror.link != MirrorLink::kStandAlone || mirror.disk == DiskState::kDown) {
        memory_.reconnect_at.reset();
    } else if (!memory_.reconnect_at) {
        reconnect_pause_ = kReconnectPauses.after(reconnect_pause_);
        memory_.reconnect_at = facts.now + reconnect_pause_;
    }
    if (mirror.is_connected())
        memory_.link_lost_at.reset();
    else if (!memory_.link_lost_at)
        memory_.link_lost_at = facts.now;
    if (mirror.link > MirrorLink::kStandAlone) must_connect_ = false;
    if (has_rejoined_ && mirror.is_connected()) memory_.is_rebuild_asked = false;
    if (is_serving_ && !is_primary())
        out.actions.emplace_back(PrimaryChanged{facts.spec.group, facts.spec.name});
    is_serving_ = is_primary() && !operations_.has(Operation::kStop);
    if (std::exchange(logged_, mirror) != mirror) log_mirror(mirror, facts, out);
}

// ---- the record

void MirrorSet::remember(const DataFacts& facts) {
    const bool is_alone = facts.is_member() && facts.record().set.size() == 1;
    if (forced_on_ && forced_on_ != facts.record().id) {
        forced_on_.reset();
        memory_.is_forced = true;
    }
    if (!is_alone || is_primary()) memory_.is_forced = false;
    if (facts.primary() == nullptr) memory_.is_rebuild_asked = false;
    if (!rules(facts).wants_alone())
        memory_.alone_wanted_since.reset();
    else if (!memory_.alone_wanted_since)
        memory_.alone_wanted_since = facts.now;
}

OwnStanding MirrorSet::standing(const DataFacts& facts) const {
    const MirrorRules now = rules(facts);
    // An outdate that is still running could otherwise leave no good copy.
    const bool may_lead = !copy_.runs(Verb::kOutdate) && (is_primary() || copy_.is_certain());
    return {.state = now.state(),
            .lineage = copy_.status().lineage,
            .is_owner = is_owner(),
            .is_primary = copy_.may_be_primary(),
            .wants_drop = may_lead && now.wants_drop(),
            .may_take_risk = may_lead && now.may_take_risk(),
            .candidate = is_fresh() ? now.candidate() : std::nullopt,
            .is_contested = facts.is_contested()};
}

std::optional<ipc::DataWish> MirrorSet::wish(const DataFacts& facts) {
    remember(facts);
    const MirrorRules now = rules(facts);
    const auto new_era = [&](ipc::DataStep step) {
        return ipc::DataWish{.name = facts.spec.name,
                             .on = facts.record().id,
                             .step = step,
                             .lineage = copy_.status().lineage};
    };
    if (forced_on_ || (is_fresh() && (now.goes_on_by_risk() || now.may_repair_records())))
        return new_era(ipc::DataStep::kForce);
    if (now.may_begin()) return new_era(ipc::DataStep::kBegin);
    return now.goes_by_record() ? next_wish(facts, standing(facts)) : std::nullopt;
}

// ---- the next call of the driver

std::optional<DriverAction> MirrorSet::next_action(const DataFacts& facts) const {
    const bool must_stop = operations_.has(Operation::kStop);
    DriverAction demote{.verb = Verb::kDemote, .is_drastic = facts.must_hurry};
    if (!copy_.is_certain())
        return must_stop && copy_.has_failed_status() ? std::optional(demote) : std::nullopt;
    const MirrorRules now = rules(facts);
    const DriverStatus& status = copy_.status();
    if (now.must_abandon()) return DriverAction{Verb::kAbandon};
    if (must_stop && copy_.may_be_primary() && !status.mirror.is_frozen) return demote;
    if (now.applied_verdict() == PeerVerdict::kAbandoned)
        return is_primary() ? std::nullopt : std::optional(DriverAction{Verb::kBringUp});
    if (now.is_coming_up()) return DriverAction{Verb::kBringUp};
    const std::optional<PeerVerdict> verdict = now.verdict();
    if (verdict &&
        (verdict != now.applied_verdict() || (releases(verdict) && status.mirror.is_frozen)))
        return DriverAction{.verb = Verb::kWait, .name = to_string(*verdict)};
    if (operations_.has(Operation::kStart) && now.may_promote())
        return DriverAction{
            .verb = Verb::kPromote,
            .is_drastic = memory_.is_forced && status.mirror.disk == DiskState::kOutdated};
    return next_repair(facts);
}

// A resource that an admin has taken down stays so.
std::optional<DriverAction> MirrorSet::next_repair(const DataFacts& facts) const {
    const MirrorRules now = rules(facts);
    // DRBD does not outdate a disk while it still believes in the link.
    if (now.must_outdate())
        return DriverAction{.verb = Verb::kOutdate, .is_drastic = now.is_asked_to_outdate()};
    if (memory_.is_rebuild_asked && !has_rejoined_ && (!facts.is_member() || !now.goes_by_record()))
        return DriverAction{Verb::kRejoin};
    const bool connects = (must_connect_ && !facts.in_maintenance) || now.must_reconnect();
    return connects ? std::optional(DriverAction{Verb::kBringUp}) : std::nullopt;
}

void MirrorSet::answer(const DataFacts& facts, DataOutput& out) {
    using enum OperationDone::Outcome;
    operations_.expire(
        facts.now,
        [&](Operation) -> std::string {
            if (copy_.status().mirror.is_frozen)
                return "DRBD is blocking writes until the peer's copy is marked as outdated";
            return copy_.problem().empty() ? start_waits(facts) : copy_.problem();
        },
        out);
    if (!is_fresh()) return;
    if (!copy_.may_be_primary()) operations_.answer(Operation::kStop, kOk, "", out);
    // The first table needs to know whether this node is eligible.
    if (is_primary() ||
        (!rules(facts).is_coming_up() && (facts.record().exists() || facts.is_settled)) ||
        facts.is_leaving)
        operations_.answer(Operation::kStatus, is_primary() ? kRunning : kNotRunning, "", out);
    if (!operations_.has(Operation::kStart)) return;
    if (const std::string why = unfit(facts); !why.empty())
        return operations_.answer(Operation::kStart, kFailed, why, out);
    if (!copy_.status().token.empty()) return operations_.answer(Operation::kStart, kOk, "", out);
    // After a promotion that has only shown that the link is broken, the start goes on without it.
    const auto failed = std::exchange(failed_promotion_, std::nullopt);
    if (failed && (!failed->relied_on_link || copy_.status().mirror.is_in_sync()))
        operations_.answer(Operation::kStart, kFailed, failed->reason, out);
}

void MirrorSet::follow_copy(const DataFacts& facts, DataOutput& out) {
    if (copy_.is_known() && operations_.is_empty() && has_left(facts)) {
        if (watch_ && !std::exchange(watch_->is_cancelled, true))
            out.actions.emplace_back(EndDriverCall{watch_->id});
        return;
    }
    const DriverStatus& status = copy_.status();
    // A watch that ends although nothing has changed is not repeated at once.
    const bool may_watch =
        status.state != watched_state_ || facts.now >= watched_at_ + kPauseWithoutWatch;
    if (!watch_ && is_fresh() && !status.state.empty() && may_watch) {
        watch_ = Watch{++out.last_id};
        watched_state_ = status.state;
        watched_at_ = facts.now;
        out.actions.emplace_back(
            DriverCall{watch_->id, facts.spec, {.verb = Verb::kWatch, .token = status.state}});
    }
    const bool is_watched = watch_ && copy_.is_certain() && status.state == watched_state_;
    copy_.poll(facts.spec,
               !is_watched       ? kPauseWithoutWatch
               : status.progress ? kPauseInResync
                                 : kPauseWithWatch,
               facts.now, out);
}

void MirrorSet::act(const DataFacts& facts, DataOutput& out) {
    if (!facts.is_leaving)
        leaves_until_.reset();
    else if (!leaves_until_ && !is_owner() && !operations_.has(Operation::kStop))
        leaves_until_ = facts.now + kYieldPatience;
    answer(facts, out);
    if (const std::optional<DriverAction> action = next_action(facts))
        copy_.begin(*action, facts.spec, facts.now, out);
    else if (is_fresh())
        copy_.forget_failure();
    follow_copy(facts, out);
}

// DRBD stays up, so that the copy is still in sync when the suite comes back.
bool MirrorSet::has_left(const DataFacts& facts) const {
    if (!facts.is_leaving) return false;
    if (is_owner()) return facts.in_maintenance;
    if (!leaves_until_ || copy_.running() != nullptr) return false;
    const bool has_to_yield = goes_by_record(facts) && wants_yield(facts, standing(facts)) &&
                              !facts.has_yielded(facts.self);
    const bool has_to_attach = rules(facts).applied_verdict() == PeerVerdict::kAbandoned;
    return facts.now >= *leaves_until_ || (!has_to_yield && !has_to_attach);
}

DataReport MirrorSet::report(const DataFacts& facts) const {
    const MirrorRules now = rules(facts);
    const OwnStanding own = standing(facts);
    const DriverStatus& status = copy_.status();
    const bool is_usable = own.state == CopyState::kGood || own.state == CopyState::kUnknown;
    DataReport report{.entry = facts.entry,
                      .role = status.role,
                      .state = own.state,
                      .lineage = own.lineage,
                      // There are no promotions to tell apart, so the lineage serves as the token.
                      .token = is_primary() || status.mirror.is_in_sync() ? own.lineage : "",
                      .host = is_primary() ? copy_.host() : "",
                      .is_down = facts.is_leaving || !is_usable ||
                                 (facts.record().names(facts.self) && !facts.is_member()),
                      .is_leaving = facts.is_leaving,
                      .wants_yield = now.goes_by_record() && wants_yield(facts, own),
                      .asks_yield = now.goes_by_record() && asks_yield(facts, own),
                      .is_blocked = status.mirror.is_frozen,
                      .needs_admin = own.state == CopyState::kSplit,
                      .problem = shortened(copy_.problem(), limits::kDataProblemBytes),
                      .mirror = status.mirror,
                      .wants_alone = now.wants_alone() && !copy_.runs(Verb::kOutdate) &&
                                     (is_primary() || copy_.is_certain()),
                      .weakness = weakness_};
    if (own.state == CopyState::kRebuilding) report.progress = status.progress;
    // The figure is rounded, or each status would make a new report.
    if (is_primary() && !facts.peers.empty())
        report.lags[facts.peers.front().node] = std::bit_floor(status.behind);
    return report;
}

MonoTime MirrorSet::next_deadline(const config::DataSpec& spec, MonoTime from) const {
    Soonest next(from);
    next.at(copy_.next_deadline(from));
    next.at(operations_.next_deadline(from));
    if (leaves_until_) next.at(*leaves_until_);
    if (memory_.reconnect_at) next.at(*memory_.reconnect_at);
    if (memory_.alone_wanted_since) next.at(*memory_.alone_wanted_since + spec.patience);
    return next.get();
}

}  // namespace hb::resource
