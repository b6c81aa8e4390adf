// What is wrong with the words that `hactl init` was given, by what a host says of itself. Pure.
//
// Each function returns whole sentences that name the value and what would be right; none: it fits.
#pragma once

#include <string>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/first_files.hpp"

namespace hb::hactl {

// The one that the address names, or in whose network it is. Null: there is none.
[[nodiscard]] const control::LocalInterface* interface_for(const config::AddressSpec& spec,
                                                           const HostFacts& host);

// Returns the interface that has the address, or null.
[[nodiscard]] const control::LocalInterface* holder_of(const IpAddress& address,
                                                       const HostFacts& host);

// Can the address come to this host and leave it again, and the host's own network stay whole?
[[nodiscard]] std::vector<std::string> address_problems(const config::AddressSpec& spec,
                                                        const HostFacts& host);

// Of --heartbeat, on the first host.
[[nodiscard]] std::vector<std::string> heartbeat_problems(const Wanted& wanted,
                                                          const HostFacts& host);

// What was asked for and is not in a configuration that is there already, as it was written.
[[nodiscard]] std::vector<std::string> not_configured(const Wanted& wanted,
                                                      const config::Settings& settings);

}  // namespace hb::hactl
