// LastOwners: the groups that this node has run, and that it has let no other node have since
// (G17). A missing node cannot have started such a group without a proof against this one. The
// knowledge is kept in the run directory, so it outlives the suite, but not the boot. Pure.
#pragma once

#include <string>

#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class LastOwners {
  public:
    LastOwners(const Situation& known, Outbox& outbox, const NodeConditions& conditions);

    // For a group that an earlier life of this process may have run.
    void recall(const Group& g);
    // It has passed the gate.
    void starts(const Group& g) { owners_[g].is_here = true; }
    // Call it before each report. It gives up what that report would let another node start.
    void judge();

    // Whether no node outside the view can have started the group.
    [[nodiscard]] bool shuts_out_the_missing(const Group& g) const;

    const GroupLastOwner& add_group(GroupSlot slot) { return owners_.add(slot); }

  private:
    [[nodiscard]] bool is_sole_owner(const Group& g) const;
    [[nodiscard]] bool lets_another_start(const Group& g) const;
    [[nodiscard]] bool can_be_proved_off() const;

    const Situation& known_;
    Outbox& outbox_;
    const NodeConditions& conditions_;
    PerGroup<GroupLastOwner> owners_;
    std::string saved_;
};

}  // namespace hb::resource
