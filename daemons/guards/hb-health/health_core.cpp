#include "daemons/guards/hb-health/health_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/config/check_target.hpp"

namespace hb::health {

namespace {

constexpr Duration kTellPeople = 60s;
constexpr int kStaleIntervals = 3;
constexpr std::uint32_t kFallsWithRoom = 2;
constexpr Duration kLeastStale = 5s;  // longer than it takes to replace a process of the checks

// The part of the memory that a successor must have exactly.
auto counters_of(const ipc::CheckMemory& m) {
    return std::tuple(m.against, m.not_made, m.is_awaited, m.waits_since, m.is_timeout, m.full,
                      m.with_room);
}

// No verdict, and no count towards one.
ipc::CheckMemory begun_anew(const ipc::CheckMemory& m) {
    return {.line = m.line,
            .question = m.question,
            .idle = m.idle,
            .run = m.run,
            .delay_from = m.delay_from};
}

}  // namespace

HealthCore::HealthCore(HealthSettings settings, MonoTime now,
                       const std::vector<ipc::CheckMemory>& memory)
    : settings_(std::move(settings)),
      states_(settings_.checks.size()),
      people_told_(now),
      reworded_(now - kTellPeople) {
    for (std::size_t i = 0; i < states_.size(); ++i) {
        const config::HealthCheck& line = settings_.checks[i].line;
        states_[i].kept = {.line = fingerprint64(line_of(line)),
                           .question = question_of(line),
                           .idle = line.on_owner};
        // Not all at one moment.
        states_[i].due =
            now + line.interval * static_cast<int>(i) / static_cast<int>(10 * states_.size());
    }
    recall(memory);
    for (State& state : states_) {
        if (state.kept.waits_since == kNever) state.kept.waits_since = now;
        state.heard = state.kept.waits_since;
    }
    told_ = of_groups();
}

// Lines that are unchanged choose first, because several lines may ask the same.
void HealthCore::recall(std::vector<ipc::CheckMemory> memory) {
    std::vector<bool> is_recalled(states_.size());
    for (const auto key : {&ipc::CheckMemory::line, &ipc::CheckMemory::question})
        for (std::size_t i = 0; i < states_.size(); ++i) {
            ipc::CheckMemory& kept = states_[i].kept;
            const auto found = std::ranges::find(memory, kept.*key, key);
            if (is_recalled[i] || found == memory.end()) continue;
            is_recalled[i] = true;
            found->line = kept.line;
            kept = std::move(*found);
            // Failures that count towards `fall` stay an interval apart.
            if (kept.against > 0 && kept.counted_at != kNever)
                states_[i].due =
                    std::max(states_[i].due, kept.counted_at + settings_.checks[i].line.interval);
            memory.erase(found);
        }
}

void HealthCore::handle(const HealthInput& input, MonoTime now, std::vector<HealthAction>& out) {
    if (const auto* result = std::get_if<CheckDone>(&input)) return done(*result, now, out);
    if (std::holds_alternative<MembershipHere>(input)) return tell_all(now, out);
    if (const auto* passed = std::get_if<ipc::CheckPassed>(&input)) {
        if (std::erase(settings_.untried, passed->question) > 0) tell_all(now, out);
        return;
    }
    if (const auto* runs = std::get_if<ipc::GroupRuns>(&input)) {
        bool has_news = false;
        for (std::size_t i = 0; i < states_.size(); ++i)
            has_news = follow(i, *runs, now) || has_news;
        if (has_news) tell_all(now, out);
        return;
    }
    if (const auto* change = std::get_if<GroupsChange>(&input)) {
        settings_.checks = change->to.checks;
        told_ = of_groups();
    }
    out.emplace_back(told_);
}

bool HealthCore::follow(std::size_t check, const ipc::GroupRuns& runs, MonoTime now) {
    if (!settings_.checks[check].line.on_owner) return false;
    const std::vector<GroupName>& groups = settings_.checks[check].groups;
    const GroupName group = groups.empty() ? GroupName() : groups.front();
    State& state = states_[check];
    ipc::CheckMemory& kept = state.kept;
    if (std::ranges::contains(runs.unknown, group)) {
        // This also follows a failed start. The failure of the run before no longer explains why
        // the group is down.
        const bool is_outdated = kept.idle && kept.fails;
        if (is_outdated) kept = begun_anew(kept);
        return is_outdated;
    }
    const auto run = std::ranges::find(runs.running, group, &ipc::GroupRun::group);
    const bool is_idle = run == runs.running.end();
    if (is_idle ? kept.idle : !kept.idle && kept.run == run->run) return false;
    state.is_outdated = state.running;
    const bool was_idle = std::exchange(kept.idle, is_idle);
    if (is_idle) {
        kept.stale.clear();
        return true;
    }
    const bool goes_on = kept.run == run->run || (run->is_found && kept.run != kNever);
    // A failure that hb-resource may have acted on must not restart the service a second time.
    if (!goes_on || kept.fails) kept = begun_anew(kept);
    if (!goes_on) kept.delay_from = run->run;
    if (was_idle || !goes_on) {
        state.first_pass = kForever;
        state.last_pass = kNever;
    }
    kept.run = run->run;
    if (goes_on && !was_idle) return true;
    kept.against = 0;
    kept.waits_since = state.heard = state.due = now;
    return true;
}

void HealthCore::done(CheckDone m, MonoTime now, std::vector<HealthAction>& out) {
    State& state = states_.at(m.check);
    ipc::CheckMemory& kept = state.kept;
    state.running = false;
    if (std::exchange(state.is_outdated, false)) return;
    const auto counters = counters_of(kept);
    kept.took = now - state.began;
    kept.said = shortened(m.result.problem.empty() ? m.result.output : m.result.problem,
                          limits::kReasonBytes);
    bool has_news = now - people_told_ >= kTellPeople;
    if (m.result.is_known) {
        state.heard = now;
        state.hindrance.clear();
        kept.waits_since = kNever;
        kept.not_made = 0;
        const bool was_stale = !std::exchange(kept.stale, {}).empty();
        has_news = note_stall(m, out) || has_news;
        note_time(m, now);
        has_news = judge(m, now, out) || was_stale || has_news;
    } else {
        not_made(m, out);
    }
    if (has_news)
        tell_all(now, out);
    else if (counters != counters_of(kept))
        remember(out);
}

// Turns the result of a full server into a pass. Idle clients do not show that a hang has ended.
bool HealthCore::note_stall(CheckDone& m, std::vector<HealthAction>& out) {
    const config::HealthCheck& line = settings_.checks[m.check].line;
    ipc::CheckMemory& kept = states_[m.check].kept;
    const auto news = [&] { return std::pair(is_full(m.check), kept.fails && kept.is_timeout); };
    const auto before = news();
    const Stall stall = m.result.stall;
    if (stall == Stall::kServes || (stall == Stall::kQuiet && !kept.fails)) {
        m.result.problem.clear();
        if (!kept.fails) kept.problem = kept.said;
        if (kept.full == 0) states_[m.check].full_since = states_[m.check].began;
        kept.full = std::min(kept.full + 1, line.fall);
        kept.with_room = 0;
    } else if (!m.result.problem.empty()) {
        kept.is_timeout = stall != Stall::kNone;
        if (kept.fails) kept.full = 0;
    } else if (kept.full < line.fall || ++kept.with_room >= kFallsWithRoom * line.fall) {
        kept.full = kept.with_room = 0;
    }
    if (is_full(m.check) && !before.first)
        out.emplace_back(Event{"health-full",
                               Level::kWarn,
                               fmt::format("the health check '{}' finds its server full, which is "
                                           "no failure: {}",
                                           to_string(line), kept.said),
                               {{"HB_REASON", kept.said}}});
    return news() != before;
}

// The record of outages needs these times. They are lost with this process, and an outage is then
// counted from the first failure that its successor sees.
void HealthCore::note_time(const CheckDone& m, MonoTime now) {
    State& state = states_[m.check];
    const bool passes = m.result.problem.empty();
    state.first_pass = passes ? std::min(state.first_pass, now) : kForever;
    if (passes)
        state.last_pass = now;
    else if (state.last_pass == kNever)
        state.last_pass = state.began;
}

bool HealthCore::judge(const CheckDone& m, MonoTime now, std::vector<HealthAction>& out) {
    ipc::CheckMemory& kept = states_[m.check].kept;
    const config::HealthCheck& line = settings_.checks[m.check].line;
    const bool fails = !m.result.problem.empty();
    const MonoTime delay_from = line.on_owner ? kept.delay_from : settings_.suite_began;
    if (fails && !kept.answered && now < delay_from + line.delay) {
        const bool is_news = !kept.is_awaited;
        await(m.check, kept.said, out);
        return is_news;
    }
    const bool says_more = fails && kept.problem != kept.said;
    if (fails) kept.problem = kept.said;
    if (kept.answered && fails == kept.fails) {
        kept.against = 0;
        if (!says_more || now - reworded_ < kTellPeople) return false;
        reworded_ = now;
        return true;
    }
    kept.counted_at = states_[m.check].began;
    const bool is_first = !kept.answered;
    const bool decides_alone = is_first && !(fails && (line.on_owner || settings_.reloaded));
    const bool is_too_soon =
        is_first && settings_.reloaded && now < *settings_.reloaded + kPeersReload;
    if (!decides_alone &&
        (++kept.against < (fails ? line.fall : line.rise) || (is_too_soon && !line.on_owner)))
        return is_first && kept.against == 1;  // `hactl health` shows why there is no verdict yet
    kept.against = 0;
    kept.answered = true;
    kept.fails = fails;
    if (!fails) std::erase(settings_.untried, kept.question);
    kept.since = now;
    State& state = states_[m.check];
    state.decided_in = now - (fails ? state.last_pass : state.first_pass);
    const std::string what = to_string(line);
    if (fails)
        out.emplace_back(
            Event{"health-fails",
                  Level::kWarn,
                  fmt::format("the health check '{}' fails: {}", what, m.result.problem),
                  {{"HB_REASON", m.result.problem}}});
    else
        out.emplace_back(
            Event{"health-passes",
                  is_first ? Level::kInfo : Level::kNotice,
                  fmt::format("the health check '{}' passes{}", what, is_first ? "" : " again"),
                  {}});
    return true;
}

void HealthCore::await(std::size_t check, const std::string& problem,
                       std::vector<HealthAction>& out) {
    if (std::exchange(states_[check].kept.is_awaited, true)) return;
    const config::HealthCheck& line = settings_.checks[check].line;
    out.emplace_back(Event{"health-awaited",
                           Level::kInfo,
                           fmt::format("the health check '{0}' does not pass yet ({3}). Failures "
                                       "are ignored for the first {1} after {2} starts",
                                       to_string(line), to_string(line.delay),
                                       line.on_owner ? "its group" : "the suite", problem),
                           {{"HB_REASON", problem}}});
}

// The verdict stays, also when there is none.
void HealthCore::not_made(const CheckDone& m, std::vector<HealthAction>& out) {
    const config::HealthCheck& check = settings_.checks[m.check].line;
    State& state = states_[m.check];
    state.hindrance = state.kept.said;
    if (state.kept.not_made >= check.fall) return;
    if (++state.kept.not_made < check.fall) return;
    out.emplace_back(Event{
        "health-unknown",
        Level::kWarn,
        fmt::format("the health check '{}' cannot be run: {}", to_string(check), m.result.problem),
        {{"HB_REASON", m.result.problem}}});
}

bool HealthCore::is_untried(const ipc::CheckMemory& kept) const {
    return std::ranges::contains(settings_.untried, kept.question);
}

bool HealthCore::is_full(std::size_t check) const {
    const ipc::CheckMemory& kept = states_[check].kept;
    return kept.full >= settings_.checks[check].line.fall && !kept.fails && !kept.idle;
}

MonoTime HealthCore::stale_at(std::size_t check) const {
    const State& state = states_[check];
    if (state.kept.idle || !state.kept.stale.empty()) return kForever;
    const config::HealthCheck& line = settings_.checks[check].line;
    return state.heard + std::max(kStaleIntervals * line.interval + line.timeout, kLeastStale);
}

// hb-membership comes first. It has to know of a failure when it sees the move, which takes only
// milliseconds.
void HealthCore::tell_all(MonoTime now, std::vector<HealthAction>& out) {
    tell_people(now, out);
    tell_groups(out);
    remember(out);
}

void HealthCore::tell_groups(std::vector<HealthAction>& out) {
    ipc::GroupsHealth news = of_groups();
    if (news == told_) return;
    told_ = std::move(news);
    out.emplace_back(told_);
}

void HealthCore::remember(std::vector<HealthAction>& out) const {
    ipc::RememberChecks memory;
    for (const State& state : states_)
        memory.checks.push_back(state.kept);
    out.emplace_back(std::move(memory));
}

void HealthCore::tell_people(MonoTime now, std::vector<HealthAction>& out) {
    people_told_ = now;
    ChecksSay say;
    for (std::size_t i = 0; i < states_.size(); ++i) {
        const ipc::CheckMemory& kept = states_[i].kept;
        say.checks.push_back(kept.idle ? ChecksSay::One{.idle = true}
                                       : ChecksSay::One{.answered = kept.answered,
                                                        .fails = kept.fails,
                                                        .since = kept.since,
                                                        .took = kept.took,
                                                        .said = kept.said,
                                                        .stale = kept.stale});
        say.checks.back().is_untried = is_untried(kept);
        say.checks.back().is_full = is_full(i);
        if (is_full(i)) say.checks.back().said = kept.problem;
        // The status explains by this why the group no longer runs here.
        if (kept.idle && kept.fails) {
            say.checks.back().said = kept.problem;
            say.checks.back().took = kept.took;
        }
        if (kept.idle ? kept.fails : kept.answered)
            say.checks.back().decided_in = states_[i].decided_in;
        if (is_full(i)) say.checks.back().decided_in = now - std::min(now, states_[i].full_since);
    }
    out.emplace_back(std::move(say));
}

ipc::GroupsHealth HealthCore::of_groups() const {
    ipc::GroupsHealth health;
    std::map<GroupName, ipc::GroupIll> ill;
    std::set<GroupName> full;
    std::set<GroupName> unchecked;
    for (std::size_t i = 0; i < states_.size(); ++i) {
        const ipc::CheckMemory& kept = states_[i].kept;
        const HealthSettings::Check& check = settings_.checks[i];
        if (!kept.answered && !kept.idle)
            unchecked.insert(check.groups.begin(), check.groups.end());
        if (is_full(i)) full.insert(check.groups.begin(), check.groups.end());
        if (!kept.fails || kept.idle || check.groups.empty() || is_untried(kept)) continue;
        std::string why = fmt::format("'{}' ({})", to_string(check.line), kept.problem);
        if (!check.managed.empty())
            why += fmt::format(
                ". {} is in haresources and runs on only one node, so this check needs the option "
                "on=owner",
                check.managed);
        if (check.line.on_owner) {
            health.failed.push_back(
                {check.groups.front(), kept.run,
                 fmt::format("'{}' reported '{}'", to_string(check.line), kept.problem),
                 config::checked_unit(check.line)});
            continue;
        }
        for (const GroupName& group : check.groups) {
            ipc::GroupIll& all = ill.try_emplace(group, group, "", true).first->second;
            all.why += (all.why.empty() ? "" : "; ") + why;
            all.is_timeout = all.is_timeout && kept.is_timeout;
        }
    }
    for (auto& [group, one] : ill)
        health.ill.push_back(std::move(one));
    health.full.assign(full.begin(), full.end());
    health.unchecked.assign(unchecked.begin(), unchecked.end());
    return health;
}

void HealthCore::on_deadline(MonoTime now, std::vector<HealthAction>& out) {
    bool has_news = false;
    for (std::size_t i = 0; i < states_.size(); ++i) {
        State& state = states_[i];
        if (stale_at(i) <= now) {
            state.kept.stale =
                state.hindrance.empty() ? "the check did not finish on schedule" : state.hindrance;
            has_news = true;
        }
        if (state.running || state.kept.idle || state.due > now) continue;
        state.running = true;
        state.began = now;
        // After a pause the checks that were missed are not made up for: they would count at once.
        const Duration interval = settings_.checks[i].line.interval;
        state.due = state.due + interval > now ? state.due + interval : now + interval;
        out.emplace_back(RunCheck{i});
    }
    if (has_news) tell_all(now, out);
}

MonoTime HealthCore::next_deadline() const {
    MonoTime next = kForever;
    for (std::size_t i = 0; i < states_.size(); ++i) {
        next = std::min(next, stale_at(i));
        if (!states_[i].running && !states_[i].kept.idle) next = std::min(next, states_[i].due);
    }
    return next;
}

}  // namespace hb::health
