#include "daemons/hb-resource/data/local_copy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/doubling.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

constexpr Duration kFirstDriverPause = 100ms;
constexpr Duration kLongestDriverPause = 5s;
constexpr Duration kLongestRejoinPause = 60s;  // each try may copy the whole database

Duration limit_of(Verb verb, const config::CallTimes& times) {
    if (verb == Verb::kRejoin || verb == Verb::kDiscard) return Duration::zero();
    if (verb == Verb::kRestart) return times.stop + times.start;
    return verb == Verb::kDemote || verb == Verb::kStop ? times.stop : times.start;
}

bool changes_copy(Verb verb) {
    return verb != Verb::kProbe && verb != Verb::kDiscard;
}

// Trying the links in turn must neither skip the pause nor fill the log.
bool is_same_but_for_link(DriverAction one, const DriverAction& other) {
    one.host = other.host;
    return one == other;
}

}  // namespace

void LocalCopy::begin(const DriverAction& action, const config::DataSpec& spec, MonoTime now,
                      DataOutput& out) {
    if (call_) return;
    if (failure_ && is_same_but_for_link(failure_->action, action) &&
        now < failure_->at + failure_->pause)
        return;
    call_ = Call{.id = ++out.last_id, .action = action, .began = now};
    is_poll_stale_ = is_poll_stale_ || changes_copy(action.verb);
    is_promoting_ = is_promoting_ || action.verb == Verb::kPromote || action.verb == Verb::kRestart;
    out.actions.emplace_back(
        DriverCall{call_->id, spec, action, limit_of(action.verb, spec.times)});
}

void LocalCopy::cancel(DataOutput& out) {
    if (call_ && !std::exchange(call_->is_cancelled, true))
        out.actions.emplace_back(EndDriverCall{call_->id});
}

// During a rejoin the status tells the progress.
bool LocalCopy::hides_status() const {
    return call_ && changes_copy(call_->action.verb) && call_->action.verb != Verb::kRejoin;
}

bool LocalCopy::poll(const config::DataSpec& spec, Duration interval, MonoTime now, DataOutput& out,
                     const std::vector<std::string>& peer_hosts) {
    interval_ = interval;
    if (poll_id_ || hides_status() || (polled_at_ && now < *polled_at_ + interval)) return false;
    poll_id_ = ++out.last_id;
    is_poll_stale_ = false;
    out.actions.emplace_back(
        DriverCall{*poll_id_, spec, {Verb::kStatus}, spec.times.status, peer_hosts});
    return true;
}

void LocalCopy::look_again() {
    polled_at_.reset();
    is_poll_stale_ = true;
}

void LocalCopy::doubt() {
    is_in_doubt_ = true;
    look_again();
}

std::optional<LocalCopy::Ended> LocalCopy::take_status(const DriverDone& done, MonoTime now) {
    poll_id_.reset();
    if (is_poll_stale_) return std::nullopt;
    polled_at_ = now;
    Ended ended{.action = {Verb::kStatus}, .end = done.end, .text = done.text};
    Result<DriverStatus> status = ended.ok() ? parse_driver_status(done.text) : failure(done.text);
    if (!status) {
        if (ended.ok()) ended.end = DriverDone::End::kFailed;
        ended.text = status.error().text;
        ended.is_repeated_failure = !std::exchange(status_problem_, ended.text).empty();
        return ended;
    }
    status_problem_.clear();
    // Without a primary, no new attempt would show that the cause has been repaired.
    if (has_failed(Verb::kFollow) && !status_.remedy.empty() && status->remedy.empty())
        failure_.reset();
    status_ = std::move(*status);
    // A busy server must not make its replicas lower their demands.
    ends_ = {done.ends.hosts, done.ends.sources, status_.has_tls.value_or(ends_.has_tls)};
    is_in_doubt_ = false;
    return ended;
}

void LocalCopy::note_effect(const DriverAction& action) {
    // A history that was growing, or grows from now on, says nothing about where it will end.
    const bool changes_role = changes_copy(action.verb) && action.verb != Verb::kWait;
    if (changes_role && (status_.is_growing() || !action.token.empty())) {
        status_.history.reset();
        status_.acknowledged.reset();
    }
    // The next status says which server runs now.
    if (changes_role && action.verb != Verb::kFollow) status_.server.id = 0;
    if (changes_role) status_.has_crashed = false;
    if (action.verb == Verb::kPromote || (action.verb == Verb::kRestart && !action.token.empty())) {
        status_.role = DataRole::kPrimary;
        status_.token = action.token;
        status_.replicas.clear();
    }
    if (action.verb == Verb::kPromote || action.verb == Verb::kWait) status_.waits = action.name;
    const bool has_stopped = action.verb == Verb::kDemote || action.verb == Verb::kStop;
    if (!has_stopped && action.verb != Verb::kFollow) return;
    status_.role = has_stopped ? DataRole::kStopped : DataRole::kReplica;
    status_.token.clear();
    status_.replicas.clear();
    is_promoting_ = false;
}

bool LocalCopy::take(const DriverAdvanced& advanced) {
    if (!call_ || call_->id != advanced.id) return false;
    call_->work = advanced.work;
    return true;
}

std::optional<LocalCopy::Ended> LocalCopy::take(const DriverDone& done, MonoTime now) {
    if (done.id == poll_id_) return take_status(done, now);
    if (!call_ || call_->id != done.id) return std::nullopt;
    const Call call = *std::exchange(call_, std::nullopt);
    const Verb verb = call.action.verb;
    Ended ended{
        .action = call.action, .end = done.end, .text = done.text, .took = now - call.began};
    // For a driver without `contract=2`, that exit code is a failure like any other.
    if (ended.end == DriverDone::End::kNeedsAdmin && !status_.stamp)
        ended.end = DriverDone::End::kFailed;
    ended.was_cancelled = call.is_cancelled && !ended.ok();
    if (verb == Verb::kRejoin || (!ended.ok() && changes_copy(verb))) doubt();
    if (ended.ok()) {
        note_effect(call.action);
        if (failure_ &&
            (failure_->action == call.action || verb != Verb::kFollow || !call.action.host.empty()))
            failure_.reset();
    } else if (!ended.was_cancelled) {
        const bool is_again = failure_ && failure_->action.verb == verb;
        const Duration longest = verb == Verb::kRejoin ? kLongestRejoinPause : kLongestDriverPause;
        ended.is_repeated_failure =
            is_again && (failure_->text == done.text ||
                         (done.end == DriverDone::End::kFailed && failure_->action != call.action &&
                          is_same_but_for_link(failure_->action, call.action)));
        failure_ = Failure{
            call.action, done.text,
            Doubling{kFirstDriverPause, longest}.after(is_again ? failure_->pause : 0s), now};
    }
    return ended;
}

std::string LocalCopy::problem() const {
    if (!status_problem_.empty())
        return fmt::format("the replication driver could not report its status ({})",
                           status_problem_);
    if (!failure_) return status_.problem;
    return fmt::format("the copy could not {} ({})", purpose_of(failure_->action.verb),
                       failure_->text);
}

MonoTime LocalCopy::next_deadline(MonoTime from) const {
    Soonest next(from);
    if (failure_) next.at(failure_->at + failure_->pause);
    if (polled_at_ && !poll_id_ && !hides_status()) next.at(*polled_at_ + interval_);
    return next.get();
}

}  // namespace hb::resource
