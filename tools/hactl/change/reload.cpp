// hactl reload: the files of this node, on this node.
#include <fmt/format.h>

#include <cstdio>

#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/show/json.hpp"

namespace hb::hactl {
namespace {

// Only the owner asks the network: on any other node, the answer may come from an owner that has
// reloaded first. A group that does not run yet asks for itself when it starts.
ReloadOutcome reload_unless_in_use(const Session& session) {
    const ReloadOutcome trial = must(session.suite().reload(/*dry_run=*/true));
    std::set<IpAddress> gained;
    for (const ReloadChange& change : trial.changes)
        gained.insert(change.gained.begin(), change.gained.end());
    ReloadOutcome refusal{.text =
                              "a new address of a running group is already in use. 'hactl apply "
                              "--force' adds it anyway"};
    if (trial.ok && !gained.empty())
        for (std::string& problem : conflicts_of_own_groups(gained, session.status(), kConfigDir))
            refusal.findings.push_back({Severity::kError, "haresources", std::move(problem)});
    if (!refusal.findings.empty()) return refusal;
    return session.dry_run ? trial : must(session.suite().reload(/*dry_run=*/false));
}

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

}  // namespace

ExitCode run_reload(const Session& session) {
    const ReloadOutcome outcome = reload_unless_in_use(session);
    if (session.json)
        fmt::print("{}\n", reload_json(outcome, session.dry_run));
    else
        fmt::print(outcome.ok ? stdout : stderr, "{}", show_reload(outcome, session.dry_run));
    if (outcome.ok) return ExitCode::kDone;
    return has_finding(outcome, Severity::kError) ? ExitCode::kBadConfig : ExitCode::kRefused;
}

}  // namespace hb::hactl
