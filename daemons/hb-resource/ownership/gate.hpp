// The takeover gate: may a group be started although some nodes are outside the view? Rules G1 to
// G18 of docs/internals/protocol.md, as a pure function of what is known. The first rule that fails
// is the reason.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "common/config/proofs.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-resource/groups/rules.hpp"

namespace hb::resource {

// Of a node's newest report, what matters for the group.
struct GateReport {
    bool leaving = false;
    std::uint64_t generation = 0;
    std::optional<GroupState> state;  // none: it does not know the group
    bool is_last_owner = false;
};

// G18: the network answers for one of the group's addresses, and no ping shows a node's start.
struct HiddenPeer {
    std::string interface;
    bool lacks_ucast_line = false;  // with one, a ping would
};

// What is known of one node, in or outside the view.
struct GatePeer {
    ipc::PeerStatus status;
    std::string name;
    std::optional<GateReport> report;
    bool lease_over = true;  // our lease from it has run out
    bool fence_covered = false;
    std::string fence_text;                          // how far its fencing is, for people
    std::optional<std::uint64_t> fenced_generation;  // confirmed off
    std::optional<MonoTime>
        lost_since;              // neither this node nor a node that it hears has heard it since
    bool old_heartbeat = false;  // it runs Heartbeat itself, as far as hb-comm knows
    bool keeps = false;          // it held the group in maintenance, and may still (M4)
    bool is_unmet = false;       // G15
    std::vector<ipc::ProbeStatus> own_probes = {};  // G18: for its host's own addresses
    std::optional<HiddenPeer> hidden = {};
};

// G12: what the questions for the addresses of all groups that wait here have shown.
struct SignsOfLife {
    // The nodes whose kernels have answered, each with one of these addresses.
    std::map<NodeId, IpAddress> answered;
    bool is_asking = false;  // a question has had neither an answer nor its time yet
};

struct GateInput {
    // Which node has a MAC address, "node1"; empty: none that is known.
    std::function<std::string(const MacAddress&)> node_with = {};
    GroupName group;
    NodeId self{};
    View view;
    std::vector<GatePeer> peers;  // every other configured node, by rank
    std::size_t nodes = 2;        // configured
    bool quorum_applies = false;
    bool quorum_ignored = false;           // by an admin, for this view
    bool witness_allows = true;            // Q6
    std::optional<MonoTime> witness_vote;  // since when this node has it
    bool ping_nodes = false;
    bool pings_count = false;  // one of them has answered this host before
    // Declared as evidence: the watchdog of a node with our deadtime has surely reset it this long
    // after it had to be done with letting go.
    std::optional<Duration> watchdog;
    // G13, in a pair: the peer has reported a watchdog, and this node relies on an ordinary vote.
    bool is_peer_armed = false;
    bool is_peer_outvoted = false;
    bool has_arbiter = false;  // as in Fencing
    config::GroupKind kind{};
    bool accepts_disk_risk = false;
    bool are_missing_shut_out = false;  // G17: the last owner is, or was, in this view
    bool is_reservation_proof = false;  // G19: it is won after the gate has opened
    Duration handover{};                // T of L4
    // Since when hb-comm listens for nodes that run Heartbeat itself; none: long enough.
    std::optional<MonoTime> listens_since;
    std::optional<MonoTime> ping_answered;
    std::optional<MonoTime> pings_whole_since;  // ping nodes have answered without a gap since then
    std::optional<MonoTime> asked_since;        // since when we ask for all addresses of the group
    std::vector<ipc::ProbeStatus>
        probes;  // one per address of the group; carrier false: not asked yet
    SignsOfLife signs;
    Duration deadtime{};  // ours
    // The longest that a vanished holder may go by: that of this node, also the one before a reload
    // (L8); what nodes outside the view announced counts, too.
    Duration longest_deadtime{};
    // Every node is in the view, and none had the group in it: its first owner asks, too.
    bool first_owner = false;
    MonoTime now{};
};

struct GateVerdict {
    std::string rule;           // "G8"; empty: open
    std::string reason;         // for people; empty: open
    bool weak = false;          // open, but no control was heard while the address was asked for
    bool a_moment = false;      // closed only until others have answered: nothing to tell
    std::vector<NodeId> fence;  // closed by G5, and this node may have them switched off
    bool is_answered = false;   // closed by G18 or G19, because a missing node shows that it lives
    bool is_unproved = false;   // open, although a missing node may still run the group
    bool is_asking = false;     // closed by G8 only until its next question has had its time
    [[nodiscard]] bool open() const { return rule.empty(); }
};

[[nodiscard]] GateVerdict ask_gate(const GateInput& in, const TestOnlyRulesDropped& dropped);

// G6: its last word was an orderly goodbye with the group stopped, and no newer life of it was
// heard.
[[nodiscard]] bool left_in_order(const GatePeer& peer);

}  // namespace hb::resource
