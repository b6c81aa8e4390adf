// The judge of exit codes.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// Why an exit code is not true. The text is empty if the code is true.
struct Doubt {
    std::string why;
    bool is_excused = false;  // the suite could not know better
};

Doubt doubt_group_runs(const Record& record, const Command& command, std::string_view group,
                       unsigned node) {
    const Circumstances so_far(record, command.span.until);
    if (so_far.machine_stalled()) return {};
    Span span = command.span;
    // A node that is lost is believed until its deadtime is over.
    if (so_far.heartbeats_were_cut() || so_far.has(kEndsSuite | kEndsDaemon))
        span.from -= 2 * kDeadtime;
    span.from -= kClockTick;
    if (had_service(record, group, node, span)) return {};
    return {fmt::format("{} did not run on node{}", group, node), so_far.has(kBreaksService)};
}

Doubt doubt_nothing_here(const Record& record, const Command& command) {
    const Circumstances so_far(record, command.span.until);
    Doubt found;
    for (const Run& run : record.runs)
        if (run.node == command.node && run.span.from < command.span.from &&
            run.span.until > command.span.until + kClockTick &&
            (found.why.empty() || found.is_excused))
            found = {fmt::format("{} was still there", run.group), so_far.has_copy_of(run.group)};
    return found;
}

// A restore ends the maintenance in order to serve its data.
bool ends_maintenance(const Command& command) {
    return command.step.kind->has(command.is_undo ? kMaintains : kRestoresBackup);
}

Doubt doubt_left_alone(const Record& record, const Command& command) {
    // Calls that had begun are finished.
    Span quiet{command.span.until + kDeadtime, kNever};
    for (const Command& other : record.commands)
        if (ends_maintenance(other) && other.span.until >= command.span.from)
            quiet.until = std::min(quiet.until, other.span.from - kClockTick);
    if (quiet.until == kNever) return {};
    const Circumstances so_far(record, quiet.until);
    if (so_far.machine_stalled()) return {};
    const bool is_excused =
        so_far.heartbeats_were_cut() || so_far.has(kEndsSuite | kSlowsService | kStartsCopy);
    const auto is_within = [&](Time at) { return quiet.from <= at && at <= quiet.until; };
    for (const Run& run : record.runs)
        if (!run.is_address && (is_within(run.span.from) || is_within(run.stop_began)))
            return {fmt::format("node{} started or stopped {} afterwards", run.node, run.group),
                    is_excused};
    return {};
}

bool has_rival(const Record& record, const Command& command) {
    return std::ranges::any_of(record.commands, [&](const Command& other) {
        return &other != &command && other.step.kind->claim == command.step.kind->claim &&
               other.span.meets(command.span);
    });
}

Doubt doubt_keys(const Record& record, const Command& command) {
    return {
        command.keys_agree ? "" : "the nodes had different keys",
        Circumstances(record, command.span.until).has(kRevertsFiles) || has_rival(record, command)};
}

Doubt doubt_stopped(const Record& record, const Command& command) {
    const std::string& group = command.step.group;
    Span quiet{command.span.until + kClockTick, kNever};
    for (const Command& other : record.commands)
        if (other.is_undo && other.step.kind == command.step.kind && other.step.group == group &&
            other.span.until >= command.span.from)
            quiet.until = std::min(quiet.until, other.span.from - kClockTick);
    if (quiet.until < quiet.from) return {};
    const Circumstances all(
        record, Circumstances(record, command.span.from).round().span.until - 2 * kClockTick);
    // A state directory that goes back takes the order with it.
    const bool is_excused = all.has_copy_of(group) || all.has(kForgetsVotes);
    for (unsigned node = 1; node <= record.profile.nodes; ++node)
        if (had_service(record, group, node, quiet))
            return {fmt::format("{} ran on node{} afterwards", group, node), is_excused};
    return {};
}

Doubt doubt_restarted(const Record& record, const Command& command) {
    const bool has_started = std::ranges::any_of(record.runs, [&](const Run& run) {
        return !run.is_address && run.group == command.step.group &&
               command.span.meets({run.span.from, run.span.from + kClockTick});
    });
    return {has_started ? "" : "its service was not started"};
}

Doubt doubt_all_run(const Record& record, const Command& command) {
    const Circumstances so_far(record, command.span.until);
    for (const Group& group : kGroups) {
        bool is_settled = std::ranges::any_of(so_far.acts(), [&](const Act* act) {
            return act->step.kind->claim == Claim::kGroupStopped && act->step.group == group.name;
        });
        for (unsigned node = 1; node <= record.profile.nodes; ++node)
            is_settled |= doubt_group_runs(record, command, group.name, node).why.empty();
        if (!is_settled)
            return {fmt::format("{} ran nowhere", group.name), so_far.has(kBreaksService)};
    }
    return {};
}

Doubt doubt_files_pass(const Record& record, const Command& command) {
    const bool were_broken = std::ranges::any_of(record.acts, [&](const Act& act) {
        return act.step.kind == command.step.kind && act.span.from <= command.span.from &&
               command.span.until < act.span.until;
    });
    return {were_broken ? "the files failed their test" : ""};
}

Doubt doubt_upgraded(const Record& record, const Command& command) {
    return {command.runs_installed ? "" : "an old hb-master still ran", has_rival(record, command)};
}

Doubt doubt_data_restarted(const Record& record, const Command& command) {
    std::set<std::string> earlier;
    for (const Commit& commit : record.commits) {
        if (commit.span.until < command.span.from) earlier.insert(commit.promotion);
        if (commit.span.from > command.span.until && earlier.contains(commit.promotion))
            return {fmt::format("the old server on node{} went on", commit.node)};
    }
    return {};
}

Doubt doubt_data_restored(const Record& record, const Command& command) {
    const Circumstances so_far(record, command.span.from);
    const Round& round = so_far.round();
    for (const Commit& commit : record.commits)
        if (round.audit && commit.span.from > round.span.from &&
            commit.span.until < command.span.from && round.audit->served.contains(commit.number))
            return {fmt::format("commit {} is served, which came after the backup", commit.number)};
    return {};
}

Doubt doubt_success(const Record& record, const Command& command) {
    switch (command.is_undo ? Claim::kNothing : command.step.kind->claim) {
        case Claim::kNothing:
            return {};
        case Claim::kGroupHere:
            return doubt_group_runs(record, command, command.step.group, command.step.node);
        case Claim::kGroupOnOther:
            return doubt_group_runs(record, command, command.step.group, command.step.other);
        case Claim::kNothingHere:
            return doubt_nothing_here(record, command);
        case Claim::kLeftAlone:
            return doubt_left_alone(record, command);
        case Claim::kKeysEverywhere:
            return doubt_keys(record, command);
        case Claim::kGroupStopped:
            return doubt_stopped(record, command);
        case Claim::kGroupRestarted:
            return doubt_restarted(record, command);
        case Claim::kAllGroupsRun:
            return doubt_all_run(record, command);
        case Claim::kFilesPass:
            return doubt_files_pass(record, command);
        case Claim::kUpgraded:
            return doubt_upgraded(record, command);
        case Claim::kDataRestarted:
            return doubt_data_restarted(record, command);
        case Claim::kDataRestored:
            return doubt_data_restored(record, command);
    }
    return {};
}

Doubt doubt(const Record& record, const Command& command, int exit_code) {
    constexpr int kDoesNotRun = 1;
    constexpr int kWrongUsage = 2;
    constexpr int kHighest = 7;
    if (exit_code == 0) return doubt_success(record, command);
    if (exit_code == 128 + SIGKILL) return {};  // by the lab
    if (exit_code == kWrongUsage) return {"it was used as the manual says"};
    if (exit_code > kHighest) return {"the manual has no such exit code"};
    const Circumstances so_far(record, command.span.until);
    if (exit_code == kDoesNotRun && !so_far.has_on(command.node, kEndsSuite | kEndsDaemon) &&
        !so_far.may_be_outside(command.node) &&
        !was_rehearsing(record, command.node, command.span) &&
        !was_restarting(record, command.node, command.span) && !so_far.machine_stalled())
        return {"the suite was running"};
    return {};
}

}  // namespace

Violations judge_exit_codes(const Record& record) {
    Violations found;
    for (const Command& command : record.commands) {
        const std::string what = fmt::format("'hactl {}' on node{}", command.words, command.node);
        if (!command.exit_code) {
            if (!record.second_mount) found.push_back({command.span.from, what + " did not end"});
            continue;
        }
        const auto [why, is_excused] = doubt(record, command, *command.exit_code);
        if (why.empty()) continue;
        found.push_back({command.span.until,
                         fmt::format("{} ended with {}, but {}", what, *command.exit_code, why),
                         {},
                         is_excused ? limit::kOvertaken : ""});
    }
    return found;
}

}  // namespace hb::chaos
