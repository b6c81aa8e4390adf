// What the status says about an upgrade: which nodes need what, and whether one command can restart
// all of them. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/model/cluster_status.hpp"

namespace hb::hactl {

struct UpgradePlan {
    std::vector<std::string> away;
    std::vector<std::string> without_package;
    std::vector<std::string> to_restart;  // also those whose daemons are too old to tell
    // Why each node has to be restarted by a command of its own. Empty: a change can restart all.
    std::string why_one_by_one;
    bool has_old_witness = false;  // it answers, and is older than this node's daemons
};

// `installed` is the version of the programs on this node's disk.
[[nodiscard]] UpgradePlan plan_upgrade(const ClusterStatus& status, const std::string& installed);

}  // namespace hb::hactl
