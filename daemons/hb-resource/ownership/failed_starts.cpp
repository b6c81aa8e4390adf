#include "daemons/hb-resource/ownership/failed_starts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/doubling.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

bool rests_after_failure(const Group& g) {
    return g.state() == GroupState::kStopped && (g.starts.failed || !g.starts.last_failure.empty());
}

}  // namespace

Duration FailedStarts::pause_after(unsigned failures) const {
    return Doubling{known_.s.start_retry, 60s}.doubled(std::min(failures - 1, 16U));
}

void FailedStarts::started(const Group& g) {
    starts_[g].failed = false;
    starts_[g].has_recovered = false;
    starts_[g].last_failure.clear();
}

std::string FailedStarts::failed(const Group& g, const GroupDone& m, MonoTime now) {
    GroupStarts& starts = starts_[g];
    const std::string& name = g.settings.shown();
    const std::optional<MonoTime>& running_since = g.status().running_since;
    if (running_since && now - *running_since >= kRanWell) starts.failures = 0;
    starts.failed = true;
    starts.has_recovered = false;
    starts_[g].causes = {};
    const Duration pause = pause_after(++starts.failures);
    starts.retry_at = now + pause;
    const std::string cause = m.detail.empty() ? std::string("a resource failed") : m.detail;
    starts.last_failure = running_since ? "the group was running, but then " + cause : cause;
    outbox_.say_group(Level::kError, "start-failed", g,
                      fmt::format("Giving up resources due to failure of {}: {}", name, m.detail));
    if (!is_given_up(g)) return starts.last_failure;
    outbox_.say_group(Level::kCrit, "start-given-up", g,
                      fmt::format("{} failed to start {} times on this node: the next attempt is "
                                  "in {}. Run 'hactl cleanup' to retry now",
                                  name, starts.failures, hb::to_string(pause)));
    return starts.last_failure;
}

void FailedStarts::adopt(const Group& g, const GroupReport& r) {
    if (known_.s.dropped.t10_count) return;
    GroupStarts& starts = starts_[g];
    starts.failed = r.conditions.has(ConditionKind::kStartFailed);
    starts.has_recovered = r.has_recovered;
    starts.failures = std::max(r.failures, r.given_up ? kQuickTries : starts.failed ? 1U : 0U);
    starts.last_failure = starts.failed && r.failures > 0
                              ? r.reason
                              : r.conditions.detail(ConditionKind::kFailedBefore);
}

// As long as it runs elsewhere it stays there: to try again would interrupt what works.
void FailedStarts::retry(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        GroupStarts& starts = starts_[g];
        if (!starts.failed || g.state() != GroupState::kStopped) continue;
        if (!starts.retry_at) starts.retry_at = now + pause_after(starts.failures);  // adopted
        if (now < *starts.retry_at) continue;
        if (!known_.membership_there || !known_.view || known_.another_may_have(name)) continue;
        starts.failed = false;
        starts.retry_at.reset();
    }
}

void FailedStarts::tell_of_peers() {
    if (!known_.view || known_.s.dropped.t10_go_on) return;
    for (const auto& [name, g] : known_.groups) {
        if (g.settings.services.empty()) continue;
        const bool has = std::ranges::any_of(known_.view->members, [&](const Member& m) {
            const GroupReport* const said =
                m.node == known_.s.self ? nullptr : known_.said_by(m.node, name);
            return said != nullptr && said->state != GroupState::kUnknown &&
                   known_.conditions_of(m.node, name).first(Outlook::kDefective) == nullptr;
        });
        if (std::exchange(told_fit_peer_.try_emplace(name, true).first->second, has) != has)
            outbox_.after_publish(HasFitPeer{name, has});
    }
}

void FailedStarts::add_to(TestPlan& plan) const {
    if (!known_.s.config.learn_ports) return;
    for (const auto& [name, g] : known_.groups) {
        if (!rests_after_failure(g)) continue;
        std::vector<IpAddress>& addresses = plan.failed[name] = g.settings.routed;
        for (const PlacedAddress& place : g.addresses.places)
            addresses.push_back(place.address);
    }
}

void FailedStarts::heard(const PortsTaken& taken) {
    const auto found = known_.groups.find(taken.group);
    if (found == known_.groups.end()) return;
    Causes& causes = starts_[found->second].causes;
    if (!causes.taken_then) causes.taken_then = taken.ports;
    causes.taken_now = taken.ports;
}

bool FailedStarts::is_cause_gone(const Group& g, MonoTime now) {
    Causes& causes = starts_[g].causes;
    const ipc::GroupStanding& files = known_.files_of(g);
    const bool is_unfit = !g.addresses.problem.empty() || !g.addresses.no_unit.empty() ||
                          !files.failed_test.empty() || !files.old_files.empty();
    if (!causes.sought_until) causes.sought_until = now + kCauseShows;
    if (is_unfit && now < *causes.sought_until) causes.was_unfit = true;
    const auto has_needed = [&](const Ports& ports) {
        return std::ranges::any_of(g.ports.learned.listened,
                                   [&](std::uint32_t port) { return ports.contains(port); });
    };
    const bool had_cause =
        causes.was_unfit || (causes.taken_then && has_needed(*causes.taken_then));
    return had_cause && !is_unfit && !files.is_unchecked && !has_needed(causes.taken_now);
}

// The count of failures stays, so the pauses go on growing if the cause was another one.
void FailedStarts::follow_causes(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        if (!rests_after_failure(g) || !is_cause_gone(g, now)) continue;
        GroupStarts& starts = starts_[g];
        if (now < starts.retry_at.value_or(now)) continue;
        starts = {.failures = starts.failures, .has_recovered = starts.failed};
        outbox_.say_group(
            Level::kNotice, "failure-ended", g,
            fmt::format(
                "what made {} fail on this node is gone, so this node can take it over again",
                g.settings.shown()));
    }
}

MonoTime FailedStarts::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, g] : known_.groups)
        if (g.starts.failed && g.starts.retry_at && g.state() == GroupState::kStopped)
            next.at(*g.starts.retry_at);
    return next.get();
}

}  // namespace hb::resource
