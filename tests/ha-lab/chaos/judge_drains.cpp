// The judge of drains. The judge of recovery sees to it that they leave nothing behind.
#include <fmt/format.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// The lab hears of addresses a little late, and a connection may be under way during the move.
constexpr Time kEdgeOfDrain = 200ms;

// In all of the span, the node had the address for the drain, and not as its owner.
bool only_drained(const Record& record, const Drain& drain, Span span) {
    const Span around{span.from - kEdgeOfDrain, span.until + kEdgeOfDrain};
    return drain.span.from <= span.from && span.until <= drain.span.until &&
           std::ranges::none_of(record.runs, [&](const Run& run) {
               return run.is_address && run.node == drain.node && run.span.meets(around);
           });
}

void find_answer(const Record& record, const Drain& drain, Violations& found) {
    const auto chorus = std::ranges::find_if(record.choruses, [&](const Chorus& each) {
        return each.nodes.contains(drain.node) && only_drained(record, drain, {each.at, each.at});
    });
    if (chorus != record.choruses.end())
        found.push_back({chorus->at, fmt::format("node{} drains, and answers ARP", drain.node)});
}

void find_new_client(const Record& record, const Drain& drain, Violations& found) {
    const Look* first = nullptr;
    for (const Look& look : record.looks) {
        if (look.node != drain.node) continue;
        if (first == nullptr || !only_drained(record, drain, {first->span.from, look.span.until})) {
            first = &look;
        } else if (!std::ranges::includes(first->clients, look.clients)) {
            found.push_back(
                {look.span.from, fmt::format("node{} drains, and has a new client", drain.node)});
            return;
        }
    }
}

// A node that stands still can end nothing, and one without a suite has nobody to do it.
void find_overrun(const Record& record, const Drain& drain, Violations& found) {
    const Time due = drain.span.from + kDrainTime + kDeadtime;
    const Circumstances so_far(record, due);
    if (drain.span.until > due && !so_far.machine_stalled())
        found.push_back(
            {due,
             fmt::format("node{} drains beyond the deadline", drain.node),
             {},
             so_far.has_on(drain.node, kFreezes | kAbandonsGroups) ? limit::kDrainStands : ""});
}

}  // namespace

Violations judge_drains(const Record& record) {
    Violations found;
    for (const Drain& drain : record.drains) {
        find_answer(record, drain, found);
        find_new_client(record, drain, found);
        find_overrun(record, drain, found);
    }
    return found;
}

}  // namespace hb::chaos
