// Finds out what a start of a container or a stack would meet on this host, and which images run.
// hb-resource judges the findings (daemons/lib/shared/container_findings.hpp).
#pragma once

#include "daemons/agents/hb-agent/engine.hpp"

namespace hb::agent {

// Where the resource is stopped, and the engine has its images. Nothing is created or pulled.
void note_needs_of_start(Engine& engine, const Call& call, const Containers& own);
// Where it runs. The engine is asked only after a container has been replaced.
void note_what_runs(const Engine& engine, const Call& call, const Containers& own,
                    const ContainerNote& note, const std::string& unlike_files);

}  // namespace hb::agent
