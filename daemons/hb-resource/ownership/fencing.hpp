// Fencing: which nodes have to be switched off (G5, T13, an admin's word), and whether one is off.
// To switch them off is hb-fence's work. A confirmation is of one life of a node, and of the time
// since: a node that is heard later is not off.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/device_trust.hpp"
#include "daemons/hb-resource/ownership/fence_race.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Fencing {
  public:
    Fencing(const Situation& known, Outbox& outbox, const Contact& contact,
            const NodeConditions& conditions, MaintenanceRules& maintenance);

    // ---- what hb-fence says
    void fence_is_there();
    void fence_is_gone();
    void heard(const ipc::FenceState& m, MonoTime now);
    void heard(const ipc::FenceDeviceTrouble& m) { trouble_ = m; }
    void heard(const ipc::DeviceAnswer& m, MonoTime now) { trust_.heard(m, now); }
    void heard(const ipc::AdminAnswer& m);

    // ---- what the service network says
    void heard(const ipc::SuiteSeen& m);

    // ---- what others want
    void request(const ipc::AdminRequest& r, MonoTime now);
    void request_history(const ipc::AdminRequest& r);
    // O5. Returns the empty text unless a node hears the peer.
    [[nodiscard]] std::string why_not_lost(NodeId peer) const;
    // A fence device gets one try. If it fails, as it may without power, the admin's word counts.
    void declare_lost(NodeId peer, const std::string& who, MonoTime now);
    // Carries the declarations over a crash, and over the restart in a change of all nodes.
    void keep_losses(MonoTime now);
    // Withdraws the declaration. Returns false if there was none.
    [[nodiscard]] bool witness_hears_the_lost();
    [[nodiscard]] bool are_all_missing_lost() const;  // false if none is missing
    [[nodiscard]] NodeSet lost() const;               // those that count as off by now
    void gates_want_none() { gates_want_.clear(); }
    void gate_wants(NodeId peer, const std::string& why) { gates_want_.try_emplace(peer, why); }

    void peer_changed(const PeerFacts& p, const ipc::PeerStatus& before);
    // Takes a confirmation, or withdraws it (G14). Comes before any group is started.
    void judge(MonoTime now);
    // Draws the conclusions, and tells hb-fence.
    void decide(const Report& own, MonoTime now);

    // Has this node a device for it?
    [[nodiscard]] bool covers(NodeId peer) const { return covers(peer, known_.s.self); }
    [[nodiscard]] bool covers(NodeId peer, NodeId by) const;
    // Whether this node has a device for any peer, or any peer for this node.
    [[nodiscard]] bool is_in_use() const;
    // A quorum or a vote says that this node is not the one that is cut off.
    [[nodiscard]] bool has_arbiter() const;
    // G15: only a boot behind a cut may make this node miss the peer.
    [[nodiscard]] bool is_unmet(NodeId peer) const;
    // The generation of it that is confirmed to be off.
    [[nodiscard]] std::optional<std::uint64_t> confirmed(NodeId peer) const {
        return peers_.at(peer).confirmed;
    }
    // Also by a human's word that no device could check (L9).
    [[nodiscard]] bool is_off(NodeId peer, std::uint64_t generation) const;
    // How far it is: "try 3: fence_ipmilan: Connection timed out".
    [[nodiscard]] std::string progress(NodeId peer) const;
    // An answer for an address with one of these comes from a switch, not from a host.
    [[nodiscard]] std::set<MacAddress> macs_of_the_off(MonoTime now) const;
    void describe(Report& report) const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    struct Peer {
        bool wanted = false;
        MonoTime last_wanted{};
        std::string why;
        FenceRace::Turn turn;
        FenceRace::Answers answers;
        MonoTime seen_at = kNever;   // its suite, on the service network
        MonoTime alive_at = kNever;  // its suite or its kernel
        MonoTime state_at{};
        std::optional<MonoTime> order_ends;  // until then, an unconfirmed order may take effect
        std::vector<std::uint64_t> confirmed_by;  // the devices
        std::optional<std::string> asked_by;      // an admin
        std::optional<ipc::FenceState> state;     // hb-fence's newest word
        std::optional<std::uint64_t> confirmed;   // off, of this generation
        MonoTime confirmed_at{};
        bool is_declared_lost = false;
        // Off, of this generation, by a human's word: its haresources does not count any more (L9).
        std::optional<std::uint64_t> groups_confirmed;
    };

    [[nodiscard]] bool is_fenced(NodeId peer) const {
        return peers_.at(peer).confirmed == known_.peers.at(peer).known_generation;
    }
    [[nodiscard]] MonoTime off_for_certain_until(NodeId peer, MonoTime now) const;
    void choose_waits(NodeId peer, MonoTime now);
    [[nodiscard]] MonoTime alive_until(const Peer& p) const;
    [[nodiscard]] std::string failed_stop_of(NodeId peer) const;
    [[nodiscard]] std::string reason_for(NodeId peer) const;
    [[nodiscard]] bool lingers(NodeId peer, MonoTime now) const;
    void tell_fence();
    void confirm(NodeId peer, const std::string& by, MonoTime now);
    void ask(const ipc::AdminRequest& r, ipc::FenceRequestKind kind, std::uint64_t generation);
    void confirm_without_device(const ipc::AdminRequest& r, MonoTime now);

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const NodeConditions& conditions_;
    MaintenanceRules& maintenance_;
    DeviceTrust trust_;
    FenceRace race_;
    std::map<NodeId, Peer> peers_;
    std::map<NodeId, std::string> gates_want_;  // for which group
    bool there_ = false;                        // hb-fence
    ipc::FenceDeviceTrouble trouble_;
    NodeSet remembered_lost_;
    std::optional<ipc::FenceWishes> told_;
    std::set<std::uint64_t> requests_;  // not answered yet
};

}  // namespace hb::resource
