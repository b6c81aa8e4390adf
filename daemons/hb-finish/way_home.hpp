// The requests that bring the groups back to where they were before a rehearsal. Pure.
#pragma once

#include <vector>

#include "common/base/cluster_status.hpp"
#include "common/base/ipc/admin.hpp"
#include "common/config/rehearsal_note.hpp"

namespace hb::finish {

struct WayHome {
    std::vector<GroupName> away;  // also those that are still on their way
    std::vector<ipc::AdminRequest> requests;
};

[[nodiscard]] WayHome way_home(const std::vector<config::GroupPlace>& places,
                               const ClusterStatus& status);

}  // namespace hb::finish
