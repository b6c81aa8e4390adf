// What the container agents keep from one call to the next. A file that cannot be read counts as
// empty, because the engine and compose can tell most of it again.
#pragma once

#include <string>

#include "daemons/hb-agent/agent.hpp"
#include "daemons/hb-agent/containers_core.hpp"

namespace hb::agent {

// The note lies in /run, so no boot inherits it.
[[nodiscard]] ContainerNote read_container_note(const Call& call);
void write_container_note(const Call& call, const ContainerNote& note);

// A restart policy that is turned off is kept on disk, because its container outlives a boot.
void keep_restart_policy(const EngineContainer& container);
[[nodiscard]] std::string kept_restart_policy(const EngineContainer& container);

}  // namespace hb::agent
