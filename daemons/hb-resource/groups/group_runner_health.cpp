// The part of GroupRunner that asks the resources of a running group how they are, and decides what
// a failure leads to.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

namespace {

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
    asked_again_.clear();
    guard_.statuses.clear();
    guard_.failed_check.reset();
    guard_.failing_since.clear();
    for (const auto& [id, resource] : std::exchange(statuses_, {}))
        out.emplace_back(CancelOperation{id, settings_.group});
    for (const auto& [resource, unit] : std::exchange(missing_, {}))
        if (unit.start) out.emplace_back(CancelOperation{*unit.start, settings_.group});
    monitor_.end();
}

void GroupRunner::health(std::size_t resource, const OperationDone& done, MonoTime now,
                         std::vector<RunnerAction>& out) {
    const std::string problem = done.detail.empty() ? to_string(done.outcome) : done.detail;
    const GroupMonitor::Verdict verdict = monitor_.answered(resource, health_of(done), now);
    if (missing_.contains(resource)) {
        // A start that hangs counts as running, too.
        if (verdict == GroupMonitor::Verdict::kFine && done.hint != OperationDone::Hint::kChanging)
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
    if (!too_often && ill_.empty() && missing_.empty())
        out.emplace_back(GroupTrouble{settings_.group, how, ConditionKind::kRestarted});
    return too_often;
}

void GroupRunner::crashed(std::size_t resource, const std::string& problem, MonoTime now,
                          std::vector<RunnerAction>& out) {
    const bool has_restart = monitor_.has_restart_left(resource, now);
    if (may_do_without(resource) && (!has_restart || !missing_.empty()))
        return do_without(resource, problem, now, out);
    if (has_restart) {
        // The restart would also take down an address that follows the unit.
        std::set<std::string> units = last_units_from(resource);
        if (resource + units.size() < settings_.resources.size()) units.clear();
        return failed(resource, problem, now, out, std::move(units));
    }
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
                         std::vector<RunnerAction>& out, std::set<std::string> last_units) {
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
                         ConditionKind::kRestarting, std::move(last_units)});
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
    if (!missing_.empty()) return;  // the check may need that unit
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
    const auto ill = std::exchange(ill_, {});
    if (!monitor_.active()) return tell_remaining_trouble(out);
    for (const auto& [resource, how] : ill) {
        monitor_.look_again(resource, now);
        asked_again_.insert(resource);
    }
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
    if (ill_.erase(resource) + asked_again_.erase(resource) == 0) return;
    out.emplace_back(Event{"resource-well-again",
                           Level::kInfo,
                           fmt::format("{} is running again", word(resource)),
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    tell_remaining_trouble(out);
}

void GroupRunner::tell_remaining_trouble(std::vector<RunnerAction>& out) const {
    const auto has_trouble = [](const auto& unit) { return !unit.second.trouble.empty(); };
    if (const auto first = std::ranges::find_if(missing_, has_trouble); first != missing_.end()) {
        out.emplace_back(GroupTrouble{settings_.group, first->second.trouble,
                                      ConditionKind::kRestarting, last_units_from(first->first)});
        return;
    }
    if (ill_.empty() && !asked_again_.empty()) return;
    out.emplace_back(
        GroupTrouble{settings_.group, ill_.empty() ? "" : ill_.begin()->second,
                     left_alone_ ? ConditionKind::kFailed : ConditionKind::kNotMonitored});
}

}  // namespace hb::resource
