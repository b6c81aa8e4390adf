// The action list-data of Compose and Container, which says where the containers can write on this
// host. Each line has a path, a tab, and the place in words for people. The path is empty for a
// volume that does not exist yet.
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

}  // namespace hb::agent
