// Asks the network whether hosts that send no heartbeats are still there. It needs root, and
// blocks for about two seconds.
#pragma once

#include <string>

#include "common/config/host/load.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::hactl {

// Returns "10.0.0.2 answers ...", or the empty text. It asks for the hosts' own addresses, as far
// as their names and `ucast` lines give them, and for those of the groups that no member runs.
[[nodiscard]] std::string sign_of_life(const config::Loaded& loaded, const std::string& config_dir,
                                       const ClusterStatus& status, NodeSet silent);

}  // namespace hb::hactl
