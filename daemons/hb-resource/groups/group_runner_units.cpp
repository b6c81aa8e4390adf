// The part of GroupRunner that keeps a group running without a unit that fails on every fit node.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

// Such a unit has a service before it that is of use by itself, and only units and addresses after
// it. A routed address would draw clients to a host that cannot serve them.
bool GroupRunner::is_last_unit(std::size_t resource) const {
    const std::vector<RunnerResource>& all = settings_.resources;
    const auto is_service = [](const RunnerResource& r) { return r.is_unit || r.is_database; };
    const auto may_follow = [](const RunnerResource& r) { return r.is_unit || r.is_address; };
    return all[resource].is_unit && std::ranges::none_of(all, &RunnerResource::needs_whole_group) &&
           std::ranges::any_of(all | std::views::take(resource), is_service) &&
           std::ranges::all_of(all | std::views::drop(resource), may_follow);
}

// The units after it may need it, so they wait for it as in any other start.
void GroupRunner::start_without(std::size_t resource, MonoTime now,
                                std::vector<RunnerAction>& out) {
    do_without(resource, std::exchange(problem_, {}), now, out);
    missing_.try_at = now + kTryAgain;
    step_.failed.clear();
    for (std::size_t later = resource + 1; later < settings_.resources.size(); later++)
        if (settings_.resources[later].is_unit &&
            (!change_.is_starting || change_.fresh.contains(later)))
            missing_.up_since[later];
}

void GroupRunner::do_without(std::size_t resource, const std::string& problem, MonoTime now,
                             std::vector<RunnerAction>& out) {
    out.emplace_back(Event{
        "resource-failed",
        Level::kError,
        fmt::format("{} has failed ({}), and no other node is fit: the group goes on without it",
                    word(resource), problem),
        {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}, {"HB_REASON", problem}}});
    missing_.up_since[resource].reset();
    missing_.trouble = fmt::format("it runs without {}, which is tried again every {} ({})",
                                   word(resource), hb::to_string(kTryAgain), problem);
    if (!missing_.start) missing_.try_at = now;
    if (!monitor_.active()) return;  // the end of the start tells the trouble
    monitor_.look_again(resource, now + kTryAgain);
    tell_remaining_trouble(out);
}

void GroupRunner::try_missing_unit(MonoTime now, std::vector<RunnerAction>& out) {
    missing_.try_at = kForever;
    const auto down =
        std::ranges::find_if(missing_.up_since, [](const auto& unit) { return !unit.second; });
    if (down == missing_.up_since.end()) return;
    if (left_alone_ || holds_restarts_ || !idle()) {
        missing_.try_at = now + kTryAgain;
        return;
    }
    const std::size_t resource = down->first;
    if (has_fit_peer_) {
        would_start_ = true;
        return give_up(resource, "it does not stay up on this node", now, out);
    }
    monitor_.look_again(resource, kForever);  // the end of the start will tell
    missing_.start = {next_id_++, resource};
    out.emplace_back(RunOperation{missing_.start->first, settings_.group, resource,
                                  Operation::kStart, timeout(resource, Operation::kStart)});
    tell_remaining_trouble(out);  // another trouble may have taken its place
}

void GroupRunner::missing_unit_tried(const OperationDone& done, MonoTime now,
                                     std::vector<RunnerAction>& out) {
    using Outcome = OperationDone::Outcome;
    const std::size_t resource = std::exchange(missing_.start, std::nullopt)->second;
    if (done.outcome == Outcome::kTimeout) too_slow_[resource]++;
    if (done.outcome != Outcome::kOk && done.outcome != Outcome::kRunning)
        return missing_unit_failed(resource, now);
    too_slow_.erase(resource);
    missing_.try_at = now;  // for the next one
    // With `monitor off`, no status will ever say more than this.
    missing_.up_since[resource] = is_monitored(resource) ? now : now - kTryAgain;
    missing_unit_runs(resource, false, now, out);
}

void GroupRunner::missing_unit_failed(std::size_t resource, MonoTime now) {
    if (is_monitored(resource)) monitor_.look_again(resource, now + kTryAgain);
    missing_.up_since[resource].reset();
    if (!missing_.start) missing_.try_at = std::min(missing_.try_at, now + kTryAgain);
}

// systemd or an admin may have started it, too.
void GroupRunner::missing_unit_runs(std::size_t resource, bool has_crashed, MonoTime now,
                                    std::vector<RunnerAction>& out) {
    // A unit that is only starting counts as running, so the end of that start has to decide.
    if (missing_.start && missing_.start->second == resource) return;
    std::optional<MonoTime>& since = missing_.up_since[resource];
    if (!since || has_crashed) since = now;
    if (now < *since + kTryAgain) return monitor_.look_by(resource, *since + kTryAgain);
    missing_.up_since.erase(resource);
    out.emplace_back(Event{"resource-well-again",
                           Level::kInfo,
                           fmt::format("{} is running again", word(resource)),
                           {{"HB_GROUP", settings_.group}, {"HB_RESOURCE", word(resource)}}});
    // The health checks begin anew, because their earlier failures may have been this unit's.
    if (missing_.up_since.empty()) run_ = Run{now, false};
    tell_remaining_trouble(out);
}

}  // namespace hb::resource
