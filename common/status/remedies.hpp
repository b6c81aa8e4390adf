// The commands that remedies teach, in the form that works on the node that was asked. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/model/cluster_status.hpp"

namespace hb {

// "'hactl active --node node2'", or "'hactl active' on node2" if that node takes no commands.
[[nodiscard]] std::string command_for(const ClusterStatus& status, NodeId node,
                                      std::string_view words);

// Returns the empty text for a node that this version can work with.
[[nodiscard]] std::string why_too_old(const NodeSummary& node);
inline constexpr const char* kHowToUpgradeOldNodes =
    "run 'hactl maintenance on', stop ha-suite on all nodes, install the new package, start "
    "ha-suite on all nodes, and run 'hactl maintenance off'. The services keep running";

// `hactl key rotate` would send the new key under the old one.
inline constexpr const char* kHowToChangeTheKey =
    "replace the key by hand, which needs no outage. Add the second line of 'hactl keygen --id 5' "
    "to authkeys on all nodes, then change their 'auth' line to 5, beginning with a standby, and "
    "then remove the old key. Run 'hactl reload' after each edit";

[[nodiscard]] bool has_open_change(const ClusterStatus& status);

// The nodes that are not heard, and may therefore be off.
[[nodiscard]] std::vector<NodeId> unheard_nodes(const ClusterStatus& status);
// "node2 and node3"
[[nodiscard]] std::string listed_nodes(const ClusterStatus& status,
                                       const std::vector<NodeId>& nodes);

// "hactl lost node2 node3". Without quorum the command needs all of the missing nodes at once.
[[nodiscard]] std::string lost_command(const ClusterStatus& status);
// "start node2. If it is off and stays off, run 'hactl lost node2'". If all nodes are heard, the
// advice is to look at the network.
[[nodiscard]] std::string start_or_give_up(const ClusterStatus& status);

// "waits another 25 s for node2"
[[nodiscard]] std::string first_wait_text(const ClusterStatus& status);
// The witness hears the peer that this node does not hear.
[[nodiscard]] bool is_only_cut_off(const ClusterStatus& status);

// Q13: this node's records may come from a backup, and the other node may have gone on alone.
[[nodiscard]] bool is_doubted_by_witness(const ClusterStatus& status);

// For a witness that has not granted the claim of `hactl lost` (Q14).
[[nodiscard]] std::string how_to_record_loss(const WitnessSummary& witness);

}  // namespace hb
