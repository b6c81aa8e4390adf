#include "daemons/hb-membership/history/outage_recorder.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "common/status/problem.hpp"

namespace hb::membership {

namespace {

constexpr Duration kRebootTakes = 5min;      // at most
constexpr std::int64_t kClockStepMs = 1000;  // a smaller difference between the clocks is noise

// A cause that is not listed here counts as a failure, so a new one cannot hide an outage.
bool is_harmless_cause(CauseKind cause) {
    using enum CauseKind;
    constexpr std::array kPlans{kMovedThere,    kGivenAway,     kTakeover, kMove,
                                kSentBack,      kUnpinned,      kFailback, kOwnerLeaves,
                                kOwnerStandsBy, kOwnerGivesAway};
    constexpr std::array kNeutral{kUnknown,     kPreferred, kPreferredUnable, kRunsThere,
                                  kNoOtherNode, kKept,      kLetGo,           kStopping,
                                  kWaits,       kAsking,    kUndecided,       kMaintenance};
    return std::ranges::count(kPlans, cause) + std::ranges::count(kNeutral, cause) > 0;
}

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

// Without a gap, a moment of being down may only mean that a report has not arrived yet.
MonoTime OutageRecorder::Spell::outage_from() const {
    if (is_failure) return has_gap ? since : since + kStepTime;
    return std::min(fails_from, since + kLongCall);
}

OutageRecorder::OutageRecorder(const std::optional<OutageRecord>& kept, bool is_respawn,
                               MonoTime now, std::int64_t now_ms)
    : record_(kept.value_or(OutageRecord{.began_ms = storable_ms(now_ms)})), began_(now) {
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

void OutageRecorder::see(const Outages::Gap& gap) {
    const auto managed = managed_since_.find(gap.group);
    const MonoTime earliest = managed == managed_since_.end() ? began_ : managed->second;
    if (earliest == kForever) return;
    if (const auto last = spells_.find(gap.group);
        last != spells_.end() && last->second.started != kForever)
        end_spell(gap.group, gap.until);
    const MonoTime since = std::max(gap.since, earliest);
    Spell& spell = spells_.try_emplace(gap.group, Spell{.since = since}).first->second;
    spell.since = std::min(spell.since, since);
    spell.started = gap.until;
    spell.has_gap = true;
    spell.has_moved = gap.has_moved;
    const bool follows_admin = gap.since < earliest || reloaded_ >= gap.since - kStepTime;
    spell.is_failure = spell.is_failure || gap.is_loss || (!gap.has_moved && !follows_admin);
}

void OutageRecorder::see_split_brain(const GroupName& group, const std::string& peer,
                                     std::int64_t now_ms) {
    std::vector<HealedSplit>& splits = record_.splits;
    std::erase_if(splits, [&](const HealedSplit& split) { return split.group == group; });
    if (splits.size() == OutageRecord::kMostSplits) splits.erase(splits.begin());
    splits.push_back({storable_ms(now_ms), group, peer});
    has_changed_ = true;
}

void OutageRecorder::look(const ClusterStatus& status, const IsLost& is_lost, MonoTime now,
                          std::int64_t now_ms) {
    if (!record_.is_watching) return;
    set_clock(now, now_ms);
    std::map<GroupName, MonoTime> managed;
    for (const GroupSummary& group : status.groups) {
        if (group.maintenance || group.is_stopped) continue;
        if (auto known = managed_since_.extract(group.name))
            managed.insert(std::move(known));
        else
            managed.emplace(group.name, std::min(began_, now));
        look_at_group(status, group, is_lost, now);
    }
    managed_since_ = std::move(managed);
    began_ = kForever;
    for (auto spell = spells_.begin(); spell != spells_.end();)
        if (const GroupName name = (spell++)->first; !managed_since_.contains(name))
            end_spell(name, now);
    look_at_blackout(status, now);
    note_ongoing(now);
}

void OutageRecorder::look_at_group(const ClusterStatus& status, const GroupSummary& group,
                                   const IsLost& is_lost, MonoTime now) {
    if (const auto known = spells_.find(group.name); known != spells_.end()) {
        Spell& spell = known->second;
        spell.is_failure = spell.is_failure || now >= spell.fails_from ||
                           (spell.has_moved && !is_harmless_cause(group.cause.kind));
    }
    if (group.cause.kind == CauseKind::kAsking) return;  // that neither begins nor ends anything
    if (!is_down(status, group)) {
        end_spell(group.name, now);
        if (inherited_ && inherited_->group == group.name && !lacks_service(status, group))
            inherited_.reset();
        return;
    }
    Spell& spell = spells_.try_emplace(group.name, Spell{.since = now}).first->second;
    spell.started = kForever;
    const Duration patience = is_served(group) ? kSlowWrites : kStepTime;
    spell.fails_from =
        group.state == GroupState::kRunning ? std::min(spell.fails_from, now + patience) : kForever;
    spell.is_failure = spell.is_failure || group.state == GroupState::kFailed ||
                       group.cause.kind == CauseKind::kStartFailed || is_lost(group.name);
}

// The first group that is served ends it. The spells of the others continue the same outage.
void OutageRecorder::look_at_blackout(const ClusterStatus& status, MonoTime now) {
    if (std::ranges::all_of(status.groups, &GroupSummary::is_stopped)) blackout_since_.reset();
    if (!blackout_since_ || std::ranges::none_of(status.groups, is_served)) return;
    const MonoTime since = *blackout_since_;
    blackout_since_.reset();
    add({.from_ms = wall_ms(since),
         .to_ms = wall_ms(now),
         .group = status.groups.front().name,
         .has_other_groups = status.groups.size() > 1,
         .began_unseen = true});
    for (auto& [name, spell] : spells_)
        spell.is_failure = true;
}

void OutageRecorder::note_ongoing(MonoTime now) {
    std::optional<Interruption> ongoing;
    next_ = kForever;
    for (const auto& [name, spell] : spells_) {
        const MonoTime from = spell.outage_from();
        if (now < from)
            next_ = std::min(next_, from);
        else if (ongoing)
            widen_interruption(*ongoing, interruption_of(name, spell, from));
        else
            ongoing = interruption_of(name, spell, from);
    }
    has_changed_ = has_changed_ || ongoing != record_.ongoing;
    record_.ongoing = std::move(ongoing);
}

Interruption OutageRecorder::interruption_of(const GroupName& group, const Spell& spell,
                                             MonoTime until) const {
    Interruption result{.from_ms = wall_ms(spell.since),
                        .to_ms = wall_ms(until),
                        .group = group,
                        .is_planned = until < spell.outage_from()};
    if (inherited_ && inherited_->group == group && !result.is_planned)
        widen_interruption(result, *inherited_);
    return result;
}

void OutageRecorder::end_spell(const GroupName& group, MonoTime now) {
    const auto ended = spells_.extract(group);
    if (ended.empty()) return;
    const Spell& spell = ended.mapped();
    Interruption result = interruption_of(group, spell, std::min(spell.started, now));
    // The first start of a group interrupts nothing.
    if (spell.has_gap || !result.is_planned) add(std::move(result));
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
    next_ = kForever;
}

bool OutageRecorder::take_change() {
    return std::exchange(has_changed_, false);
}

}  // namespace hb::membership
