// ServicePorts: learns the TCP ports of each group, and finds those that have stopped working (H7).
// The owner looks at its sockets, and the other nodes connect.
#pragma once

#include <optional>

#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class ServicePorts {
  public:
    ServicePorts(const Situation& known, const NodeConditions& conditions)
        : known_(known), conditions_(conditions) {}

    void heard(const PortsSeen& seen);
    // From a peer, or from an earlier life of this process.
    void learn(const Report& report);
    // All nodes begin anew.
    void forget(const Group& g);
    // Does the same if a node reports a port of the group, and returns whether one does.
    bool clean_up(const Group& g, bool dry_run);
    // Notes where each group runs, and drops the ports that an admin's change has closed.
    void judge(MonoTime now);
    void add_to(TestPlan& plan) const;

    const GroupPorts& add_group(GroupSlot slot) { return watches_.add(slot); }

  private:
    struct Watch : GroupPorts {
        std::optional<NodeId> server;
        std::uint64_t run = 0;
        Ports bad;                    // as the observer has found them
        std::set<std::string> units;  // that run on all hosts
        bool listens = false;
        MonoTime reloaded_at = kNever;
        std::uint64_t files = 0;          // the digest that was last agreed on
        MonoTime follows_until = kNever;  // kForever while the admin is at work
    };

    [[nodiscard]] std::optional<NodeId> server_of(const Group& g) const;
    void begin_run(Watch& watch);
    void note_units(const Group& g);
    void note_failing(const Group& g);
    void follow_admin(const Group& g, MonoTime now);

    const Situation& known_;
    const NodeConditions& conditions_;
    PerGroup<Watch> watches_;
    std::uint64_t runs_ = 0;
};

}  // namespace hb::resource
