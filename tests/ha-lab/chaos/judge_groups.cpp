// The judges of where groups run.
#include <fmt/format.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

const Group& group_of(const Run& run) {
    return *std::ranges::find(kGroups, run.group, &Group::name);
}

std::string part_of(const Run& run) {
    return fmt::format("the {} of {} on node{}", run.is_address ? "address" : "service", run.group,
                       run.node);
}

// The node was already stopping the group when the other one began, and took longer than it may.
bool stopped_too_slowly(const Record& record, const Run& first, Time second_began) {
    return std::ranges::any_of(record.runs, [&](const Run& run) {
        return run.group == first.group && run.node == first.node && run.span.meets(first.span) &&
               run.stop_began <= second_began && run.span.until + kDeadtime >= second_began &&
               run.span.until - run.stop_began > longest_safe_stop(record.profile);
    });
}

// One of the two nodes stood still, and the overlap ended soon after it went on.
bool lasted_for_freeze(const Record& record, const Run& first, const Run& second) {
    const Time until = std::min(first.span.until, second.span.until);
    const Circumstances so_far(record, until);
    bool began_in_it = false;
    Time free_to_stop{};
    for (const Act* act : so_far.acts()) {
        const Step& step = act->step;
        if (step.kind->has(kFreezes) && (step.node == first.node || step.node == second.node))
            began_in_it |= act->span.meets(
                {second.span.from - longest_safe_stop(record.profile), second.span.from});
        if (step.kind->has(kFreezes | kSlowsService | kMaintains))
            free_to_stop = std::max(free_to_stop, act->span.until);
    }
    return began_in_it && until <= free_to_stop + kDeadtime + longest_safe_stop(record.profile);
}

// The tables of docs/reference/promises.md, for a group that one node has when a second one begins
// it. Returns nothing where they say "safe".
std::string_view limit_of_overlap(const Record& record, const Run& first, const Run& second) {
    if (record.profile.has_disk()) return limit_of_proof(record, first.node, second.span.from);
    const Circumstances so_far(record, second.span.from);
    if (so_far.has_copy_of(first.group)) return limit::kStrayCopy;
    const bool is_cut = so_far.heartbeats_were_cut();
    const bool is_abandoned = so_far.has_on(first.node, kAbandonsGroups);
    const bool is_unheard = is_cut || so_far.has_on(first.node, kEndsSuite);
    // With no evidence configured, a node asks the network for the address.
    const bool address_answers =
        !group_of(first).address.empty() && !so_far.has(kHidesAddress) && !record.profile.is_routed;
    if (address_answers || !is_unheard) return {};
    if (is_abandoned) return limit::kKilledOwner;
    if (lasted_for_freeze(record, first, second)) return limit::kFrozenOwner;
    if (so_far.has(kMaintains) && so_far.has(kLosesMemory) &&
        so_far.has(kForgetsVotes | kReplacesHost))
        return limit::kForgottenMaintenance;
    if (!is_cut) return {};
    const bool has_majority_rule = (record.profile.nodes > 2 && !so_far.may_be_outside(kGuest)) ||
                                   (so_far.round().witness_counts && !so_far.has(kLosesWitness));
    if (!has_majority_rule) return limit::kNoArbiter;
    return stopped_too_slowly(record, first, second.span.from) ? limit::kSlowStop : "";
}

// A service writes its own time, but an address has the time at which the lab read of it. If the
// lab read both ends of a handover at once, and after the new service began, then it read late.
bool was_read_late(const Record& record, const Run& first, const Run& second) {
    return first.is_address && !second.is_address &&
           std::ranges::any_of(record.runs, [&](const Run& run) {
               return run.is_address && run.group == second.group && run.node == second.node &&
                      run.span.from >= first.span.until &&
                      run.span.from - first.span.until <= kClockTick &&
                      run.span.from - second.span.from < kDeadtime;
           });
}

bool may_move(const Circumstances& so_far, const Run& run) {
    return so_far.machine_stalled() || so_far.has(kMovesAny) ||
           so_far.has_for(run.group, kMovesGroup);
}

// A failback may come long after its cause, but it takes the group to its preferred node. If
// another node gets the group, a fault must have come between.
bool is_for_failback(const Record& record, const Run& run) {
    const unsigned preferred = group_of(run).preferred;
    if (!record.auto_failback || run.node == preferred) return false;
    const Run* next = nullptr;
    for (const Run& other : record.runs)
        if (&other != &run && other.group == run.group && other.is_address == run.is_address &&
            other.span.from >= run.stop_began - kClockTick &&
            (next == nullptr || other.span.from < next->span.from))
            next = &other;
    if (next != nullptr && next->node == preferred) return true;
    const Time round_ends = Circumstances(record, run.stop_began).round().span.until;
    const Circumstances so_far(
        record, std::min(next == nullptr ? kNever : next->span.from, round_ends - 2 * kClockTick));
    return may_move(so_far, run) || so_far.has_on(preferred, kBreaksService | kHangsDisk);
}

bool stop_has_cause(const Record& record, const Run& run) {
    return may_move(Circumstances(record, run.stop_began), run) || is_for_failback(record, run);
}

// Of two nodes alone, a replica follows its primary only if that has said goodbye.
bool data_waits_for(const Record& record, const Act& loss, const Circumstances& so_far) {
    return record.profile.has_database && record.profile.nodes == 2 &&
           !so_far.round().witness_counts && loss.step.kind->has(kLosesMemory | kCutsHeartbeats) &&
           !loss.step.kind->has(kIsPlanned) &&
           had_service(record, kDataGroup, loss.step.node,
                       {loss.span.from - kClockTick, loss.span.from});
}

// Fencing and watchdogs also get rid of a host that is half alive.
Effects losses_in(const Profile& profile) {
    return kIsTakenOver | (profile.has_disk() ? kFreezes | kAbandonsGroups | kHangsPath : 0);
}

// A host that its watchdog has reset boots at once, and may start the group itself.
bool runs_after_reset(const Record& record, const Group& group, Span span) {
    return record.profile.has_watchdogs && std::ranges::any_of(record.runs, [&](const Run& run) {
               return !run.is_address && run.group == group.name && run.span.from > span.from &&
                      run.span.from <= span.until;
           });
}

}  // namespace

Violations judge_two_runs(const Record& record) {
    Violations found;
    std::set<std::string> told;  // once for each group: its address and its service go together
    for (const Run& second : record.runs)
        for (const Run& first : record.runs) {
            if (first.group != second.group || first.node == second.node) continue;
            const Time until = std::min(first.span.until, second.span.until);
            if (first.span.from > second.span.from || until - second.span.from <= kClockTick)
                continue;
            const std::string_view allowed = was_read_late(record, first, second)
                                                 ? limit::kReadLate
                                                 : limit_of_overlap(record, first, second);
            if (allowed.empty() && !told.insert(first.group).second) continue;
            const std::string length =
                until == kNever ? "until the end"
                                : fmt::format("for {} ms", (until - second.span.from).count());
            found.push_back(
                {second.span.from,
                 fmt::format("{} ran beside {} {}", part_of(second), part_of(first), length),
                 {},
                 allowed});
        }
    return found;
}

Violations judge_takeovers(const Record& record) {
    Violations found;
    for (const Act& act : record.acts) {
        const bool is_path = act.step.kind->has(kHangsPath);
        const Time limit = takeover_limit(record.profile) + (is_path ? kSickTimeout : 0s);
        const Time due = act.span.from + limit;
        if (!act.step.kind->has(losses_in(record.profile)) || act.span.until < due) continue;
        const Circumstances so_far(record, due);
        if (so_far.machine_stalled()) continue;
        const std::string_view other_fault = so_far.acts().size() > 1 ? limit::kOtherFault : "";
        const bool waits = data_waits_for(record, act, so_far);
        const auto is_new = [&](const Commit& commit) {
            return commit.node != act.step.node && commit.span.from > act.span.from + kDeadtime &&
                   commit.span.until <= due;
        };
        if (record.profile.has_database && std::ranges::none_of(record.commits, is_new))
            found.push_back({due,
                             fmt::format("{} ms after node{} was lost, writes still wait",
                                         limit.count(), act.step.node),
                             {},
                             waits ? limit::kPairWaits : other_fault});
        // The router still has the route of the lost node, and must not prefer it.
        for (const Look& look : record.looks)
            if (!waits && look.span.from > due - kDeadtime && look.span.until < act.span.until &&
                Circumstances(record, look.span.until).acts().size() == 1 && look.next_hop &&
                (look.next_hop == 0U || look.next_hop == act.step.node))
                found.push_back({look.span.from, "the router does not use the new owner's route"});
        for (const Group& group : kGroups) {
            if (is_path && group.name != kDataGroup) continue;
            bool runs = !is_path && runs_after_reset(record, group, {act.span.from, due});
            for (unsigned node = 1; node <= record.profile.nodes; ++node)
                runs |= node != act.step.node && had_service(record, group.name, node, {due, due});
            if (runs || (waits && group.name == kDataGroup)) continue;
            found.push_back({due,
                             fmt::format("{} ms after node{} was lost, no other node runs {}",
                                         limit.count(), act.step.node, group.name),
                             {},
                             other_fault});
        }
    }
    return found;
}

Violations judge_stops(const Record& record) {
    Violations found;
    for (const Run& run : record.runs)
        if (run.stop_began != kNever && !stop_has_cause(record, run))
            found.push_back({run.stop_began, part_of(run) + " was stopped without a cause"});
    return found;
}

}  // namespace hb::chaos
