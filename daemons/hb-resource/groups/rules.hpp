// Switches that drop one rule of docs/internals/protocol.md each, so that the simulator can show
// that it would see the fault. Nothing but tests sets them.
#pragma once

#include "common/model/data_record.hpp"

namespace hb::resource {

// Each drops one rule. For the simulator only: no configuration and no command line can set them.
struct TestOnlyRulesDropped {
    bool t2_all_reported = false;
    bool t4_holders_once = false;
    bool t4_only_to_eligible = false;
    bool t4_pin = false;
    bool t4_failback_no_worse = false;
    bool t4_unsure = false;           // who may be going blind is as good as any
    bool t4_recall = false;           // a respawned coordinator reads back what it compares with
    bool s4_hold = false;             // a group starts while its files are being replaced
    bool t4_health = false;           // a node where a health check fails is as good as any
    bool t4_port = false;             // no failback behind a port that passes nothing yet
    bool t4_hold = false;             // a second move for connectivity waits, and failback does
    bool move_away_unneeded = false;  // gone when no other node is eligible
    bool move_away_by_row = false;    // gone only by its row
    bool t5_spent = false;
    bool t6_continues = false;
    bool t92_bar = false;
    bool t92_failed = false;
    bool t92_leaving = false;
    bool t93_lease = false;
    bool claim_starting = false;
    bool claim_unheard = false;  // a start while no hb-comm answers for the address
    bool claim_outlives = false;
    bool bar_respawn = false;
    bool t10_count = false;      // a respawned hb-resource counts failed starts from the beginning
    bool t10_go_on = false;      // a group is undone although no other node is fit
    bool t4_check_hold = false;  // an address waits ever longer on a host that fails its check
    bool t4_latch = false;       // a timeout moves a group again and again
    bool t4_latch_kept = false;  // a respawned hb-resource forgets its latch
    bool g2_heard = false;
    bool g2_deaf_late = false;
    bool g5 = false;
    bool g5_watchdog_bound = false;  // a watchdog confirms only who is bound to let go by L2
    bool g5_watchdog_last = false;   // and is timed from the last silence
    bool g13_vote = false;           // a witness that was set aside counts as a vote
    bool g14_lies = false;           // a device that has lied is believed
    bool g14_life = false;           // a suite that answers on the network counts as off
    bool g15_address = false;        // a node that has just started fences a peer that serves
    bool g16_race = false;           // the later node waits only for `fence_delay`
    bool g16_delay = false;          // it does not wait for `fence_delay`
    bool g16_silent = false;         // it waits out the attempt of a silent peer too
    bool g16_late = false;           // a peer that falls silent later gets no `fence_delay` anew
    bool g16_stuck = false;          // two members whose stops have failed do not take turns
    bool g17_proof = false;          // a shared disk is taken over without proof
    bool g17_handed = false;         // a node stays the last owner after it has handed a group over
    bool g17_last = false;           // the last owner needs a proof too
    bool g18_hosts = false;          // a missing node's own addresses are not asked for
    bool g18_proxy = false;          // a node that cannot be pinged behind a proxy counts as gone
    bool g18_table = false;          // so does one that replies to no ping behind any-MAC tables
    bool g18_ucast = false;          // such a node counts as asked if it has a `ucast` line
    bool g19_when = false;           // a disk is reserved although it has the data of others too
    bool g19_test = false;           // a reservation counts without a test of the storage
    bool g19_wait = false;           // the holder gets no time to defend its reservation
    bool g19_defence = false;        // the holder leaves the keys of challengers alone
    bool g19_loss = false;           // a node that has lost the reservation keeps the group
    bool g19_own = false;            // a holder keeps a reservation that refuses its own writes
    bool g19_kept = false;           // a stop releases the reservation
    bool m7_owner = false;           // a part of a group is completed while a node is missing
    bool h9_read = false;            // an owner is fenced although no peer has read its disk
    bool l4 = false;                 // takers wait T for who has to let go
    bool g6_left_passes_g8 = false;
    bool g7 = false;
    bool g8 = false;
    bool g8_hold = false;
    bool g8_saved = false;           // the peers' addresses are forgotten in a restart
    bool g8_told = false;            // as in 0.5.0, a node does not report its own addresses
    bool g8_strangers = false;       // the first owner in a whole view asks, too
    bool g8_off_for_ever = false;    // what was switched off never answers again
    bool g11_old_heartbeat = false;  // who runs Heartbeat itself may run anything
    bool l2_l3 = false;
    bool l3_heard_is_enough = false;
    bool l3_mute = false;  // ping nodes that never answered say nothing by their silence
    bool l5_let_go = false;
    bool l5_short_pause = false;  // a pause without a failover stops a group of addresses
    bool l14_keeps = false;       // a group of addresses is given to a peer that cannot hear it
    bool l14_releases = false;    // it stays on an owner that has no carrier and is not heard
    bool l8_announced = false;    // leases by the deadtime that the acknowledged frame announced
    bool l5_before_frame = false;
    bool l10_end_start = false;   // a node that must let go does not wait for a start
    bool l11_addresses = false;   // ... and removes its addresses by the deadline
    bool l11_claims = false;      // ... but answers probes until all has stopped
    bool l13_quiet = false;       // a node that has heard nothing announces like any other
    bool l13_asks = false;        // ... or stays quiet although the network has come
    bool l13_yields = false;      // ... or keeps the group when it meets the real owner
    bool l9_report = false;       // a group that was taken out is in no report while it is stopped
    bool l9_part = false;         // no group is stopped before what was taken out of it
    bool c2_maintenance = false;  // no copy is stopped in maintenance
    bool c3_waits = false;        // a start waits until a copy has been stopped
    bool m1_no_start = false;     // nothing starts in maintenance
    bool m2_left_alone = false;   // an orderly stop leaves it running
    bool m3_agreed = false;       // what peers rely on ends only when they know of it
    bool m4_keepers = false;      // who kept it keeps it until it says otherwise, or is off
    bool m5_remember = false;     // this host remembers while the suite does not run
    bool q11_stay = false;        // a group fails back before the witness counts again
    bool g12_alive = false;       // an answer for one group's address says nothing about the others
    bool q6_gate = false;         // a takeover needs no vote of the witness
    bool q7_let_go = false;       // nor does an owner that is alone need its support
    bool q7_given = false;        // ... which is as good when it gave its vote to the other node
    bool t12_standby = false;
    bool t12_no_table_after = false;
    bool r1_new = false;        // a new owner takes a higher serial
    bool r2_confirmed = false;  // ... and waits until the members know it
    bool r3_disk = false;       // the serial outlasts a boot
    bool r4_session = false;    // a node without a BGP session is unfit
    bool h3_aside = false;      // a sick owner keeps its group
    bool h3_fails = false;      // ... or leaves it although the group works
    bool h3_fit = false;        // ... or although no other node is fit
    bool h4_recovers = false;   // failures outlast the sickness that caused them
    bool h5_off = false;        // a host that cannot let go is not switched off
    bool h6_route = false;      // a node without its route keeps the group
    bool h8_steady = false;     // a group fails back right after a pause
    bool d25_proof = false;     // a primary is killed although its replica cannot go on alone
    bool d25_silence = false;   // a node that cannot store its promise goes on sending
    bool p2_pending = false;    // a call to a provider outlasts the stop of its group
    bool p3_take_back = false;  // two owners take a provider's address from each other
    bool p4_again = false;      // after a split brain, that address stays with the former owner
    bool o1_no_start = false;   // a stopped group starts
    bool o2_disk = false;       // a boot ends the stop
    bool o4_once = false;       // a passed request is carried out with each report that has it
    bool o5_witness = false;    // a node stays lost although the witness hears it
    bool k4_trial = false;      // the old host steps back before the trial has passed
    bool k5_start = false;      // a drain goes on although its group starts here again
    bool k6_leave = false;      // a node leaves while connections drain
    bool k7_moved = false;      // a server is reloaded while it still gets new clients
    bool k8_reloaded = false;   // a move gets the longer time although the clients were not told
    bool k8_shorten = false;    // a standby or a shutdown waits for the longer time of a move
    DataRulesDropped data;
};

}  // namespace hb::resource
