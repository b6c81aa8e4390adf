// FenceRace: whose turn it is when two nodes may fence each other (G16). An order to a device
// cannot be taken back, so a node waits out the attempt of a peer that is alive and goes first. A
// silent peer has most likely hung, and gets only `fence_delay`. It only computes these waits.
#pragma once

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class FenceRace {
  public:
    struct Turn {  // as in ipc::FenceWish
        Duration delay{};
        Duration patience{};
    };

    FenceRace(const Situation& known, const Contact& contact) : known_(known), contact_(contact) {}

    void watch(const Report& own);
    // `does_answer`: the peer's suite still answers on some network.
    [[nodiscard]] Turn turn_against(NodeId peer, bool does_answer) const;
    [[nodiscard]] Duration longest_attempt(NodeId by, NodeId target) const;

  private:
    [[nodiscard]] bool runs_everything(const Report& report) const;
    [[nodiscard]] bool is_content(NodeId peer) const;  // by its last report, it runs everything
    [[nodiscard]] Duration patience_in_view(NodeId peer) const;

    const Situation& known_;
    const Contact& contact_;
    bool is_stuck_ = false;  // a member may fence this node (T13, H5)
};

}  // namespace hb::resource
