#include "daemons/hb-resource/ownership/timeout_latch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {

void TimeoutLatch::heard(const ipc::GroupsHealth& health) {
    timing_out_.clear();
    not_passing_ = {health.full.begin(), health.full.end()};
    for (const ipc::GroupIll& ill : health.ill) {
        not_passing_.insert(ill.group);
        if (ill.is_timeout) timing_out_.insert(ill.group);
    }
    for (const ipc::RunFailed& failure : health.failed)
        not_passing_.insert(failure.group);
}

void TimeoutLatch::adopt(const Group& g, const GroupReport& published) {
    latches_[g] = {.is_set = published.is_latched && !known_.s.dropped.t4_latch_kept,
                   .seen = published.transition};
}

void TimeoutLatch::follow(MonoTime now) {
    // hb-health says nothing when a reload removes the last check.
    if (known_.s.config.health.empty()) heard({});
    for (const auto& [name, g] : known_.groups) {
        Latch& latch = latches_[g];
        const std::optional<Row>& row = g.row();
        if (row && row->owner != known_.s.self) {
            latch.is_set = false;
        } else if (row && row->follows_timeout && !known_.s.dropped.t4_latch &&
                   std::exchange(latch.seen, row->transition) != row->transition) {
            latch.is_set = true;
            latch.ends = kForever;
            outbox_.say_group(
                Level::kNotice, "timeout-latch", g,
                fmt::format("{} comes to this node because its server took no connection. The "
                            "cause may be overload, so a timeout on this node is only reported "
                            "until the health checks have passed for {}",
                            g.settings.shown(), hb::to_string(kLasts)),
                {});
        }
        if (!latch.is_set) continue;
        latch.ends = not_passing_.contains(name) ? kForever : std::min(latch.ends, now + kLasts);
        if (now >= latch.ends) latch.is_set = false;
    }
}

bool TimeoutLatch::forget(const Group& g, bool dry_run) {
    return dry_run ? latches_[g].is_set : std::exchange(latches_[g].is_set, false);
}

bool TimeoutLatch::is_set(NodeId node, const Group& g) const {
    if (node == known_.s.self) return latches_[g].is_set;
    const GroupReport* const said = known_.said_by(node, g.settings.name);
    return said != nullptr && said->is_latched;
}

bool TimeoutLatch::times_out(NodeId node, const Group& g) const {
    if (node == known_.s.self) return timing_out_.contains(g.settings.name);
    const GroupReport* const said = known_.said_by(node, g.settings.name);
    return said != nullptr && said->times_out;
}

MonoTime TimeoutLatch::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [name, g] : known_.groups)
        if (latches_[g].is_set) next = std::min(next, latches_[g].ends);
    return next;
}

}  // namespace hb::resource
