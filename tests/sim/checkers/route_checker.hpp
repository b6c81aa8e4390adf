// R1 to R3: every route of an owner is better than every route of an earlier owner on another node,
// whether or not a router still has that one.
//
// NOT promised: when the new owner's view has no node that knew the earlier owner's start, as in a
// pair without a witness, or after the loss of a disk. Then only the clocks order the routes, and
// the simulator's stand before the year from which they count.
#pragma once

#include <map>
#include <vector>

#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;

inline constexpr const char* kBestRoute = "R1 the newest owner has the best route";

class RouteChecker final : public Checker {
  public:
    explicit RouteChecker(Cluster& cluster) : cluster_(cluster) {}
    void starts(NodeId node, const GroupName& group) override;
    void called(NodeId node, const resource::RunOperation& call) override;

  private:
    struct Owner {
        NodeId node{};
        std::vector<std::uint32_t> metrics = {};
    };

    Cluster& cluster_;
    std::map<GroupName, std::vector<Owner>> owners_;  // the oldest first
};

}  // namespace hb::sim
