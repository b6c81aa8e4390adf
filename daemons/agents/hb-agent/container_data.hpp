// The actions of Compose and Container that serve the search for local data. list-data prints a
// line for each writable volume on this host, with its path, a tab and its name. list-processes
// prints the number of the first process of each running container.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "daemons/agents/hb-agent/agent.hpp"

namespace hb::agent {

// Takes a volume as the engine has inspected it, or else as the compose file declares it. Returns
// nothing if its data is on another machine, or only in memory.
[[nodiscard]] std::optional<std::string> local_path_of_volume(const nlohmann::json& volume);

[[nodiscard]] Answer list_container_data(const Call& call);
[[nodiscard]] Answer list_container_processes(const Call& call);

}  // namespace hb::agent
