#include "daemons/hb-resource/groups/group_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/assert.hpp"

namespace hb::resource {

namespace {

std::vector<MonitorSettings> monitor_settings(const std::vector<RunnerResource>& resources) {
    std::vector<MonitorSettings> result;
    for (const RunnerResource& r : resources)
        result.push_back(r.provider == Provider::kNone ? r.monitor : MonitorSettings{});
    return result;
}

}  // namespace

GroupRunner::GroupRunner(RunnerSettings settings)
    : settings_(std::move(settings)), monitor_(make_monitor()) {
    find_waves();
}

GroupMonitor GroupRunner::make_monitor() const {
    return {monitor_settings(settings_.resources), settings_.restarts, settings_.restart_window};
}

void GroupRunner::find_waves() {
    waves_.clear();
    const std::size_t count = settings_.resources.size();
    for (std::size_t i = 0; i < count; i++) {
        const bool joins =
            i > 0 && settings_.resources[i].together && settings_.resources[i - 1].together;
        if (joins)
            waves_.back().end = i + 1;
        else
            waves_.push_back({i, i + 1});
    }
}

void GroupRunner::configure(RunnerSettings settings, MonoTime now, std::vector<RunnerAction>& out) {
    HB_ASSERT(settings.resources.size() == settings_.resources.size());
    monitor_.configure(monitor_settings(settings.resources), settings.restarts,
                       settings.restart_window, now);
    settings_ = std::move(settings);
    std::size_t forgotten = 0;
    for (std::size_t i = 0; i < settings_.resources.size(); i++)
        if (settings_.resources[i].monitor.interval == Duration::zero())
            forgotten += ill_.erase(i) + asked_again_.erase(i);
    if (forgotten > 0) tell_remaining_trouble(out);
}

void GroupRunner::start(MonoTime now, std::vector<RunnerAction>& out) {
    switch (phase_) {
        case Phase::kIdle:
            // If the repair of a running group fails, the rest of it has to be stopped too.
            in_part_ = in_part_ || monitor_.active() || change_.waits;
            monitor_.forget_restarts();
            begin_start(now, out);
            return;
        case Phase::kStarting:
        case Phase::kClearing:
            // A stop withdrawn by a start would have to be answered first: the core waits for it.
            HB_ASSERT(!wanted_.stop);
            return;
        case Phase::kAsking:
        case Phase::kPuttingBack:
            wanted_.start = true;
            return;
        case Phase::kStopping:
        case Phase::kUndoing:
            HB_ASSERT(!"a group was started before its previous operation had finished");
    }
}

void GroupRunner::stop(MonoTime now, std::vector<RunnerAction>& out) {
    switch (phase_) {
        case Phase::kIdle:
            begin_stop(waves_.size(), now, out);
            return;
        case Phase::kStarting:
        case Phase::kAsking:
        case Phase::kPuttingBack:
            wanted_.stop = true;
            wanted_.start = false;
            return;
        case Phase::kClearing:  // is half of it already
            restart_ = {};
            phase_ = Phase::kStopping;
            stop_began_ = now;
            return;
        case Phase::kUndoing:  // is one already; its answer still tells that the start had failed
        case Phase::kStopping:
            return;
    }
}

void GroupRunner::end_start(std::vector<RunnerAction>& out) {
    if (!wanted_.stop || std::exchange(wanted_.at_once, true)) return;
    for (const auto& [id, resource] : step_.waiting_for) {
        if (phase_ == Phase::kStarting && !settings_.resources[resource].together)
            out.emplace_back(Event{
                "resource-start-ended",
                Level::kWarn,
                fmt::format(
                    "Aborting the start of {}, because another node might soon take over its group",
                    word(resource)),
                {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
        out.emplace_back(CancelOperation{id, settings_.group});
    }
}

void GroupRunner::remove_addresses(std::vector<RunnerAction>& out) {
    early_.is_wanted = true;
    call_early_stops(out);
}

void GroupRunner::call_early_stops(std::vector<RunnerAction>& out) {
    if (!early_.is_wanted) return;
    const auto is_for_address = [&](const auto& one) {
        return settings_.resources[one.second].is_address;
    };
    const bool is_stopping = phase_ == Phase::kStopping || phase_ == Phase::kUndoing;
    // An address could still come up behind its removal.
    if (!idle() && !is_stopping &&
        (!wanted_.stop || std::ranges::any_of(step_.waiting_for, is_for_address)))
        return;
    early_.is_wanted = false;
    end_monitoring(out);
    for (std::size_t i = settings_.resources.size(); i-- > 0;) {
        if (!settings_.resources[i].is_address || !may_need(i)) continue;
        if (early_.calls.empty())
            out.emplace_back(Event{
                "addresses-removed-early",
                Level::kWarn,
                fmt::format("Removing the addresses of group {} before its other resources have "
                            "stopped, because another node might take over the group now",
                            settings_.group),
                {{"HB_GROUP", settings_.group}}});
        early_.calls.insert(next_id_);
        out.emplace_back(RunOperation{.id = next_id_++,
                                      .group = settings_.group,
                                      .resource = i,
                                      .operation = Operation::kStop,
                                      .timeout = timeout(i, Operation::kStop),
                                      .is_early = true});
    }
}

void GroupRunner::ask(MonoTime now, std::vector<RunnerAction>& out) {
    early_.is_wanted = false;
    if (phase_ == Phase::kIdle)
        begin_ask(now, out);
    else if (phase_ != Phase::kAsking)
        wanted_.ask = true;
}

void GroupRunner::begin_start(MonoTime now, std::vector<RunnerAction>& out) {
    out.emplace_back(Event{"group-acquiring",
                           Level::kInfo,
                           "Acquiring resource group: " + group_line(),
                           {{"HB_GROUP", settings_.group}}});
    end_monitoring(out);
    change_ = {};
    phase_ = Phase::kStarting;
    problem_.clear();
    restart_ = {};
    step_.wave = 0;
    if (waves_.empty()) return finish(GroupAnswer::kRunning, true, now, out);
    call_wave(Operation::kStart, out);
}

// Stops waves [0, last_wave), the last first.
void GroupRunner::begin_stop(std::size_t last_wave, MonoTime now, std::vector<RunnerAction>& out) {
    out.emplace_back(Event{"group-releasing",
                           Level::kInfo,
                           "Releasing resource group: " + group_line(),
                           {{"HB_GROUP", settings_.group}}});
    end_monitoring(out);
    const bool undoing = phase_ == Phase::kUndoing;
    if (!undoing) {
        phase_ = Phase::kStopping;
        problem_.clear();
    }
    wanted_.stop = wanted_.at_once = false;
    stop_began_ = now;
    restart_ = {};
    change_ = {};
    stop_problem_.clear();
    step_.tries = 0;
    if (last_wave == 0) return finish(GroupAnswer::kStopped, undoing, now, out);
    step_.wave = last_wave - 1;
    stop_wave(now, out);
}

void GroupRunner::begin_ask(MonoTime now, std::vector<RunnerAction>& out) {
    end_monitoring(out);
    change_ = {};
    phase_ = Phase::kAsking;
    problem_.clear();
    found_ = {};
    step_.wave = 0;
    if (waves_.empty()) return finish(GroupAnswer::kStopped, false, now, out);
    call_wave(Operation::kStatus, out);
}

void GroupRunner::call(std::size_t resource, Operation operation, std::vector<RunnerAction>& out) {
    const std::uint64_t id = next_id_++;
    step_.waiting_for.emplace(id, resource);
    out.emplace_back(
        RunOperation{id, settings_.group, resource, operation, timeout(resource, operation)});
}

// A stop goes right to left within its wave too, so that a batch carries it out in that order.
void GroupRunner::call_wave(Operation operation, std::vector<RunnerAction>& out) {
    const Wave wave = waves_[step_.wave];
    step_.failed.clear();
    for (std::size_t i = 0; i < wave.end - wave.begin; i++)
        call(operation == Operation::kStop ? wave.end - 1 - i : wave.begin + i, operation, out);
}

void GroupRunner::stop_wave(MonoTime now, std::vector<RunnerAction>& out) {
    step_.began = now;
    call_wave(Operation::kStop, out);
}

void GroupRunner::handle(const OperationDone& done, MonoTime now, std::vector<RunnerAction>& out) {
    if (const auto asked = statuses_.extract(done.id)) {
        if (phase_ != Phase::kPuttingBack) return health(asked.mapped(), done, now, out);
        guard_.statuses.emplace_back(asked.mapped(), done);
        return;
    }
    if (missing_unit_tried(done, now, out)) return;
    if (early_.calls.erase(done.id) > 0) {
        if (std::exchange(early_.holds_wave, false)) wave_ended(now, out);
        return call_early_stops(out);
    }
    const auto waiting = step_.waiting_for.find(done.id);
    if (waiting == step_.waiting_for.end()) return;
    const std::size_t resource = waiting->second;
    step_.waiting_for.erase(waiting);
    note(resource, done);
    if (step_.waiting_for.empty()) wave_ended(now, out);
    call_early_stops(out);
}

void GroupRunner::note(std::size_t resource, const OperationDone& done) {
    using Outcome = OperationDone::Outcome;
    if (wanted_.at_once) return;  // what a cancelled call came to says nothing of the resource
    bool good = false;
    switch (phase_) {
        case Phase::kStarting:
        case Phase::kPuttingBack:
            good = done.outcome == Outcome::kOk || done.outcome == Outcome::kRunning;
            if (good) too_slow_.erase(resource);
            if (good) monitor_.started(resource);
            if (done.outcome == Outcome::kTimeout) too_slow_[resource]++;
            break;
        case Phase::kStopping:
        case Phase::kUndoing:
        case Phase::kClearing:
            good = done.outcome == Outcome::kOk || done.outcome == Outcome::kNotRunning;
            break;
        case Phase::kAsking:
            good = done.outcome == Outcome::kRunning || done.outcome == Outcome::kNotRunning;
            if (done.outcome == Outcome::kRunning) found_.running++;
            if (done.outcome == Outcome::kRunning && settings_.resources[resource].is_shared)
                found_.shared++;
            if (!good) found_.unknown++;
            break;
        case Phase::kIdle:
            HB_UNREACHABLE();  // nothing is waited for
    }
    if (good) return;
    step_.failed.push_back(resource);
    const bool stopping =
        phase_ != Phase::kStarting && phase_ != Phase::kAsking && phase_ != Phase::kPuttingBack;
    std::string& problem = stopping ? stop_problem_ : problem_;
    const char* const what = stopping                     ? "failed to stop"
                             : phase_ == Phase::kStarting ? "failed to start"
                             : phase_ == Phase::kAsking   ? "failed its status check"
                                                          : "could not be restored";
    if (problem.empty())
        problem = fmt::format("{} {}: {}", word(resource), what,
                              done.detail.empty() ? to_string(done.outcome) : done.detail);
}

void GroupRunner::wave_ended(MonoTime now, std::vector<RunnerAction>& out) {
    early_.holds_wave = !early_.calls.empty();
    if (early_.holds_wave) return;
    switch (phase_) {
        case Phase::kStarting:
            return start_wave_ended(now, out);
        case Phase::kStopping:
        case Phase::kUndoing:
        case Phase::kClearing:
            return stop_wave_ended(now, out);
        case Phase::kAsking:
            return ask_wave_ended(now, out);
        case Phase::kPuttingBack:
            return put_back_ended(now, out);
        case Phase::kIdle:
            HB_UNREACHABLE();
    }
}

void GroupRunner::start_wave_ended(MonoTime now, std::vector<RunnerAction>& out) {
    // Of a group that runs, in part even, all waves may have to be stopped, whichever was started.
    const bool any_may_run =
        in_part_ || change_.is_starting || (restart_.alone && restart_.resource);
    const std::size_t started = any_may_run ? waves_.size() : step_.wave + 1;
    if (!step_.failed.empty() && may_do_without(step_.failed.front()))
        start_without(step_.failed.front(), now, out);
    if (!step_.failed.empty()) {
        out.emplace_back(Event{
            "resource-start-failed",
            Level::kCrit,
            fmt::format("Giving up resources due to failure of {}", word(step_.failed.front())),
            {{"HB_GROUP", settings_.group}, {"HB_REASON", problem_}}});
        has_failed_start_ = true;
        phase_ = Phase::kUndoing;
        return begin_stop(started, now, out);
    }
    if (wanted_.stop) return begin_stop(started, now, out);
    if (change_.is_starting) return call_next_fresh(step_.wave + 1, now, out);
    if (restart_.resource && restart_.alone) return finish(GroupAnswer::kRunning, false, now, out);
    step_.wave++;
    const auto is_left_out = [this](std::size_t resource) {
        return missing_.contains(resource) || spared_.contains(resource);
    };
    while (step_.wave < waves_.size() && is_left_out(waves_[step_.wave].begin))
        step_.wave++;
    if (step_.wave == waves_.size())
        return finish(GroupAnswer::kRunning, !restart_.resource, now, out);
    call_wave(Operation::kStart, out);
}

void GroupRunner::stop_wave_ended(MonoTime now, std::vector<RunnerAction>& out) {
    if (step_.failed.empty()) {
        step_.tries = 0;
        if (phase_ == Phase::kClearing && step_.wave == wave_of(*restart_.resource)) {
            phase_ = Phase::kStarting;
            return call_wave(Operation::kStart, out);
        }
        // The restart has turned into a stop, which has not come by these notices.
        if (phase_ != Phase::kClearing && !spared_.empty() &&
            wave_of(*spared_.rbegin()) > step_.wave) {
            step_.began = now;
            return call(spared_.extract(std::prev(spared_.end())).value(), Operation::kStop, out);
        }
        if (phase_ != Phase::kClearing) spared_.clear();
        if (step_.wave == 0)
            return finish(GroupAnswer::kStopped, phase_ == Phase::kUndoing, now, out);
        step_.wave--;
        while (spared_.contains(waves_[step_.wave].begin))
            step_.wave--;
        return stop_wave(now, out);
    }
    const MonoTime retry_at = now + settings_.stop_retry_delay;
    const auto is_out_of_time = [&](std::size_t resource) {
        return time_to_stop(resource, retry_at) < settings_.stop_retry_delay;
    };
    if (holds_restarts_) {
        step_.began = retry_at;
    } else if (++step_.tries > settings_.stop_retries ||
               std::ranges::any_of(step_.failed, is_out_of_time)) {
        for (std::size_t resource : step_.failed)
            out.emplace_back(
                Event{"resource-stop-failed",
                      Level::kCrit,
                      fmt::format("Resource STOP failure: {} could not be stopped. Group {} is now "
                                  "blocked: no node will start it until you run 'hactl cleanup'",
                                  word(resource), settings_.group),
                      {{"HB_GROUP", settings_.group}, {"HB_REASON", stop_problem_}}});
        return finish(GroupAnswer::kFailed, phase_ == Phase::kUndoing, now, out);
    }
    step_.retry_at = retry_at;
}

void GroupRunner::ask_wave_ended(MonoTime now, std::vector<RunnerAction>& out) {
    step_.failed.clear();
    if (wanted_.stop) return begin_stop(waves_.size(), now, out);
    if (std::exchange(wanted_.start, false)) {
        in_part_ = true;  // perhaps
        return begin_start(now, out);
    }
    if (++step_.wave < waves_.size()) return call_wave(Operation::kStatus, out);
    using Answer = GroupAnswer;
    if (found_.running == settings_.resources.size())
        return finish(Answer::kRunning, false, now, out);
    if (found_.running == found_.shared && found_.unknown == 0)
        return finish(Answer::kStopped, false, now, out);
    if (problem_.empty())
        problem_ = fmt::format("{} of {} resources are running", found_.running,
                               settings_.resources.size());
    finish(Answer::kPartial, false, now, out);
}

void GroupRunner::begin_restart(std::size_t resource, MonoTime now,
                                std::vector<RunnerAction>& out) {
    // The restart leaves the missing units out, because their starts may hang.
    std::map<std::size_t, Missing> missing;
    for (const auto& [index, unit] : missing_)
        missing[index] = {.trouble = unit.trouble, .try_at = unit.trouble.empty() ? kForever : now};
    // The units after a missing one wait for it, as in any other start.
    if (!missing.empty() && !settings_.resources[resource].alone)
        for (std::size_t later = std::max(missing.begin()->first, resource) + 1;
             later < settings_.resources.size(); later++)
            if (settings_.resources[later].is_unit) missing[later] = {};
    end_monitoring(out);
    missing_ = std::move(missing);
    problem_.clear();
    stop_problem_.clear();
    step_.failed.clear();
    step_.tries = 0;
    restart_.resource = resource;
    restart_.alone = settings_.resources[resource].alone;
    if (restart_.alone) {
        phase_ = Phase::kStarting;
        step_.wave = wave_of(resource);
        return call(resource, Operation::kStart, out);
    }
    phase_ = Phase::kClearing;
    for (std::size_t later = resource + 1; later < settings_.resources.size(); later++)
        if (settings_.resources[later].is_notice) spared_.insert(later);
    step_.wave = waves_.size() - 1;
    while (spared_.contains(waves_[step_.wave].begin))
        step_.wave--;
    stop_wave(now, out);
}

bool GroupRunner::may_need(std::size_t resource) const {
    if (phase_ == Phase::kStopping || phase_ == Phase::kUndoing)
        return step_.wave > wave_of(resource);
    if (phase_ == Phase::kStarting && !in_part_ && !change_.is_starting && !restart_.resource)
        return step_.wave >= wave_of(resource);
    return !is_stopped();
}

std::size_t GroupRunner::wave_of(std::size_t resource) const {
    const auto found =
        std::ranges::find_if(waves_, [&](const Wave& w) { return resource < w.end; });
    HB_ASSERT(found != waves_.end());
    return static_cast<std::size_t>(found - waves_.begin());
}

void GroupRunner::on_deadline(MonoTime now, std::vector<RunnerAction>& out) {
    if (now >= next_try()) try_missing_units(now, out);
    if (now >= checks_.judge_at) judge_checks(now, out);
    ask_for_health(now, out);
    if (!step_.retry_at || now < *step_.retry_at) return;
    const MonoTime due = *std::exchange(step_.retry_at, std::nullopt);
    stop_problem_.clear();  // a later try may fail for another reason, and that one counts
    const std::vector<std::size_t> again = std::exchange(step_.failed, {});
    for (std::size_t resource : again) {
        out.emplace_back(Event{"resource-stop-retried",
                               Level::kWarn,
                               fmt::format("Retrying failed stop operation [{}]", word(resource)),
                               {{"HB_GROUP", settings_.group}}});
        step_.waiting_for.emplace(next_id_, resource);
        out.emplace_back(RunOperation{next_id_++, settings_.group, resource, Operation::kStop,
                                      time_to_stop(resource, due)});
    }
}

MonoTime GroupRunner::next_deadline() const {
    return std::min({step_.retry_at.value_or(kForever), monitor_.next_deadline(), next_try(),
                     checks_.judge_at});
}

void GroupRunner::finish(GroupAnswer answer, bool after_start, MonoTime now,
                         std::vector<RunnerAction>& out) {
    const bool asked = phase_ == Phase::kAsking;
    phase_ = Phase::kIdle;
    HB_ASSERT(step_.waiting_for.empty());
    HB_ASSERT(!wanted_.stop);
    step_.failed.clear();
    step_.tries = 0;
    restart_ = {};
    spared_.clear();
    change_ = {};
    ended_stopped_ = answer == GroupAnswer::kStopped;
    in_part_ = answer == GroupAnswer::kPartial || answer == GroupAnswer::kFailed;
    const Duration took = now - std::exchange(stop_began_, std::nullopt).value_or(now);
    out.emplace_back(GroupDone{
        .group = settings_.group,
        .answer = answer,
        .after_start = after_start,
        .detail = answer == GroupAnswer::kFailed ? stop_problem_ : problem_,
        .stop_took = ended_stopped_ ? took : Duration::zero(),
        .is_unconfirmed = answer == GroupAnswer::kPartial && found_.running == found_.shared});
    run_ = Run{now, asked};
    if (answer == GroupAnswer::kRunning) has_failed_start_ = false;
    if (answer == GroupAnswer::kRunning) monitor_.begin(now, asked);
    if (answer != GroupAnswer::kRunning) missing_.clear();
    if (!missing_.empty()) tell_remaining_trouble(out);
    if (std::exchange(wanted_.ask, false)) begin_ask(now, out);
}

}  // namespace hb::resource
