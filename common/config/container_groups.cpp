#include "common/config/container_groups.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/groups_file.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

constexpr std::string_view kContainersInForce = "in force";
constexpr std::string_view kContainersAtRest = "stopped";

bool may_use_docker(const Resource& resource) {
    if (!runs_containers(resource)) return false;
    const ResourceAgent agent = agent_of(resource);
    return agent.is_own() && value_of(agent.parameters, "engine") != "podman";
}

}  // namespace

Group docker_part(const Group& group) {
    Group part{.name = group.name, .preferred = group.preferred, .resources = {}, .position = {}};
    std::ranges::copy_if(group.resources, std::back_inserter(part.resources), may_use_docker);
    return part;
}

std::string container_groups_text(const Settings& settings, bool is_in_force) {
    std::vector<Group> parts;
    for (const Group& group : settings.groups)
        if (Group part = docker_part(group); !part.resources.empty())
            parts.push_back(std::move(part));
    if (parts.empty()) return {};
    return std::string(is_in_force ? kContainersInForce : kContainersAtRest) + "\n" +
           groups_text(parts, settings.nodes);
}

// The names of the nodes do not matter here, and ha.cf may be beyond reading.
ContainerGroups parse_container_groups(std::string_view text) {
    const bool is_in_force = take_until(text, '\n') == kContainersInForce;
    return {parse_groups(text, {"node"}).value_or(std::vector<Group>{}), is_in_force};
}

}  // namespace hb::config
