#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "common/base/version.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/change/apply.hpp"
#include "tools/hactl/change/change_run.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/show/json.hpp"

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

ExitCode run_cancel(const ApplyOptions& options) {
    const auto said = cancel_change(options.run_dir, options.is_sure, options.dry_run);
    print(said ? *said + "\n" : fmt::format("hactl: {}\n", said.error().text), said.has_value());
    return said ? ExitCode::kDone : said.error().code;
}

// Only the owner asks the network: on any other node, the answer may come from an owner that has
// reloaded first. A group that does not run yet asks for itself when it starts.
control::Outcome<ReloadOutcome> reload_unless_in_use(control::Client& client, bool dry_run) {
    auto trial = client.reload(/*dry_run=*/true);
    if (!trial) return trial;
    std::set<IpAddress> gained;
    for (const ReloadChange& change : trial->changes)
        gained.insert(change.gained.begin(), change.gained.end());
    ReloadOutcome refusal{
        .text =
            "a new address of a running group is already in use. 'hactl apply --force' adds "
            "it anyway"};
    if (trial->ok && !gained.empty())
        if (const auto status = client.status())
            for (std::string& problem : conflicts_of_own_groups(gained, *status, kConfigDir))
                refusal.findings.push_back({Severity::kError, "haresources", std::move(problem)});
    if (!refusal.findings.empty()) return refusal;
    return dry_run ? trial : client.reload(/*dry_run=*/false);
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
    const auto outcome = reload_unless_in_use(*client, options.dry_run);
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
        status ? apply_files(*client, *status, options) : std::unexpected(status.error());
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
    if (outcome->ok && outcome->changes.empty() && !have_differed && options.group.empty())
        text += "no setting has changed\n";
    text += (outcome->ok ? "" : "refused: ") + outcome->text + "\n";
    if (outcome->ok && !options.json) {
        if (std::ranges::count(outcome->changes, "files", &ReloadChange::what) > 0)
            await_tests_of_files(options.run_dir);
        name_missing_paths(control::present_status(options.run_dir).value_or(*status));
    }
    const bool has_copied = (outcome->ok && have_differed) ||
                            (options.json && group_files_have_changed(options, *status));
    print(options.json ? reload_json(*outcome, options.dry_run, has_copied) + "\n" : text,
          outcome->ok || options.json);
    const bool is_everywhere = !has(*outcome, Severity::kWarning);
    return outcome->ok && !is_everywhere ? ExitCode::kNotYet : code_of(*outcome);
}

}  // namespace hb::hactl
