#include "daemons/hb-resource/groups/group_monitor.hpp"

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/doubling.hpp"

namespace hb::resource {

GroupMonitor::GroupMonitor(std::vector<MonitorSettings> resources, unsigned restarts,
                           Duration restart_window)
    : allowed_restarts_(restarts), restart_window_(restart_window) {
    for (const MonitorSettings& settings : resources)
        resources_.push_back({.settings = settings,
                              .stage = settings.trusted ? Stage::kUp : Stage::kAwaited,
                              .restarts = {}});
}

void GroupMonitor::configure(const std::vector<MonitorSettings>& resources, unsigned restarts,
                             Duration restart_window, MonoTime now) {
    HB_ASSERT(resources.size() == resources_.size());
    allowed_restarts_ = restarts;
    restart_window_ = restart_window;
    for (std::size_t i = 0; i < resources_.size(); i++) {
        Resource& r = resources_[i];
        const Duration before = r.settings.interval;
        r.settings.interval = resources[i].interval;
        if (!active_ || r.settings.interval == before) continue;
        if (r.settings.interval == Duration::zero())
            r.due = kForever;
        else
            r.due = std::min(r.due, now + r.settings.interval);
    }
}

void GroupMonitor::started(std::size_t resource) {
    Resource& r = resources_.at(resource);
    r.again = false;
    r.steady_at = kForever;
    if (!r.settings.trusted)
        r.stage = Stage::kAwaited;
    else if (r.settings.is_service)
        r.stage = Stage::kYoung;
}

void GroupMonitor::begin(MonoTime now, bool seen) {
    active_ = true;
    begun_ = now;
    for (Resource& r : resources_) {
        r.asking = false;
        r.doubts = 0;
        r.ended_at.reset();
        r.unasked_since.reset();
        r.pause_ends.reset();
        if (r.steady_at == kForever) r.steady_at = now + kSteadyRun;
        r.credible = r.credible || seen || r.settings.trusted;
        if (seen) r.stage = Stage::kUp;
        Duration pause = r.settings.interval;
        if (r.stage == Stage::kYoung) pause = std::min(pause, kFirstLook);
        if (r.stage == Stage::kAwaited) pause = Duration::zero();  // it may be gone in a moment
        if (std::exchange(r.again, false) || r.settings.lacks_status) pause = Duration::zero();
        r.due = r.settings.interval > Duration::zero() ? now + pause : kForever;
    }
}

void GroupMonitor::end() {
    active_ = false;
    for (Resource& r : resources_) {
        r.asking = false;
        r.again = false;
        r.due = kForever;
    }
}

void GroupMonitor::hurry(std::size_t resource, MonoTime now) {
    Resource& r = resources_.at(resource);
    // It may have been hit while the later resources were starting.
    if (!active_ || r.asking)
        r.again = true;
    else if (r.due != kForever)
        r.due = std::min(r.due, now);
}

std::vector<std::size_t> GroupMonitor::take_due(MonoTime now) {
    std::vector<std::size_t> result;
    if (!active_) return result;
    for (std::size_t i = 0; i < resources_.size(); i++) {
        Resource& r = resources_[i];
        if (r.asking || now < r.due) continue;
        r.asking = !r.settings.lacks_status;
        if (!r.asking) r.due = kForever;
        result.push_back(i);
    }
    return result;
}

GroupMonitor::Verdict GroupMonitor::answered(std::size_t resource, Health health, MonoTime now) {
    Resource& r = resources_.at(resource);
    HB_ASSERT(active_ && r.asking);
    r.asking = false;
    if (r.settings.interval == Duration::zero()) {  // monitoring ended while it was asked
        r.again = false;
        r.due = kForever;
        return Verdict::kUndecided;
    }
    if (health != Health::kNotAsked) r.unasked_since.reset();
    if (health == Health::kRunning) return runs(r, now);
    if (health == Health::kNotAsked) {
        r.due = now + std::min(r.settings.interval, kSecondLook);
        r.unasked_since = r.unasked_since.value_or(now);
        return now - *r.unasked_since >= kTooOld ? Verdict::kNotAsked : Verdict::kUndecided;
    }
    if (r.stage == Stage::kAwaited) return does_not_show(r, health, now);
    if (r.stage == Stage::kUnheeded && health != Health::kSaidStopped) {
        r.due = now + r.settings.interval;
        return Verdict::kUndecided;
    }
    return does_not_run(r, health, now);
}

GroupMonitor::Verdict GroupMonitor::runs(Resource& r, MonoTime now) const {
    r.credible = true;
    r.doubts = 0;
    r.ended_at.reset();
    r.pause_ends.reset();
    r.due = std::exchange(r.again, false) ? now : now + r.settings.interval;
    if (r.stage != Stage::kUp && now < begun_ + kFirstLook) {
        r.stage = Stage::kYoung;
        r.due = std::min(r.due, begun_ + kFirstLook);
    } else {
        r.stage = Stage::kUp;
        r.died_young = false;
    }
    return Verdict::kFine;
}

GroupMonitor::Verdict GroupMonitor::does_not_show(Resource& r, Health health, MonoTime now) const {
    const MonoTime limit = begun_ + std::max(r.settings.interval, kFirstLook + kSecondLook);
    if (now < limit) {
        r.due =
            now < begun_ + kFirstLook ? begun_ + kFirstLook : std::min(now + kSecondLook, limit);
        return Verdict::kUndecided;
    }
    if (!r.credible && health != Health::kSaidStopped) {
        r.stage = Stage::kUnheeded;
        r.due = now + r.settings.interval;
        return Verdict::kNotMonitored;
    }
    if (health == Health::kNoAnswer) return does_not_run(r, health, now);
    r.stage = Stage::kUp;
    r.due = kForever;
    return Verdict::kStartFailed;
}

GroupMonitor::Verdict GroupMonitor::does_not_run(Resource& r, Health health, MonoTime now) {
    if (health == Health::kEndedInOrder || health == Health::kMadeRoom) {
        r.ended_at = r.ended_at.value_or(now);
        // A start would fail now, and move the group away from the program that needs its address.
        if (health == Health::kMadeRoom && now < *r.ended_at + kLongestLoan) r.lent_at = now;
        const MonoTime limit = std::max(*r.ended_at + kSecondLook, r.lent_at + 2 * kSecondLook);
        r.due = std::exchange(r.again, false) ? now : std::min(limit, now + kSecondLook);
        if (now < limit) return Verdict::kUndecided;
    }
    if (++r.doubts < 2 && health == Health::kNoAnswer) {
        r.due = now + std::min(r.settings.interval, kSecondLook);
        return Verdict::kNoAnswer;
    }
    r.due = kForever;
    if (r.pause_ends) return Verdict::kFailed;  // this failure has been judged before
    if (now >= r.steady_at) r.pause = {};
    const bool was_young = std::exchange(r.stage, Stage::kUp) == Stage::kYoung;
    const bool dies_young = was_young && health != Health::kNoAnswer;
    return std::exchange(r.died_young, dies_young) && dies_young ? Verdict::kStartFailed
                                                                 : Verdict::kFailed;
}

MonoTime GroupMonitor::next_deadline() const {
    MonoTime next = kForever;
    if (!active_) return next;
    for (const Resource& r : resources_)
        if (!r.asking) next = std::min(next, r.due);
    return next;
}

bool GroupMonitor::has_restart_left(std::size_t resource, MonoTime now) const {
    const auto counts = [&](MonoTime then) { return now - then < restart_window_; };
    return std::cmp_less(std::ranges::count_if(resources_.at(resource).restarts, counts),
                         allowed_restarts_);
}

bool GroupMonitor::may_restart(std::size_t resource, MonoTime now) {
    std::deque<MonoTime>& past = resources_.at(resource).restarts;
    while (!past.empty() && now - past.front() >= restart_window_)
        past.pop_front();
    if (past.size() >= allowed_restarts_) return false;
    past.push_back(now);
    return true;
}

std::size_t GroupMonitor::restarts(std::size_t resource) const {
    return resources_.at(resource).restarts.size();
}

MonoTime GroupMonitor::pause_before_restart(std::size_t resource, MonoTime now) {
    Resource& r = resources_.at(resource);
    if (!r.pause_ends) {
        r.pause = now < r.steady_at ? Doubling{1s, kSteadyRun}.after(r.pause) : Duration::zero();
        r.pause_ends = now + r.pause;
    }
    return *r.pause_ends;
}

void GroupMonitor::forget_restarts() {
    for (Resource& r : resources_) {
        r.pause = {};
        r.restarts.clear();
        r.died_young = false;
    }
}

}  // namespace hb::resource
