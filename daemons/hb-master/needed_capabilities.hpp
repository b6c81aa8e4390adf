// Which capabilities hb-master has to be started with for a configuration. A container or a unit
// may take all others away.
#pragma once

#include <string>

#include "common/config/settings.hpp"

namespace hb::master {

// Whether a heartbeat port is one that this host keeps for privileged processes.
[[nodiscard]] bool has_low_heartbeat_port(const config::Settings& settings);

// Names all that this process lacks, each with its purpose; empty if it lacks none.
[[nodiscard]] std::string missing_capabilities(const config::Settings& settings);

}  // namespace hb::master
