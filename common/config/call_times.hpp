// The time limits of one resource's calls, by the `agent_timeout` lines.
#pragma once

#include "common/config/settings.hpp"

namespace hb::config {

// A line for the resource's word goes before one for its type, that before one for all resources,
// and that before the times of its `agent`.
[[nodiscard]] CallTimes call_times(const Settings& settings, const Resource& resource,
                                   const CallTimes& agent = {});

}  // namespace hb::config
