#include "daemons/hb-master/core/reload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/overloaded.hpp"
#include "common/base/text.hpp"
#include "common/config/reload_plan.hpp"

namespace hb::master {

void judge_changes(ReloadOutcome& outcome) {
    const auto refused = std::ranges::count_if(
        outcome.changes, [](const ReloadChange& c) { return !c.refused.empty(); });
    const std::string changes = counted(outcome.changes.size(), "change");
    outcome.ok = refused == 0;
    if (outcome.ok)
        outcome.text = outcome.changes.empty() ? "nothing has changed" : changes;
    else
        outcome.text = fmt::format(
            "{} of {} cannot be applied without a restart. A reload applies either all changes or "
            "none",
            refused, changes);
}

std::string refusal_for(const std::exception& bug) {
    return fmt::format(
        "the files could not be checked because of a bug in ha-suite ({}); the running "
        "configuration is unchanged",
        bug.what());
}

Reload::Reload(runtime::Clock& clock, MasterHost& host, SettingsHost& settings,
               SupervisorCore& supervisor, CarryOut carry_out)
    : clock_(clock),
      host_(host),
      settings_(settings),
      supervisor_(supervisor),
      carry_out_(std::move(carry_out)),
      again_(clock, [this]() noexcept { ask(Wanted{}); }),
      deadline_(clock, [this]() noexcept { deadline(); }) {}

void Reload::ask(const ipc::ReloadRequest& request) {
    ask({.dry_run = request.dry_run,
         .who = request.who,
         .texts = {},
         .then = [this, id = request.id, asker = membership_](const ReloadOutcome& outcome) {
             if (asker == membership_)
                 host_.send(Program::kMembership, ipc::ReloadAnswer{id, outcome});
         }});
}

void Reload::ask(const Wanted& wanted) {
    const bool is_signal = wanted.who.empty();
    const auto refuse = [&](const char* why) {
        if (wanted.then) return wanted.then({.text = why});
        host_.log({"reload-refused",
                   Level::kError,
                   fmt::format("the configuration was not reloaded: {}", why),
                   {}});
    };
    if (supervisor_.is_stopping()) return refuse("ha-suite is shutting down");
    if (core_.busy() && is_signal) {  // nothing repeats a signal
        hangup_waits_ = true;
        return;
    }
    if (core_.busy()) return refuse("another reload is under way; try again");
    if (!wanted.dry_run) {
        host_.log({"keys-reread", Level::kInfo, "Rereading authentication file.", {}});
        host_.log({"reload-started",
                   Level::kInfo,
                   fmt::format("reloading the configuration{}",
                               is_signal ? "" : fmt::format(", requested by {}", wanted.who)),
                   {}});
    }
    // Nothing has changed yet, so a bug in the reading of the files need not end the suite.
    try {
        fresh_ = settings_.read_fresh(wanted.texts, wanted.dry_run);
    } catch (const std::exception& bug) {
        fresh_ = {.outcome = {.text = refusal_for(bug)}, .supervised = {}};
    }
    then_ = wanted.then;
    is_dry_run_ = wanted.dry_run;
    ReloadOutcome& outcome = fresh_.outcome;
    if (!outcome.ok || outcome.changes.empty()) return end();
    if (!supervisor_.all_ready()) {
        outcome.ok = false;
        outcome.text = "a daemon is still starting; try again";
        return end();
    }
    std::set<Program> ready = supervisor_.ready_programs();
    if (!fresh_.supervised.health) ready.erase(Program::kHealth);  // it will end
    std::vector<ReloadAction> out;
    if (is_dry_run_)
        core_.ask_only(ready, clock_.now(), out);
    else
        core_.begin(ready, config::replaced_by(outcome.changes), clock_.now(), out);
    act(out);
}

void Reload::ended(Program program) {
    if (program == Program::kMembership) ++membership_;
    std::vector<ReloadAction> out;
    core_.died(program, clock_.now(), out);
    act(out);
}

void Reload::prepared(Program program, const ipc::SettingsPrepared& message) {
    std::vector<ReloadAction> out;
    core_.prepared(program, message.problem, clock_.now(), out);
    act(out);
}

void Reload::adopted(Program program) {
    std::vector<ReloadAction> out;
    core_.adopted(program, clock_.now(), out);
    act(out);
}

void Reload::replaced(Program program) {
    std::vector<ReloadAction> out;
    core_.ready(program, out);
    act(out);
}

void Reload::give_up() {
    std::vector<ReloadAction> out;
    core_.stop(out);
    act(out);
}

void Reload::deadline() noexcept {
    std::vector<ReloadAction> out;
    core_.on_deadline(clock_.now(), out);
    act(out);
}

void Reload::act(const std::vector<ReloadAction>& actions) {
    const Overloaded carry_out{
        [this](const SendSettings& a) { settings_.send_fresh(a.program); },
        [this](const SendCommit& a) { host_.send(a.program, ipc::CommitSettings{}); },
        [this](const SendAbandon& a) { host_.send(a.program, ipc::AbandonSettings{}); },
        [this](const SettingsInForce&) { put_in_force(); },
        [this](const KillSlow& a) { host_.carry_out(KillProgram{a.program}); },
        [this](const Replace& a) {
            supervisor_.expect_replacement(a.program);
            host_.carry_out(KillProgram{a.program});
        },
        [this](const ReloadEnded& a) {
            fresh_.outcome.ok = a.ok;
            if (!a.ok) fresh_.outcome.text = a.why + ". The running configuration is unchanged";
            end();
        },
    };
    for (const ReloadAction& action : actions)
        std::visit(carry_out, action);
    deadline_.arm(core_.next_deadline());
}

void Reload::put_in_force() {
    settings_.put_fresh_in_force();
    supervisor_.set_times(fresh_.supervised);
    std::vector<SupervisorAction> out;
    supervisor_.want_health(fresh_.supervised.health, clock_.now(), out);
    carry_out_(out);
    out.clear();
    settings_.place_clients(supervisor_.set_clients(fresh_.supervised.clients, clock_.now(), out));
    carry_out_(out);
}

void Reload::end() {
    const ReloadOutcome outcome = std::exchange(fresh_, {}).outcome;
    const bool is_taken = outcome.ok && !is_dry_run_;
    if (is_taken) {
        std::vector<SupervisorAction> out;
        supervisor_.retry_clients(clock_.now(), out);
        carry_out_(out);
    }
    settings_.drop_fresh(is_taken);
    if (!is_dry_run_) {
        say(outcome);
        settings_.reload_logged();
    }
    if (std::exchange(hangup_waits_, false)) again_.arm(clock_.now());
    if (const Then then = std::exchange(then_, nullptr)) then(outcome);
}

void Reload::say(const ReloadOutcome& outcome) {
    for (const ReloadChange& change : outcome.changes) {
        const bool is_refused = !change.refused.empty();
        if (outcome.ok || is_refused)
            host_.log({"reload-change",
                       is_refused ? Level::kError : Level::kInfo,
                       shortened(in_words(change), limits::kEventTextBytes),
                       {}});
    }
    if (outcome.ok)
        host_.log({"reload-done",
                   Level::kInfo,
                   fmt::format("the configuration was reloaded: {}", outcome.text),
                   {}});
    else
        host_.log({"reload-refused",
                   Level::kError,
                   fmt::format("the configuration was rejected: {}", outcome.text),
                   {}});
}

}  // namespace hb::master
