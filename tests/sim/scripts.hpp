// Directed histories: the shortest way to the fault that a rule prevents, with everything else left
// to the seed. Each is what happens without a rule (rules.cpp).
#pragma once

#include "tests/sim/faults.hpp"

namespace hb::sim::scripts {

// G6: A left, was started again behind a cut, owns by its own gate; B was on standby till then.
void left_and_came_back(Cluster& cluster, Faults& faults);
// V7: one of several nodes loses its power, and nothing else happens.
void one_of_many_dies(Cluster& cluster, Faults& faults);
// G8: A is confirmed off, comes back behind a cut, and may own the group by its own gate.
void off_and_back_behind_a_cut(Cluster& cluster, Faults& faults);
// G18: nodes that have never met boot at about the same time, and do not hear each other.
void first_boot_behind_a_cut(Cluster& cluster, Faults& faults);
// G18: the heartbeats are cut while B starts the group that A has handed over. A may restart then.
void cut_during_a_start(Cluster& cluster, Faults& faults);
// B is paused before it has switched A off, and A comes back meanwhile.
void paused_while_fencing(Cluster& cluster, Faults& faults);
// T9.2: standby of A and back within a hop or two, again and again.
void there_and_back(Cluster& cluster, Faults& faults);
// Claims: hb-resource dies while it starts a group, heartbeats cut, its master slow.
void killed_while_starting(Cluster& cluster, Faults& faults);
// L10: a node loses all cables during a slow start: after a move, after a move that was taken back,
// or in a restart in place.
void cut_off_while_starting(Cluster& cluster, Faults& faults);
// T10: the group is moved to a node where its service ends as soon as its start has succeeded.
void service_ends_at_once(Cluster& cluster, Faults& faults);
// C1 to C3: other programs start resources where they are stopped and stop them where they run,
// among moves and maintenance.
void others_start_and_stop(Cluster& cluster, Faults& faults);
// T9.3: A waits for a lease, B starts alone, the heartbeats come back.
void ack_before_view(Cluster& cluster, Faults& faults);
// X1: the same, and B's hb-membership dies right behind its new view.
void ack_of_the_dead(Cluster& cluster, Faults& faults);
// L8: A announces a longer deadtime which B never hears, and waits for B's stop.
void deadtime_grows_behind_a_cut(Cluster& cluster, Faults& faults);
// T4: the preferred node's service cable is out for long.
void cable_out_for_long(Cluster& cluster, Faults& faults);
// T4: the preferred node comes back, and the switch does not pass its packets yet.
void back_behind_a_silent_port(Cluster& cluster, Faults& faults);
// L13: the standby hears nothing for several deadtimes, but keeps its carrier. In half of the runs
// the owner dies meanwhile.
void standby_is_cut_off(Cluster& cluster, Faults& faults);
inline constexpr const char* kReturnsQuietly = "L13 a standby returns quietly";
inline constexpr const char* kSpeaksUp = "L13 a real owner announces";
// T5: the owner finds itself isolated, and all cables are back before anybody calls it silent.
void isolated_briefly(Cluster& cluster, Faults& faults);
// `move-away`: the asked node's hb-membership dies in the middle of the move.
void standby_and_kill(Cluster& cluster, Faults& faults);
// T10: no node can start the group, and hb-resource dies now and then.
void starts_fail_and_kills(Cluster& cluster, Faults& faults);
// V6: the owner leaves, its successor is not the coordinator, and frames take different times.
void successor_is_a_third(Cluster& cluster, Faults& faults);
// V6, T12, T9.2: the owner leaves, and at the same moment another of three.
void two_leave_at_once(Cluster& cluster, Faults& faults);
// T12: what a coordinator decides after its goodbye reaches one node and not the other.
void standby_beside_a_leaving_coordinator(Cluster& cluster, Faults& faults);
// G5: its watchdog is fed as long as a third node hears it; its stop fails.
void lost_by_one_then_by_the_other(Cluster& cluster, Faults& faults);
// V1: fencing, and a node that boots.
void boot_beside_a_healthy_node(Cluster& cluster, Faults& faults);

// G11: A runs Heartbeat, and everything; B changes over to ha-suite, then A.
void heartbeat_is_replaced(Cluster& cluster, Faults& faults);

// Q2: A and B have set the witness aside; B reboots behind a cut and hears it again.
void reboots_while_witness_is_aside(Cluster& cluster, Faults& faults);
// Q3: B loses the witness, A's disk is slow, and then they lose each other.
void owner_is_slow_to_part(Cluster& cluster, Faults& faults);
// Q4: B has the vote and is cut off, A is heard again.
void voted_node_is_cut_off(Cluster& cluster, Faults& faults);
// Q7: B has the vote; A has the group again, and its disk is slow; a cut.
void group_is_back_before_the_word(Cluster& cluster, Faults& faults);
// Q11: one node loses all its cables, gets them back, and one loses them again.
void cables_fail_again_and_again(Cluster& cluster, Faults& faults);
// Q11: B has the vote; A comes back with a slow disk, and the group is to fail back.
void preferred_node_returns(Cluster& cluster, Faults& faults);
// Q3, Q11: cuts of any length, after which the way to the witness is the last to work again. Then
// the owner is cut off, at the worst moment.
void cut_is_followed_by_a_fault(Cluster& cluster, Faults& faults);
// Q11: the same, but the nodes meet just as the witness votes.
void vote_is_not_used(Cluster& cluster, Faults& faults);
// Q13: B is restored to a time at which the witness was set aside, and boots behind a cut.
void restored_node_boots_behind_a_cut(Cluster& cluster, Faults& faults);
// Q4: a cut; the witness restarts, and hears B first.
void witness_restarts_behind_a_cut(Cluster& cluster, Faults& faults);
// Q4: B has the vote and is cut off; a witness with a new disk hears A.
void new_witness_hears_the_loser(Cluster& cluster, Faults& faults);
// Q7, L4, L11: A loses B and the witness, and perhaps the network of the clients.
void owner_is_cut_off(Cluster& cluster, Faults& faults);
// L12: the group has been moved there and back; if all is well then, A is cut off.
void slow_stop_was_seen(Cluster& cluster, Faults& faults);
// Q12: the answers of the witness take most of a deadtime; B dies.
void witness_is_far_away(Cluster& cluster, Faults& faults);
// Q12: B does not get the answers of the witness; A dies.
void witness_is_heard_by_one(Cluster& cluster, Faults& faults);
// G12: the heartbeats are cut, and the network of the clients is whole.
void heartbeats_are_cut(Cluster& cluster, Faults& faults);
// Q4: the vote for B waits for a full disk; A starts again; a cut; the disk has room.
void vote_is_written_late(Cluster& cluster, Faults& faults);
// Q10: A dies while recordings flood the witness.
void owner_dies_in_a_flood(Cluster& cluster, Faults& faults);
// Q9: A starts as the nodes part, and the witness no longer hears it.
void starts_as_the_nodes_part(Cluster& cluster, Faults& faults);

}  // namespace hb::sim::scripts
