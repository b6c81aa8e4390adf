// Contact: is this node in touch with its peers, with a majority of them, and with the network?
// (L1 to L3, L5). What it holds may be taken by a peer as soon as it is not.
//
// There are two books of leases: acknowledgements that came behind view and report allow starts
// (T9.3); those straight from hb-comm say whether there is contact at all, also while hb-membership
// is dead.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/time.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-resource/ownership/lease_book.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/ping_evidence.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/witness_support.hpp"

namespace hb::resource {

class Contact {
  public:
    Contact(const Situation& known, Outbox& outbox);

    // ---- what the neighbours say
    void acknowledged(const ipc::Lease& lease, MonoTime now);
    void acknowledged(const ipc::Acknowledged& lease, MonoTime now);
    void comm_is_there(const ipc::CommReady& m, MonoTime now);
    void ping_answered(MonoTime when) { pings_.answered(when, known_.s.config.keepalive); }
    void forget_leases() { leases_.forget(); }  // those that allow starts
    [[nodiscard]] WitnessSupport& witness() { return witness_; }
    // True: this process and hb-comm both paused, so the whole host did.
    bool paused(Duration gap, MonoTime now);
    bool comm_paused(const ipc::CommStoodStill& m, MonoTime now);
    void no_carrier(const std::set<std::string>& interfaces, MonoTime now);
    void ignore_quorum(bool on) { quorum_ignored_ = on; }

    // ---- a reload
    void deadtime_changes(Duration to);
    void ping_nodes_change(const OwnershipSettings& to, MonoTime now);

    // Draws the conclusions. `holds_anything`: a warning says that it is let go of.
    void judge(bool holds_anything, MonoTime now);

    [[nodiscard]] const WitnessSupport& witness() const { return witness_; }
    // Of three and more nodes, or of two nodes and their witness (L2, Q7).
    [[nodiscard]] bool has_no_majority() const { return no_majority_; }
    [[nodiscard]] bool is_isolated() const { return isolated_; }
    [[nodiscard]] bool is_lost() const { return no_majority_ || isolated_; }
    // L11: when this node removes the addresses that it still has. kForever unless it is lost.
    [[nodiscard]] MonoTime addresses_due() const { return addresses_due_; }
    // G5: when its watchdog is fed no more unless all has stopped. kForever with a majority.
    [[nodiscard]] MonoTime reset_due() const { return reset_due_; }
    // L14: this node runs a group of addresses alone, has lost the carrier for it, and has not been
    // acknowledged since by that peer.
    [[nodiscard]] bool is_unplugged_from(NodeId peer, const Group& g) const;
    // When it releases the group, if that holds for all other members. Otherwise kForever.
    [[nodiscard]] MonoTime unplugged_until(const Group& g, MonoTime now) const;
    [[nodiscard]] bool is_unplugged() const;  // from any member, with any group
    [[nodiscard]] bool has_paused_since(MonoTime then) const { return paused_at_ >= then; }
    [[nodiscard]] bool quorum_ignored() const { return quorum_ignored_; }
    [[nodiscard]] bool pings_count() const {
        return known_.s.has_ping_nodes() && (pings_.counts() || known_.s.dropped.l3_mute);
    }
    // G7 would keep this node from a takeover.
    [[nodiscard]] bool no_ping_answers(MonoTime now) const {
        return pings_count() && now >= pings_expected() &&
               !pings_.answers(now, known_.s.config.deadtime);
    }
    [[nodiscard]] const PingEvidence& pings() const { return pings_; }
    [[nodiscard]] const LeaseBook& behind_reports() const { return leases_; }
    [[nodiscard]] const LeaseBook& straight() const { return straight_; }
    // Since when hb-comm listens for Heartbeat's frames (G11); `now`: there is no hb-comm yet.
    [[nodiscard]] std::optional<MonoTime> listens_since(MonoTime now) const {
        return comm_since_ ? listens_since_ : std::optional(now);
    }
    [[nodiscard]] MonoTime listened_for(Duration d) const {
        return listens_since_ ? *listens_since_ + d : kNever;
    }
    // The first of the instants after `from` at which one of the answers above may change.
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    [[nodiscard]] MonoTime no_carrier_since(const Group& g) const;
    [[nodiscard]] bool has_majority(MonoTime now) const;
    [[nodiscard]] bool is_unsupported(MonoTime now) const;
    // Until when this node has, or had, leases from so many peers. kNever: it knows of none.
    [[nodiscard]] MonoTime leased_until(std::size_t peers) const;
    void lose_majority(MonoTime now);
    void begin_letting_go(MonoTime since, Duration handover, MonoTime now);
    void tell_of_majority(bool lost, bool holds_anything);
    [[nodiscard]] bool has_a_peer(MonoTime now) const;
    [[nodiscard]] Duration announced(Duration deadtime) const {
        return known_.s.dropped.l8_announced ? Duration{} : deadtime;
    }
    // After a birth, a new hb-comm or a pause, what hb-comm knows may still wait in the channel.
    [[nodiscard]] Duration grace(MonoTime now) const { return known_.short_deadtime(now) / 4; }
    [[nodiscard]] MonoTime pings_expected() const;
    void tell_of_mute_pings(MonoTime now);

    const Situation& known_;
    Outbox& outbox_;
    LeaseBook leases_;
    LeaseBook straight_;
    PingEvidence pings_;
    WitnessSupport witness_;
    std::map<std::string, MonoTime> no_carrier_;  // since when, by interface
    std::optional<MonoTime> comm_since_;
    // Since when this life had an hb-comm that listened; none: it does not say.
    std::optional<MonoTime> listens_since_;
    std::optional<MonoTime> paused_at_;
    std::optional<MonoTime> comm_paused_at_;
    MonoTime addresses_due_ = kForever;
    MonoTime reset_due_ = kForever;
    bool quorum_ignored_ = false;
    bool no_majority_ = false;
    bool isolated_ = false;
};

}  // namespace hb::resource
