#include "daemons/hb-resource/ownership/stopping.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb::resource {
namespace {

bool is_planned(CauseKind cause) {
    using enum CauseKind;
    return cause == kTakeover || cause == kMove || cause == kSentBack || cause == kFailback ||
           cause == kOwnerLeaves || cause == kOwnerStandsBy || cause == kOwnerGivesAway;
}

// On the next owner itself, `hactl move` is a takeover.
bool is_admins_move(CauseKind cause) {
    using enum CauseKind;
    return cause == kTakeover || cause == kMove || cause == kSentBack;
}

}  // namespace

void Stopping::after_pause(Duration gap, bool all_held, MonoTime now) {
    if (known_.s.dropped.l5_let_go) return;
    // A peer has most likely not taken over, and a second owner of addresses alone loses no data.
    // A witness and a quorum promise more than that.
    const config::Settings& config = known_.s.config;
    const bool is_short = gap < known_.short_deadtime(now) && !config.has_quorum() &&
                          !config.witness && !contact_.witness().counts() &&
                          !known_.s.dropped.l5_short_pause;
    bool any = false;
    for (const auto& [name, g] : known_.groups) {
        const bool between =
            g.state() == GroupState::kStarting || g.state() == GroupState::kStopping;
        if (g.state() == GroupState::kUnknown && all_held) groups_.edit(g).let_go_when_known(true);
        if (!g.is_active() || (!all_held && !between) || maintenance_.may_keep(g)) continue;
        if (is_short && g.settings.has_only_addresses && g.state() == GroupState::kRunning)
            continue;
        any = true;
        if (g.held_back) groups_.edit(g).let_go_when_known(true);
        end_start(g);
        remove_addresses(g);
        if (g.state() == GroupState::kStopping || g.state() == GroupState::kFailed) continue;
        stop(g, StateCause::kMustStop,
             fmt::format("this host was unresponsive for {} ms, so another node may have taken "
                         "over the group",
                         to_ms(gap)));
        end_start(g);
        remove_addresses(g);
        groups_.edit(g).hide_stopping(known_.s.dropped.l5_before_frame);
    }
    for (const auto& [name, g] : known_.retired)
        remove_addresses(g);
    if (any)
        outbox_.say(
            Level::kWarn, "thawed",
            fmt::format(
                "this host was unresponsive for {} ms, which is long enough for its peers to "
                "declare it dead. Stopping the groups that another node may have taken over",
                to_ms(gap)));
}

void Stopping::stop(const Group& g, StateCause why, const std::string& reason) {
    groups_.edit(g).enter(GroupState::kStopping, why, reason);
    if (why != StateCause::kMustStop) table_.anticipate_row(g);
    outbox_.say_group(
        Level::kInfo, "group-stopping", g,
        fmt::format("releasing {}: {}{}", g.settings.shown(), reason, in_brackets(g.transition)),
        {{"HB_REASON", reason}});
    // What was taken out of a group stops before the rest of it (L9).
    if (known_.removed_part_of(g) == nullptr || known_.s.dropped.l9_part)
        return outbox_.after_publish(StopGroup{g.settings.name});
    groups_.edit(g).delay_stop();
    waits_ = true;
}

// D29, K4. The group serves meanwhile, and the next call decides again.
void Stopping::stop_as_planned(const Group& g, StateCause why, const std::string& reason,
                               std::optional<NodeId> to, MonoTime now) {
    const auto has_it_too = [&](const auto& peer) {
        const GroupReport* const said = known_.said_by(peer.first, g.settings.name);
        return said != nullptr && said->state != GroupState::kStopped &&
               said->state != GroupState::kUnknown;
    };
    const bool may_wait = g.state() == GroupState::kRunning && !g.maintenance.on &&
                          !known_.departure.is_hurried() && g.copies.must_stop.empty() &&
                          std::ranges::none_of(known_.peers, has_it_too);
    if (may_wait && g.copies.is_unprepared) return groups_.edit(g).await_preparation(true);
    const bool is_move = !g.wishes.move_away && !known_.is_on_standby() &&
                         (g.wishes.move_to ||
                          (g.row() && g.row()->owner == to && is_admins_move(g.row()->cause.kind)));
    if (may_wait && drains_.prepare(g, to, is_move, now)) return;
    stop(g, why, reason);
}

void Stopping::stop_for_row(const Group& g, const Row& row, MonoTime now) {
    const std::string reason =
        fmt::format("the group is now assigned to {} ({})", known_.name_of(row.owner), row.reason);
    if (is_planned(row.cause.kind))
        return stop_as_planned(g, StateCause::kMustStop, reason, row.owner, now);
    stop(g, StateCause::kMustStop, reason);
}

void Stopping::kill(const Group& g, const std::string& reason) {
    if (g.is_ours()) stop(g, StateCause::kMustStop, reason);
    end_start(g);
    remove_addresses(g);
    if (!g.status().stop_waits) outbox_.after_publish(KillGroup{g.settings.name});
}

// L10. Peers do not wait for the report of this node, only for a time. The stop may have been asked
// for earlier, for a move; and a group that runs may be restarting a resource.
void Stopping::end_start(const Group& g) {
    if (g.state() != GroupState::kStopping || g.status().stop_waits) return;
    if (known_.s.dropped.l10_end_start || !groups_.edit(g).end_start()) return;
    outbox_.after_publish(EndStart{g.settings.name});
}

// L11. The group keeps its state, and with it its claim, so a peer that can ask still waits.
void Stopping::remove_addresses(const Group& g) {
    if (g.state() != GroupState::kStopping && g.state() != GroupState::kFailed) return;
    if (known_.s.dropped.l11_addresses || !groups_.edit(g).remove_addresses()) return;
    outbox_.after_publish(RemoveAddresses{g.settings.name});
}

bool Stopping::may_go_on(const Group& g) const {
    return !contact_.is_lost() && !g.order.is_stopped && !known_.departure.is_asked() &&
           (!g.row() || g.row()->owner == known_.s.self);
}

void Stopping::stop_what_must(MonoTime now) {
    std::optional<OwnerTable::Loads> counts;
    drains_.begin_pass();
    for (const auto& [name, g] : known_.groups) {
        if (g.status().awaits_preparation) groups_.edit(g).await_preparation(false);
        if (g.state() == GroupState::kRunning || g.state() == GroupState::kStarting)
            stop_if_it_must(g, counts, now);
        // D28, D30: no time limit would end the recovery for which this stop has to wait.
        if (g.copies.gives_way || g.copies.recovers) end_start(g);
    }
    if (!contact_.is_lost()) return;
    for (const auto* all : {&known_.groups, &known_.retired})
        for (const auto& [name, g] : *all) {
            if (maintenance_.may_keep(g)) continue;
            end_start(g);
            if (now >= contact_.addresses_due()) remove_addresses(g);
        }
}

void Stopping::stop_if_it_must(const Group& g, std::optional<OwnerTable::Loads>& counts,
                               MonoTime now) {
    const bool is_leaving = known_.departure.is_asked();
    const bool relies_on_contact = !known_.s.dropped.l2_l3;
    if (g.status().let_go_when_known && g.state() == GroupState::kRunning) {
        if (!maintenance_.may_keep(g)) {
            stop(g, StateCause::kMustStop,
                 "this host was unresponsive for a while, so another node may have taken "
                 "over the group");
            return remove_addresses(g);
        }
        groups_.edit(g).let_go_when_known(false);
    }
    if (is_leaving && !maintenance_.stays_on_leaving(g, now)) {
        const auto unaware = g.maintenance.on ? maintenance_.unaware_peer(g) : std::nullopt;
        const bool is_assigned = g.row() && g.row()->owner != known_.s.self;
        return stop_as_planned(
            g, StateCause::kLeave,
            unaware ? fmt::format("this node is leaving the cluster, and {} has not yet "
                                  "learned that the group is in maintenance",
                                  known_.name_of(*unaware))
                    : "this node is leaving the cluster",
            is_assigned ? std::optional(g.row()->owner) : std::nullopt, now);
    }
    // Also while this node leaves and waits until the others know: they rely on it no less.
    if (relies_on_contact && contact_.has_no_majority() && !maintenance_.may_keep(g))
        return stop(g, StateCause::kMustStop,
                    known_.s.config.has_quorum()
                        ? "this node cannot reach a majority of the nodes"
                        : "this node cannot reach its peer and does not have the witness's vote");
    if (relies_on_contact && contact_.is_isolated() && !maintenance_.may_keep(g))
        return stop(g, StateCause::kMustStop,
                    "this node is isolated (it cannot reach any peer or ping node)");
    if (!g.copies.must_stop.empty()) return stop(g, StateCause::kMustStop, g.copies.must_stop);
    if (reservations_.is_lost(g) && !g.maintenance.on)
        return stop(g, StateCause::kMustStop,
                    "this node has lost the reservation of its shared disk");
    // M2, M3
    if (is_leaving || (g.maintenance.on && !maintenance_.another_has_it(g))) return;
    if (g.order.is_stopped) return stop(g, StateCause::kMustStop, "an admin has stopped the group");
    if (g.row() && g.row()->owner != known_.s.self) return stop_for_row(g, *g.row(), now);
    if (now >= contact_.unplugged_until(g, now))
        return stop(g, StateCause::kMustStop,
                    "this node has no carrier, and a peer is about to take over");
    const bool is_unwanted = known_.standby || g.wishes.move_away ||
                             (g.wishes.move_to && *g.wishes.move_to != known_.s.self);
    if (!is_unwanted || !known_.membership_there || !known_.view || known_.i_coordinate()) return;
    if (!counts) counts = table_.loads();
    give_away(g, *counts, now);
}

// T11: when the next owner is the coordinator, the report of this node is all that it needs.
void Stopping::give_away(const Group& g, const OwnerTable::Loads& counts, MonoTime now) {
    const auto next = table_.successor(g, counts, now);
    // A move is to the node that was asked for, or not yet: else no node would take the group.
    const bool as_asked = known_.standby || g.wishes.move_away || next == g.wishes.move_to;
    if (next && as_asked && *next == known_.view->id.coordinator)
        stop_as_planned(g, StateCause::kGiveAway,
                        fmt::format("an admin requested {}; {} takes over",
                                    g.wishes.move_to ? "a move" : "standby", known_.name_of(*next)),
                        next, now);
}

}  // namespace hb::resource
