#include "daemons/hb-resource/ownership/connectivity.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

namespace {

// As failback sees it.
bool worse(const Connection& a, const Connection& than) {
    if (objection(than.faults, a.faults, Motive::kOptional) != nullptr) return true;
    if (than.is_cut()) return a.blind;  // where both are, it stays
    return a.opinion && than.opinion && a.sure < than.reached;
}

// Its owner is no worse off than it was when an admin wanted the group there. A node without an
// opinion is no worse off.
bool as_it_was_wanted(const Group& g, const Connection& owner_has) {
    const auto& then = g.reach.as_wanted();
    if (!then || (owner_has.is_cut() && !then->no_carrier)) return false;
    return !owner_has.opinion || !then->reached || owner_has.reached >= *then->reached;
}

}  // namespace

bool Connectivity::is_unsteady(NodeId n, const Group& g, MonoTime now) const {
    if (n != known_.s.self) {
        const GroupReport* const said = known_.said_by(n, g.settings.name);
        return said != nullptr &&
               (said->is_unsteady || said->conditions.has(ConditionKind::kNoRoute));
    }
    const bool is_disturbed = disturbed_at_ && !known_.s.dropped.h8_steady &&
                              now < *disturbed_at_ + known_.s.config.failback_delay;
    // A node that has just booted may have files with which the service cannot start.
    const bool is_unproven =
        known_.files_of(g).is_unchecked || untried_.contains(g) || g.starts.has_recovered;
    return (is_disturbed || is_unproven || routes_.has_lost_route(g)) &&
           known_.s.auto_failback(g.settings) && g.settings.preferred == n && !g.is_ours();
}

// A node reports it only of groups that would come back to it by failback.
bool Connectivity::port_is_silent(const Group& g, MonoTime now) const {
    if (!known_.s.auto_failback(g.settings) || g.settings.preferred != known_.s.self || g.is_ours())
        return false;
    if (!g.addresses.known)
        return now - known_.born < PortWatch::kPatience;  // the kernel was not asked yet
    return std::ranges::any_of(g.addresses.places, [&](const PlacedAddress& place) {
        return port_is_silent(g, place, now);
    });
}

bool Connectivity::port_is_silent(const Group& g, const PlacedAddress& place, MonoTime now) const {
    return !g.addresses.without_neighbours.contains(place.interface) &&
           ports_.is_silent(place.interface, now);
}

bool Connectivity::port_is_silent(NodeId n, const Group& g, MonoTime now) const {
    if (known_.s.dropped.t4_port) return false;
    if (n == known_.s.self) return port_is_silent(g, now);
    const auto& report = known_.peers.at(n).report;
    if (!report) return false;
    const auto said = report->groups.find(g.settings.name);
    return said != report->groups.end() && said->second.port_silent;
}

// A ping node behind another interface than the group's says nothing of the group's clients. What
// is not known concerns every group, and a group without an address is concerned by all. The
// coordinator's own routes decide for all nodes: they are to be alike.
bool Connectivity::concerns(const std::string& ping, const Group& g) const {
    if (!ping_places_) return true;
    const auto way = ping_places_->interfaces.find(ping);
    if (g.addresses.interfaces.empty() || way == ping_places_->interfaces.end() ||
        way->second.empty())
        return true;
    return std::ranges::any_of(g.addresses.interfaces,
                               [&](const std::string& on) { return way->second.contains(on); });
}

bool Connectivity::has_ping_nodes(const Group& g) const {
    if (!ping_places_ || ping_places_->interfaces.empty()) return known_.s.has_ping_nodes();
    return std::ranges::any_of(ping_places_->interfaces,
                               [&](const auto& way) { return concerns(way.first, g); });
}

Connection Connectivity::connection(NodeId n, const Group& g) const {
    Connection c;
    const std::optional<PingReport>& ping =
        n == known_.s.self ? own_ping_ : known_.peers.at(n).ping;
    // The kernel has not said yet on which interfaces the group lives.
    if (ping && g.addresses.known && (ping_places_ || !known_.s.has_ping_nodes())) {
        c.opinion = true;
        const auto count = [&](const std::vector<std::string>& names) {
            return static_cast<std::size_t>(std::ranges::count_if(
                names, [&](const std::string& one) { return concerns(one, g); }));
        };
        c.reached = count(ping->reachable);
        c.sure = known_.s.dropped.t4_unsure ? c.reached : c.reached - count(ping->unsure);
    }
    c.faults = conditions_.faults_on(n, g);
    const bool can_tell = has_ping_nodes(g) && (contact_.pings_count() || pings_answer_a_node_);
    c.blind = can_tell && c.opinion && c.reached == 0;
    return c;
}

Connection Connectivity::without_latched(Connection owner_has, const Group& g, NodeId owner) const {
    if (latch_.is_set(owner, g) && latch_.times_out(owner, g))
        owner_has.faults.remove(ConditionKind::kIll);
    return owner_has;
}

bool Connectivity::follows_timeout(const Group& g, const Placement& p) const {
    return p.cause.kind == CauseKind::kHealth && p.cause.node && latch_.times_out(*p.cause.node, g);
}

// Why a node is better off than the owner; none: it is not.
std::optional<CauseKind> Connectivity::better(const Connection& a, const Connection& than,
                                              const Group& g, MonoTime now) const {
    // A carrier needs no hb-ipfail to be seen. Where there is one it may know that the other node
    // is no better off.
    if (opinion_is_awaited(a, than, now) || !better_connected(a, than)) return {};
    if (!than.is_cut()) return CauseKind::kPingNodes;
    // Behind a dying switch one node loses its carrier after the other. `fall` did this for checks.
    if (!than.faults.has(ConditionKind::kIll) && !g.reach.owner_is_cut_for(carrier_settles(g), now))
        return {};
    return condition_row(than.faults.first_repelling()->kind).cause;
}

// An address may follow a role, such as that of a database's primary. Its move costs little, and no
// client is served while it waits.
Duration Connectivity::hold_of(const Group& g, MonoTime now) const {
    const Duration waits = g.reach.next_move_waits(now, shortest_hold());
    if (!g.settings.has_only_addresses || known_.s.dropped.t4_check_hold) return waits;
    return std::min(waits, g.reach.short_hold_left(now));
}

Duration Connectivity::owner_keeps(const Group& g, const Connection& owner_has,
                                   MonoTime now) const {
    const Condition* const fault = owner_has.faults.first_repelling();
    return fault != nullptr && fault->kind == ConditionKind::kIll
               ? hold_of(g, now)
               : g.reach.next_move_waits(now, shortest_hold());
}

Duration Connectivity::carrier_settles(const Group& g) const {
    // When a router goes away, each node learns of that only with its next question.
    if (!g.settings.routed.empty()) return 2 * kBetweenBgpQuestions;
    return std::min<Duration>(10ms, known_.s.config.deadtime / 50);
}

// An hb-ipfail reports when it has judged every ping node once, which takes deadping from its
// start, and is heard within a deadtime. A node that has not reported by then has no hb-ipfail.
MonoTime Connectivity::opinions_due() const {
    return known_.view_since + known_.s.config.deadping + known_.s.config.deadtime;
}

bool Connectivity::opinion_is_awaited(const Connection& a, const Connection& b,
                                      MonoTime now) const {
    return known_.s.has_ipfail() && !(a.opinion && b.opinion) && now < opinions_due();
}

void Connectivity::compare(PlacementInput& in, const Group& g, MonoTime now) const {
    for (Candidate& c : in.members)
        c.connection = connection(c.node, g);
    if (!in.row) return;
    const NodeId owner = in.row->owner;
    const Connection has = without_latched(connection(owner, g), g, owner);
    if (latch_.is_set(owner, g)) in.holds_failback = true;
    // A dead node stays in the view while this one waits for a booting coordinator. What it has
    // last said about its connection is out of date.
    const auto is_silent = [this](NodeId n) {
        return n != known_.s.self && known_.peers.at(n).status.hearing == ipc::Hearing::kSilent;
    };
    const bool stays =
        owner_keeps(g, has, now) > 0ns || as_it_was_wanted(g, has) || is_silent(owner);
    for (Candidate& c : in.members) {
        if (c.node == owner) continue;
        if (is_silent(c.node)) {
            c.no_worse_reach = false;
            continue;
        }
        Connection than = has;
        if (has.faults.has(ConditionKind::kNoRoute) && !routes_.is_better(c.node, owner, g))
            than.faults.remove(ConditionKind::kNoRoute);
        // L14: the stop would reset every client, and the new row might never arrive.
        const bool is_out_of_reach = owner == known_.s.self && !known_.s.dropped.l14_keeps &&
                                     contact_.is_unplugged_from(c.node, g);
        if (!stays && !is_out_of_reach) c.better_reach = better(c.connection, than, g, now);
        if (c.node != in.preferred) continue;
        const bool awaited = opinion_is_awaited(c.connection, has, now);
        const bool lately = g.reach.preferred_was_worse(now, shortest_hold());
        c.no_worse_reach = !awaited && !is_out_of_reach && !lately &&
                           !is_unsteady(c.node, g, now) && !port_is_silent(c.node, g, now) &&
                           !worse(c.connection, has);
    }
}

void Connectivity::tell_of_silent_ports(MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        if (!g.row() || g.row()->owner == known_.s.self || !port_is_silent(g, now)) continue;
        for (const PlacedAddress& place : g.addresses.places)
            if (port_is_silent(g, place, now) && ports_.is_news(place.interface, now))
                outbox_.say_group(
                    Level::kWarn, "port-silent", g,
                    fmt::format("this node gets no reply from {} on {}, although the link is up. "
                                "The switch port might not be forwarding traffic yet. {} will move "
                                "back to this node when a reply arrives, or after {} at the latest",
                                known_.name_of(g.row()->owner), place.interface, name,
                                hb::to_string(PortWatch::kPatience)),
                    {{"HB_LINK", place.interface}});
    }
}

// What only the passing of time shows: noted at every judging.
void Connectivity::note(const CandidatesOf& candidates, MonoTime now) {
    for (const auto& [name, g] : known_.groups) {
        reach_[g].forget_old_moves(now, shortest_hold());
        if (!g.row()) continue;
        const NodeId owner = g.row()->owner, preferred = g.settings.preferred;
        const Connection has = connection(owner, g);
        reach_[g].owner_is_cut(has.is_cut(), now);
        note_wanted(g, owner, has);
        note_no_pings(g, has);
        note_preferred(g, preferred != owner && worse(connection(preferred, g), has), now);
        note_held(g, owner, without_latched(has, g, owner), candidates, now);
    }
}

void Connectivity::note_wanted(const Group& g, NodeId owner, const Connection& owner_has) {
    std::optional<AsWanted> wish = g.reach.as_wanted();
    if (!wish) return;
    if (!as_it_was_wanted(g, owner_has))
        wish.reset();
    else if (owner_has.opinion && !wish->reached)
        wish->reached = owner_has.reached;
    // The admin accepted the fault that the node had then. A later one is a reason to move.
    // A new hb-resource has not looked at its host yet, so its silence is no repair.
    GroupState there = g.state();
    if (owner != known_.s.self) {
        const GroupReport* const said = known_.said_by(owner, g.settings.name);
        there = said == nullptr ? GroupState::kUnknown : said->state;
    }
    if (wish && there != GroupState::kUnknown && owner_has.is_better_than(Outlook::kAwaited))
        wish->no_carrier = false;
    reach_[g].wanted(*g.reach.wanted_at(), wish);
}

void Connectivity::note_no_pings(const Group& g, const Connection& owner_has) {
    if (!owner_has.opinion || !known_.s.has_ping_nodes() || has_ping_nodes(g)) return;
    if (g.reach.no_pings_is_told()) return;
    reach_[g].tell_no_pings();
    outbox_.say_group(
        Level::kInfo, "no-ping-node-there", g,
        fmt::format(
            "group {1} uses the interface {0}, but no ping node is reached through that interface. "
            "ha-suite will detect a failure of that network only if {0} loses its carrier",
            *g.addresses.interfaces.begin(), g.settings.shown()),
        {{"HB_LINK", *g.addresses.interfaces.begin()}});
}

void Connectivity::note_preferred(const Group& g, bool worse_now, MonoTime now) {
    const bool is_news = reach_[g].preferred_is(worse_now, now);
    if (!is_news || !known_.s.auto_failback(g.settings) || g.row()->owner == g.settings.preferred)
        return;
    outbox_.say_group(
        Level::kInfo, "failback-waits", g,
        fmt::format("the network connectivity of {0} is now as good as that of {1}; {2} may move "
                    "back to {0} if connectivity stays stable for {3} ms",
                    known_.name_of(g.settings.preferred), known_.name_of(g.row()->owner),
                    g.settings.shown(), to_ms(g.reach.hold(shortest_hold()))),
        {{"HB_NODE", known_.name_of(g.settings.preferred)}});
}

void Connectivity::note_held(const Group& g, NodeId owner, const Connection& owner_has,
                             const CandidatesOf& candidates, MonoTime now) {
    const Duration waits = owner_keeps(g, owner_has, now);
    if (g.reach.waiting_is_told() || waits == 0ns) return;
    for (const Candidate& m : candidates(g)) {
        if (m.node == owner || !m.eligible() || m.state == GroupState::kUnknown ||
            !better(m.connection, owner_has, g, now))
            continue;
        reach_[g].tell_waiting();
        outbox_.say_group(
            Level::kInfo, "reach-held", g,
            fmt::format(
                "{} stays on {} for now, although {} has better network connectivity. A network "
                "problem moved the group recently, so it must wait {} ms before it moves again",
                g.settings.shown(), known_.name_of(owner), known_.name_of(m.node), to_ms(waits)),
            {{"HB_NODE", known_.name_of(owner)}});
        return;
    }
}

// A wish says what is good enough; another row for the same owner is no wish. A pin that a node
// brings along into a view counts as made with carrier.
void Connectivity::note_placement(const Group& g, const Placement& p, const Row* before,
                                  MonoTime now) {
    const bool stays = before != nullptr && before->owner == p.owner;
    if (!stays) reach_[g].another_owner();
    std::optional<AsWanted> wish = g.reach.as_wanted();
    if (p.by_wish) {
        const Connection has = connection(p.owner, g);
        wish = AsWanted{.no_carrier = has.is_cut()};
        if (has.opinion) wish->reached = static_cast<std::uint32_t>(has.reached);
    } else if (before == nullptr && p.pinned) {
        if (g.reach.wanted_at() != p.owner) wish = AsWanted{};
    } else if (!stays || (before->pinned && !p.pinned)) {
        wish.reset();
    }
    reach_[g].wanted(p.owner, wish);
    if (p.by_reach) reach_[g].moved(now);
}

// The table of a view that this node was not in knows where a group was wanted only if its owner
// has the group: a node that was apart knows its own past alone.
void Connectivity::recall(const Table& from, bool own, MonoTime now) {
    if (known_.s.dropped.t4_recall) return;
    const auto has_it = [&](NodeId n, const GroupName& name) {
        if (n == known_.s.self) return known_.groups.at(name).is_active();
        const auto& report = known_.peers.at(n).report;
        if (!report) return false;
        const auto g = report->groups.find(name);
        return g != report->groups.end() && (g->second.state == GroupState::kRunning ||
                                             g->second.state == GroupState::kStarting);
    };
    for (const auto& [name, g] : known_.groups) {
        const auto it = from.rows.find(name);
        if (it == from.rows.end()) continue;
        const Row& row = it->second;
        const bool knows_wish =
            own || !known_.view || from.view == known_.view->id || has_it(row.owner, name);
        const bool is_news =
            reach_[g].recall(row, {from.view, row.version}, own, knows_wish, now, shortest_hold());
        if (!own)
            reach_[g].note_move_of_peer(row, {from.view, row.version},
                                        known_.view && from.view != known_.view->id, now);
        // For how long the preferred node was no worse off, only the life before this one knew.
        if (is_news && own && row.owner != g.settings.preferred)
            reach_[g].preferred_was_unknown(now);
    }
}

void Connectivity::ipfail_says(const ipc::PeerPing& m) {
    pings_answer_a_node_ = pings_answer_a_node_ || !m.ping.reachable.empty();
    if (m.peer == known_.s.self) own_ping_ = m.ping;
}

void Connectivity::ping_nodes_change(bool some_are_left) {
    pings_answer_a_node_ = false;
    if (!some_are_left) ping_places_.reset();
}

MonoTime Connectivity::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [name, g] : known_.groups)
        next.at(g.reach.next_deadline(from, shortest_hold(), carrier_settles(g)));
    if (known_.i_coordinate()) next.at(opinions_due());
    if (disturbed_at_) next.at(*disturbed_at_ + known_.s.config.failback_delay);
    if (known_.s.auto_failback()) next.at(ports_.next_deadline(from));
    return next.get();
}

}  // namespace hb::resource
