// OwnershipCore: what the inputs change that concern several of its parts.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "daemons/hb-resource/ownership/ownership_impl.hpp"

namespace hb::resource {

using Impl = OwnershipCore::Impl;

// ---- hb-membership

void Impl::on(const ipc::MembershipReady& m, MonoTime now) {
    known.membership_there = true;
    publication.repeat();
    known.view_told = known.view_installed = false;
    // Peers are told anew, completely; what the old hb-membership said of them is void.
    for (auto& [id, p] : known.peers) {
        PeerFacts fresh;
        fresh.status.peer = id;
        fresh.status.last_heard = kNever;
        fresh.known_generation = p.known_generation;
        fresh.met_generation = p.met_generation;
        fresh.old_heartbeat = p.old_heartbeat;  // by hb-comm
        p = std::move(fresh);
    }
    contact.forget_leases();
    passed.abandon();
    replicas.membership_is_there();
    if (!m.own_report || !publication.adopt(*m.own_report)) return;
    adopt(*m.own_report, now);
    if (!m.own_table) return;
    connectivity.recall(*m.own_table, /*own=*/true, now);
    if (!known.s.dropped.t6_continues) table.continue_with(*m.own_table);
}

// The memory of this process across its own respawn (section 8): bars and flags of the one before.
void Impl::adopt(const Report& old, MonoTime now) {
    known.standby = known.standby || (old.standby && !old.leaving);
    contact.ignore_quorum(old.quorum_ignored);
    serials.adopt(old.routing);
    ports.learn(old);
    orders.learn(old);
    if (old.leaving) leaving.resume(now);
    if (old.view) known.remembered_view = old.view;  // the same view told again keeps the bars (T1)
    for (const auto& [name, g] : known.groups) {
        const auto it = old.groups.find(name);
        if (it == old.groups.end()) {
            if (old.view) table.assume_lost_bar(g);
            continue;
        }
        const GroupReport& r = it->second;
        table.adopt(g, r);
        wishes.adopt(g, r);
        failed_starts.adopt(g, r);
        maintenance.adopt(g, r);
        sickness.adopt(g, r, now);
        latch.adopt(g, r);
        groups.edit(g).adopt(r);
    }
}

namespace {
// A node that joins, or was in another view since ours, may have owned a group of ours there.
bool may_merge(const View& before, const View& after) {
    return after.id.number > before.id.number + 1 ||
           std::ranges::any_of(after.members, [&](const Member& m) {
               const Member* known = before.find(m.node);
               return known == nullptr || known->incarnation != m.incarnation;
           });
}
}  // namespace

// T1. Nothing that this node does from now on rests on an older view.
void Impl::on(const ipc::ViewChanged& m, MonoTime now) {
    HB_ASSERT(m.view.contains(known.s.self));
    const bool another =
        known.view ? known.view->id != m.view.id : known.remembered_view != m.view.id;
    if (another) {
        for (const auto& [name, g] : known.groups) {
            table.enter_view(g);
            wishes.enter_view(g);
            connectivity.enter_view(g);
        }
        contact.ignore_quorum(false);
    }
    if (another || !known.view) {
        known.view_since = now;
        known.view_merges = !known.view || may_merge(*known.view, m.view);
    }
    // H8: a node that meets a peer again, when neither has restarted, was paused or cut off.
    const bool was_outnumbered =
        known.view && 2 * known.view->members.size() <= m.view.members.size();
    for (const Member& member : m.view.members) {
        if (member.node == known.s.self) continue;
        const std::uint64_t generation = member.incarnation.generation;
        const bool has_met =
            std::exchange(known.peers.at(member.node).met_generation, generation) == generation;
        // After a short pause, this node has not even seen the view that its peers had without it.
        const bool was_left_out = known.view && m.view.id.number > known.view->id.number + 1 &&
                                  m.view.members == known.view->members;
        if (has_met && (was_left_out || (was_outnumbered && !known.in_view(member.node))))
            connectivity.was_disturbed(now);
    }
    known.view = m.view;
    known.view_told = true;
    known.remembered_view.reset();
    known.view_installed = m.installed;
}

// O5: unless the witness has granted a claim (Q14), a lost node that returns behind a cut may
// still have the vote, and start alone.
void Impl::on(const ipc::WitnessLease& m, MonoTime now) {
    contact.witness().acknowledged(m, now);
    if (m.hears_both && !known.s.dropped.o5_witness && fencing.witness_hears_the_lost())
        contact.ignore_quorum(false);
}

void Impl::on(const ipc::PeerStatus& m, MonoTime) {
    const auto it = known.peers.find(m.peer);
    if (it == known.peers.end()) return;
    PeerFacts& p = it->second;
    const ipc::PeerStatus before = std::exchange(p.status, m);
    if (m.generation != before.generation) p.ping.reset();  // another life: it says it again
    p.known_generation = std::max(p.known_generation, m.generation);
    fencing.peer_changed(p, before);
}

void Impl::on(const ipc::PeerReport& m, MonoTime) {
    const auto it = known.peers.find(m.peer);
    if (it == known.peers.end()) return;
    it->second.report = m.report;
    maintenance.learn(m.peer, m.report);
    orders.learn(m.report);
    serials.learn(m.report.routing);
    ports.learn(m.report);
    claims.learn(m.peer, m.report);
}

void Impl::on(const ipc::PeerTable& m, MonoTime now) {
    const auto it = known.peers.find(m.peer);
    if (it == known.peers.end()) return;
    it->second.table = m.table;
    connectivity.recall(m.table, /*own=*/false, now);
}

void Impl::on(const ipc::PeerPing& m, MonoTime) {
    connectivity.ipfail_says(m);
    if (const auto it = known.peers.find(m.peer); it != known.peers.end()) it->second.ping = m.ping;
}

// ---- hb-comm

void Impl::on(const ipc::CommReady& m, MonoTime now) {
    contact.comm_is_there(m, now);
    for (auto& [id, peer] : known.peers) {
        OldHeartbeatFacts& old = peer.old_heartbeat;
        if (!std::exchange(old.before, false)) continue;
        old.runs = false;
        old.unsure_until = m.listens_since.value_or(now) + old.hold;
    }
    claims.comm_is_there();
}

void Impl::on(const CommGone&, MonoTime) {
    for (auto& [id, peer] : known.peers)
        peer.old_heartbeat.before = peer.old_heartbeat.runs;
    claims.comm_is_gone();
    drains.end_all("hb-comm has ended");
}

void Impl::on(const ipc::OldHeartbeatHeard& m, MonoTime) {
    const auto it = known.peers.find(m.peer);
    if (it == known.peers.end()) return;
    it->second.old_heartbeat = {.runs = !m.gone, .hold = m.hold};
}

// L5
void Impl::on(const StoodStill& m, MonoTime now) {
    claims.forget_silence(now);
    if (contact.paused(m.gap, now)) stopping.after_pause(m.gap, /*all_held=*/true, now);
}

void Impl::on(const ipc::CommStoodStill& m, MonoTime now) {
    claims.forget_silence(now);
    stopping.after_pause(m.gap, /*all_held=*/contact.comm_paused(m, now), now);
    publication.comm_paused(m.noticed);
    connectivity.was_disturbed(now);
    claims.comm_is_there();
}

// ---- what the agents of a group answer

void Impl::on(const GroupDone& m, MonoTime now) {
    if (const auto it = known.groups.find(m.group); it != known.groups.end()) {
        if (!regrouping.hold_back(it->second, m, now)) answered(groups.edit(it->second), m, now);
    } else if (const auto held_back = regrouping.retired_done(m)) {
        on(*held_back, now);
    }
}

void Impl::on(const GroupsDone& m, MonoTime now) {
    for (const GroupDone& done : m.groups)
        on(done, now);
}

void Impl::answered(Group& g, const GroupDone& m, MonoTime now) {
    const GroupState was = g.state();
    switch (m.answer) {
        case GroupAnswer::kRunning:
            // A stop that was asked for meanwhile is still under way; its own answer follows.
            if (was == GroupState::kStopping) return;
            failed_starts.started(g);
            untried.has_run(g);
            if (was != GroupState::kRunning) g.note_running_since(now);
            if (MaintenanceRules::covers(g) && known.removed_part_of(g) != nullptr)
                maintenance.found_in_part(g);
            g.enter(GroupState::kRunning, StateCause::kAnswer);
            break;
        case GroupAnswer::kStopped:
            if (!g.sickness.has_ailed())
                stop_times.note(g, m.stop_took - g.copies.clean_stop_took, now);
            if (was != GroupState::kUnknown && was != GroupState::kStopped) table.release(g);
            if (m.after_start && (was == GroupState::kStarting || was == GroupState::kRunning))
                g.enter(GroupState::kStopped, StateCause::kStartFailed,
                        failed_starts.failed(g, m, now));
            else
                g.enter(GroupState::kStopped, StateCause::kAnswer);
            break;
        case GroupAnswer::kPartial:
            found_in_part(g, m);
            break;
        case GroupAnswer::kFailed:
            g.enter(GroupState::kFailed, StateCause::kStopFailed, m.detail);
            outbox.say_group(Level::kCrit, "stop-failed", g,
                             fmt::format("Resource STOP failure in {}: {}. The group stays blocked "
                                         "on this node until you run 'hactl cleanup'.",
                                         g.settings.shown(), m.detail));
            break;
    }
}

void Impl::found_in_part(Group& g, const GroupDone& m) {
    const GroupState before = g.status().before;
    const bool was_here = before != GroupState::kUnknown && before != GroupState::kStopped;
    // After a maintenance, what is kept is completed. A standby whose status checks merely hang
    // would then start the group beside its owner.
    const bool is_kept = g.maintenance.on || !m.is_unconfirmed || was_here ||
                         MaintenanceRules::keeps(g, known.s.self);
    if (MaintenanceRules::covers(g) && is_kept &&
        (!g.status().let_go_when_known || maintenance.may_keep(g))) {
        g.enter(GroupState::kRunning, StateCause::kPartlyKept, m.detail);
        maintenance.found_in_part(g);
    } else if (before == GroupState::kRunning && !g.status().let_go_when_known &&
               stopping.may_go_on(g)) {
        // It ran when the process before this one died: what is missing of it is put back.
        g.enter(GroupState::kRunning, StateCause::kPartlyRepaired);
        outbox.after_publish(StartGroup{m.group});
    } else {
        // Something is here: let go of it in order.
        g.enter(GroupState::kRunning, StateCause::kPartlyUnwanted);
        stopping.stop(g, StateCause::kMustStop,
                      m.is_unconfirmed ? "it is not known whether the group runs here: " + m.detail
                                       : "only a part of the group was found running");
    }
    g.note_unconfirmed(m.is_unconfirmed && !was_here);
}

void Impl::on(const GroupTrouble& m, MonoTime) {
    const auto it = known.groups.find(m.group);
    if (it != known.groups.end()) groups.edit(it->second).note_trouble(m.kind, m.text);
}

// ---- the configuration was read again

void Impl::on(const NewSettings& m, MonoTime now) {
    const OwnershipSettings old = std::exchange(known.s, m.to);
    if (m.to.config.deadtime != old.config.deadtime) {
        known.old_deadtimes.replaced(old.config.deadtime, now);  // L8
        contact.deadtime_changes(m.to.config.deadtime);
    }
    regrouping.take_groups(m.changed);
    for (const auto& [name, change] : m.changed)
        ports.forget(known.groups.at(name));
    replicas.take_settings(m.other_data_password);
    // Of a group that comes back: what others said of it meanwhile, and in the same view its row.
    for (const auto& [id, p] : known.peers)
        if (p.report) {
            maintenance.learn(id, *p.report);
            orders.learn(*p.report);
        }
    if (const Table* rules = table.ruling()) connectivity.recall(*rules, known.i_coordinate(), now);
    conditions.checks_change(old.checked, m.to.checked);
    if (m.other_ping_nodes) {
        contact.ping_nodes_change(m.to, now);
        connectivity.ping_nodes_change(m.to.has_ping_nodes());
    }
}

}  // namespace hb::resource
