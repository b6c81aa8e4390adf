#include "daemons/hb-master/host_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/core/reload.hpp"

namespace hb::master {

namespace {

ReloadOutcome outcome_of(const config::Assessment& assessment) {
    ReloadOutcome outcome{.changes = assessment.changes};
    for (const config::Diagnostic& d : assessment.loaded.diagnostics)
        outcome.findings.push_back({.severity = d.severity, .at = to_string(d.at), .text = d.text});
    const auto errors =
        std::ranges::count(outcome.findings, Severity::kError, &ReloadFinding::severity);
    if (errors == 0)
        judge_changes(outcome);
    else
        outcome.text = fmt::format(
            "found {} in the configuration files; the running configuration is unchanged",
            counted(static_cast<std::size_t>(errors), "error"));
    return outcome;
}

}  // namespace

HostSettings::HostSettings(Suite& suite, LogControl& logs, OnTaken on_taken)
    : suite_(suite), logs_(logs), on_taken_(std::move(on_taken)) {}

SettingsHost::Fresh HostSettings::read_fresh(const config::GivenTexts& texts, bool dry_run) {
    const Options& options = suite_.prepared.options;
    config::Assessment assessment = assess_here(options, texts, &suite_.prepared.loaded);
    Fresh result{.outcome = outcome_of(assessment), .supervised = {}};
    fresh_ = std::move(assessment.loaded);
    if (!dry_run) log_diagnostics(fresh_.diagnostics, suite_.log);
    // N1: the next restart would take the reload back, and forget a group that it had added.
    if (texts.files == nullptr && result.outcome.ok && !result.outcome.changes.empty() &&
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
