// Holders: tells the agents what they need to know of other owners. hb-connections learns which
// node runs each group (K2). ProviderWatch learns whether it may take an address back (P3), and
// when a second owner has let go (P4). No decision about a group rests on this part.
#pragma once

#include <set>

#include "common/ipc/connections.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/drains.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Holders {
  public:
    Holders(const Situation& known, Outbox& outbox, const Contact& contact, const Fencing& fencing,
            const Drains& drains)
        : known_(known), outbox_(outbox), contact_(contact), fencing_(fencing), drains_(drains) {}

    void tell();

  private:
    [[nodiscard]] bool may_take_back() const;
    [[nodiscard]] bool cannot_hold_anything(const PeerFacts& peer) const;

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const Fencing& fencing_;
    const Drains& drains_;
    ipc::GroupHolders told_;
    std::set<GroupName> held_twice_;  // here, and by a member that has not stopped them yet
    bool told_take_back_ = false;
};

}  // namespace hb::resource
