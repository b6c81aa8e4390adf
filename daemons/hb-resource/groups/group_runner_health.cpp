// The part of GroupRunner that asks the resources of a running group how they are, and decides what
// a failure leads to.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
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

constexpr Duration kBetweenJudgings = 1s;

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
    checks_.trouble.clear();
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
                return failed(resource,
                              done.ocf_reason.empty() ? "it keeps exiting" : done.ocf_reason,
                              Failure::kRepaired, now, out);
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
                       ? failed(resource, done.ocf_reason, Failure::kBeyondRepair, now, out)
                       : failed(resource, problem, Failure::kCrash, now, out);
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
    give_up(resource, problem, "failed right after it was started", now, out);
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
    if (ill_.empty() && missing_.empty())
        out.emplace_back(GroupTrouble{settings_.group, how, ConditionKind::kRestarted});
    return too_often;
}

// T10: this decides for every kind of service and check whether it is restarted or moved.
void GroupRunner::failed(std::size_t resource, const std::string& problem, Failure failure,
                         MonoTime now, std::vector<RunnerAction>& out) {
    const bool is_left =
        failure != Failure::kBeyondRepair && monitor_.has_restart_left(resource, now);
    if (failure != Failure::kCheck && may_do_without(resource) && (!is_left || !missing_.empty()))
        return do_without(resource, problem, now, out);
    const auto restart = [&](const std::string& remark) {
        out.emplace_back(
            failure_event(resource, problem, "restarting it on this node (" + remark + ")"));
        out.emplace_back(GroupTrouble{
            settings_.group,
            fmt::format("{} failed ({}) and was restarted ({})", word(resource), problem, remark),
            ConditionKind::kRestarting});
        begin_restart(resource, now, out);
    };
    if (is_left && monitor_.may_restart(resource, now))
        return restart(
            fmt::format("attempt {} of {}", monitor_.restarts(resource), settings_.restarts));
    // A route would draw clients to a host that cannot serve them.
    if (has_fit_peer_ || std::ranges::any_of(settings_.resources, &RunnerResource::is_routed))
        return give_up(resource, problem,
                       failure == Failure::kBeyondRepair
                           ? "has failed"
                           : "failed after " + counted(monitor_.restarts(resource), "restart"),
                       now, out);
    if (failure == Failure::kCheck || failure == Failure::kRepaired) return;  // it still runs
    // Only these restarts have no end. A pause before the counted ones would delay the move.
    const MonoTime pause_ends = monitor_.pause_before_restart(resource, now);
    if (now >= pause_ends) return restart("no other node is fit");
    ill_[resource] = fmt::format("{} keeps failing ({}), and is restarted after a pause",
                                 word(resource), problem);
    out.emplace_back(GroupTrouble{settings_.group, ill_[resource], ConditionKind::kRestarting});
    monitor_.look_again(resource, pause_ends);
}

Event GroupRunner::failure_event(std::size_t resource, const std::string& problem,
                                 std::string_view outcome) const {
    return {
        "resource-failed",
        Level::kError,
        fmt::format("{} has failed ({}): {}", word(resource), problem, outcome),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}};
}

void GroupRunner::give_up(std::size_t resource, const std::string& problem, std::string_view how,
                          MonoTime now, std::vector<RunnerAction>& out) {
    problem_ = fmt::format("{} {} ({})", word(resource), how, problem);
    Event event = failure_event(resource, problem, "");
    event.text = problem_ + ": stopping its group on this node";
    out.emplace_back(std::move(event));
    phase_ = Phase::kUndoing;
    begin_stop(waves_.size(), now, out);
}

void GroupRunner::ails(std::size_t resource, const std::string& problem,
                       std::vector<RunnerAction>& out) {
    const std::string how =
        fmt::format("{} runs only in part, because {}", word(resource), problem);
    if (std::exchange(ill_[resource], how) != how)
        out.emplace_back(GroupTrouble{settings_.group, how, ConditionKind::kRestarting});
}

// ---- health checks on the owner

std::optional<GroupRunner::Run> GroupRunner::checked_run() const {
    return monitor_.active() && !left_alone_ ? run_ : std::nullopt;
}

bool GroupRunner::is_undecided() const {
    return !left_alone_ && (phase_ == Phase::kAsking || (idle() && (!run_ || change_.waits)));
}

void GroupRunner::checks_fail(std::vector<ipc::RunFailed> all, MonoTime now,
                              std::vector<RunnerAction>& out) {
    checks_.failed = std::move(all);
    judge_checks(now, out);
}

void GroupRunner::judge_checks(MonoTime now, std::vector<RunnerAction>& out) {
    const std::string before = std::exchange(checks_.trouble, {});
    checks_.judge_at = kForever;
    for (const ipc::RunFailed& check : checks_.failed) {
        const std::optional<Run> present = checked_run();
        if (!present || present->began != check.run || settings_.resources.empty()) continue;
        checks_.trouble = "the health check " + check.why;
        checks_.judge_at = now + kBetweenJudgings;
        // Only a check of another unit is known not to need a missing one.
        const auto is_needed = [&](const auto& missing) {
            return check.unit.empty() || check.unit == word(missing.first);
        };
        if (idle() && !holds_restarts_ && std::ranges::none_of(missing_, is_needed))
            failed(first_service(), std::string(checks_.trouble), Failure::kCheck, now, out);
    }
    if (monitor_.active() && !(before.empty() && checks_.trouble.empty()))
        tell_remaining_trouble(out);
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
    out.emplace_back(
        failure_event(resource, problem,
                      left_alone_ ? "it will not be restarted, because its group is in maintenance"
                                  : "it will be restarted when this host passes its self-test"));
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
    const auto first = std::ranges::find_if(missing_, has_trouble);
    const std::string lacks = first == missing_.end() ? "" : first->second.trouble;
    if (!lacks.empty() || !checks_.trouble.empty()) {
        const char* const between = lacks.empty() || checks_.trouble.empty() ? "" : ", and ";
        out.emplace_back(GroupTrouble{
            settings_.group, lacks + between + checks_.trouble,
            checks_.trouble.empty() ? ConditionKind::kLacksUnit : ConditionKind::kCheckFails});
        return;
    }
    if (ill_.empty() && !asked_again_.empty()) return;
    out.emplace_back(
        GroupTrouble{settings_.group, ill_.empty() ? "" : ill_.begin()->second,
                     left_alone_ ? ConditionKind::kFailed : ConditionKind::kNotMonitored});
}

}  // namespace hb::resource
