// VerdictTrial: whenever a settled node says "All well", each group runs once, and the cluster
// survives one more fault: the loss of any node, a cut, or the end of a service.
//
// Unlike a Checker it acts on the cluster, so it comes last in a run. It gives the cluster faults
// that stay, waits, asks every node, and then deals the blow.
//
// NOT promised: faults that no node can know of, such as a script that has not been tried on the
// standby since its boot, or a service cable that has a carrier and carries nothing.
#pragma once

#include <optional>
#include <string>

#include "tests/sim/cluster.hpp"

namespace hb::sim {

class VerdictTrial {
  public:
    explicit VerdictTrial(Cluster& cluster) : cluster_(cluster), world_(cluster.world()) {}

    // The cluster is at rest, and has no fault.
    void run();

  private:
    void add_lasting_fault();
    void break_agents(Node& node, bool at_start);
    void hang_agents(Node& node);
    // The stop of these two fails.
    void start_stubborn_copy(Node& node);
    void remove_stubborn_group(Node& node);
    [[nodiscard]] bool is_configured(std::size_t group);  // on some node
    void forget_hidden_faults(WorldTime since);
    [[nodiscard]] Node* says_all_well();
    void deal_a_blow(const std::string& claim);
    // Says which group is not served by exactly one node, if any.
    [[nodiscard]] std::optional<std::string> unserved();
    void wait(Duration time) { world_.run_until(world_.now() + time); }
    [[nodiscard]] Node& any_node() { return cluster_.node(world_.prng().index(cluster_.size())); }
    [[nodiscard]] std::size_t any_group() {
        return world_.prng().index(cluster_.config().groups.size());
    }

    Cluster& cluster_;
    World& world_;
};

}  // namespace hb::sim
