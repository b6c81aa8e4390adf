// What the services of a stack refer to outside it. This reads the configuration that compose has
// printed, in the forms of compose 2, compose 1 and podman-compose. Pure.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

#include "daemons/agents/hb-agent/containers_core.hpp"

namespace hb::agent {

struct StackReferences {
    std::map<std::string, std::string> images;  // by service, unless compose builds the image
    std::set<std::string> networks;             // the external ones
    std::set<std::string> volumes;              // the external ones
    // The sources of bind mounts, secrets and configs, as written. The engine creates a missing one
    // as an empty directory, which is of use only if the container may write to it.
    std::set<std::string> paths;
    std::set<std::string> writable_directories;
    std::set<std::string> written_volumes;  // the keys of those that a container may write to
    std::set<std::pair<std::string, unsigned>> ports;  // of TCP; the address may be empty
};

// Only the `services` count. A word with a variable that compose has left in it is skipped.
[[nodiscard]] StackReferences references_of(const nlohmann::json& stack,
                                            const StackServices& services);

}  // namespace hb::agent
