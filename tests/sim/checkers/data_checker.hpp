// The promises about replicated data: no acknowledged write is lost, and at most one primary
// acknowledges. Neither rests on any time, so no fault excuses them.
//
// Not promised: writes of a copy that was lost while it was the only member; and what an admin
// gives up by `hactl data force`. After a force behind a cut, both primaries acknowledge until they
// meet.
//
// Once data, records or votes have gone back to an earlier state, one promise is left: the suite
// erases no acknowledged write that lies before the copy's saved position (D22). Both
// exceptions are counted, as Excuse::kForceBehindCut and kRestoredData.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;

class DataChecker final : public Checker {
  public:
    explicit DataChecker(Cluster& cluster) : cluster_(cluster) {}
    void data_changed(const SimData& data) override;
    void discards(const SimData& data, NodeId node, bool by_admin) override;
    void reported(NodeId node, const Report& report) override;
    void recorded(NodeId node, const DataEntries& entries) override;

  private:
    struct Known {
        DataRecord newest;           // that any node has ever written
        std::set<NodeId> overruled;  // sole members that a forced record has left out
    };

    void check_members(const SimData& data, const Known& known);
    void check_saved_writes(const SimData& data, NodeId node);

    Cluster& cluster_;
    std::map<DataName, Known> known_;
};

// Says what is missing of one record with two members, and only the yields that have a reason.
[[nodiscard]] std::optional<std::string> record_not_at_rest(Cluster& cluster, const DataName& name,
                                                            NodeId primary);
// Why the data is not at rest, with a primary that acknowledges and a second member that follows
// it.
[[nodiscard]] std::optional<std::string> data_not_at_rest(Cluster& cluster, const SimData& data);

}  // namespace hb::sim
