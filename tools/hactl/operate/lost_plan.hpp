// What it takes to run the groups without some hosts that are off. Pure: it reads only the status.
#pragma once

#include <string>
#include <vector>

#include "common/ipc/admin.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::hactl {

struct LostPlan {
    std::string refusal;  // if there is one, the rest is empty
    bool cancels_change = false;
    bool lacks_quorum = false;
    bool lacks_vote = false;
    // In order. One of the kind kDataForce may lose data.
    std::vector<ipc::AdminRequest> requests;
    std::vector<GroupName> waiting;       // the groups that are to run in the end
    std::vector<GroupName> without_data;  // those of which only an empty or unusable copy is left
    // Those of them that may start with old data once their copy is usable again.
    std::vector<GroupName> doubted = {};
};

[[nodiscard]] LostPlan plan_without(const ClusterStatus& status, NodeSet lost);

// Returns false also while writes to the group's data wait for a missing node.
[[nodiscard]] bool goes_on(const ClusterStatus& status, const GroupName& group);

}  // namespace hb::hactl
