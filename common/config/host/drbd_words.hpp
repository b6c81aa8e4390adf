// The words with which configurations of Heartbeat use DRBD: drbddisk, datadisk and dopd
// (docs/guide/drbd.md).
#pragma once

#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// Sets Resource::is_drbd, except where an admin has written a script of that name.
void choose_built_in_drbd(Settings& settings, const AgentDirectories& directories);

// Warns of each such word that the built-in driver does not stand behind.
void check_drbd_words(const Settings& settings, const AgentDirectories& directories,
                      Diagnostics& diagnostics);

}  // namespace hb::config
