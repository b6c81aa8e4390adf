#include "daemons/hb-resource/groups/group_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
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

Health health_of(const OperationDone& done) {
    using enum OperationDone::Outcome;
    switch (done.outcome) {
        case kOk:
        case kRunning:
            return Health::kRunning;
        case kNotRunning:
            if (done.hint == OperationDone::Hint::kSaidStopped) return Health::kSaidStopped;
            if (done.hint == OperationDone::Hint::kEndedInOrder) return Health::kEndedInOrder;
            if (done.hint == OperationDone::Hint::kMadeRoom) return Health::kMadeRoom;
            return Health::kNotRunning;
        case kFailed:
            return Health::kFailed;
        case kTimeout:
            return Health::kNoAnswer;
        case kUnknown:
            return Health::kNotAsked;
    }
    HB_UNREACHABLE();
}

std::string times(std::size_t count) {
    return count == 1 ? "once" : fmt::format("{} times", count);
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
    const auto is_turned_off = [&](const auto& ill) {
        return settings_.resources[ill.first].monitor.interval == Duration::zero();
    };
    if (std::erase_if(ill_, is_turned_off) > 0) tell_remaining_trouble(out);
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
    if (missing_.start && missing_.start->first == done.id)
        return missing_unit_tried(done, now, out);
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
        would_start_ = is_last_unit(step_.failed.front());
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
    while (step_.wave < waves_.size() && missing_.up_since.contains(waves_[step_.wave].begin))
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
        if (step_.wave == 0)
            return finish(GroupAnswer::kStopped, phase_ == Phase::kUndoing, now, out);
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

// ---- while it runs

void GroupRunner::ask_for_health(MonoTime now, std::vector<RunnerAction>& out) {
    for (const std::size_t resource : monitor_.take_due(now)) {
        if (settings_.resources[resource].monitor.lacks_status) {
            cannot_monitor(resource, "its script has no 'status' action", out);
            continue;
        }
        const std::uint64_t id = next_id_++;
        statuses_.emplace(id, resource);
        out.emplace_back(RunOperation{id, settings_.group, resource, Operation::kStatus,
                                      timeout(resource, Operation::kStatus),
                                      settings_.resources[resource].monitor.interval});
    }
}

void GroupRunner::look(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out) {
    monitor_.hurry(resource, now);
    ask_for_health(now, out);
}

void GroupRunner::end_monitoring(std::vector<RunnerAction>& out) {
    ill_.clear();
    guard_.statuses.clear();
    guard_.failed_check.reset();
    guard_.failing_since.clear();
    for (const auto& [id, resource] : std::exchange(statuses_, {}))
        out.emplace_back(CancelOperation{id, settings_.group});
    const Missing missing = std::exchange(missing_, {});
    if (missing.start) out.emplace_back(CancelOperation{missing.start->first, settings_.group});
    monitor_.end();
}

void GroupRunner::health(std::size_t resource, const OperationDone& done, MonoTime now,
                         std::vector<RunnerAction>& out) {
    const std::string problem = done.detail.empty() ? to_string(done.outcome) : done.detail;
    const GroupMonitor::Verdict verdict = monitor_.answered(resource, health_of(done), now);
    if (missing_.up_since.contains(resource)) {
        if (verdict == GroupMonitor::Verdict::kFine)
            missing_unit_runs(resource, done.restarted > 0, now, out);
        if (verdict == GroupMonitor::Verdict::kFailed ||
            verdict == GroupMonitor::Verdict::kStartFailed)
            missing_unit_failed(resource, now);
        return;
    }
    switch (verdict) {
        case GroupMonitor::Verdict::kFine:
            guard_.failing_since.erase(resource);
            if (restarts_too_often(resource, done, now, out))
                return crashed(resource,
                               done.ocf_reason.empty() ? "it keeps exiting" : done.ocf_reason, now,
                               out);
            if (done.hint == OperationDone::Hint::kAiling)
                return ails(resource, done.ocf_reason, out);
            return well_again(resource, out);
        case GroupMonitor::Verdict::kUndecided:
            if (done.hint == OperationDone::Hint::kMadeRoom && !left_alone_)
                ails(resource, "it was stopped, and another program has its port for now", out);
            return;
        case GroupMonitor::Verdict::kNotAsked:
            return cannot_monitor(resource,
                                  fmt::format("its status cannot be checked ({})", problem), out);
        case GroupMonitor::Verdict::kNoAnswer:
            return cannot_monitor(resource, "its status check timed out", out);
        case GroupMonitor::Verdict::kNotMonitored:
            return not_monitored(resource, done, out);
        case GroupMonitor::Verdict::kFailed:
            if (!left_alone_ && settings_.resources[resource].is_guarded)
                return put_back(resource, now, out);
            if (left_alone_ || holds_restarts_) return only_say(resource, problem, now, out);
            return done.hint == OperationDone::Hint::kBeyondRepair
                       ? give_up(resource, done.ocf_reason, now, out)
                       : crashed(resource, problem, now, out);
        case GroupMonitor::Verdict::kStartFailed:
            return left_alone_ || holds_restarts_ ? only_say(resource, problem, now, out)
                                                  : did_not_come_up(resource, problem, now, out);
    }
}

void GroupRunner::cannot_monitor(std::size_t resource, const std::string& why,
                                 std::vector<RunnerAction>& out) {
    ill_[resource] = fmt::format("{} is not monitored, because {}", word(resource), why);
    out.emplace_back(GroupTrouble{settings_.group, ill_[resource], ConditionKind::kNotMonitored});
}

void GroupRunner::not_monitored(std::size_t resource, const OperationDone& done,
                                std::vector<RunnerAction>& out) {
    cannot_monitor(resource, "its 'status' action does not report that it is running", out);
    if (!warned_of_.insert(resource).second) return;
    out.emplace_back(
        Event{"resource-not-monitored",
              Level::kWarn,
              fmt::format("{} started successfully, but the result of its 'status' action is '{}'. "
                          "The resource will therefore not be monitored",
                          word(resource), to_string(done.outcome)),
              {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
}

void GroupRunner::did_not_come_up(std::size_t resource, const std::string& problem, MonoTime now,
                                  std::vector<RunnerAction>& out) {
    if (may_do_without(resource)) return do_without(resource, problem, now, out);
    would_start_ = is_last_unit(resource);
    problem_ = fmt::format("{} failed right after it was started ({})", word(resource), problem);
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        fmt::format("{} failed right after it was started ({}): stopping its group on this node",
                    word(resource), problem),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    phase_ = Phase::kUndoing;
    begin_stop(waves_.size(), now, out);
}

bool GroupRunner::restarts_too_often(std::size_t resource, const OperationDone& done, MonoTime now,
                                     std::vector<RunnerAction>& out) {
    if (done.restarted == 0 || left_alone_) return false;
    bool too_often = false;
    for (std::uint32_t restarted = done.restarted; restarted > 0 && !too_often; restarted--)
        too_often = !monitor_.may_restart(resource, now);
    const std::string how =
        done.ocf_reason.empty()
            ? word(resource) + " has exited, and systemd has restarted it"
            : fmt::format("{} was repaired, because {}", word(resource), done.ocf_reason);
    out.emplace_back(Event{"resource-restarted",
                           Level::kWarn,
                           how,
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    if (!too_often && ill_.empty() && missing_.up_since.empty())
        out.emplace_back(GroupTrouble{settings_.group, how, ConditionKind::kRestarted});
    return too_often;
}

void GroupRunner::crashed(std::size_t resource, const std::string& problem, MonoTime now,
                          std::vector<RunnerAction>& out) {
    if (monitor_.has_restart_left(resource, now)) return failed(resource, problem, now, out);
    if (may_do_without(resource)) return do_without(resource, problem, now, out);
    const bool is_database = settings_.resources[resource].is_database;
    if (has_fit_peer_ || !is_database) {
        would_start_ = is_database || is_last_unit(resource);
        return failed(resource, problem, now, out);
    }
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        fmt::format("{} has failed ({}): restarting it on this node, because no other node is fit",
                    word(resource), problem),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    out.emplace_back(GroupTrouble{
        settings_.group,
        fmt::format("{} keeps failing ({}) and was restarted", word(resource), problem),
        ConditionKind::kRestarting});
    begin_restart(resource, now, out);
}

void GroupRunner::failed(std::size_t resource, const std::string& problem, MonoTime now,
                         std::vector<RunnerAction>& out) {
    const bool again = monitor_.may_restart(resource, now);
    const std::size_t count = monitor_.restarts(resource);
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        again ? fmt::format("{} has failed ({}): restarting it on this node (attempt {} of {})",
                            word(resource), problem, count, settings_.restarts)
              : fmt::format(
                    "{} has failed ({}) after being restarted {}: stopping its group on this node",
                    word(resource), problem, times(count)),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    if (again) {
        out.emplace_back(
            GroupTrouble{settings_.group,
                         fmt::format("{} failed ({}) and was restarted (attempt {} of {})",
                                     word(resource), problem, count, settings_.restarts),
                         ConditionKind::kRestarting});
        return begin_restart(resource, now, out);
    }
    wear_out(fmt::format("{} failed after {} restart{} ({})", word(resource), count,
                         count == 1 ? "" : "s", problem),
             now, out);
}

void GroupRunner::ails(std::size_t resource, const std::string& problem,
                       std::vector<RunnerAction>& out) {
    const std::string how =
        fmt::format("{} runs only in part, because {}", word(resource), problem);
    if (std::exchange(ill_[resource], how) != how)
        out.emplace_back(GroupTrouble{settings_.group, how, ConditionKind::kRestarting});
}

void GroupRunner::give_up(std::size_t resource, const std::string& problem, MonoTime now,
                          std::vector<RunnerAction>& out) {
    const std::string how = fmt::format("{} has failed ({})", word(resource), problem);
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        how + ": stopping its group on this node",
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    wear_out(how, now, out);
}

void GroupRunner::wear_out(std::string problem, MonoTime now, std::vector<RunnerAction>& out) {
    worn_out_ = true;
    problem_ = std::move(problem);
    phase_ = Phase::kUndoing;
    begin_stop(waves_.size(), now, out);
}

// ---- health checks on the owner

std::optional<GroupRunner::Run> GroupRunner::checked_run() const {
    return monitor_.active() && !left_alone_ ? run_ : std::nullopt;
}

bool GroupRunner::is_undecided() const {
    return !left_alone_ && (phase_ == Phase::kAsking || (idle() && (!run_ || change_.waits)));
}

bool GroupRunner::has_restart_left(MonoTime now) const {
    return !settings_.resources.empty() && monitor_.has_restart_left(first_service(), now);
}

void GroupRunner::check_failed(MonoTime run, const std::string& why, MonoTime now,
                               std::vector<RunnerAction>& out) {
    const std::optional<Run> present = checked_run();
    if (!present || present->began != run || settings_.resources.empty() || holds_restarts_) return;
    if (!missing_.up_since.empty()) return;  // the check may need that unit
    if (phase_ == Phase::kPuttingBack)
        guard_.failed_check = why;
    else
        failed(first_service(), "the health check " + why, now, out);
}

// In a group without a service, the first resource that is more than an address stands in.
std::size_t GroupRunner::first_service() const {
    const std::vector<RunnerResource>& all = settings_.resources;
    auto found =
        std::ranges::find_if(all, [](const RunnerResource& r) { return r.monitor.is_service; });
    if (found == all.end()) found = std::ranges::find(all, false, &RunnerResource::alone);
    return found == all.end() ? 0 : static_cast<std::size_t>(found - all.begin());
}

// ---- routes and rules

void GroupRunner::put_back(std::size_t resource, MonoTime now, std::vector<RunnerAction>& out) {
    GrowingPause& pause = guard_.pauses[resource];
    if (now < pause.ends()) return monitor_.look_again(resource, pause.ends());
    pause.begin(now);
    out.emplace_back(Event{"resource-put-back",
                           Level::kWarn,
                           fmt::format("{} has disappeared: restoring it", word(resource)),
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    phase_ = Phase::kPuttingBack;
    problem_.clear();
    step_.wave = wave_of(resource);
    call_wave(Operation::kStart, out);
}

void GroupRunner::put_back_ended(MonoTime now, std::vector<RunnerAction>& out) {
    const std::size_t resource = waves_[step_.wave].begin;
    const bool has_failed = !std::exchange(step_.failed, {}).empty();
    phase_ = Phase::kIdle;
    if (wanted_.stop) return begin_stop(waves_.size(), now, out);
    if (std::exchange(wanted_.start, false)) {
        in_part_ = true;
        return begin_start(now, out);
    }
    if (std::exchange(wanted_.ask, false)) return begin_ask(now, out);
    if (!has_failed) guard_.failing_since.erase(resource);
    // Its address or its link may be gone for a moment, too.
    if (has_failed && !left_alone_ &&
        now - guard_.failing_since.try_emplace(resource, now).first->second >= kPutBackPatience) {
        phase_ = Phase::kUndoing;
        return begin_stop(waves_.size(), now, out);
    }
    monitor_.look_again(resource, has_failed ? guard_.pauses[resource].ends() : now);
    while (phase_ == Phase::kIdle && !guard_.statuses.empty()) {
        const auto [asked, done] = std::move(guard_.statuses.front());
        guard_.statuses.pop_front();
        health(asked, done, now, out);
    }
    if (const auto why = std::exchange(guard_.failed_check, {}); why && run_)
        check_failed(run_->began, *why, now, out);
}

bool GroupRunner::may_need(std::size_t resource) const {
    if (phase_ == Phase::kStopping || phase_ == Phase::kUndoing)
        return step_.wave > wave_of(resource);
    if (phase_ == Phase::kStarting && !in_part_ && !change_.is_starting && !restart_.resource)
        return step_.wave >= wave_of(resource);
    return !is_stopped();
}

// ---- while it is left alone

void GroupRunner::leave_alone(bool on, MonoTime now, std::vector<RunnerAction>& out) {
    left_alone_ = on;
    if (!on) judge_again(now, out);
}

void GroupRunner::hold_restarts(bool on, MonoTime now, std::vector<RunnerAction>& out) {
    holds_restarts_ = on;
    if (!on && std::exchange(has_held_restart_, false)) judge_again(now, out);
}

void GroupRunner::judge_again(MonoTime now, std::vector<RunnerAction>& out) {
    if (ill_.empty()) return;
    for (const auto& [resource, how] : std::exchange(ill_, {}))
        if (monitor_.active()) monitor_.look_again(resource, now);
    tell_remaining_trouble(out);
}

void GroupRunner::only_say(std::size_t resource, const std::string& problem, MonoTime now,
                           std::vector<RunnerAction>& out) {
    monitor_.look_again(resource, now + settings_.resources[resource].monitor.interval);
    const std::string how = fmt::format("{} has failed ({})", word(resource), problem);
    if (const auto it = ill_.find(resource); it != ill_.end() && it->second == how) return;
    ill_[resource] = how;
    has_held_restart_ = holds_restarts_;
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        how + (left_alone_ ? " but will not be restarted, because its group is in maintenance"
                           : " and will be restarted when this host passes its self-test"),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    out.emplace_back(GroupTrouble{settings_.group, how,
                                  left_alone_ ? ConditionKind::kFailed : ConditionKind::kStalled});
}

void GroupRunner::well_again(std::size_t resource, std::vector<RunnerAction>& out) {
    if (ill_.erase(resource) == 0) return;
    out.emplace_back(Event{"resource-well-again",
                           Level::kInfo,
                           fmt::format("{} is running again", word(resource)),
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    tell_remaining_trouble(out);
}

void GroupRunner::tell_remaining_trouble(std::vector<RunnerAction>& out) const {
    if (!missing_.up_since.empty()) {
        out.emplace_back(
            GroupTrouble{settings_.group, missing_.trouble, ConditionKind::kRestarting});
        return;
    }
    out.emplace_back(
        GroupTrouble{settings_.group, ill_.empty() ? "" : ill_.begin()->second,
                     left_alone_ ? ConditionKind::kFailed : ConditionKind::kNotMonitored});
}

void GroupRunner::begin_restart(std::size_t resource, MonoTime now,
                                std::vector<RunnerAction>& out) {
    end_monitoring(out);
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
    step_.wave = waves_.size() - 1;
    stop_wave(now, out);
}

std::size_t GroupRunner::wave_of(std::size_t resource) const {
    const auto found =
        std::ranges::find_if(waves_, [&](const Wave& w) { return resource < w.end; });
    HB_ASSERT(found != waves_.end());
    return static_cast<std::size_t>(found - waves_.begin());
}

void GroupRunner::on_deadline(MonoTime now, std::vector<RunnerAction>& out) {
    if (monitor_.active() && now >= missing_.try_at) try_missing_unit(now, out);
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
    return std::min({step_.retry_at.value_or(kForever), monitor_.next_deadline(),
                     monitor_.active() ? missing_.try_at : kForever});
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
    change_ = {};
    ended_stopped_ = answer == GroupAnswer::kStopped;
    in_part_ = answer == GroupAnswer::kPartial || answer == GroupAnswer::kFailed;
    const Duration took = now - std::exchange(stop_began_, std::nullopt).value_or(now);
    out.emplace_back(GroupDone{
        .group = settings_.group,
        .answer = answer,
        .after_start = after_start,
        .detail = answer == GroupAnswer::kFailed ? stop_problem_ : problem_,
        .worn_out = std::exchange(worn_out_, false),
        .stop_took = ended_stopped_ ? took : Duration::zero(),
        .is_unconfirmed = answer == GroupAnswer::kPartial && found_.running == found_.shared,
        .would_start = std::exchange(would_start_, false)});
    run_ = Run{now, asked};
    if (answer == GroupAnswer::kRunning) has_failed_start_ = false;
    if (answer == GroupAnswer::kRunning) monitor_.begin(now, asked);
    if (!missing_.up_since.empty()) tell_remaining_trouble(out);
    if (std::exchange(wanted_.ask, false)) begin_ask(now, out);
}

}  // namespace hb::resource
