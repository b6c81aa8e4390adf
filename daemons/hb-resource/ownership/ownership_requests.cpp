// OwnershipCore: the requests of admins. A dry run gets the same answer, and changes nothing.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "daemons/hb-resource/ownership/ownership_impl.hpp"

namespace hb::resource {

using Impl = OwnershipCore::Impl;

namespace {

// The agents say when these have ended.
bool outlasts_cleanup(ConditionKind kind) {
    using enum ConditionKind;
    return kind == kNotMonitored || kind == kCopyRuns || kind == kCopyStays ||
           kind == kRestarting || kind == kStalled || kind == kLacksUnit || kind == kCheckFails;
}

}  // namespace

void Impl::serve_peers(MonoTime now) {
    passed.follow(now);
    if (!known.membership_there) return;
    for (const auto& [id, peer] : known.peers)
        if (const std::optional<ipc::AdminRequest> request = passed.take(id)) {
            on(*request, now);
            passed.send_answer(id);
        }
}

std::string Impl::why_group_is_held(const ipc::AdminRequest& r) const {
    using enum ipc::RequestKind;
    const bool is_order = r.kind == kStop || r.kind == kStart || r.kind == kRestart;
    if (!is_order && !ipc::names_a_destination(r.kind)) return {};
    if (r.scope != ipc::Scope::kGroup) return is_order ? "this command needs a group" : "";
    const Group& g = known.groups.at(r.group);
    if (is_order && g.maintenance.on)
        return fmt::format("{0} is in maintenance: run 'hactl maintenance off {1}' first",
                           g.settings.shown(), shell_word(g.settings.shown()));
    if (g.order.is_stopped && r.kind != kStop && r.kind != kStart)
        return fmt::format("an admin has stopped {0}: run 'hactl start {1}'", g.settings.shown(),
                           shell_word(g.settings.shown()));
    return {};
}

void Impl::on(const ipc::AdminRequest& r, MonoTime now) {
    if (known.departure.is_asked())
        return outbox.answer(r, false, "this node is leaving the cluster");
    if (r.node && *r.node != known.s.self) return passed.pass(r, *r.node, now);
    // What was taken out of haresources and does not stop can be cleaned up, too.
    const bool is_retired = r.kind == ipc::RequestKind::kCleanup && known.retired.contains(r.group);
    if (r.scope == ipc::Scope::kGroup && !known.groups.contains(r.group) && !is_retired)
        return outbox.answer(r, false, fmt::format("there is no group named {}", r.group));
    if (std::string why = why_group_is_held(r); !why.empty())
        return outbox.answer(r, false, std::move(why));
    if (wishes.refuses_for_health(r)) return;
    switch (r.kind) {
        case ipc::RequestKind::kStandby:
            drains.shorten(r, now);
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
        case ipc::RequestKind::kStop:
        case ipc::RequestKind::kStart:
            return orders.request(r);
        case ipc::RequestKind::kRestart:
            return restart(r, now);
        case ipc::RequestKind::kLost:
            return go_on_without(r, now);
        case ipc::RequestKind::kPrepare:
            return prepare_units(r);
    }
}

// The request names no unit, so it can start only what this node's own ha.cf wants here.
void Impl::prepare_units(const ipc::AdminRequest& r) {
    PrepareUnits wanted;
    for (const auto& [name, g] : known.groups)
        for (const config::Service& service : g.settings.services)
            if (service.runs_on_all_hosts() && known.in_scope(g, r))
                wanted.units.push_back(service.unit);
    if (wanted.units.empty())
        return outbox.answer(r, false, "ha.cf names no service that runs on all hosts");
    if (!r.dry_run) outbox.after_publish(std::move(wanted));
    outbox.answer(r, true, "the services are being prepared");
}

void Impl::stand_by(const ipc::AdminRequest& r) {
    const bool was = known.standby;
    const bool persists = r.persist || orders.standby_persists();
    if (!r.dry_run) {
        outbox.before_publish(ipc::Store{StateFile::kStandby, "standby\n"});
        orders.persist_standby(persists);
        if (!std::exchange(known.standby, true))
            outbox.say(Level::kInfo, "standby",
                       fmt::format("{} wants to go standby [all]", known.name_of(known.s.self)));
    }
    const std::string where = r.node ? " --node " + known.name_of(known.s.self) : "";
    const bool keeps_some = std::ranges::any_of(known.groups, [this](const auto& g) {
        return g.second.is_ours() && !known.another_is_eligible(g.first);
    });
    outbox.answer(
        r, true,
        fmt::format("this node is on standby {}until you run 'hactl active{}', {}{}",
                    was ? "already, " : "", where,
                    persists ? "also through reboots"
                             : "or until you restart ha-suite or the host. To keep it "
                               "through reboots, use --persist",
                    keeps_some ? ". Its groups stay until another node can run them" : ""));
}

void Impl::end_standby(const ipc::AdminRequest& r) {
    outbox.answer(r, true, known.standby ? "no longer on standby" : "this node is active already");
    if (r.dry_run) return;
    outbox.before_publish(ipc::Store{StateFile::kStandby, ""});
    orders.persist_standby(false);
    wishes.end_standby();
    known.standby = false;
}

void Impl::forget_failures(const Group& g) {
    if (g.starts.failed || g.starts.has_recovered || !g.starts.last_failure.empty())
        failed_starts.forget(g);
    if (g.state() != GroupState::kFailed) return;
    groups.edit(g).enter(GroupState::kUnknown, StateCause::kCleanup);
    outbox.after_publish(AskGroup{g.settings.name});
}

// Returns whether there is anything to clean up.
bool Impl::clean_up_group(const Group& g, bool dry_run) {
    const bool has_trouble = !g.status().trouble.empty();
    const bool is_needed = has_trouble || g.starts.failed || g.starts.has_recovered ||
                           !g.starts.last_failure.empty() || g.state() == GroupState::kFailed ||
                           stop_times.longest(g) > 0ns;
    if (dry_run) return is_needed;
    if (has_trouble) {
        if (!outlasts_cleanup(g.status().trouble_kind)) groups.edit(g).clear_trouble();
        outbox.after_publish(ForgetRestarts{g.settings.name});
    }
    forget_failures(g);
    return stop_times.forget(g) || is_needed;
}

// T13: an admin says that the cause is gone. The agents are asked what is here.
void Impl::clean_up(const ipc::AdminRequest& r) {
    std::vector<std::string> forgotten;
    if (r.scope != ipc::Scope::kGroup && routes.forget(r.dry_run))
        forgotten.emplace_back("the default route that this node had");
    std::size_t cleared = 0;
    ipc::CleanedUp news;
    for (const auto& [name, g] : known.groups) {
        if (!known.in_scope(g, r)) continue;
        news.groups.push_back(name);
        if (clean_up_group(g, r.dry_run)) cleared++;
        if (latch.forget(g, r.dry_run))
            forgotten.push_back("the timeout that has moved " + g.settings.shown());
        if (ports.clean_up(g, r.dry_run))
            forgotten.push_back("the TCP ports of " + g.settings.shown());
    }
    if (!r.dry_run) outbox.after_publish(std::move(news));
    for (const auto& [name, old] : known.retired) {
        const Group* const whole = known.whole_of(name);
        const bool is_meant =
            known.in_scope(old, r) || (whole != nullptr && known.in_scope(*whole, r));
        if (old.state() != GroupState::kFailed || !is_meant) continue;
        cleared++;
        if (r.dry_run) continue;
        groups.edit(old).enter(GroupState::kUnknown, StateCause::kCleanup);
        outbox.after_publish(AskGroup{name});
    }
    std::string text =
        cleared == 0 ? "" : fmt::format("cleaned up {} group{}", cleared, cleared == 1 ? "" : "s");
    if (!forgotten.empty())
        text +=
            fmt::format("{}forgot {}", text.empty() ? "" : ", and ", fmt::join(forgotten, " and "));
    outbox.answer(r, true, text.empty() ? "no failure to clean up" : text);
}

void Impl::ignore_quorum(const ipc::AdminRequest& r) {
    if (!known.s.config.has_quorum() && !contact.witness().counts())
        return outbox.answer(r, false, "this cluster does not use quorum");
    if (!r.dry_run) {
        contact.ignore_quorum(true);
        outbox.say(
            Level::kWarn, "quorum-ignored",
            fmt::format("quorum is ignored until a node joins or leaves (requested by {})", r.who));
    }
    outbox.answer(r, true, "quorum is ignored until a node joins or leaves");
}

// O3. The node lets go of the group, and gets it again by T5. So no step waits for the admin's
// tool.
void Impl::restart(const ipc::AdminRequest& r, MonoTime now) {
    const Group& g = known.groups.at(r.group);
    const std::string& shown = g.settings.shown();
    if (const std::optional<Row>& row = g.row(); row && row->owner != known.s.self && !r.node)
        return passed.pass(r, row->owner, now);
    if (g.state() != GroupState::kRunning)
        return outbox.answer(
            r, false,
            fmt::format("{0} is not running; 'hactl why {1}' says why", shown, shell_word(shown)));
    std::string why = wishes.why_no_restart(r, g);
    if (why.empty()) why = starting.why_no_second_start(g, now);
    if (!why.empty())
        return outbox.answer(r, false, fmt::format("{} would not start again: {}", shown, why));
    if (!r.dry_run) {
        stopping.stop(g, StateCause::kMustStop, "an admin requested a restart");
        wishes.note_restart(g);
    }
    outbox.answer(r, true, "restarting " + shown);
}

// O5. Quorum and the witness are set aside only when every missing node has been declared lost.
void Impl::follow_losses(MonoTime now) {
    fencing.keep_losses(now);
    if (!known.view || !fencing.are_all_missing_lost()) return;
    const bool lacks_majority = known.s.config.has_quorum() &&
                                2 * known.view->members.size() <= known.s.config.nodes.size();
    if (lacks_majority || contact.witness().counts()) contact.ignore_quorum(true);
}

void Impl::go_on_without(const ipc::AdminRequest& r, MonoTime now) {
    const NodeId lost = r.target.value_or(known.s.self);
    if (known.peers.find(lost) == known.peers.end())
        return outbox.answer(r, false, "name a node other than this one");
    if (std::string why = fencing.why_not_lost(lost); !why.empty())
        return outbox.answer(r, false, std::move(why));
    const std::string& name = known.name_of(lost);
    if (!r.dry_run) {
        outbox.say(Level::kWarn, "node-declared-lost",
                   fmt::format("going on without {} (requested by {})", name, r.who),
                   {{"HB_NODE", name}});
        fencing.declare_lost(lost, r.who, now);
    }
    outbox.answer(
        r, true,
        fencing.covers(lost)
            ? name + " is fenced. If its device fails, your word that it is off counts."
            : name + " is taken to be off on your word, because no fence device can confirm it.");
}

}  // namespace hb::resource
