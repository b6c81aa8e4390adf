// FenceRace: whose turn it is when two nodes may fence each other (G16). An order to a device
// cannot be taken back, and silence does not show that the peer has given none. So a node waits
// until every order that the peer may give before it has run out. It only computes these waits.
#pragma once

#include <map>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class FenceRace {
  public:
    struct Turn {  // as in ipc::FenceWish
        Duration delay{};
        Duration patience{};
        bool is_rival = false;
        MonoTime late_from = kNever;
    };

    FenceRace(const Situation& known, const Contact& contact) : known_(known), contact_(contact) {}

    // Follows the view, and what this node tells its peers.
    void watch(const Report& own, MonoTime now);
    // The waits count from `wanted_since`. If a try has failed, the next may begin as late as
    // `tries_at`.
    [[nodiscard]] Turn turn_against(NodeId peer, MonoTime wanted_since, MonoTime tries_at) const;
    [[nodiscard]] Duration longest_attempt(NodeId by, NodeId target) const;
    // For so long after a loss, the nodes take the turns of those that wanted to fence at once.
    // Zero: the peer cannot fence this node.
    [[nodiscard]] Duration first_round(NodeId peer) const;

  private:
    struct Peer {
        bool is_in_view = false;
        MonoTime left_at = kNever;
        MonoTime told_of_all_at = kNever;  // the last time that it was told that all runs here
    };

    [[nodiscard]] bool runs_everything(const Report& report) const;
    [[nodiscard]] bool is_content(NodeId peer) const;  // by its last report, it runs everything
    [[nodiscard]] bool is_late(NodeId peer, MonoTime at) const;
    [[nodiscard]] Duration rest_of_first_round(NodeId peer, MonoTime wanted_since) const;
    [[nodiscard]] MonoTime end_of_first_turn(NodeId peer, MonoTime wanted_since) const;
    [[nodiscard]] Turn turn_in_view(NodeId peer) const;
    [[nodiscard]] Turn turn_of_first(NodeId peer, MonoTime wanted_since, MonoTime tries_at) const;
    [[nodiscard]] Turn turn_of_second(NodeId peer, MonoTime wanted_since) const;

    const Situation& known_;
    const Contact& contact_;
    std::map<NodeId, Peer> peers_;
    bool runs_everything_ = false;
    bool is_stuck_ = false;  // a member may fence this node (T13, H5)
};

}  // namespace hb::resource
