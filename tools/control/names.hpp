// Which group or node people mean. Pure.
#pragma once

#include <expected>
#include <string>

#include "common/model/cluster_status.hpp"

namespace hb::control {

// By its name for people, its first resource, the address in that, or a beginning that no other
// group has. The error says which there are.
[[nodiscard]] std::expected<const GroupSummary*, std::string> find_group(
    const ClusterStatus& status, const std::string& text);

// In any letter case.
[[nodiscard]] std::expected<NodeId, std::string> find_node(const ClusterStatus& status,
                                                           const std::string& text);

// The empty name stands for no node.
[[nodiscard]] std::expected<std::optional<NodeId>, std::string> find_node_if_named(
    const ClusterStatus& status, const std::string& name);

}  // namespace hb::control
