// Starting: when this node starts a group that its row gives to it: after the promises and leases
// of the view's members (T9), and after the gate, which judges the nodes outside the view (G1 to
// G15).
#pragma once

#include <string>

#include "daemons/hb-resource/groups/soonest.hpp"
#include "daemons/hb-resource/ownership/address_claims.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/gate.hpp"
#include "daemons/hb-resource/ownership/last_owners.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/pair_watchdog.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/reservations.hpp"
#include "daemons/hb-resource/ownership/route_serials.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/watchdog_rules.hpp"

namespace hb::resource {

class Starting {
  public:
    Starting(const Situation& known, GroupList& groups, Outbox& outbox, const Contact& contact,
             Fencing& fencing, const AddressClaims& claims, const WatchdogRules& watchdog,
             const PairWatchdog& pair_watchdog, RouteSerials& serials, LastOwners& last_owners,
             Reservations& reservations)
        : known_(known),
          groups_(groups),
          outbox_(outbox),
          contact_(contact),
          fencing_(fencing),
          claims_(claims),
          watchdog_(watchdog),
          pair_watchdog_(pair_watchdog),
          serials_(serials),
          last_owners_(last_owners),
          reservations_(reservations) {}

    void start_what_may(MonoTime now);
    // T9.2 holds for every member: where one does not know the group, no node starts it.
    void name_strangers();
    // O3: what would keep a running group from starting again; empty: nothing.
    [[nodiscard]] std::string why_no_second_start(const Group& g, MonoTime now) const;
    // Does a group wait for its start?
    [[nodiscard]] bool is_waiting() const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupGate& add_group(GroupSlot slot) { return gates_.add(slot); }

  private:
    void note_holders(const Group& g);
    void begin_doubts(const Group& g);
    void end_doubts(const Group& g);
    [[nodiscard]] bool wants_to_start(const Group& g) const;
    [[nodiscard]] std::string start_forbidden(const Group& g, MonoTime now) const;
    [[nodiscard]] std::string forbidden_by(NodeId member, const Group& g, MonoTime now) const;
    [[nodiscard]] std::optional<HiddenPeer> hidden(NodeId peer, const Group& g) const;
    [[nodiscard]] GatePeer gate_peer(NodeId id, const PeerFacts& p, const Group& g,
                                     MonoTime now) const;
    [[nodiscard]] SignsOfLife signs_of_life(MonoTime now) const;
    [[nodiscard]] bool is_answered(const Group& g, MonoTime now) const;
    [[nodiscard]] GateVerdict ask_gate(const Group& g, const SignsOfLife& signs,
                                       MonoTime now) const;
    [[nodiscard]] MonoTime gate_may_open(const Group& g, MonoTime from) const;
    void stay_closed(const Group& g, const GateVerdict& v);
    void start(const Group& g, const GateVerdict& v);

    const Situation& known_;
    GroupList& groups_;
    Outbox& outbox_;
    const Contact& contact_;
    Fencing& fencing_;
    const AddressClaims& claims_;
    const WatchdogRules& watchdog_;
    const PairWatchdog& pair_watchdog_;
    RouteSerials& serials_;
    LastOwners& last_owners_;
    Reservations& reservations_;
    PerGroup<GroupGate> gates_;
};

}  // namespace hb::resource
