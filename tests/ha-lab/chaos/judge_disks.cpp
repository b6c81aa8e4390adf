// The judge of disks that are full or hang (docs/reference/sick-hosts.md).
#include <fmt/format.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

bool has_named(const Record& record, unsigned node, const Act& act) {
    return std::ranges::any_of(record.looks, [&](const Look& look) {
        return look.node == node && look.span.meets(act.span) &&
               look.problems.contains(std::string(act.step.kind->problem));
    });
}

std::string_view limit_of_waiting(const Record& record, const Act& act, const Round& round) {
    const Kind& kind = *act.step.kind;
    if (!kind.has(kBlocksData)) return {};
    const bool hits_primary =
        had_service(record, kDataGroup, act.step.node, {act.span.from, act.span.from});
    // A plain server refuses the writes too.
    if (!kind.has(kHangsDisk)) return hits_primary ? limit::kFullVolume : "";
    // A primary whose state disk hangs too cannot store its promise to the replica.
    const bool needs_arbiter = kind.has(kMovesAny) && hits_primary;
    return needs_arbiter && record.profile.nodes == 2 && !round.witness_counts ? limit::kPairWaits
                                                                               : "";
}

}  // namespace

Violations judge_sick_disks(const Record& record) {
    Violations found;
    for (const Act& act : record.acts) {
        const Kind& kind = *act.step.kind;
        const Time due = act.span.from + kSickTimeout + takeover_limit(record.profile);
        if (!kind.has(kHarmsDisk) || act.span.until < due) continue;
        const Circumstances so_far(record, due);
        if (so_far.machine_stalled()) continue;
        const std::string_view other_fault = so_far.acts().size() > 1 ? limit::kOtherFault : "";
        for (unsigned node = 1; node <= record.profile.nodes; ++node)
            if (!kind.problem.empty() && !has_named(record, node, act))
                found.push_back(
                    {due,
                     fmt::format("node{} has not named the problem {}", node, kind.problem),
                     {},
                     other_fault});
        const auto is_recent = [&](const Commit& commit) {
            return commit.span.from > act.span.from + kSickTimeout && commit.span.until <= due;
        };
        if (record.profile.has_database && std::ranges::none_of(record.commits, is_recent))
            found.push_back({due,
                             "writes still wait, because " + act.step.beginning(),
                             {},
                             other_fault.empty() ? limit_of_waiting(record, act, so_far.round())
                                                 : other_fault});
    }
    return found;
}

}  // namespace hb::chaos
