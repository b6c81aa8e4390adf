// Runs an action of a driver for replicated data, without the suite.
#pragma once

#include <string>
#include <vector>

#include "common/config/data_spec.hpp"
#include "common/config/host/load.hpp"

namespace hb::hactl {

// Returns the driver's output.
[[nodiscard]] Result<std::string> ask_driver(const char* action, const config::DataSpec& spec,
                                             const std::string& config_dir);

// Runs an action of a built-in driver for as long as it takes, and shows its output. `words` are
// the action and its arguments.
[[nodiscard]] bool run_driver(std::vector<std::string> words, const config::DataSpec& spec);

// Asks each built-in driver what weakens the suite's promises on this host, and judges the key.
void check_drivers(const config::Loaded& loaded, const std::string& config_dir,
                   config::Diagnostics& diagnostics);

}  // namespace hb::hactl
