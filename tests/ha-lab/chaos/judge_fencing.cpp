// The judges of a shared disk, and of the power of its hosts.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <ranges>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

bool is_met(const Circumstances& so_far, Effects any, Span span) {
    return std::ranges::any_of(so_far.acts(), [&](const Act* act) {
        return act->step.kind->has(any) && act->span.meets(span);
    });
}

// The device said "off" for a whole interval of the regular check, with nothing else amiss.
bool check_could_reveal(const Circumstances& so_far, const Lie& lie) {
    return std::ranges::any_of(so_far.acts(), [&](const Act* act) {
        const Span check{act->span.from, act->span.from + kFenceCheck + kDeadtime};
        return act->step.kind->has(kAlwaysLies) && act->step.node == lie.node &&
               check.until < lie.at && lie.at <= act->span.until &&
               !is_met(so_far, kMovesAny | kEndsDaemon, check);
    });
}

// Both suites ran, and the service network was whole.
bool life_could_reveal(const Circumstances& so_far, const Lie& lie) {
    return !is_met(so_far, kHidesAddress | kFreezes | kEndsSuite | kEndsDaemon,
                   {lie.at - kDeadtime, lie.at + kDeadtime});
}

// The node that gave the order has heard no heartbeat since it booted, and could hear the address.
bool is_by_newcomer(const Record& record, const Outage& outage) {
    const Circumstances so_far(record, outage.asked);
    const auto served = [&](const Run& run) {
        return run.is_address && run.node == outage.node &&
               run.span.from < outage.asked - kDeadtime && run.span.until >= outage.asked;
    };
    if (record.profile.witness || so_far.has(kHidesAddress) ||
        std::ranges::none_of(record.runs, served))
        return false;
    for (const Act* boot : so_far.acts())
        for (const Act* cut : so_far.acts())
            if (boot->step.kind->has(kLosesMemory) && boot->step.node == outage.by &&
                cut->step.choice == kBothWays && cut->span.from < boot->span.until &&
                boot->span.until < outage.asked && outage.asked < cut->span.until)
                return true;
    return false;
}

// No witness counted, the earlier order went to a device that is slower than `fence_delay`, and all
// links were cut before the later order. The nodes may notice a repair a deadtime late.
std::string_view limit_of_race(const Record& record, const Outage& one, const Outage& other) {
    const Outage& earlier = one.asked < other.asked ? one : other;
    const Time later = std::max(one.asked, other.asked);
    const Circumstances so_far(record, later);
    if (so_far.round().witness_counts && !so_far.has(kLosesWitness)) return {};
    bool is_slow = false;
    Effects cuts = 0;
    for (const Act* act : so_far.acts()) {
        const Kind& kind = *act->step.kind;
        is_slow = is_slow || (kind.name == "device-slow" && act->step.node == earlier.node &&
                              act->span.meets({earlier.asked, earlier.at}));
        if (!kind.has(kFreezes) && act->span.meets({later - kDeadtime, later}))
            cuts |= kind.effects;
    }
    const Effects all_links = kCutsHeartbeats | kHidesAddress;
    return is_slow && (cuts & all_links) == all_links ? limit::kSlowDevice : "";
}

}  // namespace

std::string_view limit_of_proof(const Record& record, unsigned owner, Time at) {
    const Circumstances so_far(record, at);
    const bool needs_watchdog = record.profile.has_watchdogs &&
                                (!record.profile.has_devices || so_far.has_on(owner, kHarmsDevice));
    for (const Act* act : so_far.acts())
        if (needs_watchdog && act->step.kind->has(kPausesWatchdog) && act->step.node == owner &&
            act->span.until + kDeadtime + kWatchdogTimeout > at)
            return limit::kPausedWatchdog;
    for (const Lie& lie : record.lies | std::views::reverse) {
        if (lie.node != owner || lie.at > at + kClockTick || lie.at < so_far.round().span.from)
            continue;
        return check_could_reveal(so_far, lie) || life_could_reveal(so_far, lie)
                   ? ""
                   : limit::kHiddenLie;
    }
    return {};
}

Violations judge_writers(const Record& record) {
    if (!record.second_mount) return {};
    const auto [owner, at] = *record.second_mount;
    return {{at,
             fmt::format("another node mounted the disk while node{} had it", owner),
             {},
             limit_of_proof(record, owner, at)}};
}

Violations judge_writes(const Record& record) {
    for (const Round& round : record.rounds) {
        if (!round.writes) continue;
        std::vector<std::string> lost;
        std::ranges::set_difference(round.writes->acknowledged, round.writes->found,
                                    std::back_inserter(lost));
        if (!lost.empty())
            return {{round.span.until, fmt::format("the disk lacks {} writes, such as '{}'",
                                                   lost.size(), lost.front())}};
    }
    return {};
}

Violations judge_races(const Record& record) {
    Violations found;
    for (const Outage& first : record.outages)
        for (const Outage& second : record.outages)
            // The lab may read an order only after its sender has lost power.
            if (first.by == second.node && second.by == first.node && first.at < second.at &&
                second.asked < first.at + kDeadtime)
                found.push_back({second.at,
                                 "the two hosts have switched each other off",
                                 {},
                                 limit_of_race(record, first, second)});
    return found;
}

Violations judge_outages(const Record& record) {
    Violations found;
    for (const Outage& outage : record.outages) {
        const Circumstances so_far(record, outage.asked);
        if (is_by_newcomer(record, outage))
            found.push_back({outage.at, fmt::format("node{} switched the serving node{} off, and "
                                                    "had not met it since it booted",
                                                    outage.by, outage.node)});
        if (!so_far.has(kMovesAny) && !so_far.machine_stalled())
            found.push_back(
                {outage.at, fmt::format("node{} lost its power without a cause", outage.node)});
    }
    return found;
}

}  // namespace hb::chaos
