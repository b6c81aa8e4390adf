// What the `monitor` and `agent_timeout` lines of ha.cf mean for the resources of haresources.
#pragma once

#include "common/base/time.hpp"
#include "common/config/settings.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

// What holds for this resource: its word counts more than its type, the later line more than the
// earlier.
[[nodiscard]] Duration monitor_interval(const config::Monitoring& monitoring,
                                        const config::Resource& resource);

// Returns a resource with its name, its monitor interval and its timeouts; its kind adds the rest.
[[nodiscard]] RunnerResource configured_calls(const config::Settings& settings,
                                              const config::Resource& resource,
                                              const config::CallTimes& agent);

}  // namespace hb::resource
