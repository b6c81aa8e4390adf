// What the profiles for replicated data are made of: their clusters, and the steps of a script.
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

enum class Arbiter : std::uint8_t { kNone, kVote, kFencing, kThird };

// The roles when a script begins.
inline constexpr NodeId kPrimaryNode = node_id(0);
inline constexpr NodeId kReplicaNode = node_id(1);
inline constexpr NodeId kThirdNode = node_id(2);

void give_data(ClusterConfig& c, Arbiter arbiter);
void vary_data(ClusterConfig& c);
// Without an arbiter, the seed chooses one.
[[nodiscard]] Profile random_faults(std::optional<Arbiter> arbiter);

using DataScript = void (*)(Cluster&);
[[nodiscard]] Profile scripted_data(Arbiter arbiter, DataScript script,
                                    bool has_second_group = false);

void pass(Cluster& cluster, int deadtimes);
void expect_writes(Cluster& cluster, NodeId node);

template <typename Condition>
bool wait_until(Cluster& cluster, Condition holds) {
    World& world = cluster.world();
    const WorldTime limit = world.now() + cluster.config().deadtime * 40 + 30s;
    while (!holds() && !world.stopped() && world.now() < limit)
        if (!world.step(limit)) break;
    return holds();
}

}  // namespace hb::sim::profiles
