// What one hb-membership knows of all nodes at this moment: raw, for status.
// common/model/cluster_status.hpp turns it into sentences.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "common/model/checks_topic.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "common/model/link_state.hpp"
#include "common/model/witness.hpp"

namespace hb {

struct PeerLink {
    bool told = false;   // hb-comm has spoken of this link
    bool stale = false;  // ... but not the present hb-comm
    ipc::LinkState state;
    std::optional<MonoTime> last_heard;
    std::optional<ipc::LinkMeasured> measured;
};
struct NodeView {
    NodeId node{};
    std::string name;
    NodeStatus status = NodeStatus::kInit;
    bool leaving = false;
    std::optional<Incarnation> incarnation;
    std::optional<MonoTime> last_heard;
    std::vector<PeerLink> links;  // by LinkId
    ConfigDigests config{};
    std::optional<Report> report;
    std::optional<Table> table;
    std::vector<CheckState> checks;
    Release release;
    std::vector<HostTrouble> troubles = {};
    HostRecord record = {};
};
struct WitnessView {
    bool is_heard = false;
    WitnessWord word;            // of this node
    std::optional<NodeId> vote;  // given in the present round, or to the peer in a later one
    WitnessDoubt doubt = WitnessDoubt::kNone;
    Duration round_trip{};  // of its newest answer; zero: not known
    // The nodes are together, but the witness has no free vote in the round of `word`.
    bool is_behind = false;
    bool cannot_write = false;
    bool hears_both = false;
    bool bars_peer = false;
    bool peer_ignores_vote = false;
    std::uint32_t release = 0;
};
struct StatusView {
    NodeId self{};
    std::vector<NodeView> nodes;          // by rank, self included
    std::vector<std::string> link_names;  // by LinkId
    std::optional<View> accepted;
    bool installed = false;  // the newest view is known to be installed (by its coordinator's word)
    NodeId follows{};
    std::optional<WitnessView> witness;  // of two nodes that have one
    // Then the nodes that were never heard count as dead.
    std::optional<MonoTime> first_wait_ends = {};
};

}  // namespace hb
