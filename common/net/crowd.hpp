// Which connection a listener closes when it has no room for a new one. To make the new one wait
// instead would let connections that say nothing keep everybody out. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>

#include "common/base/ip_address.hpp"

namespace hb::net {

// The oldest connection of the host that has the most, so that a flood pushes out only its own.
// `connections`: the oldest first, and not empty. `host_of` gives the IpAddress of one.
template <typename Connections, typename HostOf>
[[nodiscard]] auto first_to_go(Connections& connections, HostOf host_of) {
    std::map<IpAddress, std::size_t> counts;
    for (const auto& connection : connections)
        ++counts[std::invoke(host_of, connection)];
    return std::ranges::max_element(connections, {}, [&](const auto& connection) {
        return counts[std::invoke(host_of, connection)];
    });
}

}  // namespace hb::net
