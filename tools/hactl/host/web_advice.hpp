// What `hactl check` has to say about the form of a web server's cluster. Pure.
#pragma once

#include "common/config/host/load.hpp"

namespace hb::hactl {

// A snapshot or a migration can pause a virtual machine for nearly this long.
inline constexpr Duration kVirtualDeadtime = 5s;

// Whether the group consists of web servers and addresses, and so could do with the addresses
// alone.
[[nodiscard]] bool could_run_on_both(const config::Group& group);

// Adds only notes.
void advise_on_web_servers(const config::Settings& settings, config::Diagnostics& to);

// Whether data has come into a cluster that still has the deadtime of `hactl init --on-both`.
[[nodiscard]] bool has_data_in_web_pair(const config::Settings& settings);
void warn_of_short_deadtime(const config::Loaded& loaded, config::Diagnostics& to);

}  // namespace hb::hactl
