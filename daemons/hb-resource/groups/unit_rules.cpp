#include "daemons/hb-resource/groups/unit_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {

namespace {

bool is_up(const std::string& active) {
    return active == "active" || active == "reloading" || active == "refreshing" ||
           active == "maintenance";
}

bool is_between(const std::string& active) {
    return active == "activating" || active == "deactivating";
}

// Its process has ended, and systemd starts it again after RestartSec=.
bool waits_for_restart(const UnitFacts& facts) {
    return facts.sub && facts.sub->starts_with("auto-restart");
}

// Under Restart=always, an exit that systemd calls a success is a part of the service's work.
bool has_crashed(const UnitFacts& facts) {
    return waits_for_restart(facts) && facts.result != "success";
}

}  // namespace

void CrashCount::heard_result(std::string_view result) {
    const bool has_failed = result != "success";
    if (!std::exchange(has_failed_, has_failed) && has_failed) failed_runs_++;
}

std::uint32_t CrashCount::take(std::uint32_t restarts) {
    const std::uint32_t before = std::exchange(restarts_, restarts).value_or(restarts);
    if (restarts == before) return 0;
    const std::uint32_t failed_runs = std::exchange(failed_runs_, 0);
    return restarts > before ? std::min(restarts - before, failed_runs) : 0;
}

void CrashCount::begin_at(std::optional<std::uint32_t> restarts) {
    restarts_ = restarts;
    failed_runs_ = 0;
}

std::optional<UnitProperty> next_property(UnitQuestion question, const UnitFacts& facts,
                                          bool is_service) {
    if (!facts.active) return UnitProperty::kActive;
    if (!is_up(*facts.active) && !is_between(*facts.active) && !facts.has_job)
        return UnitProperty::kJob;
    if (*facts.active == "activating" && !facts.sub) return UnitProperty::kSub;
    if (waits_for_restart(facts) && question != UnitQuestion::kProbe && !facts.result)
        return UnitProperty::kResult;
    if (*facts.active == "inactive" && question == UnitQuestion::kAfterStart && !facts.condition)
        return UnitProperty::kCondition;
    if (is_up(*facts.active) && is_service && !facts.restarts) return UnitProperty::kRestarts;
    return std::nullopt;
}

std::string load_fault(const std::string& unit, const UnitFacts& facts) {
    if (facts.load == "not-found")
        return fmt::format("unit {} does not exist: install it again", unit);
    if (facts.load == "masked")
        return fmt::format("unit {0} is masked: run 'systemctl unmask {0}'", unit);
    if (facts.load == "bad-setting" || facts.load == "error")
        return fmt::format("unit {0} has a bad setting: see 'systemctl status {0}'", unit);
    return {};
}

std::string with_journal_of(const std::string& unit, const std::string& failure) {
    return fmt::format("{} (see 'journalctl -u {}')", failure, unit);
}

UnitAnswer unit_answer(UnitQuestion question, const std::string& unit, const UnitFacts& facts) {
    using Outcome = OperationDone::Outcome;
    const std::string active = facts.active.value_or("");
    const std::string state =
        waits_for_restart(facts)
            ? fmt::format("unit {} has exited and is waiting for systemd to restart it", unit)
            : fmt::format("unit {} is {}", unit, active);
    switch (question) {
        case UnitQuestion::kProbe:
            if (is_between(active)) return {Outcome::kRunning, "", OperationDone::Hint::kChanging};
            if (is_up(active)) return {Outcome::kRunning, ""};
            if (facts.has_job.value_or(false))
                return {Outcome::kNotRunning, state, OperationDone::Hint::kChanging};
            return {Outcome::kNotRunning, state};
        case UnitQuestion::kMonitor:
            if (has_crashed(facts)) return {Outcome::kFailed, with_journal_of(unit, state)};
            if (is_up(active) || waits_for_restart(facts)) return {Outcome::kRunning, ""};
            if (is_between(active)) return {Outcome::kRunning, "", OperationDone::Hint::kChanging};
            // Between the two halves of a restart a unit is inactive, or has even failed to stop.
            if (facts.has_job.value_or(false)) return {Outcome::kUnknown, state};
            if (active == "inactive")
                return {Outcome::kNotRunning, state, OperationDone::Hint::kEndedInOrder};
            return {Outcome::kNotRunning, with_journal_of(unit, state)};
        case UnitQuestion::kAfterStart:
            if (facts.has_job.value_or(false)) return {Outcome::kOk, ""};  // a restart, already
            if (!facts.condition.value_or(true))
                return {Outcome::kFailed,
                        fmt::format("systemd skipped the start of unit {} because a condition "
                                    "check failed; see 'systemctl status {}'",
                                    unit, unit)};
            // One that has done its work and ended is inactive, and well.
            if (active == "failed" || has_crashed(facts))
                return {Outcome::kFailed, with_journal_of(unit, state)};
            return {Outcome::kOk, ""};
    }
    return {Outcome::kFailed, state};
}

}  // namespace hb::resource
