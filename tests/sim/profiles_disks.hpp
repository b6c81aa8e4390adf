// Profiles for a pair with a shared disk (G13 to G16, H9, Q15).
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile outvoted_owner_cannot_stop();
[[nodiscard]] Profile cut_while_witness_is_aside();
[[nodiscard]] Profile winner_cannot_forget_its_vote();
[[nodiscard]] Profile lost_winner_boots_behind_a_cut();
[[nodiscard]] Profile device_of_stopped_machine();
[[nodiscard]] Profile device_of_running_machine();
[[nodiscard]] Profile standby_boots_behind_firewall();
[[nodiscard]] Profile controllers_are_slow();
[[nodiscard]] Profile slow_rivals_are_silent();
[[nodiscard]] Profile timely_rivals_are_silent();
[[nodiscard]] Profile rivals_are_cut_in_two_steps();
[[nodiscard]] Profile first_rival_hangs();
[[nodiscard]] Profile both_rivals_reboot();
[[nodiscard]] Profile rival_returns_too_late();
[[nodiscard]] Profile stops_fail_on_both_rivals();
[[nodiscard]] Profile path_to_disk_hangs();
[[nodiscard]] Profile path_hangs_after_reset();
[[nodiscard]] Profile unread_disk_hangs();
[[nodiscard]] Profile disk_without_proof();
[[nodiscard]] Profile former_owner_is_cut_off();
[[nodiscard]] Profile survivor_is_restarted();
[[nodiscard]] Profile disk_has_other_data();
[[nodiscard]] Profile storage_only_pretends();
[[nodiscard]] Profile storage_hides_paths();
[[nodiscard]] Profile holder_is_cut_off();
[[nodiscard]] Profile holder_misses_its_defence();
[[nodiscard]] Profile winner_stops_before_the_thaw();
[[nodiscard]] Profile worker_without_heartbeats();
[[nodiscard]] Profile part_is_found_behind_a_cut();

}  // namespace hb::sim::profiles
