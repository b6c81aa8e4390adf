// The suite balances no load, so keepalived goes on doing that, with a file that has no VRRP. Pure.
#pragma once

#include <string>

#include "tools/keepalived/ledger.hpp"

namespace hb::keepalived {

inline constexpr const char* kBalancerFile = "keepalived.conf";

// The virtual servers, and the settings that they depend on; empty if there are none.
[[nodiscard]] std::string balancer_conf(const Block& top, const Block& globals, Ledger& ledger);

}  // namespace hb::keepalived
