#include "daemons/hb-resource/ownership/watchdog_rules.hpp"

#include <algorithm>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

// A peer that reports hearing no node is no witness; one that was never judged may be there.
void WatchdogRules::note_losses(MonoTime now) {
    for (const auto& [id, x] : known_.peers) {
        std::optional<MonoTime>& since = lost_since_[id];
        const bool may_be_there = !known_.membership_there || !x.status.judged || x.is_heard();
        const bool is_heard =
            may_be_there || std::ranges::any_of(known_.peers, [&](const auto& y) {
                return y.first != id && y.second.is_heard() && y.second.status.hears.contains(id);
            });
        if (is_heard)
            since.reset();
        else if (!since)
            since = now;
        // A peer that has just returned may have been in contact with it until now, and have been
        // its majority.
        for (const auto& [other, y] : known_.peers)
            if (since && other != id && y.is_heard()) since = std::max(*since, y.status.since);
    }
}

void WatchdogRules::note_letting_go() {
    const bool has_something =
        std::ranges::any_of(known_.groups,
                            [&](const auto& g) {
                                return g.second.is_active() && !maintenance_.may_keep(g.second);
                            }) ||
        std::ranges::any_of(known_.retired, [](const auto& g) { return g.second.is_active(); });
    must_be_gone_at_ = has_something ? contact_.reset_due() : kForever;
}

MonoTime WatchdogRules::next_deadline(MonoTime from) const {
    const OwnershipSettings& s = known_.s;
    Soonest next(from);
    for (const auto& [id, p] : known_.peers) {
        const std::optional<MonoTime> since = lost_since(id);
        if (!since) continue;
        if (s.config.handover > Duration::zero()) next.at(*since + s.config.handover);
        if (s.watchdog) next.at(*since + p.status.deadtime + s.config.handover + *s.watchdog);
    }
    return next.get();
}

}  // namespace hb::resource
