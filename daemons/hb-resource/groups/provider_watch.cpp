#include "daemons/hb-resource/groups/provider_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {
namespace {

Event provider_event(const char* id, Level level, std::string text, const GroupName& group,
                     const std::string& word) {
    return {id, level, std::move(text), {{"HB_GROUP", group}, {"HB_RESOURCE", word}}};
}

std::string detail_or_outcome(const OperationDone& done) {
    return done.detail.empty() ? to_string(done.outcome) : done.detail;
}

Duration owners_pause(const RunnerResource& resource) {
    return std::max(resource.monitor.interval, resource.longest_pause);
}

MonoTime question_after(const RunnerResource& resource, Duration pause, MonoTime now) {
    const bool is_monitored =
        resource.monitor.interval > Duration{} && !resource.monitor.lacks_status;
    return is_monitored ? now + pause : kForever;
}

MonoTime trial_after(const RunnerResource& resource, Duration pause, MonoTime now) {
    return resource.can_be_tried ? question_after(resource, pause, now) : kForever;
}

}  // namespace

void ProviderWatch::cancel_if(const auto& is_unwanted, Out& out) {
    for (auto& [id, call] : calls_)
        if (is_unwanted(call) && !std::exchange(call.is_cancelled, true))
            out.emplace_back(CancelOperation{id, call.group});
}

void ProviderWatch::has(const RunnerSettings& settings, MonoTime now, Out& out) {
    Group& group = groups_[settings.group];
    std::map<std::string, Address> before = std::exchange(group.addresses, {});
    for (std::size_t i = 0; i < settings.resources.size(); i++) {
        const RunnerResource& given = settings.resources[i];
        if (given.provider == Provider::kNone) continue;
        auto known = before.extract(given.word);
        Address& address = group.addresses[given.word];
        if (known) address = std::move(known.mapped());
        address.resource = i;
        address.settings = given;
        address.settings.start_timeout = given.start_timeout.value_or(settings.start_timeout);
        address.settings.stop_timeout = given.stop_timeout.value_or(settings.stop_timeout);
        address.settings.status_timeout = given.status_timeout.value_or(settings.status_timeout);
        if (address.is_kept)
            address.due = std::min(address.due, question_after(given, given.monitor.interval, now));
        if (!group.is_tried || address.trial != 0) continue;
        const MonoTime latest = trial_after(given, owners_pause(given) * kQuestionsPerTrial, now);
        address.trial_due = latest == kForever ? kForever : std::min(address.trial_due, latest);
        if (latest == kForever) address.trouble.clear();
    }
    cancel_if([&](const Call& c) { return c.group == settings.group && before.contains(c.word); },
              out);
    for (const auto& [word, gone] : before)
        if (gone.stop_waits)
            out.emplace_back(OperationDone{*gone.stop_waits, OperationDone::Outcome::kOk, ""});
    tell_trouble(settings.group, out);
}

void ProviderWatch::forget(const GroupName& group) {
    if (const auto known = groups_.find(group); known != groups_.end()) end_trials(known->second);
}

bool ProviderWatch::is_called(const std::string& word) const {
    return std::ranges::any_of(calls_, [&](const auto& each) { return each.second.word == word; });
}

bool ProviderWatch::may_route(const Group& group, const Address& address) const {
    return !group.left_alone && (!address.was_here || may_take_back_ || dropped_.p3_take_back);
}

void ProviderWatch::call(const GroupName& name, Address& address, Operation operation, Out& out,
                         std::optional<std::uint64_t> answers) {
    const RunnerResource& settings = address.settings;
    const bool is_status = operation == Operation::kStatus;
    const bool is_stop = operation == Operation::kStop;
    const auto& timeout = is_status ? settings.status_timeout
                          : is_stop ? settings.stop_timeout
                                    : settings.start_timeout;
    calls_.emplace(next_id_, Call{name, settings.word, operation, answers,
                                  operation == Operation::kStart && address.was_here});
    out.emplace_back(RunOperation{.id = next_id_++,
                                  .group = name,
                                  .resource = address.resource,
                                  .operation = operation,
                                  .timeout = timeout.value_or(Duration{}),
                                  .interval = is_status ? settings.monitor.interval : Duration{},
                                  .of_provider = true});
}

// ---- what the runner does

void ProviderWatch::start(const RunOperation& call, const std::string& word, bool was_started,
                          MonoTime now, Out& out) {
    Group& group = groups_.at(call.group);
    Address& address = group.addresses.at(word);
    end_trials(group);
    tell_trouble(call.group, out);
    group.is_hurried = false;
    address.is_kept = true;
    address.due = now;
    if (!std::exchange(address.is_taken, true)) {
        address.was_here = was_started;
        // The services behind it, and the clients, wait for the first attempt only.
        if (!was_started && !is_called(word))
            return this->call(call.group, address, Operation::kStart, out, call.id);
        address.must_route = !was_started;
    }
    out.emplace_back(OperationDone{call.id, OperationDone::Outcome::kOk, ""});
}

void ProviderWatch::stop(const RunOperation& call, const std::string& word, bool leaves_it,
                         Out& out) {
    Address& address = groups_.at(call.group).addresses.at(word);
    address.is_kept = false;
    address.stop_waits = call.id;
    address.skips_stop = leaves_it;
    if (!dropped_.p2_pending) cancel_if([&](const Call& c) { return c.word == word; }, out);
    go_on_stopping(out);
}

// P2: a call that was still under way could take the address from the next owner.
void ProviderWatch::go_on_stopping(Out& out) {
    for (auto& [name, group] : groups_)
        for (auto& [word, address] : group.addresses) {
            if (!address.stop_waits || (is_called(word) && !dropped_.p2_pending)) continue;
            const std::uint64_t id = *std::exchange(address.stop_waits, std::nullopt);
            if (address.skips_stop || group.is_hurried)
                out.emplace_back(OperationDone{id, OperationDone::Outcome::kOk, ""});
            else
                call(name, address, Operation::kStop, out, id);
        }
}

void ProviderWatch::adopt(const GroupName& group, const std::string& word, MonoTime now) {
    Address& address = groups_.at(group).addresses.at(word);
    if (std::exchange(address.is_kept, true)) return;
    if (!std::exchange(address.is_taken, true)) address.was_here = true;
    address.due = question_after(address.settings, Duration{}, now);
}

bool ProviderWatch::runs(const GroupName& group) const {
    return groups_.at(group).runs;
}

void ProviderWatch::stands(const GroupName& name, GroupAnswer answer, MonoTime now, Out& out) {
    Group& group = groups_.at(name);
    end_trials(group);
    if (answer != GroupAnswer::kRunning) halt(name, false, out);
    group.runs = answer == GroupAnswer::kRunning;
    if (answer != GroupAnswer::kStopped) return tell_trouble(name, out);
    group.is_tried = true;
    group.is_hurried = false;
    for (auto& [word, address] : group.addresses)
        address = {.settings = address.settings,
                   .resource = address.resource,
                   .trial_due = trial_after(address.settings, kSettling, now)};
    tell_trouble(name, out);
}

// ---- P5: while the group is stopped

void ProviderWatch::begin_trial(const GroupName& name, Address& address, Out& out) {
    address.trial_due = kForever;
    address.trial = next_id_++;
    out.emplace_back(RunOperation{.id = address.trial,
                                  .group = name,
                                  .resource = address.resource,
                                  .operation = Operation::kStatus,
                                  .timeout = address.settings.status_timeout.value_or(Duration{}),
                                  .of_provider = true,
                                  .is_trial = true});
}

// An API fails now and then, so only the second failure in a row is reported.
void ProviderWatch::tried(const OperationDone& done, MonoTime now, Out& out) {
    using enum OperationDone::Outcome;
    for (auto& [name, group] : groups_)
        for (auto& [word, address] : group.addresses) {
            if (address.trial != done.id) continue;
            address.trial = 0;
            const bool works = done.outcome == kRunning || done.outcome == kNotRunning;
            address.failed_trials = works ? 0 : address.failed_trials + 1;
            const RunnerResource& settings = address.settings;
            const Duration pause = works ? owners_pause(settings) * kQuestionsPerTrial
                                   : address.failed_trials == 1 ? settings.monitor.interval
                                                                : owners_pause(settings);
            address.trial_due = trial_after(settings, pause, now);
            address.trouble_kind = ConditionKind::kNoProvider;
            if (works) address.trouble.clear();
            if (address.failed_trials > 1 && address.trouble.empty())
                address.trouble =
                    "the provider does not answer that node: " +
                    (done.ocf_reason.empty() ? detail_or_outcome(done) : done.ocf_reason);
            return tell_trouble(name, out);
        }
}

void ProviderWatch::end_trials(Group& group) {
    if (!std::exchange(group.is_tried, false)) return;
    for (auto& [word, address] : group.addresses) {
        address.trial_due = kForever;
        address.trial = 0;
        address.trouble.clear();
    }
}

// ---- what the core says

void ProviderWatch::halt(const GroupName& name, bool at_once, Out& out) {
    Group& group = groups_.at(name);
    group.runs = false;
    group.is_hurried = group.is_hurried || at_once;
    for (auto& [word, address] : group.addresses)
        address.is_kept = false;
    if (dropped_.p2_pending) return;
    cancel_if(
        [&](const Call& c) {
            return c.group == name && (at_once || c.operation != Operation::kStop);
        },
        out);
}

void ProviderWatch::leave_alone(const GroupName& name, bool on, MonoTime now) {
    Group& group = groups_.at(name);
    if (!std::exchange(group.left_alone, on) || on) return;
    for (auto& [word, address] : group.addresses)
        if (address.must_route || !address.trouble.empty()) address.due = now;
}

void ProviderWatch::may_take_back(bool on, MonoTime now, Out& out) {
    may_take_back_ = on;
    if (!on && !dropped_.p3_take_back) cancel_if([](const Call& c) { return c.takes_back; }, out);
    for (auto& [name, group] : groups_)
        for (auto& [word, address] : group.addresses)
            if (on && (address.must_route || !address.trouble.empty())) address.due = now;
}

void ProviderWatch::route_again(const GroupName& name, MonoTime now) {
    if (dropped_.p4_again) return;
    for (auto& [word, address] : groups_.at(name).addresses) {
        if (!address.is_kept) continue;
        address.must_route = true;
        address.due = now;
    }
}

// ---- calls and their answers

void ProviderWatch::on_deadline(MonoTime now, Out& out) {
    for (auto& [name, group] : groups_)
        for (auto& [word, address] : group.addresses) {
            if (now >= address.trial_due) begin_trial(name, address, out);
            if (!address.is_kept || now < address.due || is_called(word)) continue;
            address.due = kForever;
            if (address.must_route && may_route(group, address)) {
                address.must_route = false;
                call(name, address, Operation::kStart, out);
            } else if (question_after(address.settings, Duration{}, now) == now) {
                call(name, address, Operation::kStatus, out);
            }
        }
}

MonoTime ProviderWatch::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [name, group] : groups_)
        for (const auto& [word, address] : group.addresses) {
            next = std::min(next, address.trial_due);
            if (address.is_kept && !is_called(word)) next = std::min(next, address.due);
        }
    return next;
}

void ProviderWatch::handle(const OperationDone& done, MonoTime now, Out& out) {
    using Outcome = OperationDone::Outcome;
    if (!calls_.contains(done.id)) return tried(done, now, out);
    const Call made = std::move(calls_.extract(done.id).mapped());
    Group& group = groups_.at(made.group);
    const auto known = group.addresses.find(made.word);
    if (known == group.addresses.end() || made.is_cancelled) {
        if (known != group.addresses.end()) {
            known->second.must_route =
                known->second.must_route || made.operation == Operation::kStart;
            known->second.due = now;
        }
    } else if (made.operation == Operation::kStart) {
        routed(made.group, known->second, done, now, out);
    } else if (made.operation == Operation::kStatus) {
        asked(made.group, known->second, done, now, out);
    } else if (done.outcome != Outcome::kOk && done.outcome != Outcome::kNotRunning) {
        out.emplace_back(provider_event(
            "provider-not-released", Level::kWarn,
            fmt::format("{} failed to stop ({}). The next owner routes the address all the same",
                        made.word, detail_or_outcome(done)),
            made.group, made.word));
    }
    if (made.answers) out.emplace_back(OperationDone{*made.answers, Outcome::kOk, ""});
    go_on_stopping(out);
    tell_trouble(made.group, out);
}

void ProviderWatch::routed(const GroupName& name, Address& address, const OperationDone& done,
                           MonoTime now, Out& out) {
    using Outcome = OperationDone::Outcome;
    address.pause.begin(now);
    address.between_questions = {};
    if (done.outcome == Outcome::kOk || done.outcome == Outcome::kRunning) {
        address.was_here = true;
        const MonoTime look =
            question_after(address.settings,
                           std::min<Duration>(kSettling, address.settings.monitor.interval), now);
        if (!address.must_route) address.due = look;
        if (look == kForever) note_trouble(name, address, {}, "", out);
        return;
    }
    // Another agent cannot tell a failure of the API from an address that is elsewhere.
    const bool is_elsewhere =
        !address.was_here || (address.trouble_kind == ConditionKind::kNotRouted &&
                              address.settings.provider == Provider::kTellsWhere);
    note_trouble(
        name, address, is_elsewhere ? ConditionKind::kNotRouted : ConditionKind::kProviderFails,
        "the provider's address could not be routed here: " + detail_or_outcome(done), out);
    address.must_route =
        !address.was_here || question_after(address.settings, Duration{}, now) == kForever;
    address.due = address.pause.ends();
}

void ProviderWatch::asked(const GroupName& name, Address& address, const OperationDone& done,
                          MonoTime now, Out& out) {
    const bool may = may_route(groups_.at(name), address);
    // A late call of the former owner takes the address away soon after a move, or never.
    const RunnerResource& settings = address.settings;
    address.between_questions = std::max(
        settings.monitor.interval, std::min(2 * address.between_questions, settings.longest_pause));
    if (!address.must_route || !may)
        address.due = question_after(settings, address.between_questions, now);
    if (done.outcome == OperationDone::Outcome::kRunning) {
        address.was_here = true;
        return note_trouble(name, address, {}, "", out);
    }
    const bool is_elsewhere = done.outcome == OperationDone::Outcome::kNotRunning;
    const bool is_sure = is_elsewhere && address.settings.provider == Provider::kTellsWhere;
    const std::string found =
        is_sure ? "the provider's address points elsewhere"
        : is_elsewhere
            ? fmt::format("{} does not find its address here", address.settings.word)
            : "the provider did not say where the address is: " + detail_or_outcome(done);
    if (is_elsewhere && !may)
        return note_trouble(name, address, ConditionKind::kNotRouted,
                            found + (groups_.at(name).left_alone
                                         ? ", and the group is in maintenance"
                                         : ", and a node that cannot be reached may be using it"),
                            out);
    // A failure that lasts keeps the words of the attempt to repair it.
    if (address.trouble.empty() || (is_sure && address.trouble_kind != ConditionKind::kNotRouted))
        note_trouble(name, address,
                     is_sure ? ConditionKind::kNotRouted : ConditionKind::kProviderFails, found,
                     out);
    if (!may) return;
    address.must_route = true;
    address.due = std::max(now, address.pause.ends());
}

void ProviderWatch::note_trouble(const GroupName& name, Address& address, ConditionKind kind,
                                 const std::string& text, Out& out) {
    address.trouble_kind = kind;
    if (std::exchange(address.trouble, text) == text) return;
    const std::string& word = address.settings.word;
    out.emplace_back(
        text.empty() ? provider_event("provider-routes", Level::kNotice,
                                      word + ": the address points to this node", name, word)
                     : provider_event("provider-fails", Level::kError,
                                      fmt::format("{}: {}. The group keeps running", word, text),
                                      name, word));
}

void ProviderWatch::tell_trouble(const GroupName& name, Out& out) {
    Group& group = groups_.at(name);
    GroupTrouble gravest{name, "", ConditionKind::kProviderFails};
    for (const auto& [word, address] : group.addresses)
        if (!address.trouble.empty() && gravest.kind != ConditionKind::kNotRouted)
            gravest = {name, address.trouble, address.trouble_kind};
    const GroupTrouble before = std::exchange(group.trouble, gravest);
    if (before != gravest && !(before.text.empty() && gravest.text.empty()))
        out.emplace_back(std::move(gravest));
}

}  // namespace hb::resource
