// Kinds of trouble: which faults, in which configurations. Each serves to show what one or several
// rules are good for; `ha-sim --profile RULE` runs it with the rule in force.
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

// What the others begin with: one group and no protection, under these faults or under a script.
[[nodiscard]] Profile base(std::size_t nodes_low, std::size_t nodes_high,
                           std::initializer_list<std::pair<FaultKind, unsigned>> faults);
[[nodiscard]] Profile scripted(void (*script)(Cluster&, Faults&));

[[nodiscard]] Profile wishes_and_kills();
[[nodiscard]] Profile wishes_without_comm();
[[nodiscard]] Profile health();
[[nodiscard]] Profile verdicts();
[[nodiscard]] Profile verdicts_with_witness();
[[nodiscard]] Profile verdicts_on_resources();
[[nodiscard]] Profile owner_checks();
[[nodiscard]] Profile applies();
[[nodiscard]] Profile witness();
[[nodiscard]] Profile witness_and_slow_stops();
[[nodiscard]] Profile reboots_while_witness_is_aside();
[[nodiscard]] Profile owner_is_slow_to_part();
[[nodiscard]] Profile voted_node_is_cut_off();
[[nodiscard]] Profile cables_fail_again_and_again();
[[nodiscard]] Profile cut_is_followed_by_a_fault();
[[nodiscard]] Profile vote_is_not_used();
[[nodiscard]] Profile restored_node_boots_behind_a_cut();
[[nodiscard]] Profile witness_restarts_behind_a_cut();
[[nodiscard]] Profile new_witness_hears_the_loser();
[[nodiscard]] Profile owner_is_cut_off();
[[nodiscard]] Profile owner_needs_the_handover();
[[nodiscard]] Profile service_outlasts_the_deadline();
[[nodiscard]] Profile slow_stop_was_seen();
[[nodiscard]] Profile slow_services();
[[nodiscard]] Profile preferred_node_returns();
[[nodiscard]] Profile witness_is_far_away();
[[nodiscard]] Profile witness_is_heard_by_one();
[[nodiscard]] Profile one_group_of_two_has_an_address();
[[nodiscard]] Profile group_is_back_before_the_word();
[[nodiscard]] Profile vote_is_written_late();
[[nodiscard]] Profile owner_dies_in_a_flood();
[[nodiscard]] Profile starts_as_the_nodes_part();
[[nodiscard]] Profile standby_stay();
[[nodiscard]] Profile standby_with_failback();
[[nodiscard]] Profile standby_with_failing_starts();
[[nodiscard]] Profile failing_agents();
[[nodiscard]] Profile cuts();
[[nodiscard]] Profile three_and_cuts();
[[nodiscard]] Profile boots();
[[nodiscard]] Profile old_frames();
[[nodiscard]] Profile quorum_islands();
[[nodiscard]] Profile slow_stops_of_a_minority();
[[nodiscard]] Profile slow_starts_of_a_minority();
[[nodiscard]] Profile ping_islands();
[[nodiscard]] Profile mute_pings();
[[nodiscard]] Profile table_for_the_dead();
[[nodiscard]] Profile table_for_any_mac();
[[nodiscard]] Profile table_and_slow_starts();
[[nodiscard]] Profile isolated_ports_and_slow_starts();
[[nodiscard]] Profile isolated_ports_without_ucast();
[[nodiscard]] Profile table_beside_an_old_node();
[[nodiscard]] Profile isolated_ports_beside_an_old_node();
[[nodiscard]] Profile table_and_firewall();
[[nodiscard]] Profile fabric();
[[nodiscard]] Profile off_and_back_behind_a_cut();
[[nodiscard]] Profile connectivity();
[[nodiscard]] Profile freezes();
[[nodiscard]] Profile leaving();
[[nodiscard]] Profile leaving_with_groups();
[[nodiscard]] Profile fenced();
[[nodiscard]] Profile fencing_in_trouble();
[[nodiscard]] Profile paused_while_fencing();
[[nodiscard]] Profile maintenance();
[[nodiscard]] Profile orders();
[[nodiscard]] Profile restart_is_not_answered();
[[nodiscard]] Profile maintenance_and_islands();
[[nodiscard]] Profile upgrades();
Profile regroupings();
[[nodiscard]] Profile many_groups();
// Scripted: one history, then rest.
[[nodiscard]] Profile left_and_came_back();
[[nodiscard]] Profile one_of_many_dies();
[[nodiscard]] Profile there_and_back();
[[nodiscard]] Profile killed_while_starting();
[[nodiscard]] Profile cut_off_while_starting();
[[nodiscard]] Profile service_ends_at_once();
[[nodiscard]] Profile others_start_and_stop();
[[nodiscard]] Profile ack_before_view();
[[nodiscard]] Profile ack_of_the_dead();
[[nodiscard]] Profile deadtime_grows_behind_a_cut();
[[nodiscard]] Profile cable_out_for_long();
[[nodiscard]] Profile back_behind_a_silent_port();
[[nodiscard]] Profile standby_is_cut_off();
[[nodiscard]] Profile isolated_briefly();
[[nodiscard]] Profile standby_and_kill();
[[nodiscard]] Profile starts_fail_and_kills();
[[nodiscard]] Profile successor_is_a_third();
[[nodiscard]] Profile two_leave_at_once();
[[nodiscard]] Profile standby_beside_a_leaving_coordinator();
[[nodiscard]] Profile lost_by_one_then_by_the_other();
[[nodiscard]] Profile boot_beside_a_healthy_node();

[[nodiscard]] Profile heartbeat_is_replaced();

}  // namespace hb::sim::profiles
