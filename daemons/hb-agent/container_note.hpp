// What the container agents keep from one call to the next. A file that cannot be read counts as
// empty, because the engine and compose can tell most of it again.
#pragma once

#include <string>
#include <vector>

#include "daemons/hb-agent/agent.hpp"
#include "daemons/hb-agent/containers_core.hpp"

namespace hb::agent {

// The note lies in /run, so no boot inherits it.
[[nodiscard]] ContainerNote read_container_note(const Call& call);
void write_container_note(const Call& call, const ContainerNote& note);

// A restart policy that is turned off is kept on disk, because its container outlives a boot.
void keep_restart_policy(const EngineContainer& container);
[[nodiscard]] std::string kept_restart_policy(const EngineContainer& container);
// Whether that has been done for any version of the container's service.
[[nodiscard]] bool has_kept_policy(const EngineContainer& container);

// The parameters of the resources that have been started here and not stopped. They outlive a boot.
void keep_as_started(const Call& call);
void forget_as_started(const Call& call);
void forget_all_started();
[[nodiscard]] std::vector<config::Parameters> kept_as_started();

// The directory of Docker's files. It is empty until Docker has been asked.
void keep_docker_root(const std::string& directory);
[[nodiscard]] std::string kept_docker_root();

}  // namespace hb::agent
