// The units that run on every node beside a floating address. systemd starts and restarts them, and
// the suite only checks them. common/config/services.hpp says which they are.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/base/tcp_connection.hpp"
#include "common/config/host/load.hpp"
#include "common/config/services.hpp"

namespace hb::hactl {

// Asks systemd. The answer is empty if systemd does not run.
[[nodiscard]] std::string unit_property(const std::string& unit, const std::string& name);
[[nodiscard]] bool is_held_at_shutdown(const std::string& unit);
[[nodiscard]] bool unit_runs(const std::string& unit);
// Of all its processes. A socket has the form "socket:[INODE]".
[[nodiscard]] std::set<std::string> open_files_of(const std::string& unit);
// Where the unit's processes listen on this host. No client is filled in.
[[nodiscard]] std::vector<TcpConnection> listeners_of(const std::string& unit);
// The ports of those listeners, and those that the service's checks name.
[[nodiscard]] std::set<std::uint16_t> ports_here(const config::Service& service);
// Also if it has failed too often.
[[nodiscard]] Result<void> start_unit(const std::string& unit);

// One sentence for each unit that this host lacks.
[[nodiscard]] std::vector<std::string> missing_units(const std::vector<std::string>& units,
                                                     const std::string& config_dir);

// Gives the units their drop-ins, enables and starts them, and prints what has changed or failed.
// Returns those that do not start. It does nothing unless systemd runs.
std::vector<std::string> keep_units_running(const std::vector<std::string>& units);

// Returns the empty text unless certbot would stop such a unit, and so drive the address away.
[[nodiscard]] std::string why_renewal_would_fail(const config::Settings& settings);

// For `hactl check`: also warns of a unit that a reboot would find unprepared.
void check_units_on_both(const config::Loaded& loaded, config::Diagnostics& to);

// Makes the directory too.
[[nodiscard]] Result<void> install_file(const std::string& path, const std::string& text,
                                        mode_t mode);

}  // namespace hb::hactl
