// The profiles in which replicated data, its records or the witness go back to an earlier state
// (docs/internals/protocol.md, D20 to D24).
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile data_volume_returns();
[[nodiscard]] Profile data_log_is_damaged();
[[nodiscard]] Profile data_volume_is_missing();
[[nodiscard]] Profile data_restored_replica_boots_alone();
[[nodiscard]] Profile data_restored_node_meets_a_failing_peer();
[[nodiscard]] Profile data_restored_node_boots_alone();
[[nodiscard]] Profile data_recent_snapshot_is_restored();
[[nodiscard]] Profile data_replica_is_promoted_by_hand();
[[nodiscard]] Profile data_is_recovered_by_hand();
[[nodiscard]] Profile data_witness_votes_twice();

// Histories that once went wrong (regressions.hpp).
[[nodiscard]] Profile data_branches_end_at_one_position();
[[nodiscard]] Profile data_fork_meets_a_renewal();
[[nodiscard]] Profile data_fork_is_forgotten();
[[nodiscard]] Profile data_both_are_promoted_by_hand();
[[nodiscard]] Profile data_volume_outlives_its_replacement();

}  // namespace hb::sim::profiles
