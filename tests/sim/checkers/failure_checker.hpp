// T10, T13 and monitoring: what fails is tried slowly, and moves a bounded number of
// times for each thing that happened to it.
//
// - restarts in place: while a peer is fit, no resource is restarted more often than configured;
// - starts: after kQuickTries failed ones on a node at most one a minute, before somebody looked
//   (hactl cleanup), it ran for long, or hb-membership died, too;
// - moves: while nothing happens from outside, the rows of a view change a group's owner at most as
//   often as there are tries left; with healthy agents at most once for each node;
// - a group whose stop failed is not given to another node while the author of the table knows.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "tests/sim/checkers/checker.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class FailureChecker final : public Checker {
  public:
    explicit FailureChecker(Cluster& cluster) : cluster_(cluster) {}
    void reported(NodeId node, const Report& report) override;
    void tabled(NodeId node, const Table& table) override;
    void starts(NodeId node, const GroupName& group) override;
    void called(NodeId node, const resource::RunOperation& operation) override;
    void forgiven(NodeId node, const GroupName& group) override;
    void born(NodeId node, Kind kind) override;

  private:
    struct Tries {
        unsigned failed = 0;  // starts in a row
        bool start_failed = false;
        WorldTime failed_at{};
        bool given_up = false;
        std::optional<WorldTime> fit_since;
        std::map<std::size_t, WorldTime> started_at;  // by resource, since its last stop
        GroupState state = GroupState::kUnknown;
        WorldTime running_since{};
        std::deque<WorldTime> restarts;  // calls to start, of a group that says running
    };
    [[nodiscard]] bool has_fit_peer(NodeId node, const GroupName& group) const;

    Cluster& cluster_;
    std::map<std::pair<NodeId, GroupName>, Tries> tries_;
    std::set<NodeId> remembered_;  // hb-membership has the last report
    std::map<NodeId, bool> isolated_;
    std::map<GroupName, std::deque<WorldTime>> moves_;
    std::map<ViewId, std::map<GroupName, Row>> newest_;
};

}  // namespace hb::sim
