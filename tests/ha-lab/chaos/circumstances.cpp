#include "tests/ha-lab/chaos/circumstances.hpp"

#include <algorithm>

namespace hb::chaos {

Circumstances::Circumstances(const Record& record, Time at)
    : record_(record), round_(&record.rounds.at(0)) {
    at += kClockTick;
    for (const Round& round : record.rounds)
        if (round.span.from <= at) round_ = &round;
    for (const Act& act : record.acts) {
        if (act.span.from < round_->span.from || act.span.from > at) continue;
        acts_.push_back(&act);
        effects_ |= act.step.kind->effects;
    }
    for (const Outage& outage : record.outages) {
        if (outage.at < round_->span.from || outage.at > at) continue;
        switched_off_.insert(outage.node);
        effects_ |= kOfOutage;
    }
    // The cluster may answer a stall at the end of one round in the next.
    stalled_ = stalled_during(record, {round_->span.from - 2 * kDeadtime, at});
}

bool stalled_during(const Record& record, Span span) {
    return std::ranges::any_of(record.stalls, [&](Span stall) { return stall.meets(span); });
}

bool Circumstances::has_on(unsigned node, Effects any) const {
    if ((any & kOfOutage) != 0 && switched_off_.contains(node)) return true;
    return std::ranges::any_of(
        acts_, [&](const Act* act) { return act->step.node == node && act->step.kind->has(any); });
}

bool Circumstances::has_for(std::string_view group, Effects any) const {
    return std::ranges::any_of(acts_, [&](const Act* act) {
        return act->step.group == group && act->step.kind->has(any);
    });
}

std::size_t Circumstances::nodes_withdrawn() const {
    std::set<unsigned> nodes;
    for (const Act* act : acts_)
        if (act->step.kind->has(kWithdrawsNode)) nodes.insert(act->step.node);
    return nodes.size();
}

bool Circumstances::has_copy_of(std::string_view group) const {
    for (const Act* act : acts_) {
        if (act->step.group != group || !act->step.kind->has(kStartsCopy)) continue;
        // The lab hears of a new address a little after it was added.
        const Span during{act->span.from - kClockTick, act->span.until + kDeadtime / 4};
        for (const Run& run : record_.runs)
            if (run.group == group && run.node == act->step.node &&
                during.meets({run.span.from, run.span.from}))
                return true;
    }
    return false;
}

bool was_rehearsing(const Record& record, unsigned node, Span span) {
    return std::ranges::any_of(record.commands, [&](const Command& command) {
        return command.node == node && command.step.kind->has(kKillsOwnDaemons) &&
               command.span.meets({span.from - kDeadtime, span.until});
    });
}

bool was_restarting(const Record& record, unsigned node, Span span) {
    if (!Circumstances(record, span.until).has(kRestartsSuites)) return false;
    // The new suite waits until it can save its generation.
    for (const Act& act : record.acts)
        if (act.step.kind->has(kHangsDisk | kFreezes) && act.step.node == node &&
            act.span.meets(span))
            span.until = std::max(span.until, act.span.until);
    std::uint64_t before = 0;
    for (const Sighting& seen : record.sightings) {
        if (seen.node != node) continue;
        if (seen.at < span.from - kDeadtime) before = seen.generation;
        if (seen.generation != before) return true;
        if (seen.at > span.until + kDeadtime) break;
    }
    return false;
}

bool had_service(const Record& record, std::string_view group, unsigned node, Span span) {
    return std::ranges::any_of(record.runs, [&](const Run& run) {
        return !run.is_address && run.group == group && run.node == node && run.span.meets(span);
    });
}

bool copy_is_left_alone(const Record& record, const Act& act) {
    const Time round_began = Circumstances(record, act.span.from).round().span.from;
    return std::ranges::any_of(record.runs, [&](const Run& run) {
        return run.node == act.step.node && run.group != act.step.group &&
               run.span.from >= round_began - kDeadtime && run.span.until == kNever;
    });
}

}  // namespace hb::chaos
