// hb-membership <-> hb-resource, as values. hb-resource acts on each message in order.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/ipc/admin.hpp"
#include "common/ipc/data.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_set.hpp"
#include "common/model/witness.hpp"

namespace hb::ipc {

// ---- hb-membership to hb-resource

// First message of a channel. Carries what hb-resource published last through this hb-membership:
// its memory across its own respawn (bar, flags, table). Followed by the view and all peers' state.
struct MembershipReady {
    Incarnation incarnation;
    std::optional<Report> own_report;
    std::optional<Table> own_table;
    HB_MESSAGE(MembershipReady, membership_ready, HB_F(incarnation), HB_F(own_report),
               HB_F(own_table))
};

// hb-membership accepted this view, or (same id) called it installed.
struct ViewChanged {
    View view;
    bool installed = false;  // true only on the coordinator of the view
    HB_MESSAGE(ViewChanged, view_changed, HB_F(view), HB_F(installed))
};

enum class Hearing : std::uint8_t { kNever, kHeard, kSilent };
HB_VALUES(Hearing, kNever, kSilent)

// What the gate must know of a node (G1 to G6). Sent at every change.
struct PeerStatus {
    NodeId peer{};
    Hearing hearing = Hearing::kNever;
    MonoTime since{};       // of `hearing`
    MonoTime last_heard{};  // newest good frame; kNever if none
    // No good frame for warntime, or for 3/5 of its deadtime: time to begin asking the network
    // about its addresses (section 7). False again at its next frame.
    bool late = false;
    bool judged = false;     // V1
    bool connected = false;  // we hear each other and it is not leaving
    bool hears_us = false;   // its newest head says so
    // "deaf": its frames kept arriving for our deadtime, saying that it does not hear us (G2).
    bool deaf = false;
    NodeSet hears;                 // whom its newest head hears
    std::optional<View> accepted;  // its accepted view
    Duration deadtime{};           // it announced
    std::uint64_t generation = 0;  // newest heard
    // Newest heard of its hb-membership; 0.0: none yet. A report that came with an older one is
    // that of an earlier life (G6).
    Incarnation incarnation;
    HB_MESSAGE(PeerStatus, peer_status, HB_F(peer), HB_F(hearing), HB_F(since, OrNever{}),
               HB_F(last_heard, OrNever{}), HB_F(late), HB_F(judged), HB_F(connected),
               HB_F(hears_us), HB_F(deaf), HB_F(hears), HB_F(accepted),
               HB_F(deadtime, DeadtimeOrNone{}), HB_F_AS(generation, newest_generation),
               HB_F(incarnation, OrNone{}))
};

struct PeerReport {
    NodeId peer{};
    Report report;
    HB_MESSAGE(PeerReport, peer_report, HB_F(peer), HB_F(report, Relayed{}))
};

struct PeerTable {
    NodeId peer{};
    Table table;
    HB_MESSAGE(PeerTable, peer_table, HB_F(peer), HB_F(table))
};

struct PeerPing {
    NodeId peer{};
    PingReport ping;
    HB_MESSAGE(PeerPing, peer_ping, HB_F(peer), HB_F(ping))
};

// The peer acknowledged our frame sent at `sent`, and every topic that its frame named has been
// passed on before this message (T9.3).
struct Lease {
    NodeId peer{};
    MonoTime sent{};
    Duration deadtime{};  // the shortest that we announced in it or later (L1); 0: not said
    HB_MESSAGE(Lease, lease, HB_F(peer), HB_F(sent), HB_F(deadtime, DeadtimeOrNone{}))
};

// Of two nodes with a witness: what this node thinks of it, and whether it gave its vote to the
// other node. Before the leases that rest on it.
struct WitnessStanding {
    WitnessWord word;
    bool supports_other = false;
    std::optional<MonoTime> voted;  // since when this node has the vote, or had it last
    bool is_returning = false;      // Q11: it has voted, and does not count for both nodes yet
    // G13: `word` comes from an ordinary vote, and the nodes have not been connected since.
    bool has_won = false;
    HB_MESSAGE(WitnessStanding, witness_standing, HB_F(word, Spread{}), HB_F(supports_other),
               HB_F(voted), HB_F(is_returning), HB_F(has_won))
};
// The witness acknowledged our frame sent at `sent` (Q7).
struct WitnessLease {
    MonoTime sent{};
    Duration deadtime{};  // as of Lease
    bool hears_both = false;  // the witness has heard both nodes for a deadtime (O5)
    HB_MESSAGE(WitnessLease, witness_lease, HB_F(sent), HB_F(deadtime, DeadtimeOrNone{}),
               HB_F(hears_both))
};

// The request of another node's admin tool that concerns us, carried by that node's report, is not
// a message: wishes are state (move_away, standby).

using MembershipToResource =
    std::variant<MembershipReady, ViewChanged, PeerStatus, PeerReport, PeerTable, PeerPing, Lease,
                 AdminRequest, WitnessStanding, WitnessLease, DataStanding>;

// ---- hb-resource to hb-membership

// First message. If hb-membership is the newcomer, these are its memory of what we published.
struct ResourceHello {
    Incarnation incarnation;
    // Absent when this process has published nothing yet (it will take over its predecessor's).
    std::optional<Report> report;
    std::optional<Table> table;
    HB_MESSAGE(ResourceHello, resource_hello, HB_F(incarnation), HB_F(report), HB_F(table))
};

// What changed travels in one frame.
struct Publish {
    std::optional<Report> report;
    std::optional<Table> table;
    std::optional<MonoTime> answers_gap;  // CommStoodStill.noticed of the newest gap known
    bool may_wait = false;                // no peer can do anything with it yet
    // A long report whose news is that groups start after a change of view. Peers start theirs at
    // the same time, and need not read it first.
    bool only_starts = false;
    HB_MESSAGE(Publish, publish, HB_F(report), HB_F(table), HB_F(answers_gap), HB_F(may_wait),
               HB_F(only_starts))
};

using ResourceToMembership = std::variant<ResourceHello, Publish, AdminAnswer, DataWishes>;

}  // namespace hb::ipc
