// Docker's own files about its containers. A new container has its restart policy until the agent's
// next look, and the power may fail before that. Docker applies the policies before it answers any
// request, so only a change to these files can then keep the container from running twice.
#pragma once

#include "daemons/hb-agent/engine.hpp"

namespace hb::agent {

// Notes what the guard will need at the next boot, and whether it can be relied on. Call it after
// the engine has answered. `is_started` says that the resource is meant to run here.
void prepare_guard(const Engine& engine, const Call& call, bool is_started);

// The guard: it takes over the policies that the containers of haresources still have.
[[nodiscard]] Answer before_docker_starts();

}  // namespace hb::agent
