#include "daemons/hb-resource/ownership/fence_race.hpp"

#include <algorithm>

namespace hb::resource {

// Such a node has no reason to fence. A primary of replicated data always has one (D5).
bool FenceRace::runs_everything(const Report& report) const {
    return report.data.empty() && std::ranges::all_of(known_.groups, [&](const auto& g) {
               const auto it = report.groups.find(g.first);
               return it != report.groups.end() && it->second.state == GroupState::kRunning;
           });
}

void FenceRace::watch(const Report& own) {
    is_stuck_ = std::ranges::any_of(own.groups, [](const auto& g) {
        return g.second.state == GroupState::kFailed ||
               g.second.conditions.has(ConditionKind::kNeedsPowerOff);
    });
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
Duration FenceRace::patience_in_view(NodeId peer) const {
    const NodeId self = known_.s.self;
    if (!is_stuck_ || known_.s.dropped.g16_stuck) return {};
    const Duration ours = rank(self) < rank(peer) ? Duration::zero() : longest_attempt(self, peer);
    return longest_attempt(peer, self) + ours;
}

bool FenceRace::is_content(NodeId peer) const {
    const std::optional<Report>& report = known_.peers.at(peer).report;
    return report && runs_everything(*report);
}

FenceRace::Turn FenceRace::turn_against(NodeId peer, const Answers& answers) const {
    const TestOnlyRulesDropped& dropped = known_.s.dropped;
    const bool has_quorum = known_.s.config.has_quorum() && !contact_.quorum_ignored();
    const bool goes_second = rank(peer) < rank(known_.s.self) && !has_quorum && !is_content(peer);
    const Duration theirs = longest_attempt(peer, known_.s.self);
    Turn turn;
    if (goes_second && !dropped.g16_delay) turn.delay = known_.s.config.fencing.delay;
    if (theirs == Duration::zero()) return turn;
    const bool gives_way = goes_second && !contact_.witness().has_won() && !dropped.g16_race;
    if (known_.in_view(peer))
        turn.patience = patience_in_view(peer);
    else if (gives_way && (answers.go_on || dropped.g16_silent))
        turn.patience = theirs;
    else if (gives_way && answers.ended_after && !dropped.g16_late)
        // The cut that has silenced the peer may only now make it give its own order.
        turn.patience = std::min(theirs, *answers.ended_after + turn.delay);
    // That order has outlived its reason, and may still switch this node off.
    const std::optional<Report>& report = known_.peers.at(peer).report;
    if (report && report->ordered_off.contains(known_.s.self) && !dropped.g16_race)
        turn.patience = std::max(turn.patience, theirs);
    return turn;
}

}  // namespace hb::resource
