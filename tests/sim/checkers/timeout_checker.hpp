// T4: a node that got a group because of a timeout keeps it for ten minutes, whether its own check
// times out or the preferred node is well again.
//
// NOT promised: anything after a cleanup, after the node has lost its hb-membership or the group,
// or when its service has also failed in another way.
#pragma once

#include <map>

#include "tests/sim/checkers/checker.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class TimeoutChecker final : public Checker {
  public:
    explicit TimeoutChecker(Cluster& cluster) : cluster_(cluster) {}
    void tabled(NodeId node, const Table& table) override;
    void reported(NodeId node, const Report& report) override;
    void forgiven(NodeId node, const GroupName& group) override;
    void died(NodeId node, Kind kind) override;
    void powered(NodeId node, bool) override { died(node, Kind::kMembership); }

  private:
    struct Move {
        NodeId to{};
        TransitionId transition;
        WorldTime when{};
        bool has_arrived = false;
    };
    void moves(const GroupName& group, NodeId from, const Row& row);

    Cluster& cluster_;
    std::map<NodeId, Table> tables_;
    std::map<GroupName, Move> moves_;
};

}  // namespace hb::sim
