// KernelRoutes: the routes by which the routing daemon learns of this node's routed addresses.
//
// Each address has a blackhole route in kRouteTable, which BIRD and FRR 10 read, and another in the
// main table, because FRR 8 reads no other. Neither carries packets: the local table comes first.
// Only kRouteTable is ever listed, since the main table of a BGP speaker can have a million routes.
//
// The kernel answers each request inside the system call that sends it, so nothing here waits.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/result.hpp"
#include "common/model/routing.hpp"
#include "common/net/netlink.hpp"

namespace hb::resource {

class KernelRoutes {
  public:
    // Returns the metric, if the address has a route.
    [[nodiscard]] Result<std::optional<std::uint32_t>> find(const IpAddress& address);
    // Replaces a route with another metric. Returns whether a route had to be added.
    [[nodiscard]] Result<bool> set(const IpAddress& address, std::uint32_t metric);
    // A metric of 0 stands for any. It is no error if there is no such route.
    [[nodiscard]] Result<void> remove(const IpAddress& address, std::uint32_t metric = 0);

  private:
    [[nodiscard]] Result<void> connect();

    NetlinkConnection socket_;  // null until it is needed
};

}  // namespace hb::resource
