// Runs an action of a driver for replicated data that changes nothing, without the suite.
#pragma once

#include <string>

#include "common/config/data_spec.hpp"
#include "common/config/load.hpp"

namespace hb::hactl {

// Returns the driver's output.
[[nodiscard]] Result<std::string> ask_driver(const char* action, const config::DataSpec& spec,
                                             const std::string& config_dir);

// Warns of each option of drbd.conf that weakens the suite's promises.
void check_drbd_options(const config::Settings& settings, const std::string& config_dir,
                        config::Diagnostics& diagnostics);

// Finds the ways in which the password of a replicated PostgreSQL could be guessed or obtained.
void check_database_logins(const config::Loaded& loaded, const std::string& config_dir,
                           config::Diagnostics& diagnostics);

}  // namespace hb::hactl
