#include "daemons/hb-resource/group_agents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"

namespace hb::resource {

namespace {

// Between two times that results are told. To publish those of two hundred groups takes as long.
constexpr Duration kTellPause = 5ms;

const config::Group* find_group(const std::vector<config::Group>& groups, const GroupName& name) {
    const auto it = std::ranges::find(groups, name, &config::Group::name);
    return it == groups.end() ? nullptr : &*it;
}

std::vector<std::string> words_of(const config::Group& group) {
    std::vector<std::string> words;
    for (const config::Resource& resource : group.resources)
        words.push_back(config::plain_word(resource));
    return words;
}

std::uint64_t restart_key(const GroupName& group, const std::string& word) {
    return fingerprint64(group + "\n" + word);
}

}  // namespace

GroupAgents::GroupAgents(runtime::Clock& clock, Sink sink)
    : clock_(clock),
      sink_(std::move(sink)),
      work_(clock, [this]() noexcept { work(); }),
      tell_timer_(clock, [this]() noexcept { tell(); }),
      runner_timer_(clock, [this]() noexcept { wake_runners(); }) {}

void GroupAgents::begin(const config::Settings& settings,
                        const std::vector<config::Group>& retired) {
    note_checks(settings);
    for (const config::Group& group : settings.groups) {
        has_resources(group, {});
        add(settings, group);
    }
    for (const config::Group& group : retired) {
        const auto whole = std::ranges::find_if(settings.groups, [&](const config::Group& g) {
            return removed_part(g.name) == group.name;
        });
        has_resources(group, whole == settings.groups.end() ? GroupName() : whole->name);
        add(settings, group);
    }
}

// ---- what is asked of a group

void GroupAgents::start(const GroupName& group) {
    suspend_copies(group);
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->start(clock_.now(), actions);
    if (!kept_restarts_.empty()) note_restarts();
    carry_out(actions);
}

void GroupAgents::stop(const GroupName& group) {
    // A result that was not told yet is overtaken: the stop has its own answer, and to hear
    // "stopped" before it would be too early.
    std::erase_if(results_, [&](const News& news) {
        const auto* done = std::get_if<GroupDone>(&news);
        return done != nullptr && done->group == group;
    });
    suspend_copies(group);
    with_providers([&](auto& out) { providers_.halt(group, /*at_once=*/false, out); });
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->stop(clock_.now(), actions);
    carry_out(actions);
}

void GroupAgents::end_start(const GroupName& group) {
    with_providers([&](auto& out) { providers_.halt(group, /*at_once=*/true, out); });
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->end_start(actions);
    carry_out(actions);
}

void GroupAgents::remove_addresses(const GroupName& group) {
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->remove_addresses(actions);
    carry_out(actions);
}

void GroupAgents::kill(const GroupName& group) {
    Group& known = groups_.at(group);
    if (known.runner->is_stopped()) return;
    known.is_killed = true;
    with_providers([&](auto& out) { providers_.halt(group, /*at_once=*/true, out); });
    if (known.runner->idle()) return stop(group);  // an earlier stop has failed
    for (const auto& [id, caller] : std::map(callers_))
        if (caller.group == group) overtake(id);
}

void GroupAgents::overtake(std::uint64_t id) {
    Caller caller = callers_.at(id);
    const RunnerSettings& settings = groups_.at(caller.group).runner->settings();
    if (caller.of_copy || caller.is_kill || !can_kill(caller.group, caller.resource) ||
        settings.resources.at(caller.resource).provider != Provider::kNone)
        return;
    callers_.erase(id);
    if (waiting_.erase(id) == 0) unheeded_.emplace(id, caller.group);
    caller.is_kill = true;
    const std::uint64_t instead = next_id_++;
    callers_.emplace(instead, caller);
    if (caller.operation == Operation::kStop)
        return kill_processes(instead, caller.group, caller.resource);
    cancel(id);
    answer({instead, OperationDone::Outcome::kUnknown, "the operation was cancelled"});
}

void GroupAgents::hold_restarts(const GroupName& group, bool on) {
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->hold_restarts(on, clock_.now(), actions);
    carry_out(actions);
}

void GroupAgents::ask(const GroupName& group) {
    suspend_copies(group);
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->ask(clock_.now(), actions);
    carry_out(actions);
}

void GroupAgents::leave_alone(const GroupName& group, bool on) {
    copies_.leave_alone(group, on && !dropped_.c2_maintenance, clock_.now());
    providers_.leave_alone(group, on, clock_.now());
    std::vector<RunnerAction> actions;
    GroupRunner& runner = *groups_.at(group).runner;
    runner.leave_alone(on, clock_.now(), actions);
    // Addresses and routes were not put back during the maintenance.
    if (runner.checked_run() && !runner.is_undecided()) keep_running(group);
    carry_out(actions);
}

void GroupAgents::forget_restarts(const GroupName& group) {
    groups_.at(group).runner->forget_restarts();
    note_restarts();
}

// Each line has a key, and a time of the monotonic clock in nanoseconds.
void GroupAgents::note_restarts() {
    std::string all;
    for (const auto& [name, group] : groups_)
        for (std::size_t i = 0; i < group.words.size(); i++)
            for (const MonoTime at : group.runner->restart_times(i))
                all += fmt::format("{} {}\n", restart_key(name, group.words[i]),
                                   at.time_since_epoch().count());
    if (all == kept_restarts_) return;
    kept_restarts_ = std::move(all);
    sink_(ipc::Store{StateFile::kRestarts, kept_restarts_});
}

void GroupAgents::recall_restarts(std::string_view text) {
    kept_restarts_ = text;
    std::multimap<std::uint64_t, MonoTime> all;
    for (std::string_view line : split(text, '\n')) {
        const auto key = whole_number<std::uint64_t>(take_until(line, ' '));
        const MonoTime at{Duration(whole_number<std::int64_t>(line).value_or(-1))};
        if (key && at >= MonoTime{} && at <= clock_.now()) all.emplace(*key, at);
    }
    if (all.empty()) return;
    for (const auto& [name, group] : groups_)
        for (std::size_t i = 0; i < group.words.size(); i++)
            for (auto [one, end] = all.equal_range(restart_key(name, group.words[i])); one != end;
                 ++one)
                group.runner->recall_restart(i, one->second);
}

void GroupAgents::look(const GroupName& group, std::size_t resource) {
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->look(resource, clock_.now(), actions);
    carry_out(actions);
}

// ---- health checks on the owner

void GroupAgents::note_checks(const config::Settings& settings) {
    const std::set<GroupName> before = std::exchange(checked_, {});
    for (const config::HealthCheck& check : settings.health)
        if (check.on_owner)
            std::ranges::move(settings.groups_of(check), std::inserter(checked_, checked_.end()));
    for (const GroupName& name : before)
        if (!checked_.contains(name)) checks_fail(name, {});
}

ipc::GroupRuns GroupAgents::runs() const {
    ipc::GroupRuns runs;
    for (const GroupName& name : checked_) {
        const auto group = groups_.find(name);
        if (group == groups_.end()) continue;
        const GroupRunner& runner = *group->second.runner;
        if (const auto run = runner.checked_run())
            runs.running.push_back({name, run->began, run->is_found});
        else if (runner.is_undecided() || runner.has_failed_start())
            runs.unknown.push_back(name);
    }
    return runs;
}

void GroupAgents::tell_runs() {
    ipc::GroupRuns present = runs();
    if (present == told_runs_) return;
    told_runs_ = std::move(present);
    sink_(told_runs_);
}

void GroupAgents::checks_fail(const std::vector<ipc::RunFailed>& all) {
    for (const GroupName& name : checked_)
        checks_fail(name, all);
}

void GroupAgents::checks_fail(const GroupName& name, std::vector<ipc::RunFailed> all) {
    const auto group = groups_.find(name);
    if (group == groups_.end()) return;
    std::erase_if(all, [&](const ipc::RunFailed& one) { return one.group != name; });
    std::vector<RunnerAction> actions;
    group->second.runner->checks_fail(std::move(all), clock_.now(), actions);
    carry_out(actions);
}

// ---- copies

void GroupAgents::tell_watches(const GroupName& group) {
    const RunnerSettings& settings = groups_.at(group).runner->settings();
    std::vector<RunnerAction> actions;
    copies_.has(settings, clock_.now(), actions);
    carry_out(actions, /*of_copies=*/true);
    with_providers([&](auto& out) { providers_.has(settings, clock_.now(), out); });
    adopt_providers(group);
}

void GroupAgents::suspend_copies(const GroupName& group) {
    std::vector<RunnerAction> actions;
    copies_.suspend(group, actions);
    carry_out(actions, /*of_copies=*/true);
}

void GroupAgents::look_at_data(const GroupName& group, const DataName& name) {
    const auto found = groups_.find(group);
    for (std::size_t i = 0; found != groups_.end() && i < found->second.words.size(); i++)
        if (identity_of(group, i) == name) look(group, i);
}

void GroupAgents::look_for_copy(const std::string& identity) {
    if (copies_.hurry(identity, clock_.now())) work_.arm(clock_.now());
}

const std::string& GroupAgents::identity_of(const GroupName& group, std::size_t resource) const {
    return groups_.at(group).runner->settings().resources.at(resource).identity;
}

// ---- addresses that a provider moves

void GroupAgents::with_providers(const std::function<void(ProviderWatch::Out&)>& change) {
    ProviderWatch::Out actions;
    change(actions);
    for (ProviderWatch::Action& action : actions) {
        if (const auto* operation = std::get_if<RunOperation>(&action)) {
            provider_calls_.emplace(next_id_, operation->id);
            run(next_id_++, *operation);
        } else if (const auto* cancelled = std::get_if<CancelOperation>(&action)) {
            for (const auto& [id, theirs] : provider_calls_)
                if (theirs == cancelled->id) cancel(id);
        } else if (auto* done = std::get_if<OperationDone>(&action)) {
            answer(std::move(*done));
        } else if (auto* trouble = std::get_if<GroupTrouble>(&action)) {
            results_.emplace_back(std::move(*trouble));
        } else {
            sink_(std::get<Event>(action));
        }
    }
    if (!actions.empty()) work_.arm(clock_.now());
}

void GroupAgents::call_provider(std::uint64_t id, RunOperation operation) {
    using Outcome = OperationDone::Outcome;
    const GroupRunner& runner = *groups_.at(operation.group).runner;
    const std::string& word = runner.settings().resources.at(operation.resource).word;
    const bool was = was_started(word);
    operation.id = id;
    with_providers([&](auto& out) {
        switch (operation.operation) {
            case Operation::kStart:
                note_started(word, true);
                return providers_.start(operation, word, was, clock_.now(), out);
            case Operation::kStop:
                return providers_.stop(operation, word, !was || runner.is_restarting(), out);
            case Operation::kStatus:
                return answer({id, was ? Outcome::kRunning : Outcome::kNotRunning, ""});
        }
    });
}

void GroupAgents::tell_providers(const GroupDone& done) {
    with_providers(
        [&](auto& out) { providers_.stands(done.group, done.answer, clock_.now(), out); });
    adopt_providers(done.group);
    if (done.answer != GroupAnswer::kStopped) return;
    for (const RunnerResource& resource : groups_.at(done.group).runner->settings().resources)
        if (resource.provider != Provider::kNone) note_started(resource.word, false);
}

void GroupAgents::adopt_providers(const GroupName& group) {
    if (!providers_.runs(group)) return;
    for (const RunnerResource& resource : groups_.at(group).runner->settings().resources)
        if (resource.provider != Provider::kNone && was_started(resource.word))
            providers_.adopt(group, resource.word, clock_.now());
}

void GroupAgents::may_take_back(bool on) {
    with_providers([&](auto& out) { providers_.may_take_back(on, clock_.now(), out); });
    arm_timer();
}

void GroupAgents::route_again(const GroupName& group) {
    providers_.route_again(group, clock_.now());
    arm_timer();
}

// ---- a reload

bool GroupAgents::is_idle(const GroupName& group) const {
    const auto it = groups_.find(group);
    if (it == groups_.end()) return true;
    return it->second.runner->idle() && std::ranges::none_of(results_, [&](const News& news) {
               const auto* done = std::get_if<GroupDone>(&news);
               return done != nullptr && done->group == group;
           });
}

// A group that was here before keeps its runner: answers to its calls may still be out.
void GroupAgents::add(const config::Settings& settings, const config::Group& group) {
    Group& made = groups_[group.name];
    RunnerSettings runner = runner_settings(settings, group);
    if (made.runner) {
        std::vector<RunnerAction> actions;
        made.runner->leave_alone(false, clock_.now(), actions);
        made.runner->change(std::move(runner), std::vector<bool>(group.resources.size(), true),
                            actions);
        carry_out(actions);
    } else {
        made.runner = std::make_unique<GroupRunner>(std::move(runner));
    }
    made.words = words_of(group);
    made.released = false;
    tell_watches(group.name);
}

void GroupAgents::regroup(const config::Settings& settings, const config::Regrouping& change) {
    for (const auto& [name, how] : change.changed) {
        const config::Group* const part = find_group(change.retired, removed_part(name));
        if (part != nullptr) has_resources(*part, name);
        this->change(settings, *find_group(settings.groups, name), part);
        if (part != nullptr) add(settings, *part);
    }
    for (const GroupName& name : change.added) {
        const config::Group& group = *find_group(settings.groups, name);
        has_resources(group, {});
        add(settings, group);
    }
}

void GroupAgents::change(const config::Settings& settings, const config::Group& to,
                         const config::Group* part) {
    has_resources(to, {});
    Group& group = groups_.at(to.name);
    std::vector<std::string> left = std::exchange(group.words, words_of(to));
    // What is stopped with the part, and is still in the group, has to start again.
    if (part != nullptr)
        for (const config::Resource& stopped : part->resources)
            if (const auto same = std::ranges::find(left, config::plain_word(stopped));
                same != left.end())
                left.erase(same);
    std::vector<bool> fresh;
    for (const std::string& word : group.words) {
        const auto same = std::ranges::find(left, word);
        fresh.push_back(same == left.end());
        if (same != left.end()) left.erase(same);
    }
    std::vector<RunnerAction> actions;
    group.runner->change(runner_settings(settings, to), fresh, actions);
    carry_out(actions);
    tell_watches(to.name);
    arm_timer();
}

void GroupAgents::complete(const GroupName& group) {
    std::vector<RunnerAction> actions;
    groups_.at(group).runner->complete(clock_.now(), actions);
    carry_out(actions);
}

void GroupAgents::release(const GroupName& group) {
    if (const auto it = groups_.find(group); it != groups_.end()) it->second.released = true;
    providers_.forget(group);
    std::vector<RunnerAction> actions;
    copies_.forget(group, clock_.now(), actions);
    carry_out(actions, /*of_copies=*/true);
    arm_timer();
}

bool GroupAgents::is_released(const GroupName& group) const {
    return groups_.at(group).released;
}

void GroupAgents::configure(const config::Settings& settings, bool /*other_ping_nodes*/) {
    for (const config::Group& group : settings.groups)
        if (const auto known = groups_.find(group.name);
            known != groups_.end() && !known->second.released) {
            std::vector<RunnerAction> actions;
            known->second.runner->configure(runner_settings(settings, group), clock_.now(),
                                            actions);
            carry_out(actions);
            tell_watches(group.name);
        }
    note_checks(settings);
    tell_runs();
    arm_timer();
}

// ---- runners and their calls

void GroupAgents::carry_out(std::vector<RunnerAction>& actions, bool of_copies) {
    if (of_copies && actions.empty()) return;
    for (const RunnerAction& action : actions) {
        if (const auto* operation = std::get_if<RunOperation>(&action)) {
            call(*operation);
        } else if (const auto* done = std::get_if<GroupDone>(&action)) {
            const GroupRunner& runner = *groups_.at(done->group).runner;
            copies_.stands(done->group, runner.is_stopped(), clock_.now());
            groups_.at(done->group).is_killed = false;
            tell_providers(*done);
            // Found running or started: from now on it is kept so. Here and not later: the next
            // word may be a stop.
            if (done->answer == GroupAnswer::kRunning && !runner.left_alone())
                keep_running(done->group);
            results_.emplace_back(*done);
        } else if (const auto* trouble = std::get_if<GroupTrouble>(&action)) {
            if (trouble->kind == ConditionKind::kRestarting ||
                trouble->kind == ConditionKind::kRestarted)
                note_restarts();
            results_.emplace_back(*trouble);
        } else if (const auto* cancelled = std::get_if<CancelOperation>(&action)) {
            call_off(*cancelled, of_copies);
        } else {
            sink_(std::get<Event>(action));
        }
    }
    work_.arm(clock_.now());
}

void GroupAgents::call(const RunOperation& operation) {
    const std::uint64_t id = next_id_++;
    const RunnerSettings& settings = groups_.at(operation.group).runner->settings();
    callers_.emplace(
        id, Caller{operation.group, operation.id, operation.of_copy, operation.operation,
                   settings.resources.at(operation.resource).identity, operation.resource});
    if (operation.operation == Operation::kStart)
        copies_.starts(operation.group, operation.resource);
    const RunnerResource& resource = settings.resources[operation.resource];
    if (resource.provider != Provider::kNone) return call_provider(id, operation);
    if (operation.operation == Operation::kStop && resource.is_guarded &&
        another_needs(operation.group, resource.identity))
        answer({id, OperationDone::Outcome::kOk, ""});
    else if (has_to_wait(id))
        waiting_.emplace(id, operation);
    else
        run(id, operation);
    if (groups_.at(operation.group).is_killed && callers_.contains(id)) overtake(id);
}

bool GroupAgents::another_needs(const GroupName& group, const std::string& identity) const {
    for (const auto& [name, other] : groups_) {
        if (name == group || other.released) continue;
        const std::vector<RunnerResource>& resources = other.runner->settings().resources;
        for (std::size_t i = 0; i < resources.size(); i++)
            if (resources[i].identity == identity && other.runner->may_need(i)) return true;
    }
    return false;
}

// C3: else the stop of a copy would hit what the group has just started.
bool GroupAgents::has_to_wait(std::uint64_t id) const {
    const Caller& caller = callers_.at(id);
    const auto is_of_group = [&](const auto& call) { return call.second == caller.group; };
    if (caller.operation == Operation::kStart && std::ranges::any_of(unheeded_, is_of_group))
        return true;
    return !caller.of_copy && !dropped_.c3_waits &&
           copies_.is_stopping(caller.group, caller.identity);
}

void GroupAgents::call_off(const CancelOperation& cancelled, bool of_copy) {
    for (const auto& [id, caller] : callers_) {
        if (caller.id != cancelled.id || caller.group != cancelled.group ||
            caller.of_copy != of_copy)
            continue;
        if (waiting_.erase(id) == 0) return cancel(id);
        return answer({id, OperationDone::Outcome::kUnknown, "the operation was cancelled"});
    }
}

void GroupAgents::answer(OperationDone done) {
    answers_.push_back(std::move(done));
    work_.arm(clock_.now());
}

void GroupAgents::hand_over(OperationDone done) {
    using Outcome = OperationDone::Outcome;
    if (unheeded_.erase(done.id) > 0) return;
    if (const auto theirs = provider_calls_.extract(done.id)) {
        done.id = theirs.mapped();
        return with_providers([&](auto& out) { providers_.handle(done, clock_.now(), out); });
    }
    const auto caller = callers_.extract(done.id);
    HB_ASSERT(!caller.empty());
    const Caller& who = caller.mapped();
    const MonoTime now = clock_.now();
    done.id = who.id;
    std::vector<RunnerAction> actions;
    if (who.of_copy) {
        copies_.handle(done, now, actions);
    } else {
        if (done.outcome == Outcome::kNotRunning ||
            (who.operation == Operation::kStop && done.outcome == Outcome::kOk))
            copies_.seen_stopped(who.identity, who.operation == Operation::kStatus, now);
        groups_.at(who.group).runner->handle(done, now, actions);
    }
    carry_out(actions, who.of_copy);
}

// Answers to runners, results to the daemon: from here only, so nothing runs inside itself.
void GroupAgents::work() noexcept {
    for (OperationDone& done : std::exchange(answers_, {}))
        hand_over(std::move(done));
    for (auto& [id, operation] : std::exchange(waiting_, {})) {
        if (has_to_wait(id))
            waiting_.emplace(id, std::move(operation));
        else
            run(id, operation);
    }
    if (!results_.empty()) tell();
    tell_runs();
    arm_timer();
}

void GroupAgents::tell() noexcept {
    const MonoTime now = clock_.now();
    if (told_at_ != kNever && now < told_at_ + kTellPause)
        return tell_timer_.arm(told_at_ + kTellPause);
    told_at_ = now;
    while (!results_.empty()) {  // step by step: a callback may overtake one that waits
        if (const std::vector<GroupDone> results = next_results(); !results.empty()) {
            sink_(GroupsDone{results});
        } else {
            const auto trouble = std::get<GroupTrouble>(std::move(results_.front()));
            results_.pop_front();
            sink_(trouble);
        }
    }
}

std::vector<GroupDone> GroupAgents::next_results() {
    std::vector<GroupDone> results;
    std::set<GroupName> seen;
    while (!results_.empty()) {
        auto* const done = std::get_if<GroupDone>(&results_.front());
        if (done == nullptr || !seen.insert(done->group).second) break;
        results.push_back(std::move(*done));
        results_.pop_front();
    }
    return results;
}

void GroupAgents::wake_runners() noexcept {
    const MonoTime now = clock_.now();
    for (auto& [name, group] : groups_) {
        if (group.runner->next_deadline() > now) continue;
        std::vector<RunnerAction> actions;
        group.runner->on_deadline(now, actions);
        carry_out(actions);
    }
    std::vector<RunnerAction> looks;
    copies_.on_deadline(now, looks);
    carry_out(looks, /*of_copies=*/true);
    with_providers([&](auto& out) { providers_.on_deadline(now, out); });
    arm_timer();
}

void GroupAgents::arm_timer() {
    MonoTime next = std::min(copies_.next_deadline(), providers_.next_deadline());
    for (const auto& [name, group] : groups_)
        next = std::min(next, group.runner->next_deadline());
    runner_timer_.arm(next);
}

}  // namespace hb::resource
