// The judges of the commits that the database has acknowledged.
#include <fmt/format.h>

#include <algorithm>

#include "daemons/lib/control/exit_code.hpp"
#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"
#include "tests/ha-lab/lab/commit_judge.hpp"

namespace hb::chaos {
namespace {

// A node saves the acknowledged position about every 3 s. The rest is for a busy machine.
constexpr Time kUnsavedWindow = 10s;

// The files show a row before its commit. A row that was sent after the answer proves the commit.
bool surely_holds(const Record& record, const Numbers& copy, const Commit& commit) {
    return copy.contains(commit.number) &&
           std::ranges::any_of(record.commits, [&](const Commit& later) {
               return later.span.from > commit.span.until && later.promotion == commit.promotion &&
                      copy.contains(later.number);
           });
}

bool took_last_copy(const Record& record, const Erasure& erasure, const Commit& commit) {
    return erasure.erased.contains(commit.number) &&
           std::ranges::none_of(erasure.left, [&](const Numbers& copy) {
               return surely_holds(record, copy, commit);
           });
}

// What the faults of the round have erased, and what its admin has given up.
std::vector<const Erasure*> erasures_in(const Record& record, const Round& round) {
    std::vector<const Erasure*> all;
    for (const Erasure& erasure : record.erasures)
        all.push_back(&erasure);
    for (const Command& command : record.commands)
        if (command.gives_up && command.exit_code != static_cast<int>(control::ExitCode::kRefused))
            all.push_back(&*command.gives_up);
    std::erase_if(all, [&](const Erasure* one) { return !round.span.meets({one->at, one->at}); });
    return all;
}

bool may_be_unsaved(const Circumstances& so_far, const Commit& commit) {
    // An act is noted just before it strikes.
    const Span soon{commit.span.from - kDeadtime / 2, commit.span.until + kUnsavedWindow};
    return std::ranges::any_of(so_far.acts(), [&](const Act* act) {
        const Kind& kind = *act->step.kind;
        return kind.has(kEndsSuite | kCutsHeartbeats | kCutsReplication) &&
               (soon.meets({act->span.from, act->span.from}) ||
                (kind.has(kBootsTwice) && soon.meets({act->span.until, act->span.until})));
    });
}

// The admin has asked for a backup from before the commit, and the newer data is still there.
bool was_taken_back(const Record& record, const Round& round, const Commit& commit) {
    return commit.span.until >= round.backed_up && round.audit->kept.contains(commit.number) &&
           std::ranges::any_of(record.commands, [&](const Command& command) {
               return command.step.kind->has(kRestoresBackup) && !command.is_undo &&
                      command.span.meets(round.span) && commit.span.from < command.span.until &&
                      command.exit_code != static_cast<int>(control::ExitCode::kRefused);
           });
}

std::string_view limit_of_loss(const Record& record, const Round& round, const Commit& commit) {
    if (was_taken_back(record, round, commit)) return limit::kTakenBack;
    const Circumstances so_far(record, round.audit->at);
    if (so_far.has(kRollsBack) && round.audit->rewound.contains(commit.number) &&
        may_be_unsaved(so_far, commit))
        return limit::kUnsaved;
    if (!so_far.has(kRollsBack | kAcceptsLoss)) return {};
    const bool is_erased = std::ranges::any_of(
        erasures_in(record, round),
        [&](const Erasure* erasure) { return took_last_copy(record, *erasure, commit); });
    return is_erased ? limit::kLastCopy : "";
}

std::string tell_commits(const std::vector<const Commit*>& commits) {
    return fmt::format("{} acknowledged commits, from {} (node{}, at {} ms) to {} (at {} ms)",
                       commits.size(), commits.front()->number, commits.front()->node,
                       commits.front()->span.until.count(), commits.back()->number,
                       commits.back()->span.until.count());
}

}  // namespace

Violations judge_commits(const Record& record) {
    Violations found;
    Numbers missing;  // each is judged in the round in which it went
    for (const Round& round : record.rounds) {
        if (!round.audit) continue;
        const Audit& audit = *round.audit;
        std::map<std::string, std::vector<const Commit*>> lacking;
        for (const Commit& commit : record.commits) {
            if (commit.span.until >= audit.at) continue;
            if (!audit.served.contains(commit.number)) {
                if (!missing.insert(commit.number).second) continue;
                if (const std::string_view allowed = limit_of_loss(record, round, commit);
                    allowed.empty())
                    lacking["the database"].push_back(&commit);
                else
                    found.push_back({.at = audit.at, .limit = allowed});
                continue;
            }
            for (const auto& [node, copy] : audit.in_sync)
                if (!copy.contains(commit.number))
                    lacking[fmt::format("the in-sync copy on node{}", node)].push_back(&commit);
        }
        for (const auto& [who, commits] : lacking)
            found.push_back({audit.at, fmt::format("{} lacks {}", who, tell_commits(commits))});
    }
    return found;
}

Violations judge_primaries(const Record& record) {
    Violations found;
    for (const Round& round : record.rounds) {
        lab::AcknowledgedCommits commits;
        for (const Commit& commit : record.commits)
            if (round.span.meets(commit.span))
                commits.push_back({.number = commit.number,
                                   .node = commit.node,
                                   .promotion = commit.promotion,
                                   .begun = lab::LabTime(commit.span.from),
                                   .acknowledged = lab::LabTime(commit.span.until)});
        for (const lab::TwoPrimaries& both : lab::find_two_primaries(commits)) {
            const Time at =
                std::chrono::duration_cast<Time>(both.of_deposed.begun.time_since_epoch());
            found.push_back(
                {at,
                 fmt::format("node{} acknowledged commit {} after node{} had taken over",
                             both.of_deposed.node, both.of_deposed.number, both.of_successor.node),
                 {},
                 Circumstances(record, at).has(kForgetsVotes) ? limit::kForgottenVote : ""});
        }
    }
    return found;
}

Violations judge_mount_points(const Record& record) {
    Violations found;
    for (const Round& round : record.rounds) {
        if (!round.audit) continue;
        for (const unsigned node : round.audit->filled_mount_points)
            found.push_back(
                {round.audit->at,
                 fmt::format("node{} has a database in the mount point of its volume", node)});
    }
    return found;
}

}  // namespace hb::chaos
