// The mixed profile, in which all features meet. The seed chooses the arbiter, the data, the other
// features, and a subset of all kinds of fault. The settings begin at the shipped defaults.
#pragma once

#include <string>

#include "tests/sim/scenario.hpp"

namespace hb::sim {

namespace profiles {
[[nodiscard]] Profile mixed();
// The same for a pair with a witness and a database, where `hactl lost` is among the faults.
[[nodiscard]] Profile mixed_with_losses();
// A pair whose first group has a disk that only its reservation protects (G19).
[[nodiscard]] Profile mixed_with_reservations();
}  // namespace profiles

// With zero `nodes`, the seed chooses their number too.
[[nodiscard]] ClusterConfig mixed_config(Prng& prng, const Profile& profile, std::size_t nodes);
[[nodiscard]] Weights mixed_faults(Prng& prng, const Profile& profile, const ClusterConfig& config);
// A broken start or stop shows only if its group moves, so an admin often asks for that.
void call_broken_agents(Cluster& cluster);
// Returns words for a trace, each behind a space.
[[nodiscard]] std::string features_of(const ClusterConfig& config);

}  // namespace hb::sim
