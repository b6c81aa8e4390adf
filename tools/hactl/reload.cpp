#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "common/config/data_guards.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/address_in_use.hpp"
#include "tools/hactl/change_run.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/json.hpp"
#include "tools/hactl/proposal.hpp"

namespace hb::hactl {

namespace {

bool has(const ReloadOutcome& outcome, Severity severity) {
    return std::ranges::find(outcome.findings, severity, &ReloadFinding::severity) !=
           outcome.findings.end();
}

ExitCode code_of(const ReloadOutcome& outcome) {
    if (outcome.ok) return ExitCode::kDone;
    return has(outcome, Severity::kError) ? ExitCode::kBadConfig : ExitCode::kRefused;
}

void print(const std::string& text, bool is_good) {
    std::fputs(text.c_str(), is_good ? stdout : stderr);
    std::fflush(stdout);
}

bool sends_haresources(const ApplyOptions& options) {
    return options.names.empty() || std::ranges::count(options.names, "haresources") > 0;
}

bool needs_restart(const ReloadChange& change) {
    return !change.refused.empty();
}

// A new address is meant to be one edit and one command, so it needs no option.
bool may_restart_for(const ReloadOutcome& outcome, const ApplyOptions& options) {
    const auto is_allowed = [&](const ReloadChange& change) {
        return change.what != "node" &&
               (options.restart || change.is_new_address || !needs_restart(change));
    };
    return std::ranges::any_of(outcome.changes, needs_restart) &&
           std::ranges::all_of(outcome.changes, is_allowed);
}

// This node may have been restarted with the new files already, so that only its peers need a
// restart. If they have another objection, they repeat it when the restart is tried out.
bool is_refused_by_peers(const ReloadOutcome& outcome, const ClusterStatus& status) {
    return std::ranges::any_of(outcome.findings, [&](const auto& finding) {
        return std::ranges::count(status.nodes, finding.at, &NodeSummary::name) > 0;
    });
}

control::Outcome<ReloadOutcome> apply_by_restart(const ClusterStatus& status_before,
                                                 const ApplyOptions& options) {
    if (sends_haresources(options)) {
        const config::Loaded fresh = config::load_directory(
            options.config_dir, status_before.nodes.at(rank(status_before.self)).name);
        if (std::string why = config::why_copies_must_stay(status_before, fresh.settings);
            !why.empty())
            return ReloadOutcome{.text = std::move(why)};
    }
    ChangeRun run(options.run_dir, {.is_forced = options.force}, options.names);
    auto outcome = run.try_out();
    if (!outcome || !outcome->ok) return outcome;
    outcome->text = "all nodes would accept these files, but ha-suite would have to be restarted";
    if (options.dry_run) return outcome;
    if (auto begun = run.begin(); !begun || !begun->ok) return begun;
    const auto status = run.wait();
    if (!status) return std::unexpected(status.error());
    outcome->text =
        "the new configuration is in effect on all nodes; ha-suite was restarted, and the groups "
        "kept running";
    return outcome;
}

// Returns the refusal, if a group would get an address that is wrong or that a host has already.
std::optional<ReloadOutcome> refuse_addresses(const ReloadOutcome& trial,
                                              const ApplyOptions& options) {
    if (options.force || !sends_haresources(options)) return std::nullopt;
    ReloadOutcome refusal{
        .text =
            "a new address in haresources is already in use, or is not valid on "
            "this host's networks. Use --force to apply the configuration anyway"};
    for (std::string& problem : problems_of_gained(trial.changes, options.config_dir))
        refusal.findings.push_back({Severity::kError, "haresources", std::move(problem)});
    return refusal.findings.empty() ? std::nullopt : std::optional(refusal);
}

// A warning may be the only sign that an edit has no effect, such as a udpport below all links.
void show_warnings(const ReloadOutcome& trial) {
    for (const ReloadFinding& finding : trial.findings)
        if (finding.severity == Severity::kWarning)
            print(fmt::format("{}: warning: {}\n", finding.at, finding.text), false);
}

control::Outcome<ReloadOutcome> ask_to_apply(control::Client& client, const ClusterStatus& status,
                                             const ApplyOptions& options) {
    if (auto upgraded = expect_upgraded_daemons(status); options.force && !upgraded)
        return std::unexpected(upgraded.error());
    const ReloadOutcome trial = client.reload(true).value_or(ReloadOutcome{});
    if (!options.json) show_warnings(trial);
    if (const auto refusal = refuse_addresses(trial, options)) return *refusal;
    auto outcome = options.force ? apply_proposal(client, options.run_dir, {.is_forced = true},
                                                  options.dry_run, options.names)
                                 : client.apply(options.dry_run, options.names);
    if (!outcome || outcome->ok) return outcome;
    if (may_restart_for(*outcome, options) ||
        (options.restart && is_refused_by_peers(*outcome, status)))
        return apply_by_restart(status, options);
    if (std::ranges::any_of(outcome->changes, needs_restart) &&
        std::ranges::count(outcome->changes, "node", &ReloadChange::what) == 0)
        outcome->text += ". Try 'hactl apply --restart', which keeps the groups running";
    return outcome;
}

ExitCode run_cancel(const ApplyOptions& options) {
    const auto said = cancel_change(options.run_dir, options.is_sure);
    print(said ? *said + "\n" : fmt::format("hactl: {}\n", said.error().text), said.has_value());
    return said ? ExitCode::kDone : said.error().code;
}

}  // namespace

// Warnings and notes are hactl check's affair: a reload says what stands in its way.
std::string show_reload(const ReloadOutcome& outcome, bool dry_run) {
    std::string text;
    for (const ReloadFinding& f : outcome.findings)
        if (f.severity == Severity::kError) text += fmt::format("{}: error: {}\n", f.at, f.text);
    for (const ReloadChange& change : outcome.changes)
        text += in_words(change) + "\n";
    if (outcome.more > 0)
        text += fmt::format("and {} more; see the log for the full list\n", outcome.more);
    const char* what = !outcome.ok ? dry_run ? "the reload would be refused: " : "refused: "
                       : outcome.changes.empty() ? ""
                       : dry_run                 ? "a reload would apply "
                                                 : "the reload applied ";
    return text + what + outcome.text + "\n";
}

ExitCode run_reload(const ReloadOptions& options) {
    auto client = control::Client::connect(options.run_dir);
    if (!client) {
        fmt::print(stderr, "hactl: {}\n", client.error().text);
        return client.error().code;
    }
    const auto outcome = client->reload(options.dry_run);
    if (!outcome) {
        fmt::print(stderr, "hactl: {}\n", outcome.error().text);
        return outcome.error().code;
    }
    print(options.json ? reload_json(*outcome, options.dry_run) + "\n"
                       : show_reload(*outcome, options.dry_run),
          outcome->ok || options.json);
    return code_of(*outcome);
}

ExitCode run_apply(const ApplyOptions& options) {
    if (options.cancel) return run_cancel(options);
    auto client = control::Client::connect(options.run_dir);
    if (!client) {
        fmt::print(stderr, "hactl: {}\n", client.error().text);
        return client.error().code;
    }
    const auto status = client->status();
    const auto outcome =
        status ? ask_to_apply(*client, *status, options) : std::unexpected(status.error());
    if (!outcome) {
        if (options.json)
            fmt::print("{}\n", reload_json({.text = outcome.error().text}, options.dry_run));
        fmt::print(stderr, "hactl: {}\n", outcome.error().text);
        return outcome.error().code;
    }
    std::string text;
    for (const ReloadFinding& f : outcome->findings)
        if (f.severity != Severity::kNote) text += fmt::format("{}: {}\n", f.at, f.text);
    for (const ReloadChange& change : outcome->changes)
        text += in_words(change) + "\n";
    const bool have_differed = std::ranges::any_of(
        status->nodes, [](const NodeSummary& node) { return node.config_differs.any(); });
    if (outcome->ok && outcome->changes.empty() && !have_differed)
        text += "no setting has changed\n";
    text += (outcome->ok ? "" : "refused: ") + outcome->text + "\n";
    print(options.json ? reload_json(*outcome, options.dry_run, have_differed) + "\n" : text,
          outcome->ok || options.json);
    const bool is_everywhere = !has(*outcome, Severity::kWarning);
    return outcome->ok && !is_everywhere ? ExitCode::kNotYet : code_of(*outcome);
}

}  // namespace hb::hactl
