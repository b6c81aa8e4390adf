// The part of GroupRunner that keeps a group running without a unit that fails on every fit node.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

namespace {

std::string trouble_of(const std::string& unit, const std::string& problem) {
    return fmt::format("it runs without {}, which is tried again every {} ({})", unit,
                       hb::to_string(GroupRunner::kTryAgain), problem);
}

}  // namespace

// Such a unit has a service before it that is of use by itself, and only units and addresses after
// it. A routed address would draw clients to a host that cannot serve them.
bool GroupRunner::is_last_unit(std::size_t resource) const {
    const std::vector<RunnerResource>& all = settings_.resources;
    const auto is_service = [](const RunnerResource& r) { return r.is_unit || r.is_database; };
    const auto may_follow = [](const RunnerResource& r) { return r.is_unit || r.is_address; };
    const auto needs_all = [](const RunnerResource& r) { return r.is_script || r.is_routed; };
    return all[resource].is_unit && std::ranges::none_of(all, needs_all) &&
           std::ranges::any_of(all | std::views::take(resource), is_service) &&
           std::ranges::all_of(all | std::views::drop(resource), may_follow);
}

// The units after it may need it, so they wait for it as in any other start.
void GroupRunner::start_without(std::size_t resource, MonoTime now,
                                std::vector<RunnerAction>& out) {
    do_without(resource, std::exchange(problem_, {}), now, out);
    missing_[resource].try_at = now + kTryAgain;
    step_.failed.clear();
    for (std::size_t later = resource + 1; later < settings_.resources.size(); later++)
        if (settings_.resources[later].is_unit &&
            (!change_.is_starting || change_.fresh.contains(later)))
            missing_[later] = {};
}

void GroupRunner::do_without(std::size_t resource, const std::string& problem, MonoTime now,
                             std::vector<RunnerAction>& out) {
    out.emplace_back(
        failure_event(resource, problem, "no other node is fit, so the group goes on without it"));
    missing_[resource] = {.trouble = trouble_of(word(resource), problem), .try_at = now};
    if (!monitor_.active()) return;  // the end of the start tells the trouble
    monitor_.look_again(resource, now + kTryAgain);
    tell_remaining_trouble(out);
}

MonoTime GroupRunner::next_try() const {
    MonoTime next = kForever;
    for (const auto& [resource, unit] : missing_)
        next = std::min(next, unit.try_at);
    return monitor_.active() ? next : kForever;
}

void GroupRunner::try_missing_units(MonoTime now, std::vector<RunnerAction>& out) {
    for (auto& [resource, unit] : missing_) {
        if (now < unit.try_at) continue;
        unit.try_at = now + kTryAgain;
        const bool waits_its_turn = std::ranges::any_of(
            missing_, [](const auto& other) { return other.second.start.has_value(); });
        if (left_alone_ || holds_restarts_ || !idle() || waits_its_turn) continue;
        if (has_fit_peer_)
            return failed(std::size_t{resource}, "it does not stay up on this node",
                          Failure::kBeyondRepair, now, out);
        monitor_.look_again(resource, kForever);  // the end of the start will tell
        unit.try_at = kForever;
        unit.start = next_id_;
        out.emplace_back(RunOperation{.id = next_id_++,
                                      .group = settings_.group,
                                      .resource = resource,
                                      .operation = Operation::kStart,
                                      .timeout = timeout(resource, Operation::kStart),
                                      .is_retry = true});
        tell_remaining_trouble(out);  // another trouble may have taken its place
    }
}

bool GroupRunner::missing_unit_tried(const OperationDone& done, MonoTime now,
                                     std::vector<RunnerAction>& out) {
    using Outcome = OperationDone::Outcome;
    const auto tried = std::ranges::find_if(
        missing_, [&](const auto& unit) { return unit.second.start == done.id; });
    if (tried == missing_.end()) return false;
    const std::size_t resource = tried->first;
    tried->second.start.reset();
    if (done.outcome == Outcome::kTimeout) too_slow_[resource]++;
    if (done.outcome != Outcome::kOk && done.outcome != Outcome::kRunning) {
        missing_unit_failed(resource, now);
        return true;
    }
    too_slow_.erase(resource);
    // With `monitor off`, no status will ever say more than this.
    tried->second.up_since = is_monitored(resource) ? now : now - kTryAgain;
    missing_unit_runs(resource, false, now, out);
    return true;
}

void GroupRunner::missing_unit_failed(std::size_t resource, MonoTime now) {
    if (is_monitored(resource)) monitor_.look_again(resource, now + kTryAgain);
    Missing& unit = missing_.at(resource);
    unit.up_since.reset();
    if (!unit.start && !unit.trouble.empty()) unit.try_at = std::min(unit.try_at, now + kTryAgain);
}

// systemd or an admin may have started it, too.
void GroupRunner::missing_unit_runs(std::size_t resource, bool has_crashed, MonoTime now,
                                    std::vector<RunnerAction>& out) {
    Missing& unit = missing_.at(resource);
    if (unit.start) return;  // the status is older than that call
    unit.try_at = kForever;
    if (!unit.up_since || has_crashed) unit.up_since = now;
    if (const auto next = missing_.upper_bound(resource);
        next != missing_.end() && next->second.trouble.empty() && !unit.trouble.empty())
        next->second = {.trouble = trouble_of(word(next->first), "it has not started yet"),
                        .try_at = now};
    if (const MonoTime back_at = *unit.up_since + kTryAgain; now < back_at)
        return monitor_.look_by(resource, back_at);
    missing_.erase(resource);
    out.emplace_back(Event{"resource-well-again",
                           Level::kInfo,
                           fmt::format("{} is running again", word(resource)),
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    // The health checks begin anew, because their earlier failures may have been this unit's.
    if (missing_.empty()) run_ = Run{now, false};
    tell_remaining_trouble(out);
}

}  // namespace hb::resource
