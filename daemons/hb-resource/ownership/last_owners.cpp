#include "daemons/hb-resource/ownership/last_owners.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace hb::resource {

LastOwners::LastOwners(const Situation& known, Outbox& outbox, const NodeConditions& conditions)
    : known_(known),
      outbox_(outbox),
      conditions_(conditions),
      saved_(known.s.stored.text(StateFile::kLastOwner)) {}

void LastOwners::recall(const Group& g) {
    owners_[g].is_here = std::ranges::contains(split(saved_, '\n'), g.settings.name);
}

// A group may have been found here, or may have run since before an upgrade.
bool LastOwners::is_sole_owner(const Group& g) const {
    return g.state() == GroupState::kRunning && g.row() && g.row()->owner == known_.s.self &&
           std::ranges::all_of(known_.peers, [&](const auto& peer) {
               const GroupReport* const said = known_.said_by(peer.first, g.settings.name);
               return said != nullptr && said->state == GroupState::kStopped;
           });
}

bool LastOwners::can_be_proved_off() const {
    return known_.s.watchdog || std::ranges::any_of(known_.s.fencing, [this](NodeSet covered) {
               return covered.contains(known_.s.self);
           });
}

bool LastOwners::lets_another_start(const Group& g) const {
    if (g.state() != GroupState::kStopped) return false;
    const bool is_alone = known_.view ? known_.view->members.size() == 1 : !known_.remembered_view;
    // The row does not help, because a member may already have a newer one.
    if (!known_.departure.is_said()) return !is_alone;
    // A peer that hears the goodbye of a last owner waits, so this is only for a suite that may be
    // restarted while it is alone.
    const auto is_heard = [](const auto& peer) { return peer.second.is_heard(); };
    return !is_alone || std::ranges::any_of(known_.peers, is_heard) ||
           conditions_.is_host_stopping() || can_be_proved_off();
}

void LastOwners::judge() {
    std::string text;
    for (const auto& [name, g] : known_.groups) {
        GroupLastOwner& owner = owners_[g];
        owner.is_here = owner.is_here ? !lets_another_start(g) || known_.s.dropped.g17_handed
                                      : is_sole_owner(g);
        // Other groups need the file only for M7.
        if (owner.is_here && (!g.settings.disks.empty() || g.maintenance.on))
            text.append(name).push_back('\n');
        if (g.settings.disks.empty() || !known_.view) continue;
        for (const Member& m : known_.view->members)
            if (m.node != known_.s.self)
                if (const GroupReport* said = known_.said_by(m.node, name);
                    said != nullptr && said->is_last_owner)
                    owner.was_member_in = known_.view->id;
    }
    if (std::exchange(saved_, text) != text)
        outbox_.before_publish(ipc::Store{StateFile::kLastOwner, std::move(text)});
}

bool LastOwners::shuts_out_the_missing(const Group& g) const {
    return !can_be_proved_off() && !known_.s.dropped.g17_last &&
           (g.last_owner.is_here || (known_.view && g.last_owner.was_member_in == known_.view->id));
}

}  // namespace hb::resource
