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
    membership_there = true;
    publication.repeat();
    view_told = view_installed = false;
    // Peers are told anew, completely; what the old hb-membership said of them is void.
    for (auto& [id, p] : peers) {
        PeerFacts fresh;
        fresh.status.peer = id;
        fresh.status.last_heard = kNever;
        fresh.known_generation = p.known_generation;
        fresh.old_heartbeat = p.old_heartbeat;  // by hb-comm
        p = std::move(fresh);
    }
    contact.forget_leases();
    if (!m.own_report || !publication.adopt(*m.own_report)) return;
    adopt(*m.own_report, now);
    if (!m.own_table) return;
    connectivity.recall(*m.own_table, /*own=*/true, now);
    if (!s.dropped.t6_continues) table.continue_with(*m.own_table);
}

// The memory of this process across its own respawn (section 8): bars and flags of the one before.
void Impl::adopt(const Report& old, MonoTime now) {
    standby = old.standby && !old.leaving;
    contact.ignore_quorum(old.quorum_ignored);
    if (old.leaving) departure.ask(now);
    if (old.view) remembered_view = old.view;  // the same view told again keeps the bars (T1)
    for (auto& [name, g] : groups) {
        const auto it = old.groups.find(name);
        if (it == old.groups.end()) {
            g.bar_unknown = old.view.has_value();
            continue;
        }
        const GroupReport& r = it->second;
        if (!s.dropped.bar_respawn) g.bar = r.bar;
        if (g.state() == GroupState::kUnknown) g.before = r.state;
        g.transition = r.transition;
        g.pinned = r.pinned;
        g.pinned_generation = r.pinned_generation;
        g.wishes.move_away = r.move_away;
        g.wishes.wanted = r.wanted;
        g.wishes.move_to = r.move_to;
        g.wishes.move_back = r.move_back;
        failed_starts.adopt(g, r);
        // Every other trouble is found again if it lasts.
        if (r.trouble_kind == TroubleKind::kRestarting ||
            r.trouble_kind == TroubleKind::kRestarted) {
            g.trouble = r.trouble;
            g.trouble_kind = TroubleKind::kRestarted;
        }
        g.maintenance = std::max(g.maintenance, r.maintenance);
        for (const auto& [node, keeper] : r.keepers)
            g.keeping.keepers[node] = std::max(g.keeping.keepers[node], keeper);
    }
}

namespace {
// The agents say when these have ended.
bool outlasts_cleanup(TroubleKind kind) {
    using enum TroubleKind;
    return kind == kNotMonitored || kind == kCopyRuns || kind == kCopyStays || kind == kRestarting;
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
    HB_ASSERT(m.view.contains(s.self));
    const bool another = view ? view->id != m.view.id : remembered_view != m.view.id;
    if (another) {
        for (auto& [name, g] : groups) {
            g.bar = 0;
            g.bar_unknown = false;
            g.row.reset();
            g.wishes.alone_since.reset();
            g.reach.enter_view();
        }
        contact.ignore_quorum(false);
    }
    if (another || !view) {
        view_since = now;
        view_merges = !view || may_merge(*view, m.view);
    }
    view = m.view;
    view_told = true;
    remembered_view.reset();
    view_installed = m.installed;
}

void Impl::on(const ipc::PeerStatus& m, MonoTime) {
    const auto it = peers.find(m.peer);
    if (it == peers.end()) return;
    PeerFacts& p = it->second;
    const ipc::PeerStatus before = std::exchange(p.status, m);
    if (m.generation != before.generation) p.ping.reset();  // another life: it says it again
    p.known_generation = std::max(p.known_generation, m.generation);
    fencing.peer_changed(p, before);
}

void Impl::on(const ipc::PeerReport& m, MonoTime) {
    const auto it = peers.find(m.peer);
    if (it == peers.end()) return;
    it->second.report = m.report;
    maintenance.learn(m.peer, m.report);
}

void Impl::on(const ipc::PeerTable& m, MonoTime now) {
    const auto it = peers.find(m.peer);
    if (it == peers.end()) return;
    it->second.table = m.table;
    connectivity.recall(m.table, /*own=*/false, now);
}

void Impl::on(const ipc::PeerPing& m, MonoTime) {
    connectivity.ipfail_says(m);
    if (const auto it = peers.find(m.peer); it != peers.end()) it->second.ping = m.ping;
}

// ---- hb-comm

void Impl::on(const ipc::CommReady& m, MonoTime now) {
    contact.comm_is_there(m, now);
    for (auto& [id, peer] : peers) {
        OldHeartbeatFacts& old = peer.old_heartbeat;
        if (!std::exchange(old.before, false)) continue;
        old.runs = false;
        old.unsure_until = m.listens_since.value_or(now) + old.hold;
    }
    claims.comm_is_there();
}

void Impl::on(const CommGone&, MonoTime) {
    for (auto& [id, peer] : peers)
        peer.old_heartbeat.before = peer.old_heartbeat.runs;
    claims.comm_is_gone();
}

void Impl::on(const ipc::OldHeartbeatHeard& m, MonoTime) {
    const auto it = peers.find(m.peer);
    if (it == peers.end()) return;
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
    claims.comm_is_there();
}

// ---- what the agents of a group answer

void Impl::on(const GroupDone& m, MonoTime now) {
    if (const auto it = groups.find(m.group); it != groups.end()) {
        if (!regrouping.hold_back(it->second, m, now)) answered(it->second, m, now);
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
            failed_starts.started(g, now);
            if (g.trouble_kind == TroubleKind::kRestarting)
                g.trouble_kind = TroubleKind::kRestarted;
            g.enter(GroupState::kRunning);
            if (was == GroupState::kUnknown) g.reason = "found running";
            break;
        case GroupAnswer::kStopped:
            if (was == GroupState::kUnknown && !g.starts.failed) g.reason = "not started yet";
            if (g.row && was != GroupState::kUnknown && was != GroupState::kStopped)
                g.bar = std::max(g.bar, g.row->version);  // T8, T10
            if (m.after_start && (was == GroupState::kStarting || was == GroupState::kRunning))
                failed_starts.failed(g, m, now);
            if (was == GroupState::kStopping && g.let_go == LetGo::kWish)
                g.reason = "given away: standby was asked for";
            g.enter(GroupState::kStopped);
            break;
        case GroupAnswer::kPartial:
            found_in_part(g, m);
            break;
        case GroupAnswer::kFailed:
            g.enter(GroupState::kFailed, fmt::format("stop failed: {}", m.detail));
            g.trouble.clear();
            outbox.say_group(
                Level::kCrit, "stop-failed", g,
                fmt::format("Resource STOP failure in {}: {}. It stays blocked here until "
                            "'hactl cleanup'.",
                            g.settings.shown(), m.detail));
            break;
    }
}

void Impl::found_in_part(Group& g, const GroupDone& m) {
    if (g.maintenance.on && (!g.let_go_when_known || maintenance.may_keep(g))) {
        g.enter(GroupState::kRunning, "found running in part, and left alone");
        g.keeping.in_part = true;
        g.trouble = m.detail;
        g.trouble_kind = TroubleKind::kFailed;
    } else if (g.before == GroupState::kRunning && !g.let_go_when_known && stopping.may_go_on(g)) {
        // It ran when the process before this one died: what is missing of it is put back.
        g.enter(GroupState::kRunning, "found running in part: repaired");
        outbox.after_publish(StartGroup{m.group});
    } else {
        g.enter(GroupState::kRunning);  // something is here: let go of it in order
        stopping.stop(g, LetGo::kStoodStill, "found half started after a respawn");
    }
}

void Impl::on(const GroupTrouble& m, MonoTime) {
    const auto it = groups.find(m.group);
    if (it == groups.end()) return;
    Group& g = it->second;
    if (m.kind == TroubleKind::kSlow) {
        g.last_line = m.text;
        return;
    }
    g.trouble = m.text;
    g.trouble_kind = m.kind;
}

// ---- the configuration was read again

void Impl::on(const NewSettings& m, MonoTime now) {
    const OwnershipSettings& to = m.to;
    if (to.deadtime != s.deadtime) {
        old_deadtimes.replaced(s.deadtime, now);  // L8
        contact.deadtime_changes(to.deadtime);
    }
    s.keepalive = to.keepalive;
    s.deadtime = to.deadtime;
    s.warntime = to.warntime;
    s.deadping = to.deadping;
    s.auto_failback = to.auto_failback;
    s.isolation_stop = to.isolation_stop;
    regrouping.take_groups(m);
    // Of a group that comes back: what others said of it meanwhile, and in the same view its row.
    for (const auto& [id, p] : peers)
        if (p.report) maintenance.learn(id, *p.report);
    if (const Table* rules = table.ruling()) connectivity.recall(*rules, i_coordinate(), now);
    s.haresources = to.haresources;
    s.fencing = to.fencing;
    s.fence_delay = to.fence_delay;
    connectivity.checks_change(s.checked, to.checked);
    s.checked = to.checked;
    if (m.other_ping_nodes) {
        s.ping_nodes = to.ping_nodes;
        s.pings_known = to.pings_known;
        contact.ping_nodes_change(to, now);
        connectivity.ping_nodes_change(to.ping_nodes);
    }
}

// ---- what admins ask for

void Impl::on(const ipc::AdminRequest& r, MonoTime now) {
    if (departure.is_asked()) return outbox.answer(r, false, "this node is leaving the cluster");
    // What was taken out of haresources and does not stop can be cleaned up, too.
    const bool is_retired = r.kind == ipc::RequestKind::kCleanup && retired.contains(r.group);
    if (r.scope == ipc::Scope::kGroup && !groups.contains(r.group) && !is_retired)
        return outbox.answer(r, false, fmt::format("no group is named {}", r.group));
    if (wishes.refuses_for_health(r)) return;
    switch (r.kind) {
        case ipc::RequestKind::kStandby:
            return wishes.standby(r);
        case ipc::RequestKind::kActive:
            return wishes.active(r);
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
    }
}

// T13: an admin says that the cause is gone. The agents are asked what is here.
void Impl::clean_up(const ipc::AdminRequest& r) {
    std::size_t cleared = 0;
    for (auto& [name, g] : groups) {
        if (!in_scope(g, r)) continue;
        if (!g.trouble.empty()) {
            if (!outlasts_cleanup(g.trouble_kind)) g.trouble.clear();
            outbox.after_publish(ForgetRestarts{name});
            cleared++;
        }
        if (g.starts.failed || !g.starts.last_failure.empty()) {
            FailedStarts::forget(g);
            cleared++;
        }
        if (g.state() == GroupState::kFailed) {
            g.enter(GroupState::kUnknown, "cleanup: asking what is here");
            outbox.after_publish(AskGroup{name});
            cleared++;
        }
    }
    for (auto& [name, old] : retired) {
        const Group* const whole = whole_of(name);
        const bool is_meant = in_scope(old, r) || (whole != nullptr && in_scope(*whole, r));
        if (old.state() != GroupState::kFailed || !is_meant) continue;
        old.enter(GroupState::kUnknown);
        outbox.after_publish(AskGroup{name});
        cleared++;
    }
    outbox.answer(r, true,
                  cleared == 0
                      ? "nothing to clean up"
                      : fmt::format("cleaned up {} group{}", cleared, cleared == 1 ? "" : "s"));
}

void Impl::ignore_quorum(const ipc::AdminRequest& r) {
    if (!s.quorum && !contact.witness().counts())
        return outbox.answer(r, false, "no quorum applies to this cluster");
    contact.ignore_quorum(true);
    outbox.say(Level::kWarn, "quorum-ignored",
               fmt::format("quorum is ignored until the next view, asked by {}", r.who));
    outbox.answer(r, true, "quorum is ignored until the next view");
}

}  // namespace hb::resource
