// What only this host can tell about a configuration: do the programs, users and agents exist?
//
// Reads the file system, the user database and the services database; changes nothing. assess()
// asks it. Interfaces may come and go while the suite runs: that one is not there is a warning.
#pragma once

#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

void check_system(const Settings& settings, const AgentDirectories& directories,
                  Diagnostics& diagnostics);

// For whoever looks before the start, on the host that the files are for: without any medium a node
// is alone, and runs what its peers run. So is one whose `ucast` lines name only itself.
void check_any_medium(const Settings& settings, Diagnostics& diagnostics);

// Never opens the device, because that would arm it.
void check_watchdog_device(const std::string& device, const Position& at, Diagnostics& diagnostics);

}  // namespace hb::config
