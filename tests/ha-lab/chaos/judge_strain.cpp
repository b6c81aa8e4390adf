// The judges of a database that is large or full.
#include <fmt/format.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// The round consists of a strain and of the one step that it brings, and the machine has kept up.
bool is_lone_strain(const Circumstances& so_far) {
    const std::vector<const Act*>& acts = so_far.acts();
    if (acts.size() != 2 || so_far.machine_stalled()) return false;
    const Step& strain = acts[0]->step;
    return strain.kind->has(kIsStrain) && acts[0]->has_struck && acts[1]->has_struck &&
           strain.fill(strain.kind->brings) == acts[1]->step.kind->name;
}

std::string_view unless_lone_strain(const Circumstances& so_far) {
    return is_lone_strain(so_far) ? "" : limit::kOtherFault;
}

// Another node, which had no slow recovery of its own to finish, has taken over.
bool made_way(const Record& record, const Work& work) {
    const auto next = std::ranges::find_if(
        record.commits, [&](const Commit& commit) { return commit.span.until > work.span.from; });
    if (next == record.commits.end() || next->node == work.node ||
        next->span.until > work.span.until + kLongestPause || next->span.until < work.span.until)
        return false;
    return std::ranges::none_of(record.works, [&](const Work& other) {
        return other.node == next->node && other.is_recovery &&
               other.span.meets({work.span.until, next->span.until});
    });
}

// A fault may end the work itself, or force the node to let go. An orderly handover does neither.
bool was_disturbed(const Record& record, const Work& work) {
    const Circumstances so_far(record, work.span.until);
    if (so_far.machine_stalled()) return true;
    if (is_lone_strain(so_far)) return false;
    const auto is_under_way = [&](const Command& command) { return command.span.meets(work.span); };
    return std::ranges::any_of(record.commands, is_under_way) ||
           std::ranges::any_of(so_far.acts(), [&](const Act* act) {
               return !act->step.kind->has(kSlowsData) && act->span.until >= work.span.from;
           });
}

// The longest part of the span in which no commit was acknowledged.
Span longest_pause(const Record& record, Span span) {
    Span longest{span.from, span.from};
    Time last = span.from;
    const auto note = [&](Time at) {
        if (at - last > longest.until - longest.from) longest = {last, at};
        last = at;
    };
    for (const Commit& commit : record.commits)
        if (commit.span.until > span.from && commit.span.until < span.until)
            note(commit.span.until);
    note(span.until);
    return longest;
}

}  // namespace

Violations judge_slow_work(const Record& record) {
    Violations found;
    for (const Work& work : record.works) {
        // Little is lost with work that has just begun, as when a server gets a new role.
        const Time length = work.span.until - work.span.from;
        if (!work.was_killed || length < kDataTimeout / 2 ||
            (work.is_recovery && made_way(record, work)))
            continue;
        found.push_back(
            {work.span.until,
             fmt::format("the {} on node{} had advanced for {} ms when it was ended",
                         work.is_recovery ? "recovery" : "checkpoint", work.node, length.count()),
             {},
             was_disturbed(record, work) ? limit::kOtherFault : ""});
    }
    return found;
}

Violations judge_pauses(const Record& record) {
    Violations found;
    for (const Act& act : record.acts) {
        if (!act.step.kind->has(kSlowsData) || act.span.until == kNever) continue;
        const Span pause = longest_pause(record, act.span);
        const Time due = pause.from + kLongestPause;
        if (pause.until <= due) continue;
        const Circumstances so_far(record, due);
        found.push_back({due,
                         fmt::format("no commit passed for {} ms after this step: {}",
                                     (pause.until - pause.from).count(),
                                     so_far.acts().back()->step.beginning()),
                         {},
                         unless_lone_strain(so_far)});
    }
    return found;
}

Violations judge_way_out(const Record& record) {
    Violations found;
    for (const Span& drop : record.drops) {
        const Time due = drop.from + takeover_limit(record.profile);
        const Circumstances so_far(record, due);
        if (so_far.acts().empty() || so_far.acts().front()->span.until < due) continue;
        const auto follows = [&](const Commit& commit) {
            return commit.span.from > drop.until && commit.span.until <= due + kDeadtime;
        };
        if (drop.until > due)
            found.push_back({due,
                             "DROP TABLE does not get through while a volume is full",
                             {},
                             unless_lone_strain(so_far)});
        else if (std::ranges::none_of(record.commits, follows))
            found.push_back({due,
                             "writes still wait, although DROP TABLE has made room",
                             {},
                             unless_lone_strain(so_far)});
    }
    return found;
}

}  // namespace hb::chaos
