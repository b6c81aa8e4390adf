// What OCF agents themselves say of the parameters that haresources gives them: each is called with
// validate-all on this host, one after the other, with a deadline. Changes nothing, as far as
// agents keep to the standard.
//
// Warnings all: an agent may miss what is not here because its group is not (a mounted file
// system), some are wrong about themselves, and the suite would start whatever they say.
#pragma once

#include <cstdint>
#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

// Only the agents of containers are known to be quick, and right about themselves.
enum class WhichAgents : std::uint8_t { kAll, kOfContainers };

// Throws std::runtime_error without descriptors.
void check_agents(const config::Settings& settings, NodeId self, const std::string& config_dir,
                  WhichAgents which, config::Diagnostics& diagnostics);

// For `hactl init` and `hactl join`: prints what is wrong with containers and stacks on this host.
void warn_of_containers(const config::Settings& settings, const std::string& node,
                        const std::string& config_dir, const char* command);

}  // namespace hb::hactl
