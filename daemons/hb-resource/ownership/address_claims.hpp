// AddressClaims: for which addresses hb-comm answers on behalf of this node, and which it asks the
// network for (G8, G9, L7). One Watch says both; it replaces the one before.
//
// Claimed is what is active here, or may be. An address is asked for as soon as its owner is late,
// so that a peer that is really gone costs no time beyond the deadtime.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "daemons/hb-resource/groups/soonest.hpp"
#include "daemons/hb-resource/ownership/address_questions.hpp"
#include "daemons/hb-resource/ownership/connectivity.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/owner_table.hpp"
#include "daemons/hb-resource/ownership/peer_hosts.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class AddressClaims {
  public:
    AddressClaims(const Situation& known, Outbox& outbox, const Contact& contact,
                  Connectivity& connectivity, const Fencing& fencing, const OwnerTable& table)
        : known_(known),
          outbox_(outbox),
          contact_(contact),
          connectivity_(connectivity),
          fencing_(fencing),
          table_(table) {}

    // ---- what is heard
    void comm_is_there() { comm_there_ = resend_ = true; }
    void comm_is_gone();
    void forget_silence(MonoTime now);  // hb-comm heard nothing for a while
    void places_are(const GroupPlaces& m);
    // L9: the group has gained resources, whose addresses are claimed before they start.
    void await_places(const Group& g) { addresses_[g].known = false; }
    // L9: the part that a group has lost may have any of its addresses.
    void inherit_places(const Group& part, const Group& whole) {
        addresses_[part] = {.known = true, .places = whole.addresses.places};
    }
    void heard(const ipc::ProbeStatuses& m, MonoTime now);
    void heard(const ipc::AddressConflict& m, MonoTime now);
    void learn(NodeId peer, const Report& report) { ping_targets_.learn(peer, report); }
    void all_read() { questions_.all_read(); }
    [[nodiscard]] bool has_unread() const { return questions_.has_unread(); }

    void forget_conflicts(MonoTime now);
    void follow_unwatched(MonoTime now);
    void announce_while_a_node_is_missing();
    // What an earlier life of this process held stays claimed until the kernel was asked. Before it
    // is known what that is nothing is claimed, and nothing starts.
    [[nodiscard]] bool are_known(MonoTime now) const;
    // No group with an address starts while no process answers for it (I7).
    [[nodiscard]] bool can_claim(const Group& g) const {
        return comm_there_ || g.addresses.places.empty() || known_.s.dropped.claim_unheard;
    }
    // G15: also for the addresses of the groups that this node would not start.
    [[nodiscard]] bool asks_for_all() const;
    void tell_comm(MonoTime now, std::optional<MonoTime> silent_until,
                   std::vector<OwnershipAction>& out);
    [[nodiscard]] const AddressQuestions& questions() const { return questions_; }
    [[nodiscard]] const PingTargets& ping_targets() const { return ping_targets_; }
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;      // of what is asked for
    [[nodiscard]] MonoTime findings_deadline(MonoTime from) const;  // conflicts, and M6

    const GroupAddresses& add_group(GroupSlot slot) { return addresses_.add(slot); }

  private:
    struct Prospect {  // what is left of the view without the members that are late
        View rest;
        bool is_smaller = false;  // than all nodes: this one may have to take over
        bool has_outsiders = false;
        bool hears_outsiders = false;
        bool all_reported = false;
        std::optional<std::map<GroupName, NodeId>> owners;  // worked out when it is needed
    };

    [[nodiscard]] bool is_claimed(const Group& g) const;
    [[nodiscard]] bool is_late(const PeerFacts& p, MonoTime now) const;
    [[nodiscard]] Duration late_after() const;
    [[nodiscard]] Prospect prospect(MonoTime now) const;
    [[nodiscard]] bool is_worth_asking(const Group& g, Prospect& p, MonoTime now) const;
    [[nodiscard]] MonoTime decided_from(const Group& g, MonoTime now) const;
    void ask_through_silent_ports(ipc::Watch& w, MonoTime now) const;
    void ask_for_missing_hosts(ipc::Watch& w, MonoTime now) const;
    [[nodiscard]] const PlacedAddress* unwatched_address(const Group& g) const;
    [[nodiscard]] MonoTime silent_from(const Group& g) const;
    [[nodiscard]] ipc::Watch make_watch(MonoTime now) const;
    [[nodiscard]] Duration conflict_shown() const {
        return std::max<Duration>(60s, 3 * known_.s.config.deadtime);
    }

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    Connectivity& connectivity_;
    const Fencing& fencing_;
    const OwnerTable& table_;
    PerGroup<GroupAddresses> addresses_;
    AddressQuestions questions_;
    PingTargets ping_targets_{known_, outbox_};
    std::optional<ipc::Watch> last_;
    MonoTime listens_from_ = kNever;  // the end of the last gap
    bool keeps_announcing_ = false;
    bool comm_there_ = false;
    bool resend_ = false;  // hb-comm is another one, or asks anew
};

}  // namespace hb::resource
