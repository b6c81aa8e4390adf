// OCF_RESOURCE_INSTANCE: the name by which an agent tells its resources apart. Agents keep their
// pid files under it, and derive lasting things from it, so the usual name must never change from
// one release to the next. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::config {

// `line` is the name of the group in whose line the resource was written.
[[nodiscard]] std::string instance_of(const GroupName& line, const Resource& resource);

// Where resources would share their usual name, one keeps it, and the others get an extended one.
void name_instances(std::vector<Group>& groups);

// The resource keeps its present name, in whatever group it is put to be stopped.
void keep_instance(const GroupName& line, Resource& resource);

// Whether its agent may lose sight of the running resource under another name. The suite's own
// agents ask the kernel or the container engine instead.
[[nodiscard]] bool depends_on_instance(const Resource& resource);

}  // namespace hb::config
