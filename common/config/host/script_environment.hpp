// What scripts find in their environment, as Heartbeat set it: those of resource.d, init.d and
// rc.d.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/ids.hpp"

namespace hb::config {

// $PATH.
inline constexpr const char* kScriptPath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// HA_<directive> for every directive as it was written, HA_<name> for every `env`.
[[nodiscard]] std::map<std::string, std::string> ha_variables(const Settings& settings);

// Complete, sorted, "NAME=value".
[[nodiscard]] std::vector<std::string> script_environment(const Settings& settings, NodeId self,
                                                          const std::string& config_dir);

}  // namespace hb::config
