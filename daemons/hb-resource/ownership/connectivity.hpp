// Connectivity: how well each node reaches the clients of a group, and what follows from it (T4).
// Every member's hb-ipfail says which ping nodes answer it, every hb-resource whether the
// interfaces of a group have a carrier; the coordinator compares.
//
// - Loss of carrier moves what lives on that interface, at once; a moment is given to the others,
//   since a switch that dies takes the carrier of all.
// - For a routed address, an established BGP session takes the place of the carrier (R4).
// - Fewer ping nodes move a group to a node that surely reaches more. What is unsure (late, or back
//   for a moment only) counts for the owner and not for others: nothing moves while both go blind,
//   or see again, one after the other.
// - Only ping nodes that are reached over the interfaces of a group count for it.
// - No node is better off than another that is as blind: without carrier, or where there are ping
//   nodes and none of them answers, though they did before.
// - After such a move the next one waits for a hold time, which doubles with each move until the
//   group has been left alone for ten minutes; failback waits until the preferred node was no worse
//   off for that long. The first move is never delayed. A group of addresses alone waits for at
//   most 8 s on a host that fails its health check.
// - Failback waits, too, until the owner has answered the preferred node through its switch
//   (PortWatch).
// - A timeout of a check moves a group only once (TimeoutLatch).
// - Where an admin asked for the group to be, it stays until that node is worse off than it was
//   then.
// - Where an hb-ipfail does not run there is no opinion, and nothing moves.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemons/hb-resource/ownership/client_routes.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/placement.hpp"
#include "daemons/hb-resource/ownership/port_watch.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/timeout_latch.hpp"
#include "daemons/hb-resource/ownership/untried_groups.hpp"

namespace hb::resource {

class Connectivity {
  public:
    Connectivity(const Situation& known, Outbox& outbox, const Contact& contact,
                 const ClientRoutes& routes, const NodeConditions& conditions,
                 const TimeoutLatch& latch, const UntriedGroups& untried)
        : known_(known),
          outbox_(outbox),
          contact_(contact),
          routes_(routes),
          conditions_(conditions),
          latch_(latch),
          untried_(untried),
          ports_(known.born) {}

    // ---- what is heard
    void ipfail_says(const ipc::PeerPing& m);
    void carriers_are(const NoCarrier& m, MonoTime now) { ports_.no_carrier(m.interfaces, now); }
    void ping_nodes_are(const PingPlaces& m) { ping_places_ = m; }
    // H8: this node was paused, cut off or sick until now.
    void was_disturbed(MonoTime now) { disturbed_at_ = now; }
    void port_answered(const std::string& interface, MonoTime when) {
        ports_.heard(interface, when);
    }
    void ping_nodes_change(bool some_are_left);  // by a reload

    // ---- of this node, for its report
    [[nodiscard]] bool is_unsteady(NodeId n, const Group& g, MonoTime now) const;
    // Only of groups that would come back to this node by failback.
    [[nodiscard]] bool port_is_silent(const Group& g, MonoTime now) const;
    [[nodiscard]] bool port_is_silent(const Group& g, const PlacedAddress& place,
                                      MonoTime now) const;
    void tell_of_silent_ports(MonoTime now);

    // ---- for the coordinator
    void compare(PlacementInput& in, const Group& g, MonoTime now) const;
    // Notes what only the passing of time shows.
    using CandidatesOf = std::function<std::vector<Candidate>(const Group&)>;
    void note(const CandidatesOf& candidates, MonoTime now);
    void note_placement(const Group& g, const Placement& p, const Row* before, MonoTime now);
    [[nodiscard]] bool follows_timeout(const Group& g, const Placement& p) const;
    void note_written(const Group& g, const GroupReach::RowId& row) { reach_[g].written(row); }
    void enter_view(const Group& g) { reach_[g].enter_view(); }
    // How long the next move away from a failing health check has to wait from now.
    [[nodiscard]] Duration hold_of(const Group& g, MonoTime now) const;
    // Reads back what an earlier coordinator, or an earlier life, wrote into its rows.
    void recall(const Table& from, bool own, MonoTime now);

    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupReach& add_group(GroupSlot slot) { return reach_.add(slot); }

  private:
    [[nodiscard]] bool concerns(const std::string& ping, const Group& g) const;
    [[nodiscard]] bool has_ping_nodes(const Group& g) const;
    [[nodiscard]] Connection connection(NodeId n, const Group& g) const;
    [[nodiscard]] Connection without_latched(Connection owner_has, const Group& g,
                                             NodeId owner) const;
    [[nodiscard]] std::optional<CauseKind> better(const Connection& a, const Connection& than,
                                                  const Group& g, MonoTime now) const;
    [[nodiscard]] bool port_is_silent(NodeId n, const Group& g, MonoTime now) const;
    [[nodiscard]] Duration shortest_hold() const {
        return known_.s.dropped.t4_hold ? Duration{} : 2 * known_.s.config.deadtime;
    }
    [[nodiscard]] Duration owner_keeps(const Group& g, const Connection& owner_has,
                                       MonoTime now) const;
    [[nodiscard]] Duration carrier_settles(const Group& g) const;
    [[nodiscard]] bool opinion_is_awaited(const Connection& a, const Connection& b,
                                          MonoTime now) const;
    [[nodiscard]] MonoTime opinions_due() const;
    void note_wanted(const Group& g, NodeId owner, const Connection& owner_has);
    void note_no_pings(const Group& g, const Connection& owner_has);
    void note_preferred(const Group& g, bool worse_now, MonoTime now);
    void note_held(const Group& g, NodeId owner, const Connection& owner_has,
                   const CandidatesOf& candidates, MonoTime now);

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const ClientRoutes& routes_;
    const NodeConditions& conditions_;
    const TimeoutLatch& latch_;
    const UntriedGroups& untried_;
    PerGroup<GroupReach> reach_;
    std::optional<PingReport> own_ping_;  // by this node's hb-ipfail
    bool pings_answer_a_node_ = false;    // by what any hb-ipfail says
    std::optional<PingPlaces> ping_places_;
    PortWatch ports_;
    std::optional<MonoTime> disturbed_at_;
};

}  // namespace hb::resource
