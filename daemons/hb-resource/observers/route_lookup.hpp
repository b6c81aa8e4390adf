// Asks the kernel whether it could send to distant clients (H6). Its lookup follows all rules and
// tables, and sends no packet.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "common/net/kernel_table.hpp"

namespace hb::resource {

// Returns the family_bit() of each family that has a route, or nothing if the kernel does not tell.
// A rule may choose the table by the source, so the addresses of `interfaces` are tried as sources.
[[nodiscard]] std::optional<std::uint32_t> routed_families(const KernelTable& kernel,
                                                           const std::set<std::string>& interfaces);

}  // namespace hb::resource
