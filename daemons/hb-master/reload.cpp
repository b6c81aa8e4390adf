#include "daemons/hb-master/reload.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <utility>

#include "common/base/limits.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::master {

Reload::Reload(Suite& suite, LogControl& logs, CarryOut carry_out, OnDone on_done)
    : suite_(suite),
      logs_(logs),
      carry_out_(std::move(carry_out)),
      on_done_(std::move(on_done)),
      again_(suite.loop, [this]() noexcept { ask(Wanted{}); }),
      deadline_(suite.loop, [this]() noexcept { deadline(); }),
      hangup_(suite.loop, SIGHUP, [this]() noexcept { ask(Wanted{}); }) {}

void Reload::ask(const ipc::ReloadRequest& request) {
    ask({.dry_run = request.dry_run,
         .who = request.who,
         .directory = {},
         .then = [this, id = request.id, asker = membership_](const ReloadOutcome& outcome) {
             DaemonProcess* const membership = suite_.find(Program::kMembership);
             if (membership != nullptr && asker == membership_)
                 membership->send(ipc::ReloadAnswer{id, outcome});
         }});
}

void Reload::ask(const Wanted& wanted) {
    const bool is_signal = wanted.who.empty();
    const auto refuse = [&](const char* why) {
        if (wanted.then) return wanted.then({.text = why});
        suite_.log.log(Level::kError, "reload-refused",
                       fmt::format("nothing is read again: {}", why));
    };
    if (suite_.core.is_stopping()) return refuse("the suite is stopping");
    if (core_.busy() && is_signal) {  // nothing repeats a signal
        hangup_waits_ = true;
        return;
    }
    if (core_.busy()) return refuse("another reload is under way; ask again");
    if (!wanted.dry_run) {
        suite_.log.log(Level::kInfo, "keys-reread", "Rereading authentication file.");
        suite_.log.log(Level::kInfo, "reload-started",
                       fmt::format("reading the configuration again{}",
                                   is_signal ? "" : fmt::format(", for {}", wanted.who)));
    }
    const std::string& directory =
        wanted.directory.empty() ? suite_.prepared.options.config_dir : wanted.directory;
    Reread fresh = reread(suite_.prepared.options, directory, suite_.prepared.loaded,
                          suite_.prepared.accounts, suite_.log, !wanted.dry_run);
    if (wanted.dry_run && (!fresh.outcome.ok || fresh.outcome.changes.empty())) {
        wipe(fresh.loaded);
        wanted.then(fresh.outcome);
        return;
    }
    std::set<Program> ready = suite_.core.ready_programs();
    if (fresh.loaded.settings.health.empty()) ready.erase(Program::kHealth);  // it will end
    if (fresh.outcome.ok && !fresh.outcome.changes.empty() && !suite_.core.all_ready()) {
        fresh.outcome.ok = false;
        fresh.outcome.text = "a daemon is just being started; ask again";
    }
    then_ = wanted.then;
    fresh_.emplace(std::move(fresh));
    is_dry_run_ = wanted.dry_run;
    if (suite_.is_ready && !is_dry_run_) suite_.service.reloading();
    if (!fresh_->outcome.ok || fresh_->outcome.changes.empty()) return end();
    std::vector<ReloadAction> out;
    if (is_dry_run_)
        core_.ask_only(ready, runtime::now(), out);
    else
        core_.begin(ready, config::replaced_by(fresh_->outcome.changes), runtime::now(), out);
    act(out);
}

void Reload::ended(Program program) {
    if (program == Program::kMembership) ++membership_;
    std::vector<ReloadAction> out;
    core_.died(program, runtime::now(), out);
    act(out);
}

void Reload::prepared(Program program, const ipc::SettingsPrepared& message) {
    std::vector<ReloadAction> out;
    core_.prepared(program, message.problem, runtime::now(), out);
    act(out);
}

void Reload::adopted(Program program) {
    std::vector<ReloadAction> out;
    core_.adopted(program, runtime::now(), out);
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
    core_.on_deadline(runtime::now(), out);
    act(out);
}

void Reload::act(const std::vector<ReloadAction>& actions) {
    for (const ReloadAction& action : actions)
        std::visit([&](const auto& a) { carry_out(a); }, action);
    deadline_.arm(core_.next_deadline());
}

void Reload::carry_out(const SendSettings& action) {
    DaemonProcess* daemon = suite_.find(action.program);
    if (daemon == nullptr) return;  // its death is told
    ipc::Setup setup = suite_.setup_for(action.program, 1, fresh_->loaded);
    daemon->send_settings(setup);
    if (setup.keys) wipe(*setup.keys);
}

void Reload::carry_out(const SendCommit& action) {
    if (DaemonProcess* daemon = suite_.find(action.program)) daemon->send(ipc::CommitSettings{});
}

void Reload::carry_out(const SendAbandon& action) {
    if (DaemonProcess* daemon = suite_.find(action.program)) daemon->send(ipc::AbandonSettings{});
}

void Reload::carry_out(const KillSlow& action) {
    if (DaemonProcess* daemon = suite_.find(action.program)) daemon->kill();
}

void Reload::carry_out(const Replace& action) {
    DaemonProcess* daemon = suite_.find(action.program);
    if (daemon == nullptr) return;
    suite_.core.expect_replacement(action.program);
    daemon->kill();
}

// Lines that stay keep their program; what it was started with is its own.
void Reload::adopt_clients() {
    std::vector<ClientLine> lines;
    for (const RespawnClient& client : fresh_->clients)
        lines.push_back(client.line);
    std::vector<SupervisorAction> out;
    const std::vector<std::size_t> places = suite_.core.set_clients(lines, runtime::now(), out);
    for (std::size_t i = 0; i < places.size(); ++i)
        if (places[i] == suite_.prepared.clients.size())
            suite_.prepared.clients.push_back(std::move(fresh_->clients[i]));
    carry_out_(out);
}

void Reload::carry_out(const SettingsInForce&) {
    wipe(suite_.prepared.loaded);
    const config::Settings before = std::exchange(suite_.prepared.loaded, fresh_->loaded).settings;
    const config::Settings& now = suite_.prepared.loaded.settings;
    configure_log(now, suite_.log);
    if (before.logfile != now.logfile || before.debugfile != now.debugfile)
        logs_.use_files(LogFiles(now.logfile, now.debugfile, suite_.prepared.accounts.haclient));
    suite_.core.set_deadtime(now.deadtime);
    std::vector<SupervisorAction> out;
    if (before.health.empty()) suite_.checks.clear();  // of lines that were removed long ago
    suite_.core.want_health(!now.health.empty(), runtime::now(), out);
    carry_out_(out);
    adopt_clients();
}

void Reload::carry_out(const ReloadEnded& action) {
    if (!action.ok) {
        fresh_->outcome.ok = false;
        fresh_->outcome.text = action.why + ": what runs stays as it is";
    }
    end();
}

void Reload::end() {
    const ReloadOutcome outcome = std::move(fresh_->outcome);
    const bool was_dry_run = std::exchange(is_dry_run_, false);
    if (outcome.ok && !was_dry_run) {
        // Also if only a comment has changed, and no setting.
        std::swap(suite_.prepared.loaded.texts, fresh_->loaded.texts);
        suite_.history.note(suite_.prepared.loaded.texts);
        on_done_();
    }
    wipe(fresh_->loaded);
    fresh_.reset();
    if (!was_dry_run) say(outcome);
    if (!was_dry_run) {
        logs_.look_at_files();
        if (suite_.is_ready) suite_.service.ready("running");
    }
    if (std::exchange(hangup_waits_, false)) again_.schedule();
    if (const Then then = std::exchange(then_, nullptr)) then(outcome);
}

void Reload::say(const ReloadOutcome& outcome) {
    for (const ReloadChange& change : outcome.changes) {
        const bool is_refused = !change.refused.empty();
        if (outcome.ok || is_refused)
            suite_.log.log(is_refused ? Level::kError : Level::kInfo, "reload-change",
                           in_words(change).substr(0, limits::kEventTextBytes));
    }
    if (outcome.ok)
        suite_.log.log(Level::kInfo, "reload-done",
                       fmt::format("the configuration was read again: {}", outcome.text));
    else
        suite_.log.log(Level::kError, "reload-refused",
                       fmt::format("the configuration is not taken: {}", outcome.text));
}

}  // namespace hb::master
