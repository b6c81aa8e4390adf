#include "daemons/hb-resource/ownership/holders.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace hb::resource {

void Holders::tell() {
    // The last report of a member counts beyond its view, or every new view would interrupt all.
    std::vector<std::pair<NodeId, const Report*>> members;
    for (const auto& [id, peer] : known_.peers)
        if (const Member* const member = known_.view ? known_.view->find(id) : nullptr;
            member != nullptr && peer.report &&
            peer.report->incarnation.generation == member->incarnation.generation)
            members.emplace_back(id, &*peer.report);

    ipc::GroupHolders all;
    for (const auto& [name, g] : known_.groups) {
        std::optional<NodeId> other;
        bool is_stopping_there = false;
        for (const auto& [id, report] : members) {
            const auto said = report->groups.find(name);
            if (said == report->groups.end()) continue;
            if (said->second.state == GroupState::kRunning) other = id;
            is_stopping_there = is_stopping_there || said->second.state == GroupState::kStopping;
        }
        const bool is_here = g.state() == GroupState::kRunning;
        if (is_here || other)
            all.holders.push_back({name, is_here ? known_.s.self : *other, drains_.is_under_way(g),
                                   !g.gate.unsure.empty()});
        if (is_here && (other || is_stopping_there))
            held_twice_.insert(name);
        else if (held_twice_.erase(name) > 0 && is_here)
            outbox_.after_publish(RouteAgain{name});
    }
    if (all != told_) {
        told_ = all;
        outbox_.after_publish(std::move(all));
    }
    if (const bool on = may_take_back(); std::exchange(told_take_back_, on) != on)
        outbox_.after_publish(MayTakeBack{on});
}

bool Holders::cannot_hold_anything(const PeerFacts& peer) const {
    const std::uint64_t generation = peer.status.generation;
    const bool has_left =
        peer.report && peer.report->leaving && peer.report->incarnation.generation >= generation;
    // A vote of an earlier absence does not count.
    const bool is_outvoted =
        contact_.witness().voted() >= std::min(known_.view_since, peer.status.last_heard);
    return is_outvoted || fencing_.is_off(peer.status.peer, generation) ||
           (has_left && std::ranges::all_of(peer.report->groups, [](const auto& group) {
                return group.second.state == GroupState::kStopped;
            }));
}

// With a witness or a quorum, a node that is not lost is the only one that may run groups.
bool Holders::may_take_back() const {
    if (!known_.view || contact_.is_lost()) return false;
    if (contact_.witness().counts() || known_.s.config.has_quorum()) return true;
    return std::ranges::all_of(known_.peers, [this](const auto& peer) {
        return (known_.in_view(peer.first) && peer.second.is_heard()) ||
               cannot_hold_anything(peer.second);
    });
}

}  // namespace hb::resource
