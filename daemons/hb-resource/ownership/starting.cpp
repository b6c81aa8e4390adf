#include "daemons/hb-resource/ownership/starting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/assert.hpp"
#include "common/model/probe_window.hpp"
#include "daemons/hb-resource/ownership/peer_hosts.hpp"

namespace hb::resource {

namespace {

config::GroupKind kind_of(const Group& g) {
    if (!g.settings.disks.empty()) return config::GroupKind::kSharedDisk;
    return g.addresses.can_be_asked_for() ? config::GroupKind::kWithAddress
                                          : config::GroupKind::kWithoutAddress;
}

}  // namespace

// Once a member has had the group's addresses, a move need not ask the network for them again (G8).
void Starting::note_holders(const Group& g) {
    if (!known_.view || g.gate.held_in == known_.view->id) return;
    const auto has_group = [&](const Member& m) {
        GroupState state = g.state();
        if (m.node != known_.s.self) {
            const GroupReport* const said = known_.said_by(m.node, g.settings.name);
            state = said == nullptr ? GroupState::kUnknown : said->state;
        }
        return state != GroupState::kStopped && state != GroupState::kUnknown;
    };
    if (std::ranges::any_of(known_.view->members, has_group)) gates_[g].held_in = known_.view->id;
}

// L13. With a vote or a majority, this node knows that it is not the one that is cut off.
void Starting::begin_doubts(const Group& g) {
    if (fencing_.has_arbiter() || known_.s.dropped.l13_quiet) return;
    for (const PlacedAddress& place : g.addresses.places) {
        if (g.addresses.without_neighbours.contains(place.interface) ||
            claims_.questions().known_of(place).control_heard)
            continue;
        gates_[g].unsure.insert(place);
        outbox_.after_publish(KeepQuiet{place.address, true});
    }
}

// A group that is stopping stays quiet, because its addresses go last.
void Starting::end_doubts(const Group& g) {
    if (g.gate.unsure.empty() && !g.status().weak_evidence) return;
    const bool is_agreed = g.is_ours() && g.row() && g.row()->owner == known_.s.self &&
                           known_.view &&
                           known_.view->members.size() == known_.s.config.nodes.size();
    const auto is_over = [&](const PlacedAddress& place) {
        const bool is_free = g.is_ours() && claims_.questions().known_of(place).control_heard;
        if (g.is_active() && !is_agreed && !is_free &&
            std::ranges::contains(g.addresses.places, place))
            return false;
        outbox_.after_publish(KeepQuiet{place.address, false});
        return true;
    };
    const bool was_last = std::erase_if(gates_[g].unsure, is_over) > 0 && g.gate.unsure.empty();
    if (was_last || is_agreed) groups_.edit(g).note_weak_evidence(false);
}

bool Starting::wants_to_start(const Group& g) const {
    return known_.membership_there && known_.view_told && known_.view &&
           g.promise.allows_start(known_.s.self) && g.state() == GroupState::kStopped &&
           !g.starts.failed && !g.sickness.has_stepped_aside && g.addresses.problem.empty() &&
           g.addresses.known && !known_.departure.is_asked() &&
           (!g.order.is_stopped || known_.s.dropped.o1_no_start) &&
           (!g.maintenance.on || known_.s.dropped.m1_no_start);
}

bool Starting::is_waiting() const {
    return std::ranges::any_of(known_.groups,
                               [this](const auto& g) { return wants_to_start(g.second); });
}

void Starting::start_what_may(MonoTime now) {
    fencing_.gates_want_none();
    serials_.begin_pass();
    const bool claims_known = claims_.are_known(now);  // to start a group changes nothing of that
    const SignsOfLife signs = signs_of_life(now);
    for (const auto& [name, g] : known_.groups) {
        note_holders(g);
        end_doubts(g);
        const bool has_waited_for_data = g.gate.rule == kDataRule;
        const bool has_waited_for_disk = g.gate.rule == "G19";
        gates_[g].rule.clear();
        gates_[g].waits_for_data = false;
        gates_[g].is_answered = !signs.answered.empty() && wants_to_start(g) && is_answered(g, now);
        if (!wants_to_start(g)) {
            // T3: the group has no owner that could say why it waits.
            gates_[g].reason =
                known_.view && !g.row() && g.gate.stranger && g.state() == GroupState::kStopped
                    ? forbidden_by(*g.gate.stranger, g, now)
                    : "";
            continue;
        }
        std::string why = claims_known ? start_forbidden(g, now)
                                       : "reading this host's addresses from the kernel";
        if (!why.empty()) {
            gates_[g].reason = std::move(why);
            gates_[g].is_fencing = false;
            continue;
        }
        GateVerdict v = ask_gate(g, signs, now);
        // The gate closes for a moment whenever it asks the network again, which is no news.
        if (!g.copies.waits.empty() && (v.open() || (has_waited_for_data && v.fence.empty()))) {
            gates_[g].waits_for_data = v.open();
            v.rule = kDataRule;
            v.reason = g.copies.waits;
            v.a_moment = known_.view->members.size() == known_.s.config.nodes.size();
        }
        if (const auto member = v.open() ? serials_.prepare_start(g) : std::nullopt) {
            gates_[g].reason =
                fmt::format("waiting for {} to confirm the metric of the group's new BGP route",
                            known_.name_of(*member));
            continue;
        }
        if (v.open())
            v = reservations_.try_to_win(g, v, now);
        else if (v.is_asking && has_waited_for_disk)
            v = reservations_.why_not_won(g);
        gates_[g].is_answered = g.gate.is_answered || v.is_answered;
        v.open() ? start(g, v) : stay_closed(g, v);
    }
}

// ---- the members of the view: T9.1 to T9.3

std::string Starting::start_forbidden(const Group& g, MonoTime now) const {
    const OwnershipSettings& s = known_.s;
    const std::string& self = known_.name_of(s.self);
    if (!s.dropped.l2_l3 && contact_.has_no_majority())
        return s.config.has_quorum()
                   ? fmt::format("{} cannot reach a majority of the nodes", self)
                   : fmt::format("{} cannot reach its peer and does not have the witness's vote",
                                 self);
    if (!known_.s.dropped.l2_l3 && contact_.is_isolated())
        return fmt::format("{} is isolated (it cannot reach any peer or ping node)", self);
    if (!g.copies.no_data.empty()) return g.copies.no_data;
    if (known_.is_regrouped(g)) return self + " " + to_string(ConditionKind::kRegrouped);
    if (g.sickness.awaits_read || g.sickness.yields_disk)
        return "waiting for the group's shared disk to answer";
    if (const ipc::GroupStanding& files = known_.files_of(g); !s.dropped.s4_hold) {
        if (!files.no_files.empty()) return self + " " + to_string(ConditionKind::kNoFiles);
        if (files.is_held) return "waiting until the group's files are complete";
    }
    if (!claims_.can_claim(g))
        return "waiting until hb-comm is ready to announce the group's addresses to the other "
               "nodes";
    for (const Member& m : known_.view->members) {
        if (m.node == known_.s.self) continue;
        if (std::string why = forbidden_by(m.node, g, now); !why.empty()) return why;
    }
    return {};
}

std::string Starting::forbidden_by(NodeId member, const Group& g, MonoTime now) const {
    const TestOnlyRulesDropped& drop = known_.s.dropped;
    const std::string& name = known_.name_of(member);
    const Report* const report = known_.report_of(member);
    if (report == nullptr) return fmt::format("waiting for {} to report its state", name);
    const GroupReport* const said = known_.said_by(member, g.settings.name);
    if (said == nullptr)
        return fmt::format("{} has a different haresources file that does not contain this group",
                           name);
    const bool is_stopped = said->state == GroupState::kStopped ||
                            (drop.t92_failed && said->state == GroupState::kFailed);
    if (!is_stopped)
        return fmt::format("the group is in the state '{}' on {}", to_string(said->state), name);
    const bool has_promised = (g.row() && said->bar >= g.row()->pred) || drop.t92_bar ||
                              (report->leaving && !drop.t92_leaving);
    if (!has_promised)
        return fmt::format("waiting for {} to confirm that it will not start the group", name);
    if (!contact_.behind_reports().good(member, now) && !drop.t93_lease)
        return fmt::format("{} has not acknowledged the recent heartbeats from {}", name,
                           known_.name_of(known_.s.self));
    return {};
}

// ---- the nodes outside the view: the gate

// With `gate_ignore`, the admin has asked for a failover between nodes that know each other.
std::optional<HiddenPeer> Starting::hidden(NodeId peer, const Group& g) const {
    const PingTargets& targets = claims_.ping_targets();
    for (const PlacedAddress& place : g.addresses.places) {
        const ipc::ProbeStatus probe = claims_.questions().known_of(place);
        // Such a table passes a ping to all hosts on, but this peer may not reply to it.
        if (probe.is_decoy_answered && !targets.has_told(peer) && !known_.s.dropped.g18_table)
            return HiddenPeer{place.interface};
        if (!probe.proxy || (targets.has_met(peer) &&
                             std::ranges::contains(known_.s.config.gate_ignore, *probe.proxy)))
            continue;
        if (!std::ranges::contains(targets.of(peer), place.interface, &PlacedAddress::interface))
            return HiddenPeer{place.interface, !targets.has_met(peer)};
    }
    return std::nullopt;
}

GatePeer Starting::gate_peer(NodeId id, const PeerFacts& p, const Group& g, MonoTime now) const {
    GatePeer peer{.status = p.status,
                  .name = known_.name_of(id),
                  .lease_over = !contact_.straight().good(id, now),
                  .fence_covered = fencing_.covers(id),
                  .fence_text = fencing_.progress(id),
                  .fenced_generation = fencing_.confirmed(id),
                  .lost_since = watchdog_.lost_since(id),
                  .old_heartbeat = p.old_heartbeat.runs || now < p.old_heartbeat.unsure_until,
                  .keeps = MaintenanceRules::keeps(g, id),
                  .is_unmet = fencing_.is_unmet(id)};
    peer.status.generation = std::max(p.status.generation, p.known_generation);
    if (g.settings.asks_for_hosts && !known_.in_view(id))
        for (const PlacedAddress& place : own_places_of(known_, id))
            if (const ipc::ProbeStatus probe = claims_.questions().known_of(place);
                !probe.by || may_be_mac_of(known_, id, *probe.by))
                peer.own_probes.push_back(probe);
    if (!known_.in_view(id)) peer.hidden = hidden(id, g);
    if (!p.report) return peer;
    peer.report = {
        .leaving = p.report->leaving, .generation = p.report->incarnation.generation, .state = {}};
    const auto it = p.report->groups.find(g.settings.name);
    if (it != p.report->groups.end()) {
        peer.report->state = it->second.state;
        peer.report->is_last_owner = it->second.is_last_owner;
    } else if (p.report->leaving && p.report->haresources != 0) {  // and nothing is left of it
        peer.report->state = GroupState::kStopped;
    }
    return peer;
}

// G12
SignsOfLife Starting::signs_of_life(MonoTime now) const {
    SignsOfLife signs;
    if (!known_.view || known_.view->members.size() == known_.s.config.nodes.size()) return signs;
    const Duration deadtime = known_.long_deadtime(now);
    const auto note_answer = [&](const ipc::ProbeStatus& probe) {
        const std::optional<NodeId> known = probe.by ? known_.node_with(*probe.by) : std::nullopt;
        // The MAC addresses of a node that was never heard are not known: any may be one of them.
        for (const auto& [id, p] : known_.peers)
            if (known ? id == *known : !p.report) signs.answered.emplace(id, probe.where.address);
    };
    const bool asks_for_all = claims_.asks_for_all();
    for (const auto& [name, g] : known_.groups) {
        if (!wants_to_start(g) && !(asks_for_all && g.state() == GroupState::kStopped)) continue;
        for (const PlacedAddress& place : g.addresses.places) {
            const ipc::ProbeStatus probe = claims_.questions().known_of(place);
            if (probe.answered && now - *probe.answered < deadtime)
                note_answer(probe);
            else if (probe.carrier && !probe.window_complete && now - known_.view_since < deadtime)
                signs.is_asking = true;
        }
    }
    return signs;
}

// Only the status uses this. A group without an address goes by those of the other groups.
bool Starting::is_answered(const Group& g, MonoTime now) const {
    const auto answers = [&](const PlacedAddress& place) {
        const std::optional<MonoTime> answered = claims_.questions().answered(place);
        return answered && now - *answered < known_.long_deadtime(now);
    };
    return g.addresses.places.empty() || std::ranges::any_of(g.addresses.places, answers);
}

GateVerdict Starting::ask_gate(const Group& g, const SignsOfLife& signs, MonoTime now) const {
    const OwnershipSettings& s = known_.s;
    GateInput in;
    in.node_with = [this](const MacAddress& mac) {
        const std::optional<NodeId> node = known_.node_with(mac);
        return node ? known_.name_of(*node) : std::string();
    };
    in.signs = signs;
    in.group = g.settings.name;
    in.self = s.self;
    in.view = *known_.view;
    in.nodes = s.config.nodes.size();
    in.quorum_applies = s.config.has_quorum();
    in.quorum_ignored = contact_.quorum_ignored();
    in.witness_allows = contact_.witness().allows_takeover();
    in.witness_vote = contact_.witness().voted();
    in.watchdog = s.watchdog;
    in.is_peer_armed = pair_watchdog_.is_peer_armed();
    in.is_peer_outvoted = pair_watchdog_.is_peer_outvoted();
    in.has_arbiter = fencing_.has_arbiter();
    in.kind = kind_of(g);
    in.accepts_disk_risk = s.config.accept_disk_risk;
    in.are_missing_shut_out = last_owners_.shuts_out_the_missing(g);
    in.is_reservation_proof = reservations_.is_proof(g);
    in.handover = s.config.handover;
    in.listens_since = contact_.listens_since(now);
    in.ping_nodes = s.has_ping_nodes();
    in.pings_count = contact_.pings_count();
    in.ping_answered = contact_.pings().newest();
    in.pings_whole_since = contact_.pings().whole_since();
    in.deadtime = s.config.deadtime;
    in.longest_deadtime = known_.long_deadtime(now);
    in.first_owner = known_.has_no_owner_yet(g);
    in.now = now;
    for (const auto& [id, p] : known_.peers)
        in.peers.push_back(gate_peer(id, p, g, now));
    const AddressQuestions& questions = claims_.questions();
    in.asked_since = questions.asked_since(g.addresses.places);
    for (const PlacedAddress& place : g.addresses.places)
        in.probes.push_back(questions.known_of(place));
    return resource::ask_gate(in, s.dropped);
}

// The network cannot be asked for addresses that this node has, so G8, G12 and G18 do not count.
std::string Starting::why_no_second_start(const Group& g, MonoTime now) const {
    if (!known_.view || !g.row()) return "the nodes are still agreeing on the owners";
    if (std::string why = start_forbidden(g, now); !why.empty()) return why;
    if (known_.view->members.size() == known_.s.config.nodes.size()) return {};
    const GateVerdict v = ask_gate(g, {}, now);
    if (!v.fence.empty()) return known_.name_of(v.fence.front()) + " would have to be fenced first";
    return v.open() || v.rule == "G8" || v.rule == "G12" || v.rule == "G18" ? g.copies.waits
                                                                            : v.reason;
}

void Starting::stay_closed(const Group& g, const GateVerdict& v) {
    for (const NodeId x : v.fence)
        fencing_.gate_wants(x, fmt::format("{} cannot be taken over until {} is powered off",
                                           g.settings.shown(), known_.name_of(x)));
    // The progress of a fencing changes often, and hb-fence logs it.
    const bool was_fencing = !g.gate.reason.empty() && g.gate.is_fencing;
    gates_[g].is_fencing = !v.fence.empty();
    const bool is_news = g.gate.reason != v.reason && !(was_fencing && g.gate.is_fencing);
    gates_[g].reason = v.reason;
    gates_[g].rule = v.rule;
    if (is_news && !v.a_moment)
        outbox_.say_group(Level::kWarn, "gate-closed", g,
                          fmt::format("not taking over {}: {}", g.settings.shown(), v.reason),
                          {{"HB_RULE", v.rule}, {"HB_REASON", v.reason}});
}

void Starting::start(const Group& g, const GateVerdict& v) {
    HB_ASSERT(g.promise.allows_start(known_.s.self));
    const GroupName& name = g.settings.name;
    gates_[g].reason.clear();
    last_owners_.starts(g);
    groups_.edit(g).enter(GroupState::kStarting, StateCause::kRow, g.row()->reason);
    groups_.edit(g).note_weak_evidence(v.weak);
    if (v.weak) begin_doubts(g);
    for (const auto& [id, p] : known_.peers)
        if (!known_.in_view(id))
            outbox_.say_group(Level::kInfo, "acquiring-from", g,
                              fmt::format("Resources being acquired from {}.", known_.name_of(id)),
                              {{"HB_NODE", known_.name_of(id)}});
    if (v.weak)
        outbox_.say_group(
            Level::kWarn, "weak-evidence", g,
            fmt::format("starting {}, although its addresses might still be in use. This node "
                        "could not check them, because no network traffic arrived at all",
                        g.settings.shown()));
    outbox_.say_group(Level::kInfo, "group-starting", g,
                      fmt::format("acquiring {}: {}{}", g.settings.shown(), g.status().reason,
                                  in_brackets(g.transition)),
                      {{"HB_REASON", g.status().reason}});
    outbox_.after_publish(StartGroup{name});
}

void Starting::name_strangers() {
    if (!known_.view || !known_.membership_there) return;
    // Both lists are sorted alike: one pass for each member, however many groups there are.
    std::vector<std::optional<NodeId>> strangers(known_.groups.size());
    for (const Member& m : known_.view->members) {
        const Report* const report = m.node == known_.s.self ? nullptr : known_.report_of(m.node);
        if (report == nullptr) continue;
        const bool is_same_file = report->haresources != 0 &&
                                  report->haresources == known_.s.haresources &&
                                  report->groups.size() == known_.groups.size();
        if (is_same_file) continue;
        auto theirs = report->groups.begin();
        auto stranger = strangers.begin();
        for (const auto& [name, g] : known_.groups) {
            auto order = std::strong_ordering::greater;
            while (theirs != report->groups.end() && std::is_lt(order = theirs->first <=> name))
                ++theirs;
            const bool knows = theirs != report->groups.end() && std::is_eq(order);
            if (!knows && !*stranger) *stranger = m.node;
            ++stranger;
        }
    }
    const bool all_reported = known_.all_reported();
    auto found = strangers.begin();
    for (const auto& [name, g] : known_.groups) {
        const std::optional<NodeId> stranger = *found++;
        if (stranger && g.gate.stranger != stranger)
            outbox_.say_group(
                Level::kError, "haresources-differ", g,
                fmt::format("{} does not have the group {} in its haresources. No node will start "
                            "this group until the file is the same on all nodes",
                            known_.name_of(*stranger), name),
                {{"HB_NODE", known_.name_of(*stranger)}});
        if (stranger || all_reported) gates_[g].stranger = stranger;
    }
}

// ---- when to ask again

// G7, G8, G11: what only has to get old enough. Of several the newest, since all have to be.
MonoTime Starting::gate_may_open(const Group& g, MonoTime from) const {
    Duration d = known_.long_deadtime(from);  // as the gate has it (L8)
    for (const auto& [id, p] : known_.peers)
        if (!known_.in_view(id)) d = std::max(d, p.status.deadtime);
    const auto pings_whole = contact_.pings().whole_since();
    MonoTime open = known_.s.has_ping_nodes() && pings_whole ? *pings_whole + d : kNever;
    for (const PlacedAddress& place : g.addresses.places) {
        const AddressQuestions& questions = claims_.questions();
        if (const auto answered = questions.answered(place)) open = std::max(open, *answered + d);
        const auto asked = questions.asked_since(place);
        if (known_.s.has_ping_nodes() && asked)
            open = std::max(open, *asked + 2 * ping_patience(d));
    }
    open = std::max(open, contact_.listened_for(d));
    for (const auto& [id, p] : known_.peers)
        open = std::max(open, p.old_heartbeat.unsure_until);
    return open;
}

MonoTime Starting::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, g] : known_.groups) {
        if (!wants_to_start(g)) continue;
        next.at(from + probe_window(known_.s.config.deadtime));
        const MonoTime open = gate_may_open(g, from);
        next.at(open);
        next.at(open + known_.s.config.handover);
    }
    return next.get();
}

}  // namespace hb::resource
