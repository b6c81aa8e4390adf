#include "daemons/hb-master/change/host_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/check_system.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/change/reload.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"
#include "daemons/hb-master/new_addresses.hpp"

namespace hb::master {

HostSettings::HostSettings(Suite& suite, LogControl& logs, OnTaken on_taken)
    : suite_(suite), logs_(logs), on_taken_(std::move(on_taken)) {}

SettingsHost::Fresh HostSettings::read_fresh(const std::string& directory, bool dry_run) {
    const Options& options = suite_.prepared.options;
    fresh_ = directory.empty() ? config::load_directory(options.config_dir, options.node)
                               : config::load_directory(directory, suite_.prepared.loaded.own_node,
                                                        options.config_dir);
    Fresh result{.outcome = check_fresh(!dry_run), .supervised = {}};
    // N1: the next restart would take the reload back, and forget a group that it had added.
    if (directory.empty() && result.outcome.ok && !result.outcome.changes.empty() &&
        is_open(suite_.prepared.change.phase))
        result.outcome = {
            .text =
                "a cluster-wide configuration change is in progress: reload when it has finished"};
    if (result.outcome.ok) {
        fresh_clients_ = clients_of(options, fresh_, suite_.prepared.accounts, suite_.log);
        result.supervised = supervised_by(fresh_, fresh_clients_);
    }
    if (suite_.is_ready && !dry_run) suite_.service.reloading();
    return result;
}

ReloadOutcome HostSettings::check_fresh(bool logs_findings) const {
    const config::Loaded& running = suite_.prepared.loaded;
    config::Diagnostics system;
    check_here(suite_.prepared.options, fresh_, system);
    if (std::string missing = missing_capabilities(fresh_.settings); !missing.empty())
        system.error({"ha.cf", 0, 0}, std::move(missing));
    check_new_addresses(running, fresh_.settings, system);
    config::check_data_changes(running, fresh_, system);
    // Only of a node that has a medium now: the reload would cut it off from its peers.
    config::Diagnostics before;
    config::check_any_medium(running.settings, before);
    if (!before.has_errors()) config::check_any_medium(fresh_.settings, system);
    std::vector<config::Diagnostic> all = fresh_.diagnostics;
    const std::vector<config::Diagnostic> more = system.sorted();
    all.insert(all.end(), more.begin(), more.end());
    if (logs_findings) log_diagnostics(all, suite_.log);
    ReloadOutcome outcome;
    for (const config::Diagnostic& d : all)
        outcome.findings.push_back({.severity = d.severity, .at = to_string(d.at), .text = d.text});
    const auto errors =
        std::ranges::count(all, config::Severity::kError, &config::Diagnostic::severity);
    if (errors > 0 || !fresh_.self) {
        outcome.text = fmt::format(
            "found {} in the configuration files; the running configuration is unchanged",
            counted(static_cast<std::size_t>(errors), "error"));
        return outcome;
    }
    outcome.changes = config::plan_reload(running, fresh_);
    judge_changes(outcome);
    return outcome;
}

void HostSettings::send_fresh(Program to) {
    DaemonProcess* daemon = suite_.find(to);
    if (daemon == nullptr) return;  // Reload hears of its death
    ipc::Setup setup = suite_.setup_for(to, 1, fresh_);
    daemon->send_settings(setup);
    if (setup.keys) wipe(*setup.keys);
}

void HostSettings::put_fresh_in_force() {
    wipe(suite_.prepared.loaded);
    const config::Settings before = std::exchange(suite_.prepared.loaded, fresh_).settings;
    const config::Settings& now = suite_.prepared.loaded.settings;
    configure_log(now, suite_.log);
    if (before.logfile != now.logfile || before.debugfile != now.debugfile)
        logs_.use_files(LogFiles(now.logfile, now.debugfile, suite_.prepared.accounts.haclient));
    if (before.health.empty())
        suite_.memory.forget_checks();  // of lines that were removed long ago
}

// Lines that stay keep their program; what it was started with is its own.
void HostSettings::place_clients(const std::vector<std::size_t>& places) {
    for (std::size_t i = 0; i < places.size(); ++i)
        if (places[i] == suite_.prepared.clients.size())
            suite_.prepared.clients.push_back(std::move(fresh_clients_[i]));
}

void HostSettings::drop_fresh(bool were_taken) {
    if (were_taken) {
        // Also if only a comment has changed, and no setting.
        std::swap(suite_.prepared.loaded.texts, fresh_.texts);
        suite_.memory.note_texts(suite_.prepared.loaded.texts);
        on_taken_();
    }
    wipe(fresh_);
    fresh_ = {};
    fresh_clients_.clear();
}

void HostSettings::reload_logged() {
    logs_.look_at_files();
    if (suite_.is_ready) suite_.service.ready("running");
}

}  // namespace hb::master
