// Docker's own files about its containers. A new container has its restart policy until the agent's
// next look, and the power may fail before that. Docker applies the policies before it answers any
// request, so only a change to these files can then keep the container from running twice.
#pragma once

#include "daemons/agents/hb-agent/engine.hpp"

namespace hb::agent {

// Notes what the guard will need at the next boot, and whether it can be relied on. Call it after
// the engine has answered. `own` has the containers of the resource, as far as they are known.
// `is_started` says that the resource is meant to run here.
void prepare_guard(Engine& engine, const Call& call, const Containers& own, bool is_started);
// For an engine that does not answer, perhaps because the guard has failed.
void report_guard_failure();
[[nodiscard]] bool is_unguarded();

// The guard: it takes over the policies that the containers of the cluster still have.
[[nodiscard]] Answer before_docker_starts();
// The same before any service has started, whatever is going to start Docker. It runs no compose.
[[nodiscard]] Answer guard_at_boot();

// Gives Docker the policies back, except those of the resources with these instance names. Docker
// will start no container because of that. The guard does the same for what has left the cluster.
[[nodiscard]] Answer give_back_policies(std::vector<std::string> except);

}  // namespace hb::agent
