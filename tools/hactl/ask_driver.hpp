// Runs an action of a driver for replicated data that changes nothing, without the suite.
#pragma once

#include <string>

#include "common/config/data_spec.hpp"
#include "common/config/load.hpp"

namespace hb::hactl {

// Returns the driver's output.
[[nodiscard]] Result<std::string> ask_driver(const char* action, const config::DataSpec& spec,
                                             const std::string& config_dir);

// Asks each built-in driver what weakens the suite's promises on this host, and judges the key.
void check_drivers(const config::Loaded& loaded, const std::string& config_dir,
                   config::Diagnostics& diagnostics);

}  // namespace hb::hactl
