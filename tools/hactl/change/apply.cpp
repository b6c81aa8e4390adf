// hactl apply: the files of this node, on all nodes or on none.
#include <fmt/format.h>

#include <algorithm>

#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/command.hpp"
#include "tools/hactl/show/json.hpp"

namespace hb::hactl {
namespace {

ExitCode run_cancel(const Session& session) {
    const HostRecord own = own_node(session.status()).record;
    if (!is_open(own.change_phase)) {
        fmt::print(
            "Nothing has changed: this node has no unfinished configuration change to cancel.\n");
        return ExitCode::kDone;
    }
    const auto plan = [] {
        expect_root();
        return Plan{
            "An unreachable node may already have switched to the new configuration. Make sure "
            "that every unreachable node stays powered off. If one of them comes back, two nodes "
            "could run the same group.\n",
            Consent::kNeeded, "this node would cancel the change"};
    };
    if (!session.decide(plan)) return ExitCode::kDone;
    cancel_change(session, own.change);
    // The suite of a node that was joining stops for good, so there is no status to wait for.
    fmt::print(
        "This node is restoring its previous configuration. To wait until it has finished, run "
        "'hactl status --check --wait'.\n");
    return ExitCode::kDone;
}

// Something has changed, but not all files of the groups are in effect.
ExitCode report_half_applied(const Session& session, ReloadOutcome outcome) {
    const ExitCode code =
        has_finding(outcome, Severity::kError) ? ExitCode::kBadConfig : ExitCode::kNotYet;
    outcome.text.insert(0, "half done: ");
    if (!session.json) fail(code, with_errors_and_changes(outcome));
    fmt::print("{}\n", reload_json(outcome, /*dry_run=*/false, true));
    return code;
}

}  // namespace

ExitCode report_applied(const Session& session, const ClusterStatus& before,
                        const ReloadOutcome& outcome) {
    const bool have_differed = std::ranges::any_of(
        before.nodes, [](const NodeSummary& node) { return node.config_differs.any(); });
    if (session.json) {
        const bool has_copied =
            (outcome.ok && have_differed) || group_files_have_changed(session, before);
        fmt::print("{}\n", reload_json(outcome, session.dry_run, has_copied));
        if (!outcome.ok)
            return has_finding(outcome, Severity::kError) ? ExitCode::kBadConfig
                                                          : ExitCode::kRefused;
    } else {
        expect_accepted(outcome, ExitCode::kBadConfig);
        if (std::ranges::contains(outcome.changes, "files", &ReloadChange::what))
            await_tests_of_files(session);
        name_missing_paths(control::present_status(session.run_dir).value_or(before));
        for (const ReloadFinding& finding : outcome.findings)
            if (finding.severity != Severity::kNote)
                fmt::print("{}: {}\n", finding.at, finding.text);
        for (const ReloadChange& change : outcome.changes)
            fmt::print("{}\n", in_words(change));
        if (outcome.changes.empty() && !have_differed && session.group.empty())
            fmt::print("no setting has changed\n");
        fmt::print("{}\n", outcome.text);
    }
    return has_finding(outcome, Severity::kWarning) ? ExitCode::kNotYet : ExitCode::kDone;
}

ExitCode run_apply(const Session& session) {
    if (session.cancel) return run_cancel(session);
    const ClusterStatus before = session.status();
    ReloadOutcome outcome{.ok = true};
    if (session.group.empty()) {
        Proposal proposal(session, {.names = session.names,
                                    .may_restart = session.restart,
                                    .may_repair = true,
                                    .if_wrong = ExitCode::kBadConfig});
        const auto plan = [&] {
            Plan planned = proposal.try_out();
            // A dry run tries them below, where it also reports on them.
            if (session.names.empty() && !session.dry_run)
                try_group_files(session, proposal.outcome());
            return planned;
        };
        if (session.decide(plan)) proposal.carry_out();
        outcome = proposal.outcome();
    }
    if (session.names.empty()) outcome = apply_group_files(session, std::move(outcome));
    if (!outcome.ok && !session.dry_run &&
        (!outcome.changes.empty() || group_files_have_changed(session, before)))
        return report_half_applied(session, std::move(outcome));
    return report_applied(session, before, outcome);
}

void print_apply_failure(const Session& session, const Stop& stop) {
    const ReloadOutcome outcome = stop.outcome.value_or(ReloadOutcome{.text = stop.what()});
    if (stop.code != ExitCode::kNotRunning)
        fmt::print("{}\n", reload_json(outcome, session.dry_run));
    if (!stop.outcome) print_stop(stop);
}

}  // namespace hb::hactl
