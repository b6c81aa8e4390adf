// The addresses that this node uses for replication.
#pragma once

#include <string>
#include <vector>

#include "common/config/data_spec.hpp"

namespace hb::resource {

// The hosts are this node's own address on the interface that `link=` names, or else on each
// heartbeat link that is up; without any, the name of the node. The sources are the fixed addresses
// of those interfaces, and those that the kernel would use towards `peer_hosts`.
[[nodiscard]] DataEnds own_data_ends(const config::DataSpec& spec, const config::Settings& settings,
                                     NodeId self, const std::vector<std::string>& peer_hosts);

}  // namespace hb::resource
