// OwnershipCore: what the inputs change that concern several of its parts.
#include <fmt/format.h>
#include <fmt/ranges.h>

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
        groups.edit(g).adopt(r);
    }
}

namespace {
// The agents say when these have ended.
bool outlasts_cleanup(TroubleKind kind) {
    using enum TroubleKind;
    return kind == kNotMonitored || kind == kCopyRuns || kind == kCopyStays ||
           kind == kRestarting || kind == kStalled;
}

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
    serials.learn(m.report.routing);
    ports.learn(m.report);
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
}

void Impl::on(const ipc::OldHeartbeatHeard& m, MonoTime) {
    const auto it = known.peers.find(m.peer);
    if (it == known.peers.end()) return;
    it->second.old_heartbeat = {.runs = !m.gone, .hold = m.hold};
}

// L5
void Impl::on(const StoodStill& m, MonoTime now) {
    claims.forget_silence();
    if (contact.paused(m.gap, now)) stopping.after_pause(m.gap, /*all_held=*/true);
}

void Impl::on(const ipc::CommStoodStill& m, MonoTime now) {
    claims.forget_silence();
    stopping.after_pause(m.gap, /*all_held=*/contact.comm_paused(m, now));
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
            connectivity.has_run(g);
            if (was != GroupState::kRunning) g.note_running_since(now);
            if (g.maintenance.on && known.removed_part_of(g) != nullptr)
                maintenance.found_in_part(g);
            g.enter(GroupState::kRunning, StateCause::kAnswer);
            break;
        case GroupAnswer::kStopped:
            if (!g.sickness.has_ailed()) stop_times.note(g, m.stop_took, now);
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
    if (g.maintenance.on && (!g.status().let_go_when_known || maintenance.may_keep(g))) {
        g.enter(GroupState::kRunning, StateCause::kPartlyKept, m.detail);
        maintenance.found_in_part(g);
    } else if (g.status().before == GroupState::kRunning && !g.status().let_go_when_known &&
               stopping.may_go_on(g)) {
        // It ran when the process before this one died: what is missing of it is put back.
        g.enter(GroupState::kRunning, StateCause::kPartlyRepaired);
        outbox.after_publish(StartGroup{m.group});
    } else {
        // Something is here: let go of it in order.
        g.enter(GroupState::kRunning, StateCause::kPartlyUnwanted);
        stopping.stop(g, StateCause::kMustStop, "only a part of the group was found running");
    }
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
        if (p.report) maintenance.learn(id, *p.report);
    if (const Table* rules = table.ruling()) connectivity.recall(*rules, known.i_coordinate(), now);
    connectivity.checks_change(old.checked, m.to.checked);
    if (m.other_ping_nodes) {
        contact.ping_nodes_change(m.to, now);
        connectivity.ping_nodes_change(m.to.has_ping_nodes());
    }
}

// ---- what admins ask for

void Impl::on(const ipc::AdminRequest& r, MonoTime now) {
    if (known.departure.is_asked())
        return outbox.answer(r, false, "this node is leaving the cluster");
    // What was taken out of haresources and does not stop can be cleaned up, too.
    const bool is_retired = r.kind == ipc::RequestKind::kCleanup && known.retired.contains(r.group);
    if (r.scope == ipc::Scope::kGroup && !known.groups.contains(r.group) && !is_retired)
        return outbox.answer(r, false, fmt::format("there is no group named {}", r.group));
    if (wishes.refuses_for_health(r)) return;
    switch (r.kind) {
        case ipc::RequestKind::kStandby:
            return r.stay ? stand_by(r) : wishes.standby(r);
        case ipc::RequestKind::kActive:
            return end_standby(r);
        case ipc::RequestKind::kTakeover:
            return wishes.takeover(r, now);
        case ipc::RequestKind::kMove:
            return wishes.move(r, now);
        case ipc::RequestKind::kMoveBack:
            return wishes.move_back(r, now);
        case ipc::RequestKind::kCleanup:
            return clean_up(r);
        case ipc::RequestKind::kQuorumIgnore:
            return ignore_quorum(r);
        case ipc::RequestKind::kFence:
        case ipc::RequestKind::kFenceConfirm:
        case ipc::RequestKind::kFenceTest:
            return fencing.request(r, now);
        case ipc::RequestKind::kFenceHistory:
            return fencing.request_history(r);
        case ipc::RequestKind::kMaintenanceOn:
            return maintenance.request(r, true);
        case ipc::RequestKind::kMaintenanceOff:
            return maintenance.request(r, false);
        case ipc::RequestKind::kDataRebuild:
        case ipc::RequestKind::kDataForce:
        case ipc::RequestKind::kDataRestart:
        case ipc::RequestKind::kDataPart:
        case ipc::RequestKind::kDataRebuildInPlace:
            return replicas.request(r, now);
    }
}

void Impl::stand_by(const ipc::AdminRequest& r) {
    outbox.before_publish(RememberStandby{true});
    if (std::exchange(known.standby, true))
        return outbox.answer(r, true, "this node is on standby already");
    outbox.say(Level::kInfo, "standby",
               fmt::format("{} wants to go standby [all]", known.name_of(known.s.self)));
    outbox.answer(
        r, true,
        "this node is on standby until you run 'hactl active', or until ha-suite restarts");
}

void Impl::end_standby(const ipc::AdminRequest& r) {
    outbox.before_publish(RememberStandby{false});
    const bool was = std::exchange(known.standby, false);
    outbox.answer(r, true, was ? "no longer on standby" : "this node is active already");
}

// Returns how many failures there were.
std::size_t Impl::forget_failures(const Group& g) {
    std::size_t count = 0;
    if (g.starts.failed || !g.starts.last_failure.empty()) {
        failed_starts.forget(g);
        count++;
    }
    if (g.state() == GroupState::kFailed) {
        groups.edit(g).enter(GroupState::kUnknown, StateCause::kCleanup);
        outbox.after_publish(AskGroup{g.settings.name});
        count++;
    }
    return count;
}

// T13: an admin says that the cause is gone. The agents are asked what is here.
void Impl::clean_up(const ipc::AdminRequest& r) {
    std::vector<std::string> forgotten;
    if (r.scope != ipc::Scope::kGroup && routes.forget())
        forgotten.emplace_back("the default route that this node had");
    std::size_t cleared = 0;
    for (const auto& [name, g] : known.groups) {
        if (!known.in_scope(g, r)) continue;
        const std::size_t before = cleared;
        if (!g.status().trouble.empty()) {
            if (!outlasts_cleanup(g.status().trouble_kind)) groups.edit(g).clear_trouble();
            outbox.after_publish(ForgetRestarts{name});
            cleared++;
        }
        cleared += forget_failures(g);
        if (ports.forget(g)) forgotten.push_back("the TCP ports of " + g.settings.shown());
        if (stop_times.forget(g) && cleared == before) cleared++;
    }
    for (const auto& [name, old] : known.retired) {
        const Group* const whole = known.whole_of(name);
        const bool is_meant =
            known.in_scope(old, r) || (whole != nullptr && known.in_scope(*whole, r));
        if (old.state() != GroupState::kFailed || !is_meant) continue;
        groups.edit(old).enter(GroupState::kUnknown, StateCause::kCleanup);
        outbox.after_publish(AskGroup{name});
        cleared++;
    }
    std::string text =
        cleared == 0 ? "" : fmt::format("cleaned up {} group{}", cleared, cleared == 1 ? "" : "s");
    if (!forgotten.empty())
        text +=
            fmt::format("{}forgot {}", text.empty() ? "" : ", and ", fmt::join(forgotten, " and "));
    outbox.answer(r, true, text.empty() ? "nothing to clean up" : text);
}

void Impl::ignore_quorum(const ipc::AdminRequest& r) {
    if (!known.s.config.has_quorum() && !contact.witness().counts())
        return outbox.answer(r, false, "this cluster does not use quorum");
    contact.ignore_quorum(true);
    outbox.say(
        Level::kWarn, "quorum-ignored",
        fmt::format("quorum is ignored until a node joins or leaves (requested by {})", r.who));
    outbox.answer(r, true, "quorum is ignored until a node joins or leaves");
}

}  // namespace hb::resource
