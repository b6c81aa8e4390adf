// The profiles for replicated data: random faults for the rules that they show, and scripted
// histories for the rules that random faults seldom need.
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile data();  // the seed chooses the arbiter
[[nodiscard]] Profile data_of_a_pair();
[[nodiscard]] Profile data_with_witness();

[[nodiscard]] Profile data_replica_dies();
[[nodiscard]] Profile data_primary_leaves();
[[nodiscard]] Profile data_programs_are_replaced();
[[nodiscard]] Profile data_is_removed();
[[nodiscard]] Profile data_primary_dies();
[[nodiscard]] Profile data_nodes_are_cut();
[[nodiscard]] Profile data_cut_without_witness();
[[nodiscard]] Profile data_stale_node_boots_alone();
[[nodiscard]] Profile data_stale_node_claims_the_vote();
[[nodiscard]] Profile data_survivor_loses_records();
[[nodiscard]] Profile data_both_yield();
[[nodiscard]] Profile data_yielded_node_gets_the_vote();
[[nodiscard]] Profile data_loser_cannot_write();
[[nodiscard]] Profile data_third_node_is_asked_twice();
[[nodiscard]] Profile data_add_is_written_late();
[[nodiscard]] Profile data_only_member_is_lost();
[[nodiscard]] Profile data_is_forced_behind_a_cut();

[[nodiscard]] Profile drbd_primary_dies();
[[nodiscard]] Profile drbd_primary_dies_after_a_cut();
[[nodiscard]] Profile drbd_add_is_written_late();
[[nodiscard]] Profile drbd_only_good_copy_is_restarted();
[[nodiscard]] Profile drbd_stale_node_is_cut_off();
[[nodiscard]] Profile drbd_old_primary_boots_alone();
[[nodiscard]] Profile drbd_crossover_cable_breaks();
[[nodiscard]] Profile drbd_primary_loses_all_cables();
[[nodiscard]] Profile drbd_standby_loses_records();

}  // namespace hb::sim::profiles
