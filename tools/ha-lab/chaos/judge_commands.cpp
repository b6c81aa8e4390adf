// The judge of exit codes.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "tools/ha-lab/chaos/circumstances.hpp"
#include "tools/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// Each of these functions says why an exit code is not true. It says nothing if the code is true,
// or if the suite could not know better.

std::string doubt_group_runs(const Record& record, const Command& command, unsigned node) {
    const Circumstances so_far(record, command.span.until);
    if (so_far.has(kBreaksService) || so_far.machine_stalled()) return {};
    Span span = command.span;
    // A node that is lost is believed until its deadtime is over.
    if (so_far.heartbeats_were_cut() || so_far.has(kEndsSuite | kEndsDaemon))
        span.from -= 2 * kDeadtime;
    span.from -= kClockTick;
    if (had_service(record, command.step.group, node, span)) return {};
    return fmt::format("{} did not run on node{}", command.step.group, node);
}

std::string doubt_nothing_here(const Record& record, const Command& command) {
    const Circumstances so_far(record, command.span.until);
    for (const Run& run : record.runs)
        if (run.node == command.node && run.span.from < command.span.from &&
            run.span.until > command.span.until + kClockTick && !so_far.has_copy_of(run.group))
            return fmt::format("{} was still there", run.group);
    return {};
}

std::string doubt_left_alone(const Record& record, const Command& command) {
    // Calls that had begun are finished.
    Span quiet{command.span.until + kDeadtime, kNever};
    for (const Command& other : record.commands)
        if (other.is_undo && other.step.kind == command.step.kind &&
            other.span.until >= command.span.from)
            quiet.until = std::min(quiet.until, other.span.from - kClockTick);
    if (quiet.until == kNever) return {};
    const Circumstances so_far(record, quiet.until);
    if (so_far.heartbeats_were_cut() || so_far.machine_stalled() ||
        so_far.has(kEndsSuite | kSlowsService | kStartsCopy))
        return {};
    const auto is_within = [&](Time at) { return quiet.from <= at && at <= quiet.until; };
    for (const Run& run : record.runs)
        if (!run.is_address && (is_within(run.span.from) || is_within(run.stop_began)))
            return fmt::format("node{} started or stopped {} afterwards", run.node, run.group);
    return {};
}

std::string doubt_keys(const Record& record, const Command& command) {
    const bool has_rival = std::ranges::any_of(record.commands, [&](const Command& other) {
        return &other != &command && other.step.kind->claim == Claim::kKeysEverywhere &&
               other.span.meets(command.span);
    });
    if (Circumstances(record, command.span.until).has(kRevertsFiles)) return {};
    return command.keys_agree || has_rival ? "" : "the nodes had different keys";
}

std::string doubt_success(const Record& record, const Command& command) {
    switch (command.is_undo ? Claim::kNothing : command.step.kind->claim) {
        case Claim::kNothing:
            return {};
        case Claim::kGroupHere:
            return doubt_group_runs(record, command, command.step.node);
        case Claim::kGroupOnOther:
            return doubt_group_runs(record, command, command.step.other);
        case Claim::kNothingHere:
            return doubt_nothing_here(record, command);
        case Claim::kLeftAlone:
            return doubt_left_alone(record, command);
        case Claim::kKeysEverywhere:
            return doubt_keys(record, command);
    }
    return {};
}

std::string doubt(const Record& record, const Command& command, int exit_code) {
    constexpr int kDoesNotRun = 1;
    constexpr int kWrongUsage = 2;
    constexpr int kHighest = 7;
    if (exit_code == 0) return doubt_success(record, command);
    if (exit_code == 128 + SIGKILL) return {};  // by the lab
    if (exit_code == kWrongUsage) return "it was used as the manual says";
    if (exit_code > kHighest) return "the manual has no such exit code";
    const Circumstances so_far(record, command.span.until);
    if (exit_code == kDoesNotRun && !so_far.has_on(command.node, kEndsSuite | kEndsDaemon) &&
        !so_far.may_be_outside(command.node) &&
        !was_rehearsing(record, command.node, command.span) &&
        !was_restarting(record, command.node, command.span) && !so_far.machine_stalled())
        return "the suite was running";
    return {};
}

}  // namespace

Violations judge_exit_codes(const Record& record) {
    Violations found;
    for (const Command& command : record.commands) {
        const std::string what = fmt::format("'hactl {}' on node{}", command.words, command.node);
        if (!command.exit_code) {
            found.push_back({command.span.from, what + " did not end"});
            continue;
        }
        const std::string why = doubt(record, command, *command.exit_code);
        if (why.empty()) continue;
        found.push_back({command.span.until,
                         fmt::format("{} ended with {}, but {}", what, *command.exit_code, why)});
    }
    return found;
}

}  // namespace hb::chaos
