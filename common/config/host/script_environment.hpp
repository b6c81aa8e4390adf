// What scripts find in their environment, as Heartbeat set it: those of resource.d, init.d and
// rc.d.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/ids.hpp"

namespace hb::config {

// $PATH. Ubuntu has some programs only as snaps, such as aws.
inline constexpr const char* kScriptPath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin";

// Whether an address that names no label gets one such as eth0:0. `env address_labels=off` says no.
// That is a variable and no directive, because stored files have it in this form.
[[nodiscard]] bool labels_addresses(const Settings& settings);

// HA_<directive> for every directive as it was written, HA_<name> for every `env`.
[[nodiscard]] std::map<std::string, std::string> ha_variables(const Settings& settings);

// Complete, sorted, "NAME=value".
[[nodiscard]] std::vector<std::string> script_environment(const Settings& settings, NodeId self,
                                                          const std::string& config_dir);

}  // namespace hb::config
