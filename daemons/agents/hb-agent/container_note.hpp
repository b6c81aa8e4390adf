// What the container agents keep from one call to the next. A file that cannot be read counts as
// empty, because the engine and compose can tell most of it again.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "daemons/agents/hb-agent/agent.hpp"
#include "daemons/agents/hb-agent/containers_core.hpp"

namespace hb::agent {

// The note lies in /run, so no boot inherits it.
[[nodiscard]] ContainerNote read_container_note(const Call& call);
void write_container_note(const Call& call, const ContainerNote& note);

// A restart policy that is turned off is kept on disk, because its container outlives a boot.
void keep_restart_policy(const EngineContainer& container);
[[nodiscard]] std::string kept_restart_policy(const EngineContainer& container);
// Whether that has been done for any version of the container's service.
[[nodiscard]] bool has_kept_policy(const EngineContainer& container);

[[nodiscard]] std::string file_name_for(std::string name);

// What the guard knows of a resource without compose and without haresources. It outlives a boot.
// systemd/hold-docker reads these files too.
struct GuardedResource {
    std::string instance;
    std::string container;  // its name; empty for a stack
    std::string path;       // of a stack, as haresources has it
    std::set<std::string> projects;

    [[nodiscard]] bool has(const EngineContainer& other) const {
        return (!container.empty() && other.name == container) ||
               (other.is_of_compose && projects.contains(other.project));
    }
};
[[nodiscard]] GuardedResource kept_as_guarded(const Call& call);  // without projects if it is new
void keep_as_guarded(const GuardedResource& resource);
void forget_as_guarded(const GuardedResource& resource);
[[nodiscard]] std::vector<GuardedResource> all_guarded();

// The directory of Docker's files. It is empty until Docker has been asked.
void keep_docker_root(const std::string& directory);
[[nodiscard]] std::string kept_docker_root();

}  // namespace hb::agent
