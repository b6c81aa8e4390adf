#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "tools/control/client.hpp"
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

control::Outcome<ReloadOutcome> ask_to_apply(control::Client& client, const ApplyOptions& options) {
    if (!options.force) return client.apply(options.dry_run, options.names);
    const auto status = client.status();
    if (!status) return std::unexpected(status.error());
    if (auto upgraded = expect_upgraded_daemons(*status); !upgraded)
        return std::unexpected(upgraded.error());
    return apply_proposal(client, options.run_dir, {.is_forced = true}, options.dry_run,
                          options.names);
}

}  // namespace

// Warnings and notes are hactl check's affair: a reload says what stands in its way.
std::string show_reload(const ReloadOutcome& outcome, bool dry_run) {
    std::string text;
    for (const ReloadFinding& f : outcome.findings)
        if (f.severity == Severity::kError) text += fmt::format("{}: error: {}\n", f.at, f.text);
    for (const ReloadChange& change : outcome.changes)
        text += in_words(change) + "\n";
    if (outcome.more > 0) text += fmt::format("and {} more; the log has them\n", outcome.more);
    const char* what = !outcome.ok               ? dry_run ? "would be refused: " : "refused: "
                       : outcome.changes.empty() ? ""
                       : dry_run                 ? "would take effect: "
                                                 : "in effect: ";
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
    auto client = control::Client::connect(options.run_dir);
    if (!client) {
        fmt::print(stderr, "hactl: {}\n", client.error().text);
        return client.error().code;
    }
    const auto outcome = ask_to_apply(*client, options);
    if (!outcome) {
        fmt::print(stderr, "hactl: {}\n", outcome.error().text);
        return outcome.error().code;
    }
    std::string text;
    for (const ReloadFinding& f : outcome->findings)
        if (f.severity != Severity::kNote) text += fmt::format("{}: {}\n", f.at, f.text);
    for (const ReloadChange& change : outcome->changes)
        text += in_words(change) + "\n";
    text += (outcome->ok ? "" : "refused: ") + outcome->text + "\n";
    print(options.json ? reload_json(*outcome, options.dry_run) + "\n" : text,
          outcome->ok || options.json);
    const bool is_everywhere = !has(*outcome, Severity::kWarning);
    return outcome->ok && !is_everywhere ? ExitCode::kNotYet : code_of(*outcome);
}

}  // namespace hb::hactl
