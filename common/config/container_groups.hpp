// The containers that the suite runs with, or has last run with. hb-resource notes them on disk, so
// that Docker's guard does not depend on a haresources that has been edited since. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::config {

// Returns the group with only those resources whose containers Docker may run.
[[nodiscard]] Group docker_part(const Group& group);

struct ContainerGroups {
    std::vector<Group> groups;
    bool is_in_force = false;  // the suite has not been asked to stop since
};

// The text is empty if no group has containers.
[[nodiscard]] std::string container_groups_text(const Settings& settings, bool is_in_force);
// A damaged text has no groups.
[[nodiscard]] ContainerGroups parse_container_groups(std::string_view text);

}  // namespace hb::config
