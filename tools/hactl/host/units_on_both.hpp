// The units that run on every node beside a floating address. systemd starts and restarts them, and
// the suite only checks them. ha.cf names each in a `service` check without `on=owner`.
#pragma once

#include <string>
#include <vector>

#include "common/config/host/load.hpp"

namespace hb::hactl {

[[nodiscard]] bool is_started_by_group(const std::string& unit, const config::Settings& settings);
[[nodiscard]] std::vector<std::string> units_on_both(const config::Settings& settings);

// Asks systemd. The answer is empty if systemd does not run.
[[nodiscard]] std::string unit_property(const std::string& unit, const std::string& name);
[[nodiscard]] bool unit_runs(const std::string& unit);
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
