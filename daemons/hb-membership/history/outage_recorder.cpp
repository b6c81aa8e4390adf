#include "daemons/hb-membership/history/outage_recorder.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace hb::membership {

namespace {

constexpr Duration kRebootTakes = 5min;      // at most
constexpr std::int64_t kClockStepMs = 1000;  // a smaller difference between the clocks is noise

std::int64_t storable_ms(std::int64_t ms) {
    return std::clamp<std::int64_t>(ms, 1, kLatestMs);
}

void widen_interruption(Interruption& whole, const Interruption& part) {
    whole.has_other_groups =
        whole.has_other_groups || part.has_other_groups || part.group != whole.group;
    if (part.from_ms < whole.from_ms) {
        whole.from_ms = part.from_ms;
        whole.group = part.group;
        whole.began_unseen = part.began_unseen;
    }
    whole.to_ms = std::max(whole.to_ms, part.to_ms);
}

}  // namespace

OutageRecorder::OutageRecorder(const std::optional<OutageRecord>& kept, bool is_respawn,
                               MonoTime now, std::int64_t now_ms)
    : record_(kept.value_or(OutageRecord{.began_ms = storable_ms(now_ms)})) {
    set_clock(now, now_ms);
    if (std::optional<Interruption> last = std::exchange(record_.ongoing, std::nullopt)) {
        if (is_respawn) last->to_ms = std::max(last->to_ms, wall_ms(now));
        if (now_ms - last->to_ms < to_ms(kRebootTakes)) inherited_ = last;
        add(*last);
    }
    if (!std::exchange(record_.is_watching, true) || is_respawn) return;
    // No write tells when the power went. The host's boot is the earliest time that is certain.
    const std::int64_t written_ms =
        record_.ended.empty() ? record_.began_ms : record_.ended.back().to_ms;
    const bool has_booted = now.time_since_epoch() < kRebootTakes && written_ms < boot_ms_;
    blackout_since_ = has_booted ? MonoTime{} : now;
}

void OutageRecorder::set_clock(MonoTime now, std::int64_t now_ms) {
    const std::int64_t boot_ms = now_ms - to_ms(now.time_since_epoch());
    if (boot_ms > boot_ms_ + kClockStepMs || boot_ms < boot_ms_ - kClockStepMs) boot_ms_ = boot_ms;
}

std::int64_t OutageRecorder::wall_ms(MonoTime at) const {
    return storable_ms(boot_ms_ + to_ms(at.time_since_epoch()));
}

// Only the first complete report of a node shows what it ran while this node was down.
void OutageRecorder::see(NodeId node, const Report& report) {
    if (!blackout_since_ || reported_.contains(node)) return;
    bool is_complete = true;
    for (const auto& [name, said] : report.groups) {
        is_complete = is_complete && said.state != GroupState::kUnknown;
        if (said.state == GroupState::kRunning ||
            (said.state == GroupState::kStopping && said.transition))
            blackout_since_.reset();
    }
    if (is_complete) reported_.insert(node);
}

void OutageRecorder::see_split_brain(const GroupName& group, const std::string& peer,
                                     std::int64_t now_ms) {
    std::vector<HealedSplit>& splits = record_.splits;
    std::erase_if(splits, [&](const HealedSplit& split) { return split.group == group; });
    if (splits.size() == OutageRecord::kMostSplits) splits.erase(splits.begin());
    splits.push_back({storable_ms(now_ms), group, peer});
    has_changed_ = true;
}

void OutageRecorder::see_served(const GroupName& group) {
    if (inherited_ && inherited_->group == group) inherited_.reset();
}

bool OutageRecorder::ends_blackout(const ClusterStatus& status, const Verdict& judged,
                                   MonoTime now) {
    const auto serves = [&](const GroupSummary& group) { return judged.of(group).is_served(); };
    if (std::ranges::all_of(status.groups, &GroupSummary::is_stopped)) blackout_since_.reset();
    if (!blackout_since_ || std::ranges::none_of(status.groups, serves)) return false;
    add({.from_ms = wall_ms(*blackout_since_),
         .to_ms = wall_ms(now),
         .group = status.groups.front().name,
         .has_other_groups = status.groups.size() > 1,
         .began_unseen = true});
    blackout_since_.reset();
    return true;
}

void OutageRecorder::see_ongoing(const std::map<GroupName, Pause>& outages) {
    if (!record_.is_watching) return;
    std::optional<Interruption> ongoing;
    for (const auto& [group, pause] : outages) {
        if (ongoing)
            widen_interruption(*ongoing, interruption_of(group, pause));
        else
            ongoing = interruption_of(group, pause);
    }
    has_changed_ = has_changed_ || ongoing != record_.ongoing;
    record_.ongoing = std::move(ongoing);
}

void OutageRecorder::see_end(const GroupName& group, const std::optional<Pause>& pause) {
    if (pause && record_.is_watching) add(interruption_of(group, *pause));
}

Interruption OutageRecorder::interruption_of(const GroupName& group, const Pause& pause) const {
    Interruption result{.from_ms = wall_ms(pause.since),
                        .to_ms = wall_ms(pause.until),
                        .group = group,
                        .is_planned = pause.is_planned};
    if (inherited_ && inherited_->group == group && !result.is_planned)
        widen_interruption(result, *inherited_);
    return result;
}

// A host that fails with a thousand groups makes one entry.
void OutageRecorder::add(Interruption fresh) {
    std::vector<Interruption>& ended = record_.ended;
    for (auto old = ended.begin(); old != ended.end();) {
        const bool overlaps = old->is_planned == fresh.is_planned && old->from_ms <= fresh.to_ms &&
                              fresh.from_ms <= old->to_ms;
        if (overlaps) widen_interruption(fresh, *old);
        old = overlaps ? ended.erase(old) : old + 1;
    }
    if (ended.size() == OutageRecord::kMostEnded) {
        record_.began_ms = storable_ms(ended.front().to_ms);
        ended.erase(ended.begin());
    }
    ended.push_back(std::move(fresh));
    has_changed_ = true;
}

void OutageRecorder::stop(MonoTime now) {
    if (record_.ongoing) record_.ongoing->to_ms = wall_ms(now);
    record_.is_watching = false;
    has_changed_ = true;
    blackout_since_.reset();
}

bool OutageRecorder::take_change() {
    return std::exchange(has_changed_, false);
}

}  // namespace hb::membership
