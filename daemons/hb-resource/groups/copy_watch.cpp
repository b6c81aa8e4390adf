#include "daemons/hb-resource/groups/copy_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {

namespace {

Event copy_event(const char* id, Level level, std::string text, const GroupName& group,
                 const std::string& word) {
    return {id, level, std::move(text), {{"HB_GROUP", group}, {"HB_RESOURCE", word}}};
}

}  // namespace

// The kernel tells of every address that comes. systemd does not while it cannot be reached.
MonoTime CopyWatch::Resource::next_look(MonoTime now) const {
    if (!is_watched() || (settings.copies == Copies::kAddress && trouble.empty())) return kForever;
    return now + settings.monitor.interval * kIntervals;
}

void CopyWatch::Resource::look_by(MonoTime when) {
    if (!is_watched()) return;
    if (step == Step::kAsking) again = true;
    if (step == Step::kWaiting || step == Step::kStuck) due = std::min(due, when);
}

// ---- which groups there are

void CopyWatch::index_resources(const GroupName& name, const Group& group, bool add) {
    for (std::size_t i = 0; i < group.resources.size(); i++) {
        const std::string& identity = group.resources[i].settings.identity;
        if (add) {
            places_[identity][name] = i;
            continue;
        }
        places_[identity].erase(name);
        if (places_[identity].empty()) places_.erase(identity);
    }
}

void CopyWatch::has(const RunnerSettings& settings, MonoTime now, Out& out) {
    Group& group = groups_[settings.group];
    const bool was_stopped = group.is_stopped;
    suspend(settings.group, out);
    std::vector<Resource> resources;
    for (const RunnerResource& given : settings.resources) {
        Resource& r = resources.emplace_back();
        if (const auto known = places_.find(given.identity);
            known != places_.end() && known->second.contains(settings.group))
            r = group.resources[known->second.at(settings.group)];
        r.settings = given;
        r.settings.stop_timeout = given.stop_timeout.value_or(settings.stop_timeout);
        r.settings.status_timeout = given.status_timeout.value_or(settings.status_timeout);
    }
    index_resources(settings.group, group, false);
    group.resources = std::move(resources);
    index_resources(settings.group, group, true);
    if (was_stopped) stands(settings.group, true, now);
}

void CopyWatch::forget(const GroupName& name, MonoTime now, Out& out) {
    if (!groups_.contains(name)) return;
    suspend(name, out);
    index_resources(name, groups_.at(name), false);
    groups_.erase(name);
    no_longer_needed_by(name, now);
}

// ---- what their runners do

void CopyWatch::suspend(const GroupName& name, Out& out) {
    const auto known = groups_.find(name);
    if (known == groups_.end()) return;
    Group& group = known->second;
    group.is_stopped = false;
    for (Resource& r : group.resources) {
        if (r.step == Step::kAsking) out.emplace_back(CancelOperation{r.call, name});
        r.step = Step::kWaiting;
        r.call = 0;
        r.due = kForever;
        r.again = false;
        r.stops = 0;
        r.changing_since.reset();
        r.trouble.clear();
        r.has_timed_out = false;
    }
    tell_trouble(name, group, out);
}

void CopyWatch::starts(const GroupName& name, std::size_t resource) {
    Group& group = groups_.at(name);
    if (group.resources.at(resource).settings.monitor.is_service) group.started_at = kForever;
}

void CopyWatch::seen_stopped(const std::string& identity, bool by_status, MonoTime now) {
    const auto known = places_.find(identity);
    if (known == places_.end()) return;
    for (const auto& [name, index] : known->second) {
        Resource& r = groups_.at(name).resources[index];
        r.stopped_at = now;
        r.can_say_stopped = r.can_say_stopped || by_status;
    }
}

void CopyWatch::stands(const GroupName& name, bool is_stopped, MonoTime now) {
    const auto known = groups_.find(name);
    if (known == groups_.end()) return;
    Group& group = known->second;
    group.is_stopped = is_stopped;
    if (is_stopped) {
        group.started_at = kNever;
        for (Resource& r : group.resources)
            r.look_by(now + kSoon);
        no_longer_needed_by(name, now);
        return;
    }
    if (group.started_at != kForever) return;
    group.started_at = now;
    // A resource that is still stopped then cannot have come with this start.
    for (auto& [other_name, other] : groups_)
        for (Resource& r : other.resources)
            if (other.is_stopped && r.settings.copies != Copies::kAddress) r.look_by(now + kSoon);
}

void CopyWatch::no_longer_needed_by(const GroupName& name, MonoTime now) {
    for (auto& [other_name, other] : groups_)
        for (Resource& r : other.resources)
            if (r.needed_by.erase(name) > 0 && other.is_stopped) r.look_by(now + kSoon);
}

void CopyWatch::leave_alone(const GroupName& name, bool on, MonoTime now) {
    const auto known = groups_.find(name);
    if (known == groups_.end() || std::exchange(known->second.left_alone, on) == on) return;
    if (!known->second.is_stopped) return;
    for (Resource& r : known->second.resources) {
        if (r.step == Step::kFound) r.step = Step::kWaiting;
        r.look_by(now);
    }
    if (!on) no_longer_needed_by(name, now);
}

// ---- looking

bool CopyWatch::hurry(const std::string& identity, MonoTime now) {
    const auto known = places_.find(identity);
    if (known == places_.end()) return false;
    bool any = false;
    for (const auto& [name, index] : known->second) {
        Group& group = groups_.at(name);
        if (!group.is_stopped) continue;
        group.resources[index].look_by(now);
        any = true;
    }
    return any;
}

void CopyWatch::on_deadline(MonoTime now, Out& out) {
    for (auto& [name, group] : groups_)
        for (std::size_t i = 0; group.is_stopped && i < group.resources.size(); i++)
            if (group.resources[i].due <= now) call(name, group, i, Operation::kStatus, out);
}

MonoTime CopyWatch::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [name, group] : groups_)
        for (std::size_t i = 0; group.is_stopped && i < group.resources.size(); i++)
            next = std::min(next, group.resources[i].due);
    return next;
}

void CopyWatch::call(const GroupName& name, Group& group, std::size_t index, Operation operation,
                     Out& out) {
    Resource& r = group.resources[index];
    const bool is_stop = operation == Operation::kStop;
    r.step = is_stop ? Step::kStopping : Step::kAsking;
    r.call = next_id_++;
    r.due = kForever;
    calls_.emplace(r.call, Call{name, r.settings.identity, operation});
    const auto& timeout = is_stop ? r.settings.stop_timeout : r.settings.status_timeout;
    out.emplace_back(RunOperation{.id = r.call,
                                  .group = name,
                                  .resource = index,
                                  .operation = operation,
                                  .timeout = timeout.value_or(Duration{}),
                                  .of_copy = true});
}

void CopyWatch::handle(const OperationDone& done, MonoTime now, Out& out) {
    const auto made = calls_.extract(done.id);
    if (made.empty()) return;
    const GroupName& name = made.mapped().group;
    const auto known = groups_.find(name);
    if (known == groups_.end()) return;
    Group& group = known->second;
    const auto r = std::ranges::find(group.resources, done.id, &Resource::call);
    if (r == group.resources.end()) return;
    if (made.mapped().operation == Operation::kStop)
        stopped(name, *r, done, now, out);
    else
        asked(name, group, static_cast<std::size_t>(r - group.resources.begin()), done, now, out);
    stop_what_was_found(name, group, now, out);
    tell_trouble(name, group, out);
}

void CopyWatch::asked(const GroupName& name, Group& group, std::size_t index,
                      const OperationDone& done, MonoTime now, Out& out) {
    Resource& r = group.resources[index];
    const std::string& word = r.settings.word;
    const auto changing_since = std::exchange(r.changing_since, std::nullopt);
    if (done.outcome == OperationDone::Outcome::kNotRunning) {
        r.can_say_stopped = true;
        r.stopped_at = now;
        r.stops = 0;
        r.trouble.clear();
    }
    r.step = Step::kWaiting;
    r.due = std::exchange(r.again, false) ? now : r.next_look(now);
    // A start begins with the status, so this node could not take the group over.
    r.has_timed_out = done.outcome == OperationDone::Outcome::kTimeout;
    if (r.has_timed_out || done.hint == OperationDone::Hint::kCannotStart)
        r.look_by(now + r.settings.monitor.interval);
    // A job that waits would be cancelled by the stop of a unit that it requires.
    if (done.hint == OperationDone::Hint::kChanging &&
        now < changing_since.value_or(now) + kJobPatience) {
        r.changing_since = changing_since.value_or(now);
        r.look_by(*r.changing_since + kJobPatience);
    }
    if (done.outcome != OperationDone::Outcome::kRunning) return;

    const bool is_only_asked = r.settings.copies == Copies::kAsked;
    if (is_only_asked && r.stops >= kStopsInVain) {
        r.stops = 0;
        r.can_say_stopped = false;
        r.trouble = word + " still reports that it is running, although ha-suite has stopped it";
        out.emplace_back(copy_event(
            "copy-stays", Level::kWarn,
            r.trouble + ". No further attempt to stop it will be made until its status changes",
            name, word));
    }
    if ((is_only_asked && !r.can_say_stopped) || is_needed(name, r, out)) return;
    if (group.left_alone) {  // C2
        const std::string how = word + " is running outside the cluster's control";
        if (std::exchange(r.trouble, how) != how)
            out.emplace_back(copy_event(
                "copy-left-alone", Level::kWarn,
                how + "; ha-suite will leave it running until maintenance mode ends", name, word));
        return;
    }
    MonoTime not_before = r.pause.ends();
    if (now < not_before) r.trouble = word + " is running outside the cluster's control";
    if (is_stopping({}, r.settings.identity)) not_before = std::max(not_before, now + kSoon);
    if (r.changing_since) not_before = std::max(not_before, *r.changing_since + kJobPatience);
    if (now < not_before) return r.look_by(not_before);
    r.step = Step::kFound;
    r.due = kForever;
    if (r.settings.copies == Copies::kAddress) return;
    for (std::size_t i = index + 1; i < group.resources.size(); i++)
        if (group.resources[i].step == Step::kWaiting && group.resources[i].is_watched())
            call(name, group, i, Operation::kStatus, out);
}

bool CopyWatch::is_needed(const GroupName& name, Resource& r, Out& out) {
    for (const auto& [other, index] : places_.at(r.settings.identity))
        if (other != name && (!groups_.at(other).is_stopped || groups_.at(other).left_alone))
            r.needed_by.insert(other);
    if (!r.needed_by.empty()) return true;
    if (r.settings.copies == Copies::kAddress) return false;
    for (const auto& [other, group] : groups_)
        if (group.started_at != kNever && group.started_at >= r.stopped_at)
            r.needed_by.insert(other);
    if (r.needed_by.empty()) return false;
    out.emplace_back(
        copy_event("copy-left-alone", Level::kWarn,
                   fmt::format("{0} is running on this node, although its own group is stopped. It "
                               "started together with group {1}, which might need it. ha-suite "
                               "will leave {0} running until group {1} stops",
                               r.settings.word, *r.needed_by.begin()),
                   name, r.settings.word));
    return true;
}

// ---- stopping

void CopyWatch::stop_what_was_found(const GroupName& name, Group& group, MonoTime now, Out& out) {
    bool right_is_clear = true;
    for (std::size_t i = group.resources.size(); i-- > 0;) {
        Resource& r = group.resources[i];
        const bool is_its_turn = right_is_clear || r.settings.copies == Copies::kAddress;
        if (r.step == Step::kFound && is_its_turn) {
            // Another group may have come while it waited for its turn.
            if (is_needed(name, r, out)) {
                r.step = Step::kWaiting;
                r.due = r.next_look(now);
                continue;
            }
            out.emplace_back(
                copy_event("copy-found", Level::kWarn,
                           fmt::format("Stopping {}: its group is stopped on this node, but "
                                       "another program has started the resource. To run a "
                                       "resource by hand, run 'hactl maintenance on' first",
                                       r.settings.word),
                           name, r.settings.word));
            r.pause.begin(now);
            call(name, group, i, Operation::kStop, out);
        }
        right_is_clear = right_is_clear && r.step == Step::kWaiting && !r.changing_since;
    }
}

void CopyWatch::stopped(const GroupName& name, Resource& r, const OperationDone& done, MonoTime now,
                        Out& out) {
    using Outcome = OperationDone::Outcome;
    if (done.outcome == Outcome::kOk || done.outcome == Outcome::kNotRunning) {
        r.step = Step::kWaiting;
        r.stops++;
        r.due = now;
        return;
    }
    r.trouble =
        fmt::format("{} is running outside the cluster's control and could not be stopped ({})",
                    r.settings.word, done.detail.empty() ? to_string(done.outcome) : done.detail);
    r.step = Step::kStuck;
    r.due = r.next_look(now);
    out.emplace_back(copy_event("copy-stays", Level::kCrit,
                                r.trouble + "; the resource may now be running on two nodes", name,
                                r.settings.word));
}

bool CopyWatch::is_stopping(const GroupName& name, const std::string& identity) const {
    return std::ranges::any_of(calls_, [&](const auto& entry) {
        const Call& c = entry.second;
        return c.operation == Operation::kStop && (c.group == name || c.identity == identity);
    });
}

void CopyWatch::tell_trouble(const GroupName& name, Group& group, Out& out) {
    const auto first =
        std::ranges::find_if(group.resources, [](const Resource& r) { return !r.trouble.empty(); });
    const auto silent = std::ranges::find_if(group.resources, &Resource::has_timed_out);
    GroupTrouble trouble{name, "", ConditionKind::kCopyRuns};
    if (first != group.resources.end()) {
        trouble.text = first->trouble;
        if (first->step == Step::kStuck) trouble.kind = ConditionKind::kCopyStays;
    } else if (silent != group.resources.end()) {
        trouble.text = fmt::format("the status check of {} timed out", silent->settings.word);
        trouble.kind = ConditionKind::kNotMonitored;
    }
    if (std::exchange(group.trouble, trouble.text) != trouble.text) out.emplace_back(trouble);
}

}  // namespace hb::resource
