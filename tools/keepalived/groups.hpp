// Each host has a keepalived.conf of its own, but all nodes get the same files. This joins the
// lines of the hosts into groups, and reports where the hosts disagree. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/keepalived/router.hpp"

namespace hb::keepalived {

using Routers = std::vector<std::optional<Router>>;  // by node; none: its file is not known

struct Group {
    std::string label;
    std::vector<const Line*> lines;  // by node; none where its file lacks it or is not known
    const Line* first = nullptr;     // of these; its checks count for all nodes
    std::vector<Resource> resources = {};
    std::size_t preferred = 0;
    bool returns = true;  // to the node that it prefers
};
// The groups point into `routers`.
[[nodiscard]] std::vector<Group> groups_of(const Routers& routers, const Site& site,
                                           Remarks& remarks);

// The instance of `line` that is the same virtual router; none if there is no such instance.
[[nodiscard]] const Instance* same_router(const Instance& instance, const Line* line);

}  // namespace hb::keepalived
