// The fence devices of a cluster: one per node and level, each beside the machine that it switches,
// reached from everywhere. A device may be slow, may not answer at all, or may belong to another
// machine, and then it lies.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/model/ids.hpp"
#include "daemons/guards/hb-fence/fence_core.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class FenceDevice {
  public:
    explicit FenceDevice(Cluster& cluster) : cluster_(cluster) {}

    // One call of an agent. Its effect is somewhere in its time: who kills the call may be too
    // late.
    struct Call {
        bool killed = false;
        bool over = false;
    };
    using Answer = std::function<void(fence::Outcome, std::string)>;
    std::shared_ptr<Call> run(NodeId by, NodeId victim, fence::AgentAction action, Answer answer);

    // Nobody answers any more from here on: not the devices, whose cables are cut.
    void set_dead(bool dead) { dead_ = dead; }
    // The same for the devices of one node, or of none.
    void set_dead_for(std::optional<NodeId> victim) { dead_for_ = victim; }

    enum class Lie : std::uint8_t {
        kAlwaysOff,   // the other machine is off
        kPlaysAlong,  // the other machine is on until it is switched off
    };
    void set_lie(NodeId victim, Lie lie);
    void tell_truth() { lies_.clear(); }
    // Whether a device has confirmed to `by` that it has switched the node off, which was false.
    [[nodiscard]] bool has_deceived(NodeId by, NodeId victim) const {
        return deceived_.contains({by, victim});
    }
    [[nodiscard]] bool has_deceived_any() const { return !deceived_.empty(); }

  private:
    void switch_off(NodeId by, NodeId victim);
    void check_asker(NodeId by, NodeId victim);

    Cluster& cluster_;
    bool dead_ = false;
    std::optional<NodeId> dead_for_;
    std::map<NodeId, Lie> lies_;
    std::set<std::pair<NodeId, NodeId>> deceived_;
    std::map<std::pair<NodeId, NodeId>, WorldTime>
        cut_at_;  // when the first switched the second off
};

}  // namespace hb::sim
