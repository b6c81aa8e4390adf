// Finds the files that root runs or obeys for a configuration, and warns of those that another user
// can change.
//
// There is no list of the directives that name such files. Every text in Settings, and every
// parameter of a built-in agent, counts as one unless it is excepted as harmless. So a new one is
// checked from its first day.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/host/load.hpp"

namespace hb::config {

void check_roots_paths(const Loaded& loaded, const std::string& config_dir,
                       const AgentDirectories& directories, Diagnostics& diagnostics);

}  // namespace hb::config
