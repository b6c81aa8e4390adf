#include "daemons/hb-resource/ownership/address_claims.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "common/model/probe_window.hpp"

namespace hb::resource {

void AddressClaims::comm_is_gone() {
    comm_there_ = false;
    questions_.forget_silence();
}

void AddressClaims::forget_silence(MonoTime now) {
    questions_.forget_silence();
    listens_from_ = now;
}

void AddressClaims::places_are(const GroupPlaces& m) {
    if (const auto old = known_.retired.find(m.group); old != known_.retired.end()) {
        addresses_[old->second].known = true;
        addresses_[old->second].places = m.places;
    }
    const auto it = known_.groups.find(m.group);
    if (it == known_.groups.end()) return;
    const Group& g = it->second;
    GroupAddresses& a = addresses_[g];
    a.known = true;
    a.places = m.places;
    if (!m.macs.empty()) a.macs = m.macs;
    a.without_neighbours = m.without_neighbours;
    if (m.problem.empty()) a.interfaces.clear();
    for (const PlacedAddress& place : m.places)
        a.interfaces.insert(place.interface);
    if (m.problem != a.problem && !m.problem.empty())
        outbox_.say_group(Level::kError, "no-place", g,
                          fmt::format("{} cannot run here: {}", g.settings.shown(), m.problem));
    a.problem = m.problem;
    a.no_unit = m.no_unit;
    a.needs = m.needs;
}

void AddressClaims::heard(const ipc::ProbeStatuses& m, MonoTime now) {
    const Duration late = std::max<Duration>(probe_window(known_.s.config.deadtime) / 4, 2ms);
    const std::set<MacAddress> switches = fencing_.macs_of_the_off(now);
    for (const ipc::ProbeStatus& probe : m.probes) {
        if (probe.answered) connectivity_.port_answered(probe.where.interface, *probe.answered);
        questions_.note(probe, late, switches, now);
        // Crossing probes (G9): the lower rank goes first, and may hold it and vanish before this
        // node asks again.
        if (known_.s.has_ping_nodes() && probe.crossed && rank(known_.s.self) > 0)
            questions_.count_as_answered(probe.where, now);
    }
}

// ---- L7: inside a view the table settles it, outside isolation (L3) does; here it is named, in
// the status for a while, in the log once in a deadtime.

void AddressClaims::heard(const ipc::AddressConflict& m, MonoTime now) {
    const std::string what =
        fmt::format("the host with the MAC address {} announces {} on {}", m.by.to_string(),
                    m.where.address.to_string(), m.where.interface);
    for (const auto& [name, g] : known_.groups) {
        GroupAddresses& a = addresses_[g];
        if (!g.is_active() || !std::ranges::contains(a.places, m.where)) continue;
        // The address has said that it is not here. Only another resource is in doubt.
        if (g.status().is_unconfirmed) continue;
        // A peer that returns from a cut may be heard here a moment before its heartbeats are.
        const bool is_peer = known_.node_with(m.by).has_value();
        if (is_peer) {
            std::optional<MonoTime>& earlier = a.peer_announced;
            if (!earlier || *earlier < known_.view_since || now - *earlier >= conflict_shown())
                earlier = now;
            // The group's other addresses come at once, and the same one after a deadtime.
            if (now - *earlier < known_.s.config.deadtime / 2) continue;
            earlier = now;
        }
        a.is_conflict_of_peer = is_peer;
        const std::string before = std::exchange(a.conflict, "address conflict: " + what);
        a.conflict_seen = now;
        if (before == a.conflict && a.conflict_logged &&
            now - *a.conflict_logged < known_.s.config.deadtime)
            continue;
        a.conflict_logged = now;
        outbox_.say_group(
            Level::kError, "address-conflict", g,
            what + ", but this node is using that IP address. Clients might reach the wrong host",
            {{"HB_ADDRESS", m.where.address.to_string()},
             {"HB_MAC", m.by.to_string()},
             {"HB_LINK", m.where.interface}});
    }
}

void AddressClaims::forget_conflicts(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        GroupAddresses& a = addresses_[g];
        if (!a.conflict_seen) continue;
        const bool is_settled = a.is_conflict_of_peer && *a.conflict_seen < known_.view_since;
        if (g.is_active() && !is_settled && now - *a.conflict_seen < conflict_shown()) continue;
        a.conflict_seen.reset();
        a.conflict.clear();
    }
}

// A node that has to let go says nothing: the others may be about to take its addresses.
void AddressClaims::announce_while_a_node_is_missing() {
    const bool on = known_.view && known_.view->members.size() < known_.s.config.nodes.size() &&
                    !contact_.is_lost();
    if (std::exchange(keeps_announcing_, on) != on) outbox_.after_publish(KeepAnnouncing{on});
}

// ---- M6. Only the coordinator asks, because the questions of two nodes would cross (G9).

const PlacedAddress* AddressClaims::unwatched_address(const Group& g) const {
    const auto is_absent = [this](const auto& keeper) {
        return !keeper.second.released && !known_.in_view(keeper.first);
    };
    if (!g.maintenance.on || !g.maintenance.by_admin || g.state() != GroupState::kStopped ||
        !known_.i_coordinate() || std::ranges::none_of(g.keeping.keepers, is_absent))
        return nullptr;
    for (const PlacedAddress& place : g.addresses.places)
        if (!g.addresses.without_neighbours.contains(place.interface)) return &place;
    return nullptr;
}

// By then, about ten questions in a row have had no answer.
MonoTime AddressClaims::silent_from(const Group& g) const {
    const PlacedAddress* const place = unwatched_address(g);
    const auto asked = place == nullptr ? std::nullopt : questions_.asked_since(*place);
    if (!asked || !comm_there_) return kForever;
    return std::max({*asked, listens_from_, questions_.answered(*place).value_or(kNever)}) +
           std::max<Duration>(known_.s.config.deadtime, 2s);
}

// A silent address is left alone for a while, because a node that is apart may want to take it.
void AddressClaims::follow_unwatched(MonoTime now) {
    constexpr Duration kRest = 60s;
    constexpr std::size_t kMostAsked = 2;  // switches limit ARP, and this may go on for hours
    std::size_t asked = 0;
    for (const auto& [name, g] : known_.groups) {
        UnwatchedGroup& unwatched = addresses_[g].unwatched;
        const PlacedAddress* const place = unwatched_address(g);
        if (place == nullptr || ++asked > kMostAsked) {
            unwatched = {};
            continue;
        }
        if (unwatched.asked_from == kForever) unwatched.asked_from = now;
        const ipc::ProbeStatus probe = questions_.known_of(*place);
        if (probe.by && probe.answered > unwatched.asked_from) unwatched.answers = true;
        if (now < silent_from(g)) continue;
        unwatched.asked_from = now + kRest;
        // Silence proves something only on a network on which the address was heard before.
        if (unwatched.answers)
            unwatched.answers = probe.carrier ? std::optional(false) : std::nullopt;
    }
}

// ---- what is claimed

// Where it is not known what an earlier life of this process published, too.
bool AddressClaims::is_claimed(const Group& g) const {
    if (known_.s.dropped.claim_starting && g.state() == GroupState::kStarting) return false;
    if (known_.s.dropped.l11_claims && g.are_addresses_removed()) return false;
    if (g.state() != GroupState::kUnknown) return g.is_active();
    return g.status().before != GroupState::kStopped;
}

bool AddressClaims::are_known(MonoTime now) const {
    if (now - known_.born >= kUnknownLimit) return true;
    const auto is_open = [this](const auto& entry) {
        const Group& g = entry.second;
        return (g.state() == GroupState::kUnknown && g.status().before == GroupState::kUnknown) ||
               (is_claimed(g) && !g.addresses.known);
    };
    return std::ranges::none_of(known_.groups, is_open) &&
           std::ranges::none_of(known_.retired, is_open);
}

// ---- what is asked for

// hb-membership says when a peer is late; without its word, the newest acknowledgement does.
Duration AddressClaims::late_after() const {
    const Duration deadtime = known_.s.config.deadtime;
    return deadtime -
           2 * (known_.s.has_ping_nodes() ? ping_patience(deadtime) : probe_window(deadtime));
}

bool AddressClaims::is_late(const PeerFacts& p, MonoTime now) const {
    if (!p.is_heard() || p.status.late) return true;
    const MonoTime newest = std::max(contact_.straight().newest(p.status.peer), p.status.since);
    return now - newest >= late_after();
}

AddressClaims::Prospect AddressClaims::prospect(MonoTime now) const {
    Prospect p;
    if (!known_.view) return p;
    const View& view = *known_.view;
    p.has_outsiders = view.members.size() < known_.s.config.nodes.size();
    p.hears_outsiders = std::ranges::any_of(known_.peers, [&](const auto& peer) {
        const PeerFacts& f = peer.second;
        const bool is_leaving = f.report && f.report->leaving;
        return !known_.in_view(peer.first) && !is_leaving && !f.status.deaf && !is_late(f, now);
    });
    p.rest = view;
    std::erase_if(p.rest.members, [&](const Member& m) {
        return m.node != known_.s.self && is_late(known_.peers.at(m.node), now);
    });
    p.all_reported = std::ranges::all_of(p.rest.members, [&](const Member& m) {
        return m.node == known_.s.self || known_.report_of(m.node) != nullptr;
    });
    p.is_smaller = p.has_outsiders || p.rest.members.size() != view.members.size();
    return p;
}

bool AddressClaims::is_worth_asking(const Group& g, Prospect& p, MonoTime now) const {
    const GroupAddresses& a = g.addresses;
    if (!known_.view || g.state() != GroupState::kStopped || !a.known || g.maintenance.on ||
        g.order.is_stopped || known_.departure.is_asked() || known_.standby)
        return false;
    // A node that may start nothing would only cross the question of the one that may (G9).
    const TestOnlyRulesDropped& drop = known_.s.dropped;
    if (contact_.is_lost() && !drop.l2_l3 && !drop.g7) return false;
    // While a node outside the view is heard the gate stays closed (G2), and two survivors that
    // both ask before they are in one view only cross each other (G9). A question that was begun
    // goes on.
    const bool is_asked = a.places.empty() || questions_.asked_since(a.places);
    if (p.hears_outsiders && !is_asked) return false;
    const bool is_ours = g.row() && g.row()->owner == known_.s.self;
    if (is_ours && p.has_outsiders) return true;
    // A member that is still stopping a part of the group would answer, and pass for a stranger.
    if (is_ours && known_.has_no_owner_yet(g) && !known_.another_is_stopping(g)) return true;
    // Between a new view and its table there is no row: a complete window must not be lost then.
    if (!p.is_smaller) return false;
    if (g.row() && p.rest.contains(g.row()->owner)) return is_ours;
    // A member that has not reported in this view may be the one that gets the group: its question
    // must not be crossed. Nor is it known yet which node has the fewest groups.
    if (!p.all_reported) return is_asked;
    if (!p.owners) p.owners = table_.forecast(p.rest, now);
    const auto owner = p.owners->find(g.settings.name);
    return owner != p.owners->end() && owner->second == known_.s.self;
}

// When the gate of a group that is asked for could open at the earliest: when the first member that
// is late falls silent; at any moment, once only the address is missing.
MonoTime AddressClaims::decided_from(const Group& g, MonoTime now) const {
    if (g.gate.rule == kDataRule && g.copies.keeps_asking) return kNever;
    if (g.gate.rule == "G19") return kNever;  // each step of a challenge needs an open gate
    if (!g.gate.rule.empty())
        return g.gate.rule == "G8" || g.gate.rule == "G18" ? kNever : kForever;
    if (known_.view->members.size() < known_.s.config.nodes.size() || known_.has_no_owner_yet(g))
        return kNever;
    MonoTime soonest = kForever;
    for (const auto& [id, p] : known_.peers) {
        if (!known_.in_view(id) || !is_late(p, now)) continue;
        const Duration deadtime = std::min(known_.s.config.deadtime, p.status.deadtime);
        const MonoTime heard = std::max(p.status.last_heard, contact_.straight().newest(id));
        soonest = std::min(soonest, heard == kNever ? kNever : heard + deadtime);
    }
    return soonest == kForever ? kNever : soonest;
}

// T4: one address on each interface is enough, now and then. Where its owner is late, others ask in
// earnest.
void AddressClaims::ask_through_silent_ports(ipc::Watch& w, MonoTime now) const {
    if (!known_.view || known_.departure.is_asked() || known_.standby) return;
    std::set<std::string> asked;
    for (const auto& [name, g] : known_.groups) {
        if (g.state() != GroupState::kStopped || !g.row() || g.row()->owner == known_.s.self ||
            !known_.in_view(g.row()->owner) || is_late(known_.peers.at(g.row()->owner), now) ||
            !connectivity_.port_is_silent(g, now))
            continue;
        for (const PlacedAddress& place : g.addresses.places)
            if (connectivity_.port_is_silent(g, place, now) && asked.insert(place.interface).second)
                w.probes.push_back(place);
    }
}

// G18. The questions begin while a peer is late, so that its failure costs no further time.
void AddressClaims::ask_for_missing_hosts(ipc::Watch& w, MonoTime now) const {
    for (const auto& [id, p] : known_.peers)
        if (is_late(p, now))
            std::ranges::copy(own_places_of(known_, id), std::back_inserter(w.probes));
}

bool AddressClaims::asks_for_all() const {
    const auto is_unmet = [this](const auto& peer) {
        return !peer.second.is_heard() && fencing_.is_unmet(peer.first);
    };
    const auto waits = [](const auto& group) { return !group.second.gate.reason.empty(); };
    return known_.view && !contact_.is_lost() && std::ranges::any_of(known_.peers, is_unmet) &&
           std::ranges::any_of(known_.groups, waits);
}

static void name_ports(ipc::Watch& w, const Group& g) {
    const LearnedPorts& learned = g.ports.learned;
    const std::set<std::uint32_t>& ports =
        learned.reached.empty() ? learned.listened : learned.reached;
    if (ports.empty()) return;
    for (const PlacedAddress& place : g.addresses.places)
        w.ports.push_back({place.address, *ports.begin()});
}

ipc::Watch AddressClaims::make_watch(MonoTime now) const {
    ipc::Watch w;
    w.decided_from = kForever;
    const auto add = [](std::vector<PlacedAddress>& to, const Group& g) {
        to.append_range(g.addresses.places);
    };
    Prospect likely = prospect(now);
    const bool all = asks_for_all();
    bool asks_for_hosts = false;
    for (const auto& [name, g] : known_.groups) {
        if (is_claimed(g)) {
            add(w.claims, g);
            if (!known_.s.dropped.l13_asks) w.unsure.append_range(g.gate.unsure);
        } else if (is_worth_asking(g, likely, now)) {
            add(w.probes, g);
            name_ports(w, g);
            if (g.settings.asks_for_hosts && !std::exchange(asks_for_hosts, true))
                ask_for_missing_hosts(w, now);
            w.decided_from = std::min(w.decided_from, decided_from(g, now));
        } else if (all && g.state() == GroupState::kStopped) {
            add(w.probes, g);
        } else if (now >= g.addresses.unwatched.asked_from) {
            if (const PlacedAddress* const place = unwatched_address(g)) w.probes.push_back(*place);
        }
    }
    ask_through_silent_ports(w, now);
    if (w.probes.empty()) w.decided_from = kNever;
    if (!w.probes.empty() || !w.unsure.empty())
        for (const auto& [id, peer] : known_.peers)
            w.hosts.append_range(ping_targets_.of(id));
    for (const auto& [name, g] : known_.retired)  // until the last of it is stopped (T8)
        if (is_claimed(g)) add(w.claims, g);
    std::ranges::sort(w.claims);
    for (std::vector<PlacedAddress>* list : {&w.probes, &w.hosts}) {
        std::ranges::sort(*list);
        list->erase(std::ranges::unique(*list).begin(), list->end());
    }
    const std::set<MacAddress> off = fencing_.macs_of_the_off(now);
    w.switched_off.assign(off.begin(), off.end());
    return w;
}

void AddressClaims::tell_comm(MonoTime now, std::optional<MonoTime> silent_until,
                              std::vector<OwnershipAction>& out) {
    if (!are_known(now)) return;
    ipc::Watch w = make_watch(now);
    w.silent_until = silent_until;
    w.shows_life = fencing_.is_in_use();
    questions_.ask_for(w.probes, /*by_another=*/resend_, now);
    if (last_ == w && !resend_) return;
    out.emplace_back(w);
    last_ = std::move(w);
    resend_ = false;
}

MonoTime AddressClaims::findings_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, g] : known_.groups) {
        if (g.addresses.conflict_seen) next.at(*g.addresses.conflict_seen + conflict_shown());
        next.at(g.addresses.unwatched.asked_from);
        next.at(silent_from(g));
    }
    return next.get();
}

MonoTime AddressClaims::next_deadline(MonoTime from) const {
    Soonest next(from);
    const bool can_take = std::ranges::any_of(known_.groups, [](const auto& g) {
        return g.second.state() == GroupState::kStopped && g.second.addresses.known;
    });
    if (can_take && known_.view) {
        for (const auto& [id, p] : known_.peers)
            if (known_.in_view(id) && p.is_heard())
                next.at(std::max(contact_.straight().newest(id), p.status.since) + late_after());
    }
    if (!last_) next.at(known_.born + kUnknownLimit);
    return next.get();
}

}  // namespace hb::resource
