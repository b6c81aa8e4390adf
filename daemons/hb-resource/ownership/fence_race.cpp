#include "daemons/hb-resource/ownership/fence_race.hpp"

#include <algorithm>
#include <utility>

namespace hb::resource {

// Such a node has no reason to fence. A primary of replicated data always has one (D5).
bool FenceRace::runs_everything(const Report& report) const {
    return report.data.empty() && std::ranges::all_of(known_.groups, [&](const auto& g) {
               const auto it = report.groups.find(g.first);
               return it != report.groups.end() && it->second.state == GroupState::kRunning;
           });
}

void FenceRace::watch(const Report& own, MonoTime now) {
    const bool ran_everything = std::exchange(runs_everything_, runs_everything(own));
    is_stuck_ = std::ranges::any_of(own.groups, [](const auto& g) {
        return g.second.state == GroupState::kFailed ||
               g.second.conditions.has(ConditionKind::kNeedsPowerOff);
    });
    const auto is_running = [](const auto& g) { return g.second.state == GroupState::kRunning; };
    for (const auto& [id, facts] : known_.peers) {
        Peer& p = peers_[id];
        if (!std::exchange(p.is_in_view, known_.in_view(id)) && !p.is_in_view) continue;
        p.left_at = now;
        if (ran_everything || runs_everything_)
            p.told_of_all_at = now;
        else if (facts.report && std::ranges::any_of(facts.report->groups, is_running))
            p.told_of_all_at = kNever;
    }
}

// A node may notice the silence a deadtime later, and calls each of its devices twice. Zero: it has
// none for the target.
Duration FenceRace::longest_attempt(NodeId by, NodeId target) const {
    const config::Settings& config = known_.s.config;
    Duration calls{};
    for (const config::FenceDevice& device : config.fencing.devices)
        if (device.serves(by, target) && !device.is_human())
            calls += device.delay + 2 * config.fencing.timeout;
    return calls == Duration::zero() ? calls : calls + config.deadtime;
}

// Two members whose stops have failed want each other off. Either may have given its order before
// its own stop failed, so the first one waits too.
FenceRace::Turn FenceRace::turn_in_view(NodeId peer) const {
    const NodeId self = known_.s.self;
    const Duration theirs = longest_attempt(peer, self);
    if (!is_stuck_ || known_.s.dropped.g16_stuck) return {};
    const Duration ours = rank(self) < rank(peer) ? Duration::zero() : longest_attempt(self, peer);
    return {.patience = theirs + ours, .is_rival = true};
}

// An attempt leaves one `fence_timeout` to spare, because its last call only asks for the status.
bool FenceRace::is_late(NodeId peer, MonoTime at) const {
    const MonoTime left_at = peers_.at(peer).left_at;
    return left_at != kNever && at > left_at + known_.s.config.fencing.timeout &&
           !known_.s.dropped.g16_late;
}

Duration FenceRace::first_round(NodeId peer) const {
    if (longest_attempt(peer, known_.s.self) == Duration::zero()) return {};
    const auto [first, second] = std::minmax({known_.s.self, peer});
    return std::max(known_.s.config.fencing.delay, longest_attempt(first, second)) +
           longest_attempt(second, first);
}

Duration FenceRace::rest_of_first_round(NodeId peer, MonoTime wanted_since) const {
    return std::max(peers_.at(peer).left_at + first_round(peer) - wanted_since, Duration::zero());
}

// An order before this time takes effect while the peer still waits, even if the peer has noticed
// the loss a deadtime earlier. A node that has not seen the peer leave has no such turn.
MonoTime FenceRace::end_of_first_turn(NodeId peer, MonoTime wanted_since) const {
    const config::Settings& config = known_.s.config;
    const MonoTime left_at = peers_.at(peer).left_at;
    if (known_.s.dropped.g16_clock) return kNever;
    if (left_at == kNever) return wanted_since;
    const bool is_first = rank(known_.s.self) < rank(peer);
    return left_at + (is_first ? longest_attempt(known_.s.self, peer) : first_round(peer)) -
           config.fencing.timeout - config.deadtime;
}

// The second node does not wait if it believes that everything runs here.
FenceRace::Turn FenceRace::turn_of_first(NodeId peer, MonoTime wanted_since,
                                         MonoTime tries_at) const {
    const Peer& p = peers_.at(peer);
    const bool may_be_believed = p.told_of_all_at != kNever && !known_.s.dropped.g16_late &&
                                 p.told_of_all_at >= p.left_at - 2 * known_.s.config.deadtime;
    if (!may_be_believed && !is_late(peer, tries_at)) return {};
    return {.patience = rest_of_first_round(peer, wanted_since)};
}

// What has kept this node from fencing may have kept the first one too, and stopped its groups.
FenceRace::Turn FenceRace::turn_of_second(NodeId peer, MonoTime wanted_since) const {
    const Duration theirs = longest_attempt(peer, known_.s.self);
    if (known_.s.dropped.g16_race) return {};
    if (is_late(peer, wanted_since))
        return {.patience = rest_of_first_round(peer, wanted_since) + theirs, .is_rival = true};
    return is_content(peer) ? Turn{} : Turn{.patience = theirs, .is_rival = true};
}

bool FenceRace::is_content(NodeId peer) const {
    const std::optional<Report>& report = known_.peers.at(peer).report;
    return report && runs_everything(*report);
}

FenceRace::Turn FenceRace::turn_against(NodeId peer, MonoTime wanted_since,
                                        MonoTime tries_at) const {
    const bool has_quorum = known_.s.config.has_quorum() && !contact_.quorum_ignored();
    const bool is_first = rank(known_.s.self) < rank(peer);
    const bool can_fence_us = longest_attempt(peer, known_.s.self) > Duration::zero();
    Turn turn;
    if (can_fence_us && known_.in_view(peer)) {
        turn = turn_in_view(peer);
    } else if (can_fence_us && !has_quorum && !contact_.witness().has_won()) {
        turn = is_first ? turn_of_first(peer, wanted_since, tries_at)
                        : turn_of_second(peer, wanted_since);
        turn.late_from = end_of_first_turn(peer, wanted_since);
    }
    // That order has outlived its reason, and may still switch this node off.
    const std::optional<Report>& report = known_.peers.at(peer).report;
    if (report && report->ordered_off.contains(known_.s.self) && !known_.s.dropped.g16_race)
        turn.patience = std::max(turn.patience, longest_attempt(peer, known_.s.self));
    if (!is_first && !has_quorum && !is_content(peer)) turn.delay = known_.s.config.fencing.delay;
    return turn;
}

}  // namespace hb::resource
