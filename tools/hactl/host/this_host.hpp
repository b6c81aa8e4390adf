// What several commands need to know about the host on which they run.
#pragma once

#include <string>

#include "common/config/host/load.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::hactl {

[[nodiscard]] Result<HostFacts> facts_of_this_host(const std::string& config_dir);
[[nodiscard]] bool has_systemd();
[[nodiscard]] bool runs_in_virtual_machine();
// Where the daemons of this hactl are: installed, or beside it in a build directory.
[[nodiscard]] std::string own_libexec_dir();
// A missing file is an error.
[[nodiscard]] Result<std::string> text_of_file(const std::string& path);
// Whether that file could be created, replaced or renamed.
[[nodiscard]] Result<void> check_writable(const std::string& path);
[[nodiscard]] bool is_mount_point(const std::string& path);

// For "init" and "join", which name no lines, because the admin has written none.
void print_warnings(const config::Diagnostics& found, const char* command);
void warn_of_triggers(const config::Settings& settings, const std::string& config_dir,
                      const char* command);

// The checks of a configuration that wait for the network or run programs, which the suite itself
// must not do. `hactl check` and every proposal make them.
void probe_this_host(const config::Loaded& loaded, const std::string& config_dir,
                     bool asks_all_agents, config::Diagnostics& to);

}  // namespace hb::hactl
