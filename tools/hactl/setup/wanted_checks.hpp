// What is wrong with the words that `hactl init` was given, by what a host says of itself. Pure.
//
// Each function returns whole sentences that name the value and what would be right; none: it fits.
#pragma once

#include <string>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/change/first_files.hpp"

namespace hb::hactl {

// Of --heartbeat, on the first host.
[[nodiscard]] std::vector<std::string> heartbeat_problems(const Wanted& wanted,
                                                          const HostFacts& host);

// What was asked for and is not in a configuration that is there already, as it was written.
[[nodiscard]] std::vector<std::string> not_configured(const Wanted& wanted,
                                                      const config::Settings& settings);

// What cannot be written into haresources or ha.cf.
[[nodiscard]] std::vector<std::string> word_problems(const Wanted& wanted);
[[nodiscard]] std::vector<std::string> moving_and_on_both(const Wanted& wanted,
                                                          const config::Settings& settings);
[[nodiscard]] Result<std::string> local_data_lines(const std::vector<std::string>& places);

}  // namespace hb::hactl
