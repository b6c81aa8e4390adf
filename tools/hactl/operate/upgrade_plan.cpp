#include "tools/hactl/operate/upgrade_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/compat/releases.hpp"

namespace hb::hactl {
namespace {

// A node does not tell which version it has installed, only whether that is the one that runs.
bool lacks_new_package(const Release& release, const ClusterStatus& status,
                       const std::string& installed) {
    return is_older(release, installed) ||
           std::ranges::any_of(status.nodes, [&](const NodeSummary& other) {
               return other.release.restart_due.value_or(false)
                          ? is_same_release(other.release, release)
                          : is_older(release, other.release.version);
           });
}

std::string why_no_common_restart(const ClusterStatus& status) {
    // N9: a change ends all maintenance that is not known to be an admin's.
    for (const GroupSummary& group : status.groups)
        if (group.maintenance && !group.maintenance_by_admin)
            return fmt::format("a restart of all nodes would end the maintenance of {}",
                               group.shown());
    return {};
}

}  // namespace

UpgradePlan plan_upgrade(const ClusterStatus& status, const std::string& installed) {
    UpgradePlan plan;
    for (const NodeSummary& node : status.nodes) {
        if (!node.in_view || node.leaving)
            plan.away.push_back(node.name);
        else if (node.release.restart_due.value_or(true))
            plan.to_restart.push_back(node.name);
        else if (lacks_new_package(node.release, status, installed))
            plan.without_package.push_back(node.name);
    }
    plan.why_one_by_one = why_no_common_restart(status);
    plan.has_old_witness =
        status.witness && status.witness->heard &&
        is_witness_older(status.witness->release, status.nodes.at(rank(status.self)).release);
    return plan;
}

}  // namespace hb::hactl
