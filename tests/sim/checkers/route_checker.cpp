#include "tests/sim/checkers/route_checker.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

void RouteChecker::starts(NodeId node, const GroupName& group) {
    const ClusterConfig& config = cluster_.config();
    if (config.groups.at(config.group_index(group)).is_routed &&
        cluster_.node(node).resource()->state(group) == GroupState::kStarting)
        owners_[group].push_back({node});
}

void RouteChecker::called(NodeId node, const resource::RunOperation& call) {
    if (call.operation != resource::Operation::kStart || call.resource != 0) return;
    std::vector<Owner>& owners = owners_[call.group];
    const auto self = std::ranges::find(owners.rbegin(), owners.rend(), node, &Owner::node);
    if (self == owners.rend()) return;
    const ClusterConfig& config = cluster_.config();
    const std::uint32_t metric =
        cluster_.node(node).kernel().route_metric(config.group_index(call.group));
    self->metrics.push_back(metric);
    for (auto other = owners.rbegin(); other != owners.rend(); ++other) {
        const bool is_newer = other < self;
        for (const std::uint32_t theirs : other->metrics)
            if (other->node != node && (is_newer ? metric <= theirs : metric >= theirs))
                cluster_.violated(
                    kBestRoute,
                    fmt::format("{} announces {} with {}, and the {} owner {} did with {}",
                                config.node_name(node), call.group, metric,
                                is_newer ? "later" : "earlier", config.node_name(other->node),
                                theirs));
    }
}

}  // namespace hb::sim
