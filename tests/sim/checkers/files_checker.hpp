// F5: a node that was away takes the files that its peers have had for a deadtime before it starts
// a group. (rest_checker.hpp sees that all nodes that are up have the same files in the end.)
//
// NOT promised: when hb-membership of that node dies before it has joined the peers, when no
// peer gives it the files within 20 s, when it cannot save them (F4), when it finds a group
// running at its start, or when it has joined other peers while the one with the files was off.
#pragma once

#include <map>

#include "tests/sim/checkers/checker.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class FilesChecker final : public Checker {
  public:
    explicit FilesChecker(Cluster& cluster) : cluster_(cluster) {}
    void reported(NodeId node, const Report& report) override;
    void starts(NodeId node, const GroupName& group) override;

  private:
    Cluster& cluster_;
    std::map<NodeId, WorldTime> held_before_view_;
    std::map<NodeId, WorldTime> joined_;  // its first view with another member
    std::map<NodeId, View> first_view_;
};

}  // namespace hb::sim
