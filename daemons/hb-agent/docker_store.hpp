// Docker's own files about its containers. A new container has its restart policy until the agent's
// next look, and the power may fail before that. Docker applies the policies before it answers any
// request, so only a change to these files can then keep the container from running twice.
#pragma once

#include "daemons/hb-agent/engine.hpp"

namespace hb::agent {

// Asks Docker where its files are, unless they are where we would look for them.
void note_docker_root(const Engine& engine, const Containers& all);

// Takes over the policies that the containers of haresources still have. Docker must not be
// running.
[[nodiscard]] Answer before_docker_starts();

}  // namespace hb::agent
