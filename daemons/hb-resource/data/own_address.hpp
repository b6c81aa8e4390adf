// The address at which replicas reach the primary on this node.
#pragma once

#include <string>

#include "common/config/data_spec.hpp"

namespace hb::resource {

// Returns this node's own address on the interface that `link=` names, or else on the first
// heartbeat link that is up. Without one it returns the name of the node.
[[nodiscard]] std::string own_data_address(const config::DataSpec& spec,
                                           const config::Settings& settings, NodeId self);

}  // namespace hb::resource
