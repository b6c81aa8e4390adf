// The requests that bring the groups back to where they were before a rehearsal. Pure.
#pragma once

#include <vector>

#include "common/config/rehearsal_note.hpp"
#include "common/ipc/admin.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::finish {

struct WayHome {
    std::vector<GroupName> away;  // also those that are still on their way
    std::vector<ipc::AdminRequest> requests;
};

[[nodiscard]] WayHome way_home(const std::vector<config::GroupPlace>& places,
                               const ClusterStatus& status);

}  // namespace hb::finish
