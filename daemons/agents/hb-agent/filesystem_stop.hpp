// The stop of a file system: what is inside first, again and again until it is gone or the time is
// over; processes that keep it busy are named, and ended as configured.
#pragma once

#include <vector>

#include "daemons/agents/hb-agent/agent.hpp"
#include "daemons/agents/hb-agent/filesystem_core.hpp"

namespace hb::agent::filesystem {

struct StopSettings {
    std::vector<int> term_signals;
    std::vector<int> kill_signals;
    Duration signal_delay = 1s;
};

[[nodiscard]] Answer stop_all(const Request& request, const StopSettings& settings,
                              MonoTime deadline);

}  // namespace hb::agent::filesystem
