#include "tests/sim/rules.hpp"

#include <algorithm>

#include "tests/sim/checkers/lost_checker.hpp"
#include "tests/sim/checkers/route_checker.hpp"
#include "tests/sim/mixed.hpp"
#include "tests/sim/profiles.hpp"
#include "tests/sim/profiles_changes.hpp"
#include "tests/sim/profiles_data.hpp"
#include "tests/sim/profiles_disks.hpp"
#include "tests/sim/profiles_large.hpp"
#include "tests/sim/profiles_rollback.hpp"
#include "tests/sim/profiles_routed.hpp"
#include "tests/sim/profiles_sick.hpp"

namespace hb::sim {

namespace {

using C = ClusterConfig;
namespace p = profiles;

// By the parts of the protocol.

const std::vector<Rule>& view_rules() {
    static const std::vector<Rule> all = {
        {"v1-wait", "a booted node starts beside the owner, before the first frame arrives",
         "V1 waits before it judges", [](C& c) { c.drop_membership.v1_wait = true; },
         p::boot_beside_a_healthy_node},
        {"v1-newer", "a repeated old frame revives a dead peer: proposals without end",
         "W1 views come to rest",
         [](C& c) { c.drop_membership.v1_newer = c.drop_world.v1_newer = true; }, p::old_frames,
         204},
        {"v4-follow",
         "A and B do not hear each other, C hears both: they outbid each other for C for ever",
         "W1 views come to rest", [](C& c) { c.drop_membership.v4_follow = true; },
         p::three_and_cuts},
        {"v4-incarnation",
         "B restarts and starts g by an old view, while A starts it through its gate",
         "V4 own incarnation", [](C& c) { c.drop_membership.v4_incarnation = true; }, p::boots},
        {"v4-higher", "a late frame of an old view stops g on its only owner", "I1 views only grow",
         [](C& c) { c.drop_membership.v4_higher = true; }, p::cuts, 137},
        {"v6-table", "the next view wipes the successor's row: it starts through the gate, W later",
         "V6, T12 hand-over", [](C& c) { c.drop_membership.v6_table_first = true; },
         p::successor_is_a_third},
        {"v6-connected", "A, then the new owner B leave: C waits 3/4 d for B", "V6, T12 hand-over",
         [](C& c) { c.drop_membership.v6_connected_only = true; }, p::two_leave_at_once},
        {"f5", "a node comes back and starts a group by files that the others have replaced",
         "F5 newest files first", [](C& c) { c.drop_membership.f5_first = true; }, p::applies, 41},
        {"v7", "the coordinator of 16 nodes dies: one view for each node that notices",
         "V7 one view for one failure", [](C& c) { c.drop_membership.v7_turning = true; },
         p::one_of_many_dies},
        {"x1", "hb-comm acknowledges for a dead hb-membership: as `t93-behind`",
         "I1 entered what was accepted", [](C& c) { c.drop_membership.x1_comm_first = true; },
         p::ack_of_the_dead},
    };
    return all;
}

const std::vector<Rule>& table_rules() {
    static const std::vector<Rule> all = {
        {"t2", "a respawned hb-resource counts as empty: its group moves away",
         "I9 no move without a reason", [](C& c) { c.drop_resource.t2_all_reported = true; },
         p::wishes_and_kills},
        {"t4-holders-once", "rows and reports chase each other", "I9 no move without a reason",
         [](C& c) { c.drop_resource.t4_holders_once = true; }, p::wishes_and_kills},
        {"t4-eligible", "the only node goes on standby: row to none, start, row back, without end",
         "I9 no move without a reason", [](C& c) { c.drop_resource.t4_only_to_eligible = true; },
         p::standby_stay},
        {"n2", "a node that boots with the new files takes over from those with the old ones",
         "N2 groups are held still", [](C& c) { c.drop_world.n2_hold = true; }, p::changes},
        {"t4-pin", "failback undoes the standby of the preferred node",
         "I9 no move without a reason", [](C& c) { c.drop_resource.t4_pin = true; },
         p::standby_with_failback},
        {"t4-failback-worse", "hb-ipfail moves the group away, failback moves it back, without end",
         "T4 failback only to a node no worse off",
         [](C& c) { c.drop_resource.t4_failback_no_worse = true; }, p::cable_out_for_long},
        {"t4-health", "failback to a node whose service does not work",
         "I9 no move without a reason", [](C& c) { c.drop_resource.t4_health = true; }, p::health,
         301},
        {"t4-made", "a check that cannot be made moves the group away from a service that works",
         "I9 no move without a reason", [](C& c) { c.drop_world.t4_made = true; }, p::health},
        {"t4-port", "failback to a booted node whose switch port does not forward yet",
         "T4 no failback behind a silent port", [](C& c) { c.drop_resource.t4_port = true; },
         p::back_behind_a_silent_port},
        {"t4-unsure",
         "a router dies: the group moves from the node that notices first to one as blind",
         "T4 both blind: nothing moves", [](C& c) { c.drop_resource.t4_unsure = true; },
         p::connectivity},
        {"t4-recall", "a respawned coordinator undoes an explicit move",
         "T4 a second move for connectivity waits", [](C& c) { c.drop_resource.t4_recall = true; },
         p::connectivity, 71},
        {"t4-hold", "the group follows every cable that comes and goes",
         "T4 a second move for connectivity waits", [](C& c) { c.drop_resource.t4_hold = true; },
         p::connectivity},
        {"move-away-unneeded", "released for B, B's start fails: no owner, for ever", "rest",
         [](C& c) { c.drop_resource.move_away_unneeded = true; }, p::standby_with_failing_starts,
         62},
        {"move-away-row",
         "B started behind a cut: the wish is dropped early, and failback undoes the move",
         "L5 an explicit move was undone", [](C& c) { c.drop_resource.move_away_by_row = true; },
         p::standby_and_kill},
        {"t5", "the row names an owner whose bar forbids it to start: no owner, for ever", "rest",
         [](C& c) { c.drop_resource.t5_spent = true; }, p::isolated_briefly, 129},
        {"t6", "an old report fits the new row 1: two starts", "I9 no move without a reason",
         [](C& c) { c.drop_resource.t6_continues = true; }, p::wishes_and_kills},
        {"t12-standby", "the coordinator gives a group back to the node that is stopping",
         "V6, T12 hand-over", [](C& c) { c.drop_resource.t12_standby = true; },
         p::leaving_with_groups},
        {"t12-table", "the coordinator exits before the new owner has its row: 3/4 d without owner",
         "V6, T12 hand-over", [](C& c) { c.drop_resource.t12_no_table_after = true; },
         p::standby_beside_a_leaving_coordinator},
    };
    return all;
}

const std::vector<Rule>& start_rules() {
    static const std::vector<Rule> all = {
        {"t92-bar", "A, released and named again, starts by B's old report while B starts",
         "S2 one owner in a view", [](C& c) { c.drop_resource.t92_bar = true; }, p::there_and_back},
        {"t92-failed", "A's stop fails, B starts", "S3 one owner, though a stop failed",
         [](C& c) { c.drop_resource.t92_failed = true; }, p::failing_agents},
        {"t92-leaving", "A and C leave at once: B waits for a bar that C never reports",
         "V6, T12 hand-over", [](C& c) { c.drop_resource.t92_leaving = true; },
         p::two_leave_at_once, 3136},
        {"t93-lease", "B no longer hears A and starts through the gate; A starts on B's old report",
         "I4, I8 starts rest on reports and leases", [](C& c) { c.drop_resource.t93_lease = true; },
         p::cuts, 299},
        {"t93-behind",
         "an acknowledgement overtakes B's new view: A starts on a report of the old one",
         "S1 one owner", [](C& c) { c.drop_membership.t93_behind = true; }, p::ack_before_view,
         12002},
        {"claim-starting",
         "A is starting and its address is not up yet: B's probes are not answered",
         "I7 claims outlive", [](C& c) { c.drop_resource.claim_starting = true; }, p::boots},
        {"claim-unheard", "A starts while hb-comm is dead: B's probes are not answered",
         "I7 claim before start", [](C& c) { c.drop_resource.claim_unheard = true; },
         p::wishes_without_comm, 350},
        {"claim-outlives",
         "hb-resource dies while starting: B starts, then A's agent brings the address up",
         "S1 one owner",
         [](C& c) { c.drop_resource.claim_outlives = c.drop_world.claim_outlives = true; },
         p::killed_while_starting},
        {"agents-gone", "an agent call of the dead hb-resource brings the address up beside B",
         "I7 stopped holds nothing", [](C& c) { c.drop_world.agents_gone = true; },
         p::killed_while_starting},
        {"bar-respawn", "a respawned hb-resource starts under a row that it had already released",
         "I2 bars never fall", [](C& c) { c.drop_resource.bar_respawn = true; },
         p::wishes_and_kills},
        {"t10-count", "a respawned hb-resource tries at once what has failed on every node",
         "T10 ever more slowly", [](C& c) { c.drop_resource.t10_count = true; },
         p::starts_fail_and_kills},
        {"t10-shows", "a service dies before its first status: its group runs without it, for ever",
         "rest", [](C& c) { c.drop_world.t10_shows = true; }, p::service_ends_at_once},
    };
    return all;
}

const std::vector<Rule>& sickness_rules() {
    static const std::vector<Rule> all = {
        {"h3", "a service hangs with its disk, beside a fit node", "H the fit node serves",
         [](C& c) { c.drop_resource.h3_aside = true; }, p::sick_owner},
        {"h3-primary", "no commit passes, beside a fit replica", "D writes go on",
         [](C& c) { c.drop_resource.h3_aside = true; }, p::sick_primary},
        {"h3-volume", "no commit passes, although the primary could store its promise",
         "D writes go on", [](C& c) { c.drop_resource.h3_aside = true; }, p::sick_volume},
        {"h3-fails", "a service is killed that does not need the disk",
         "H no stop for a weak reason", [](C& c) { c.drop_resource.h3_fails = true; },
         p::sick_owner_that_serves},
        {"h3-fit", "a group is killed when storage hangs for all nodes",
         "H no stop for a weak reason", [](C& c) { c.drop_resource.h3_fit = true; },
         p::sick_everywhere},
        {"h4", "a host that has recovered waits for an admin", "H the fit node serves",
         [](C& c) { c.drop_resource.h4_recovers = true; }, p::sick_during_a_start},
        {"h5", "a group that cannot be killed stays down, in spite of fencing",
         "H the fit node serves", [](C& c) { c.drop_resource.h5_off = true; },
         p::sick_owner_that_cannot_kill},
        {"h6", "a node keeps the group without a route to its clients", "H the fit node serves",
         [](C& c) { c.drop_resource.h6_route = true; }, p::owner_loses_its_route},
        {"h8", "one pause costs two moves", "H no stop for a weak reason",
         [](C& c) { c.drop_resource.h8_steady = true; }, p::owner_pauses},
        {"d25-proof", "a primary is killed, and its replica may not replace it",
         "H no stop for a weak reason", [](C& c) { c.drop_resource.d25_proof = true; },
         p::sick_primary_without_arbiter},
        {"d25-primary", "the new primary waits for a promise that is never stored",
         "D writes go on", [](C& c) { c.drop_resource.d25_silence = true; },
         p::sick_primary_with_witness},
        {"d25-replica", "all commits wait for the replica's hanging disk", "D writes go on",
         [](C& c) { c.drop_resource.h3_aside = true; }, p::sick_replica},
    };
    return all;
}

const std::vector<Rule>& gate_rules() {
    static const std::vector<Rule> all = {
        {"g2-heard",
         "A's service cable is out, and it does not hear B: B starts beside a node that it hears",
         "T9.4 the gate is open", [](C& c) { c.drop_resource.g2_heard = true; }, p::ping_islands,
         439},
        {"g2-deaf", "a booted node that had no time to hear its peers counts as deaf",
         "T9.4 the gate is open", [](C& c) { c.drop_resource.g2_deaf_late = true; },
         p::ping_islands, 439},
        {"g5", "two owners of a disk", "S1 one owner", [](C& c) { c.drop_resource.g5 = true; },
         p::fenced},
        {"g5-trouble", "two owners of a disk", "S1 one owner",
         [](C& c) { c.drop_resource.g5 = true; }, p::fencing_in_trouble},
        {"g5-pause", "A wakes up, and switches off B, which has come back meanwhile",
         "V1 nobody fences the healthy", [](C& c) { c.drop_fence_pause = true; },
         p::paused_while_fencing},
        {"g5-watchdog-bound", "a healthy owner behind a cut feeds its watchdog; B starts",
         "S1 one owner", [](C& c) { c.drop_resource.g5_watchdog_bound = true; },
         p::cut_while_witness_is_aside},
        {"g5-watchdog-last", "B lost A long ago, C only now: B starts before A's watchdog fires",
         "S1 one owner", [](C& c) { c.drop_resource.g5_watchdog_last = true; },
         p::lost_by_one_then_by_the_other},
        {"g13", "the winner mounts the disk before the loser is reset", "S1 one owner",
         [](C& c) { c.drop_resource.g5 = true; }, p::outvoted_owner_cannot_stop},
        {"g13-vote", "an owner that needs no witness is taken for reset", "S1 one owner",
         [](C& c) { c.drop_resource.g13_vote = true; }, p::cut_while_witness_is_aside},
        {"q15", "the loser sets the witness aside, and the winner boots with its saved vote",
         "S1 one owner", [](C& c) { c.drop_membership.q15_bound = true; },
         p::winner_cannot_forget_its_vote},
        {"g14-lies", "a device that calls the running owner off is believed", "S1 one owner",
         [](C& c) { c.drop_resource.g14_lies = true; }, p::device_of_stopped_machine},
        {"g14-life", "an owner that still answers counts as off", "S1 one owner",
         [](C& c) { c.drop_resource.g14_life = true; }, p::device_of_running_machine},
        {"g15", "each node that boots switches off the one that serves",
         "G fencing hits the right host", [](C& c) { c.drop_resource.g15_address = true; },
         p::standby_boots_behind_firewall},
        {"g16", "both nodes are switched off", "G fencing hits the right host",
         [](C& c) { c.drop_resource.g16_race = true; }, p::controllers_are_slow},
        {"h9", "the service hangs with its path to the disk, beside a fit node",
         "H the fit node serves", [](C& c) { c.drop_resource.h5_off = true; },
         p::path_to_disk_hangs},
        {"h9-read", "the owner is fenced although the storage hangs for all",
         "H no stop for a weak reason", [](C& c) { c.drop_resource.h9_read = true; },
         p::unread_disk_hangs},
        {"g6", "A left, was started again behind a cut, and owns the group: B takes it",
         "S1 one owner", [](C& c) { c.drop_resource.g6_left_passes_g8 = true; },
         p::left_and_came_back},
        {"g7-quorum", "a minority, or a node cut off itself, starts the group", "S1 one owner",
         [](C& c) { c.drop_resource.g7 = true; }, p::quorum_islands, 6892},
        {"g7-isolated", "a minority, or a node cut off itself, starts the group", "S1 one owner",
         [](C& c) { c.drop_resource.g7 = true; }, p::ping_islands, 687},
        {"g8", "heartbeats are cut: two owners", "S1 one owner",
         [](C& c) { c.drop_resource.g8 = true; }, p::cuts},
        {"g8-hold",
         "the owner loses heartbeats, then its service cable: B starts before it notices",
         "S1 one owner", [](C& c) { c.drop_resource.g8_hold = true; }, p::ping_islands, 170},
        {"g8-forms", "the fabric drops questions without a sender: the owner's answer never comes",
         "S1 one owner", [](C& c) { c.drop_world.g8_both_forms = true; }, p::fabric},
        {"g8-off", "A was off, is back behind a cut and owns the group: B still ignores its MAC",
         "S1 one owner", [](C& c) { c.drop_resource.g8_off_for_ever = true; },
         p::off_and_back_behind_a_cut},
        {"g11", "a service without an address runs under Heartbeat on A and under ha-suite on B",
         "S1 one owner", [](C& c) { c.drop_resource.g11_old_heartbeat = true; },
         p::heartbeat_is_replaced},
        {"probe-window", "with W < 2D both probes cross unseen: both start", "S1 one owner",
         [](C& c) { c.service.delay = {c.window(), c.window() * 2, 0ns, 0}; }, p::boots},
    };
    return all;
}

const std::vector<Rule>& maintenance_rules() {
    static const std::vector<Rule> all = {
        {"m1", "a service starts while an admin works on it", "M1 nothing starts",
         [](C& c) { c.drop_resource.m1_no_start = true; }, p::maintenance},
        {"m2", "an upgrade of the suite stops its resources, and no node may start them",
         "M2 nothing stops", [](C& c) { c.drop_resource.m2_left_alone = true; }, p::upgrades},
        {"m3", "A keeps the group behind a cut; the others know of no maintenance", "S1 one owner",
         [](C& c) { c.drop_resource.m3_agreed = true; }, p::maintenance_and_islands, 293},
        {"m4", "A leaves with the group running, maintenance ends: B starts",
         "S4 one owner, who kept it in maintenance",
         [](C& c) { c.drop_resource.m4_keepers = true; }, p::upgrades},
        {"m5", "all suites restart and forget the maintenance: failback moves the group",
         "M5 remembered", [](C& c) { c.drop_resource.m5_remember = true; }, p::upgrades},
        {"o1", "a stopped group starts again", "O1 stays stopped",
         [](C& c) { c.drop_resource.o1_no_start = true; }, p::orders},
        {"o2", "a stopped group starts when all nodes have restarted", "O1 stays stopped",
         [](C& c) { c.drop_resource.o2_disk = true; }, p::orders},
        {"o4", "one command restarts a group several times", "O4 at most once",
         [](C& c) { c.drop_resource.o4_once = true; }, p::restart_is_not_answered},
        {"c1", "a service that was started on the standby runs twice for good", "rest",
         [](C& c) { c.agents.copies_are_watched = false; }, p::others_start_and_stop},
        {"c2", "what an admin starts by hand in maintenance is stopped",
         "C2 no copy is stopped in maintenance",
         [](C& c) { c.drop_resource.c2_maintenance = true; }, p::others_start_and_stop},
        {"c3", "the stop of a copy hits the service that its group has just started",
         "order within a group", [](C& c) { c.drop_resource.c3_waits = true; },
         p::others_start_and_stop},
    };
    return all;
}

const std::vector<Rule>& witness_rules() {
    static const std::vector<Rule> all = {
        {"q2-parting",
         "B alone loses the witness and sets it aside; cut A-B: A keeps with its support, B starts",
         "S1 one owner", [](C& c) { c.drop_membership.q2_parting = true; }, p::witness},
        {"q2-disk",
         "the witness was set aside; cut A-B: B reboots and asks it again, and A runs on",
         "S1 one owner", [](C& c) { c.drop_membership.q2_disk = true; },
         p::reboots_while_witness_is_aside, 99},
        {"q3-level",
         "B sets the witness aside before A does; cut A-B: A keeps with its support, B starts",
         "S1 one owner", [](C& c) { c.drop_membership.q3_level = true; }, p::owner_is_slow_to_part},
        {"q3-contact",
         "a short cut counts as silence of the witness, which is set aside; A is cut off",
         "S1 one owner", [](C& c) { c.drop_membership.q3_contact = true; },
         p::cut_is_followed_by_a_fault},
        {"q4-silent", "cut A-B; the witness restarts, hears B first and votes for it; A runs on",
         "S1 one owner", [](C& c) { c.drop_witness.q4_silent = true; },
         p::witness_restarts_behind_a_cut},
        {"q4-once", "B took over by the vote and is cut off, A is heard again: it gets a vote, too",
         "S1 one owner", [](C& c) { c.drop_witness.q4_once = true; }, p::voted_node_is_cut_off},
        {"q4-both", "as `q4-once`, by a witness with a new disk that enters the round for A alone",
         "S1 one owner", [](C& c) { c.drop_witness.q4_both = true; },
         p::new_witness_hears_the_loser},
        {"q4-disk", "as `q4-once`, after a restart of the witness", "S1 one owner",
         [](C& c) { c.drop_world.q4_disk = true; }, p::voted_node_is_cut_off},
        {"q4-pending",
         "the vote for B waits for a full disk; A starts again; cut A-B; the vote is written",
         "S1 one owner", [](C& c) { c.drop_witness.q4_pending = true; }, p::vote_is_written_late},
        {"q9-idle", "cut A-B: the witness votes for B, which waits to start what A runs",
         "S1 one owner", [](C& c) { c.drop_witness.q9_idle = true; }, p::witness},
        {"q9-fresh",
         "A starts as the nodes part; the witness goes by what it said before, and votes for B",
         "S1 one owner", [](C& c) { c.drop_witness.q9_fresh = true; }, p::starts_as_the_nodes_part},
        {"q6", "cut A-B: B starts beside A, which the witness supports", "S1 one owner",
         [](C& c) { c.drop_resource.q6_gate = true; }, p::witness},
        {"q7", "A is cut off from both, and keeps what B starts by the vote", "S1 one owner",
         [](C& c) { c.drop_resource.q7_let_go = true; }, p::owner_is_cut_off},
        {"l4-vote", "B has the vote, and starts while A is still stopping", "S1 one owner",
         [](C& c) { c.drop_resource.l4 = true; }, p::owner_needs_the_handover},
        {"q7-given", "B has the vote; A is back and owns the group again; cut A-B: both have it",
         "S1 one owner", [](C& c) { c.drop_resource.q7_given = true; },
         p::group_is_back_before_the_word},
        {"q11-at-once", "A's cables are back for a moment after a vote; then both run the group",
         "S1 one owner", [](C& c) { c.drop_membership.q11_at_once = true; },
         p::cables_fail_again_and_again},
        {"q11-unused",
         "the nodes meet before B can use its vote, and set the witness aside; A is cut off",
         "S1 one owner", [](C& c) { c.drop_membership.q11_unused = true; }, p::vote_is_not_used},
        {"q11-stay", "A is back after a vote, and gets the group before the witness counts again",
         "Q11 nothing moves", [](C& c) { c.drop_resource.q11_stay = true; },
         p::preferred_node_returns},
        {"q12-in-time", "a distant witness counts; B dies, and A stops for want of its support",
         "Q12 never worse", [](C& c) { c.drop_membership.q12_in_time = true; },
         p::witness_is_far_away},
        {"q12-both", "the witness counts although B does not hear it; A dies, and B waits",
         "Q12 never worse", [](C& c) { c.drop_membership.q12_in_time = true; },
         p::witness_is_heard_by_one},
        {"q13", "B is restored to a time without the witness, boots behind a cut, and starts",
         "S1 one owner", [](C& c) { c.drop_membership.q13_behind = true; },
         p::restored_node_boots_behind_a_cut},
        {"q14", "B is declared lost, boots behind a cut, and promotes its old copy", kSecondPrimary,
         [](C& c) { c.drop_membership.q14_claim = true; }, p::mixed, 646},
        {"q14-pending", "as `q14`, while the disk of the witness is full", "Q14 a lost node waits",
         [](C& c) { c.drop_witness.q14_pending = true; }, p::mixed_with_losses, 81},
        {"g12", "cut A-B: B sees A answer for one group, and starts the other one", "S1 one owner",
         [](C& c) { c.drop_resource.g12_alive = true; }, p::one_group_of_two_has_an_address},
        {"q10", "A dies while recordings flood the witness: B gets no vote", "Q10 vote in a flood",
         [](C& c) { c.drop_witness.q10 = true; }, p::owner_dies_in_a_flood, 265},
    };
    return all;
}

const std::vector<Rule>& let_go_rules() {
    static const std::vector<Rule> all = {
        {"l2", "the node that was cut off keeps the group, the others start it", "S1 one owner",
         [](C& c) { c.drop_resource.l2_l3 = true; }, p::quorum_islands},
        {"l4", "A is still stopping when B starts", "S1 one owner",
         [](C& c) { c.drop_resource.l4 = true; }, p::slow_stops_of_a_minority},
        {"l3", "the node that was cut off keeps the group, the others start it", "S1 one owner",
         [](C& c) { c.drop_resource.l2_l3 = true; }, p::ping_islands},
        {"l3-acknowledged", "A hears B, B does not hear A: A keeps, B takes", "S1 one owner",
         [](C& c) { c.drop_resource.l3_heard_is_enough = true; }, p::ping_islands},
        {"l3-mute", "a router drops pings: the only healthy node stops everything", "rest",
         [](C& c) { c.drop_resource.l3_mute = true; }, p::mute_pings},
        {"l5", "a paused machine comes back and keeps the group beside the new owner", "L5 bounded",
         [](C& c) { c.drop_resource.l5_let_go = true; }, p::freezes, 47},
        {"l8-announced", "A starts by a longer deadtime than the one that B knows",
         "I4, I8 starts rest on reports and leases",
         [](C& c) { c.drop_resource.l8_announced = true; }, p::deadtime_grows_behind_a_cut},
        {"l9-report", "B starts a removed group that A is still stopping",
         "I7 stopped holds nothing", [](C& c) { c.drop_resource.l9_report = true; },
         p::regroupings},
        {"l9-part", "B mounts a file system that A removed from the group and still unmounts",
         "order within a group", [](C& c) { c.drop_resource.l9_part = true; }, p::regroupings, 556},
        {"l10", "A is cut off and waits for its start to end, while B starts", "S1 one owner",
         [](C& c) { c.drop_resource.l10_end_start = true; }, p::cut_off_while_starting},
        {"l10-any", "as `l10`, among moves and restarts in place", "S1 one owner",
         [](C& c) { c.drop_resource.l10_end_start = true; }, p::slow_starts_of_a_minority},
        {"l11", "A is cut off, and has the address until its slow service has stopped; B starts",
         "L11 one address", [](C& c) { c.drop_resource.l11_addresses = true; },
         p::service_outlasts_the_deadline},
        {"l11-any", "as `l11`, with quorum or ping nodes too, and among other faults",
         "L11 one address", [](C& c) { c.drop_resource.l11_addresses = true; }, p::slow_services},
        {"l11-claims",
         "A has removed the address and answers no probe: B starts beside A's service",
         "I7 claims outlive", [](C& c) { c.drop_resource.l11_claims = true; },
         p::service_outlasts_the_deadline},
        {"l5-before-frame", "the view gives A the group, then A lets go: no owner for a while",
         "I9 no move without a reason", [](C& c) { c.drop_resource.l5_before_frame = true; },
         p::freezes},
    };
    return all;
}

const std::vector<Rule>& route_rules() {
    static const std::vector<Rule> all = {
        {"r1", "routers keep the route of the dead owner", kBestRoute,
         [](C& c) { c.drop_resource.r1_new = true; }, p::routed},
        {"r2", "an owner dies before a peer has heard its serial, and the next one takes the same",
         kBestRoute, [](C& c) { c.drop_resource.r2_confirmed = true; }, p::routed_and_one_way_cuts,
         1475},
        {"r3", "after a blackout the counter begins again", kBestRoute,
         [](C& c) { c.drop_resource.r3_disk = true; }, p::routed_and_power_failures},
        {"r4", "a group fails back to a node that cannot announce it",
         "T4 failback only to a node no worse off", [](C& c) { c.drop_resource.r4_session = true; },
         p::routed_and_lost_sessions},
        {"p2", "a slow call of the former owner takes the address from the new one", kNoLateCall,
         [](C& c) { c.drop_resource.p2_pending = true; }, p::provider},
        {"p3", "in a split brain, the address jumps between the nodes", kNoTugOfWar,
         [](C& c) { c.drop_resource.p3_take_back = true; }, p::provider_and_split_brains},
        {"p4", "after a split brain, the address stays with the node that has stopped", "rest",
         [](C& c) { c.drop_resource.p4_again = true; }, p::provider_that_is_not_asked},
        {"k4", "old connections hang behind a switch that filters addresses", kDrainIsTried,
         [](C& c) { c.drop_resource.k4_trial = true; }, p::draining},
        {"k5", "a node that has the group again sends new clients to its peer", kOwnerAccepts,
         [](C& c) { c.drop_resource.k5_start = true; }, p::draining},
        {"k6", "a shutdown breaks the connections that were to finish", kLeavesAfterDrain,
         [](C& c) { c.drop_resource.k6_leave = true; }, p::draining},
    };
    return all;
}

// The parts of the verdict, each by the ids of its findings.
const std::vector<Rule>& verdict_rules() {
    const auto part = [](const char* name, const char* without, const std::set<std::string>& ids,
                         Profile (*profile)() = p::verdicts) {
        return Rule{name, without, "A1 all well is true",
                    [ids](C& c) { c.drop_world.findings = ids; }, profile};
    };
    static const std::vector<Rule> all = {
        part("a1-down", "a group starts nowhere", {"group-down", "group-failed", "group-retrying"}),
        part("a1-dead", "the only other node is off", {"node-dead"}),
        part("a1-stopped", "the suite does not run on the only other node", {"node-stopped"}),
        part("a1-standby", "the only other node takes no group", {"node-standby"}),
        part("a1-start", "the standby cannot start the group", {"no-takeover"}),
        part("a1-health", "the service does not work on the standby", {"health-fails"}),
        part("a1-carrier", "no client would reach the standby",
             {"no-carrier", "group-unreachable"}),
        part("a1-ping", "the standby is isolated when the owner dies", {"node-no-ping"}),
        part("a1-maintenance", "nothing is restarted or taken over", {"maintenance"}),
        part("a1-twice", "a cut gives a group without an address two owners", {"may-run-twice"}),
        part("a1-witness", "the same, because the witness is gone", {"witness-lost"},
             p::verdicts_with_witness),
        part("a1-witness-disk", "the witness cannot write its vote", {"witness-disk"},
             p::verdicts_with_witness),
        part("a1-slow-stop", "a stop is known to outlast the takeover", {"stop-too-slow"},
             p::slow_stop_was_seen),
        part("a1-slow", "a start hangs", {"group-slow"}, p::verdicts_on_resources),
        part("a1-monitor", "the end of a service goes unnoticed", {"not-monitored"},
             p::verdicts_on_resources),
        part("a1-copy", "a service runs on the standby, too", {"copy-runs"},
             p::verdicts_on_resources),
        part("a1-leftover", "a group that was removed still runs", {"leftover"},
             p::verdicts_on_resources),
        {"a1-owner-check", "a service hangs, and its status says that it runs", "rest",
         [](C& c) { c.drop_world.owner_check = true; }, p::owner_checks},
    };
    return all;
}

const std::vector<Rule>& data_rules() {
    using D = DataRulesDropped;
    const auto rule = [](const char* name, const char* without, const char* shows, bool D::* drop,
                         Profile (*profile)(), std::uint64_t from = 1) {
        return Rule{name,    without, shows, [drop](C& c) { c.drop_resource.data.*drop = true; },
                    profile, from};
    };
    constexpr const char* kOlder = "D no older data is served";
    constexpr const char* kErased = "D22 no saved write is erased";
    constexpr const char* kLost = "D no acknowledged write is lost";
    constexpr const char* kLacks = "D members have every acknowledged write";
    constexpr const char* kStuck = "D writes go on";
    constexpr const char* kFork = "D3 one record for each number";
    static const std::vector<Rule> all = {
        rule("d1",
             "the primary goes on alone, and boots with a record that names its stale replica",
             kLacks, &D::d1_disk, p::data_replica_dies),
        rule("d2-member", "a stale copy serves", kLost, &D::d2_member, p::data_of_a_pair),
        rule("d2-good", "an empty copy serves", kLost, &D::d2_good, p::data_only_member_is_lost),
        rule("d2-wait", "a restarted primary acknowledges alone", kLacks, &D::d2_wait,
             p::data_of_a_pair),
        rule("d3-yield", "both members go on alone behind a cut", kFork, &D::d3_yield,
             p::data_cut_without_witness),
        rule("d3-own", "a node that has yielded goes on beside the other one", kFork, &D::d3_own,
             p::data_yielded_node_gets_the_vote),
        rule("d3-tie", "both have yielded, and no node ever writes again", "rest", &D::d3_tie,
             p::data_both_yield),
        rule("d4-advance", "without a witness, the death of the replica stops all writes", kStuck,
             &D::d4_advance, p::data_replica_dies),
        rule("d4-leave", "the primary is stopped in order, and its replica cannot go on", kStuck,
             &D::d4_leave, p::data_primary_leaves),
        rule("d5-vote", "a stale node goes on because the witness is set aside", kFork, &D::d5_vote,
             p::data_cut_without_witness),
        rule("d5-level", "the loser of a vote gets the next one with its old set", kFork,
             &D::d5_level, p::data_loser_cannot_write),
        rule("d5-met", "a fenced node boots, fences the survivor, and serves old data", kFork,
             &D::d5_met, p::data_stale_node_boots_alone),
        rule("d5-claim", "a stale node claims the vote, and serves old data without consent", kFork,
             &D::d5_met, p::data_stale_node_claims_the_vote),
        rule("d5-once", "the third node speaks for both members", kFork, &D::d5_once,
             p::data_third_node_is_asked_twice),
        rule("d6", "the primary acknowledges alone while its replica is still a member", kLacks,
             &D::d6_order, p::data_of_a_pair),
        rule("d7-wait", "a new member lacks what was acknowledged meanwhile", kLacks, &D::d7_wait,
             p::data_of_a_pair),
        rule("d7-probe", "a new member has not caught up", kLacks, &D::d7_probe, p::data_of_a_pair),
        rule("d7-settled", "a late record adds a replica that is no longer waited for", kLacks,
             &D::d7_settled, p::data_add_is_written_late),
        rule("d8", "a diverged replica confirms writes that it has not got", kLacks,
             &D::d8_diverged, p::data_with_witness),
        {"d8-link", "a replica tries a dead link for ever", "rest",
         [](C& c) { c.data_offers_one_link = true; }, p::data_of_a_pair},
        rule("d9", "a member is half rebuilt when the primary dies", "D9 no member is rebuilt",
             &D::d9_member, p::data),
        rule("d10", "the survivor loses its records, and the stale node serves", kFork,
             &D::d10_worst, p::data_survivor_loses_records),
        rule("d11", "one cut stops all writes, because the replica's node runs another group",
             kStuck, &D::d11_cut, p::data_nodes_are_cut),
        rule("d12", "writes that the admin did not know of are rewound away",
             "D12 an overruled copy is kept", &D::d12_preserve, p::data_is_forced_behind_a_cut),
        rule("d13", "a primary goes on behind a cut, and its peer takes over", kLacks, &D::d13_mark,
             p::drbd_primary_loses_all_cables),
        rule("d14", "a primary goes on without a peer that is in the in-sync set", kLacks,
             &D::d14_armed, p::drbd_add_is_written_late),
        rule("d15-read-back", "the standby takes over before it knows that it is outdated", kLost,
             &D::d15_read_back, p::drbd_primary_dies_after_a_cut),
        rule("d15-asked", "the only good copy outdates itself", kStuck, &D::d15_asked,
             p::drbd_only_good_copy_is_restarted),
        {"d16-fit", "an outdated node fences the only good copy", kStuck,
         [](C& c) { c.drop_resource.data.d16_fit = c.drop_resource.data.d2_member = true; },
         p::drbd_stale_node_is_cut_off},
        rule("d16-booted", "the old primary boots alone, and serves its old data", kLost,
             &D::d16_booted, p::drbd_old_primary_boots_alone),
        rule("d17", "the standby takes over long after its cable has broken", kLost,
             &D::d17_answered, p::drbd_crossover_cable_breaks),
        rule("d18", "a primary that is cut off can never stop", kStuck, &D::d18_abandon,
             p::drbd_primary_loses_all_cables),
        rule("d19", "a node without records writes alone, and its peer starts by an old record",
             kLost, &D::d19_unheard, p::drbd_standby_loses_records),
        rule("d20-stamp", "a volume returns, and its old data passes for the new copy", kOlder,
             &D::d20_stamp, p::data_volume_returns),
        rule("d20-volume", "the database is copied onto the root file system",
             "D20 no copy into a bare mount point", &D::d20_volume, p::data_volume_is_missing),
        rule("d21", "a replica that was restored from a backup takes over", kOlder, &D::d21_behind,
             p::data_restored_replica_boots_alone),
        rule("d21-peer", "a restored node starts because the intact one cannot", kOlder,
             &D::d21_peer, p::data_restored_node_meets_a_failing_peer),
        rule("d22-saved", "the intact node is rewound to a backup", kErased, &D::d22_saved,
             p::data_restored_node_boots_alone),
        rule("d22-foreign", "a copy that an admin has promoted is rewound", kErased,
             &D::d22_foreign, p::data_replica_is_promoted_by_hand),
        rule("d23-ahead", "the preferred node starts although it lacks the last writes", kOlder,
             &D::d23_ahead, p::data_recent_snapshot_is_restored),
        rule("d23-fork", "the replica undoes a recovery that an admin has made", kOlder,
             &D::d23_fork, p::data_is_recovered_by_hand),
        rule("d24", "the cluster alternates between two databases", kOlder, &D::d24_split,
             p::data_witness_votes_twice),
        rule("d26", "the primary restarts while its replica could not connect again",
             "D26 the replica restarts first", &D::d26_order, p::data_programs_are_replaced),
        rule("d27", "the stale copy of a removed database passes for in sync",
             "D27 the replica is dropped", &D::d27_part, p::data_is_removed),
        rule("d21-reached", "a copy with a damaged log serves", kOlder, &D::d21_reached,
             p::data_log_is_damaged),
        rule("d12-effect", "a copy that never served deposes the primary", kLacks, &D::d12_effect,
             p::data_is_forced_without_vote),
        rule("d12-start", "a copy whose start has failed deposes the primary", kLacks,
             &D::d12_effect, p::forced_data_fails_to_start),
        rule("d28", "a long recovery is begun again and again",
             "D28 work that advances is not killed", &D::d28_advances, p::data_recovery_is_long),
        rule("d29", "clients wait for the whole checkpoint",
             "D29 slow work lies outside the outage", &D::d29_prepare, p::data_checkpoint_is_long),
        rule("d30-give-way", "clients wait for a recovery beside a ready replica",
             "D30 a ready replica takes over", &D::d30_give_way, p::data_large_primary_crashes),
        rule("d30-revive", "a crash in maintenance ends the service", kStuck, &D::d30_revive,
             p::data_crashes_in_maintenance),
        rule("d31", "the database cannot be moved to its third copy", kStuck, &D::d31_exchange,
             p::data_moves_to_third_copy),
    };
    return all;
}

}  // namespace

const std::vector<Rule>& rules() {
    static const std::vector<Rule> all = [] {
        std::vector<Rule> joined;
        for (const auto* part : {&view_rules(), &table_rules(), &start_rules(), &gate_rules(),
                                 &sickness_rules(), &let_go_rules(), &maintenance_rules(),
                                 &witness_rules(), &verdict_rules(), &data_rules(), &route_rules()})
            joined.insert(joined.end(), part->begin(), part->end());
        return joined;
    }();
    return all;
}

const Rule* find_rule(std::string_view name) {
    const auto it = std::ranges::find(rules(), name, &Rule::name);
    return it == rules().end() ? nullptr : &*it;
}

}  // namespace hb::sim
