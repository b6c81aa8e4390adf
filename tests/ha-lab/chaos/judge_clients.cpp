// The judges of what clients and admins notice of planned work.
#include <fmt/format.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// The clients and the lab note their times a little late.
constexpr Time kLateness = 200ms;

// When the node gave up the address that it had when the connection began.
Time address_left(const Record& record, const Breakage& broken) {
    const Run* newest = nullptr;
    for (const Run& run : record.runs)
        if (run.is_address && run.node == broken.node &&
            run.span.from <= broken.span.from + kClockTick &&
            (newest == nullptr || run.span.from > newest->span.from))
            newest = &run;
    return newest == nullptr ? kNever : newest->span.until;
}

bool has_fault_for_clients(const Circumstances& so_far) {
    constexpr Effects kHarmsAny =
        kMovesAny | kEndsDaemon | kRestartsSuites | kLosesWitness | kHangsDisk | kDeclaresLost;
    return so_far.nodes_withdrawn() > 1 || std::ranges::any_of(so_far.acts(), [](const Act* act) {
               const Kind& kind = *act->step.kind;
               return !kind.has(kIsPlanned) &&
                      (kind.has(kHarmsAny) ||
                       (kind.has(kMovesGroup) && act->step.group == kDataGroup));
           });
}

// The successor has let the address go, or is about to.
bool has_moved_again(const Record& record, const Breakage& broken, Time left) {
    return std::ranges::any_of(record.runs, [&](const Run& run) {
        return run.is_address && run.span.from >= left - kLateness &&
               run.span.from <= broken.span.until + kLateness &&
               run.span.until <= broken.span.until + kDeadtime / 2;
    });
}

// The node's own stop excuses nothing, because that waits for the drain.
bool has_other_node_come_or_gone(const Circumstances& so_far, const Breakage& broken) {
    const Span lately{broken.span.until - kDrainTime - kDeadtime, broken.span.until + kLateness};
    return std::ranges::any_of(so_far.acts(), [&](const Act* act) {
        return act->step.kind->has(kEndsSuite) && act->step.node != broken.node &&
               (lately.meets({act->span.from, act->span.from}) ||
                lately.meets({act->span.until, act->span.until}));
    });
}

// docs/reference/draining.md lists these ends of a drain.
std::string_view limit_of_breakage(const Record& record, const Circumstances& so_far,
                                   const Breakage& broken, Time left) {
    if (has_fault_for_clients(so_far)) return limit::kBrokenByFault;
    if (left > broken.span.until + kLateness) return {};  // no drain has begun
    if (has_moved_again(record, broken, left)) return limit::kMovedAgain;
    return has_other_node_come_or_gone(so_far, broken) ? limit::kNodeCameOrWent : "";
}

}  // namespace

Violations judge_connections(const Record& record) {
    Violations found;
    for (const Breakage& broken : record.breakages) {
        const Time at = broken.span.until;
        const Time left = address_left(record, broken);
        // A connection that has met silence counts from its question, which may precede the fault.
        const Circumstances so_far(record, at + kLateness);
        if (at >= left + kDrainTime - kLateness || so_far.machine_stalled() ||
            stalled_during(record, {at, at + kDeadtime}))
            continue;
        const std::string_view allowed = limit_of_breakage(record, so_far, broken, left);
        const std::string when = left > at + kLateness
                                     ? "while that node had the address"
                                     : fmt::format("{} ms after the move", (at - left).count());
        found.push_back(
            {at, fmt::format("a connection with node{} broke {}", broken.node, when), {}, allowed});
        if (allowed.empty()) break;  // one fault breaks many
    }
    return found;
}

Violations judge_alarms(const Record& record) {
    std::vector<Alarm> alarms = record.alarms;
    for (const Look& look : record.looks)
        if (look.problems.contains("group-twice"))
            alarms.push_back({look.span.until, look.node, Alarm::Kind::kRunsTwice});
    for (const Alarm& alarm : alarms) {
        const Circumstances so_far(record, alarm.at);
        const bool is_planned = std::ranges::all_of(
            so_far.acts(), [](const Act* act) { return act->step.kind->has(kIsPlanned); });
        // Nothing is served yet in the first round, which is the start of the cluster.
        if (&so_far.round() != &record.rounds.front() && is_planned &&
            so_far.nodes_withdrawn() <= 1 && !so_far.machine_stalled())
            return {{alarm.at, alarm.told() + ", although the admin only did planned work"}};
    }
    return {};
}

}  // namespace hb::chaos
