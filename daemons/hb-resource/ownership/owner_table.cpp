#include "daemons/hb-resource/ownership/owner_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"

namespace hb::resource {

namespace {

void fill(Candidate& c, const GroupReport& said) {
    c.state = said.state;
    c.is_unsure = said.weak_evidence && !said.no_arp;
    c.bar = said.bar;
    c.wanted = said.wanted;
    c.move_to = said.move_to;
    c.move_back = said.move_back;
    c.pinned = said.pinned;
    c.pinned_generation = said.pinned_generation;
}

// `own`: where the group itself is counted.
void set_loads(PlacementInput& in, const OwnerTable::Loads& counts, std::optional<NodeId> own) {
    for (Candidate& c : in.members) {
        const auto it = counts.find(c.node);
        c.load = it == counts.end() ? 0 : it->second;
        if (own == c.node) c.load--;
    }
}

bool runs_or_will(GroupState state) {
    return state == GroupState::kRunning || state == GroupState::kStarting;
}

}  // namespace

const Table* OwnerTable::ruling() const {
    if (!known_.view) return nullptr;
    const ViewId& view = known_.view->id;
    const std::optional<Table>& t =
        known_.i_coordinate() ? own_ : known_.peers.at(view.coordinator).table;
    return t && t->view == view ? &*t : nullptr;
}

void OwnerTable::adopt(const Group& g, const GroupReport& r) {
    GroupRows& rows = rows_[g];
    if (!known_.s.dropped.bar_respawn) rows.promise.adopt_bar(r.bar);
    rows.promise.adopt_pin(r.pinned, r.pinned_generation);
    rows.transition = r.transition;
}

void OwnerTable::anticipate_row(const Group& g) {
    if (known_.view && g.row())
        rows_[g].transition = transition_id(known_.view->id, g.settings.name, g.row()->version + 1);
}

void OwnerTable::accept_rows() {
    if (!known_.membership_there) return;
    const Table* const rules = ruling();
    if (rules == nullptr) return;
    for (const auto& [name, g] : known_.groups) {
        const auto it = rules->rows.find(name);
        if (it == rules->rows.end()) continue;
        const Row& row = it->second;
        const bool first_of_view = !g.row();
        if (!rows_[g].promise.accept(row, known_.s.self)) continue;
        rows_[g].transition = row.transition;
        if (row.owner != known_.s.self) continue;
        // Another owner, before the views merged, may have taught the network its MAC address.
        if (first_of_view && known_.view_merges && g.state() == GroupState::kRunning &&
            known_.view->members.size() > 1) {
            outbox_.after_publish(AnnounceGroup{name});
            outbox_.after_publish(RouteAgain{name});
        }
    }
}

PlacementInput OwnerTable::placement_input(const Group& g, const View& members,
                                           MonoTime now) const {
    const OwnershipSettings& s = known_.s;
    PlacementInput in;
    in.preferred = g.settings.preferred;
    in.auto_failback = s.auto_failback(g.settings) && failback_allowed_;
    in.holds_failback = g.copies.holds_failback;
    in.row = g.row();
    in.maintenance = g.maintenance.on && !s.dropped.m1_no_start;
    in.holds_still = contact_.witness().holds_groups_still();
    in.may_reissue = !contact_.is_lost();
    if (const Member* m = members.find(in.preferred))
        in.preferred_generation = m->incarnation.generation;
    else if (in.preferred != s.self)
        in.preferred_generation = known_.peers.at(in.preferred).status.generation;
    in.members.reserve(members.members.size());
    for (const Member& m : members.members) {
        Candidate& c = in.members.emplace_back();
        c.node = m.node;
        if (m.node == s.self)
            fill(c, known_.own_report(g));
        else if (const GroupReport* said = known_.said_by(m.node, g.settings.name))
            fill(c, *said);
        c.conditions = conditions_.on(m.node, g);
        c.conditions.add_if(g.copies.outdated.contains(m.node), ConditionKind::kNoData);
        // P1: the address could not follow the group.
        if ((m.node == s.self || (in.row && m.node == in.row->owner)) &&
            std::ranges::any_of(c.conditions, is_of_provider, &Condition::kind))
            in.holds_failback = true;
        if (m.node == g.settings.preferred && c.conditions.has(ConditionKind::kNoProvider))
            in.holds_failback = true;
    }
    connectivity_.compare(in, g, now);
    return in;
}

// ---- how many groups each node has, for those that no node has yet

std::optional<NodeId> OwnerTable::counted_at(const Group& g, const Table* t) const {
    if (t != nullptr)
        if (const auto row = t->rows.find(g.settings.name); row != t->rows.end())
            return row->second.owner;
    for (const Member& m : known_.view->members) {
        GroupState state = g.state();
        if (m.node != known_.s.self) {
            const GroupReport* said = known_.said_by(m.node, g.settings.name);
            state = said != nullptr ? said->state : GroupState::kUnknown;
        }
        if (runs_or_will(state)) return m.node;
    }
    return std::nullopt;
}

OwnerTable::Loads OwnerTable::loads(const Table* t) const {
    Loads counts;
    for (const auto& [name, g] : known_.groups)
        if (const auto node = counted_at(g, t)) counts[*node]++;
    return counts;
}

// ---- as the coordinator

bool OwnerTable::may_write(MonoTime now) {
    if (!known_.membership_there || !known_.i_coordinate() || !known_.view_installed) return false;
    if (known_.departure.is_said() && !known_.s.dropped.t12_no_table_after) return false;
    connectivity_.note(
        [&](const Group& g) { return placement_input(g, *known_.view, now).members; }, now);
    if (known_.s.dropped.t2_all_reported) return true;
    if (!known_.all_reported()) return false;
    const bool is_first = ruling() == nullptr;
    return !is_first || now - known_.view_since >= kUnknownLimit ||
           std::ranges::none_of(known_.groups,
                                [&](const auto& g) { return known_.any_unknown(g.second); });
}

void OwnerTable::write(MonoTime now) {
    if (!may_write(now)) return;
    bool changed = ruling() == nullptr;
    if (changed) own_ = Table{.view = known_.view->id};
    Loads counts = loads(&*own_);
    for (const auto& [name, g] : known_.groups)
        changed = write_row(g, counts, now) || changed;
    if (!changed) return;
    times_written_++;
    has_news_ = true;
}

bool OwnerTable::write_row(const Group& g, Loads& counts, MonoTime now) {
    const GroupName& name = g.settings.name;
    const ViewId& view = known_.view->id;
    const auto it = own_->rows.find(name);
    const Row* const old = it == own_->rows.end() ? nullptr : &it->second;
    if (old == nullptr && known_.any_unknown(g) && !known_.s.dropped.t2_all_reported) return false;
    PlacementInput in = placement_input(g, *known_.view, now);
    in.row = old == nullptr ? std::nullopt : std::optional(*old);
    const std::optional<NodeId> counted = counted_at(g, &*own_);
    // T3: a new group cannot start before its preferred node has read it too, and without failback
    // it would stay wherever it began.
    const auto is_idle = [](const Candidate& c) {
        return c.state == GroupState::kStopped || c.state == GroupState::kUnknown;
    };
    if (old == nullptr && in.preferred != known_.s.self &&
        known_.view->find(in.preferred) != nullptr && known_.report_of(in.preferred) != nullptr &&
        known_.said_by(in.preferred, name) == nullptr && std::ranges::all_of(in.members, is_idle))
        return false;
    set_loads(in, counts, counted);
    const auto p = choose(in, known_.s.dropped);
    if (!p) return false;
    if (counted) counts[*counted]--;
    counts[p->owner]++;
    connectivity_.note_placement(g, *p, old, now);
    Row row{.version = old == nullptr ? 1 : old->version + 1,
            .owner = p->owner,
            .pred = old == nullptr ? 0 : old->version,
            .pinned = p->pinned,
            .pinned_generation = p->pinned_generation,
            .reason = describe(p->cause.kind, known_.name_of(p->owner),
                               p->cause.node ? known_.name_of(*p->cause.node) : "")};
    row.cause = p->cause;
    row.hold = connectivity_.hold_of(g, now);
    row.follows_timeout = connectivity_.follows_timeout(g, *p);
    g.reach.put_into(row);
    HB_ASSERT(known_.view->contains(row.owner));
    row.transition = transition_of(g, row, old);
    rows_[g].transition = row.transition;
    connectivity_.note_written(g, {view, row.version});
    const bool begins = row.transition == transition_id(view, name, row.version);
    const bool another = old == nullptr || old->owner != row.owner;
    const std::string& owner = known_.name_of(row.owner);
    if (another && (begins || known_.view_merges))
        outbox_.say_group(Level::kInfo, "row", g,
                          fmt::format("{} goes to {}: {}{}", g.settings.shown(), owner, row.reason,
                                      in_brackets(row.transition)),
                          {{"HB_NODE", owner}, {"HB_REASON", row.reason}});
    own_->rows[name] = std::move(row);
    return true;
}

// A row that leaves the group where it runs begins nothing.
TransitionId OwnerTable::transition_of(const Group& g, const Row& row, const Row* old) const {
    const auto carried = [&](GroupState state, const TransitionId& reported) {
        if (!runs_or_will(state)) return TransitionId{};
        if (old == nullptr) return reported;
        return old->owner == row.owner ? old->transition : TransitionId{};
    };
    TransitionId id;
    if (row.owner == known_.s.self)
        id = carried(g.state(), g.transition);
    else if (const GroupReport* said = known_.said_by(row.owner, g.settings.name))
        id = carried(said->state, said->transition);
    return id ? id : transition_id(known_.view->id, g.settings.name, row.version);
}

// ---- what would be

std::optional<NodeId> OwnerTable::successor(const Group& g, const Loads& counts,
                                            MonoTime now) const {
    const NodeId self = known_.s.self;
    PlacementInput in = placement_input(g, *known_.view, now);
    for (Candidate& c : in.members)
        c.conditions.add_if(c.node == self, ConditionKind::kStandby);
    if (!in.row) in.row = Row{.version = 1, .owner = self};
    in.row->owner = self;
    set_loads(in, counts, counted_at(g, ruling()));
    const auto p = choose(in, known_.s.dropped);
    return p && p->owner != self ? std::optional(p->owner) : std::nullopt;
}

// It runs there, and the first table of the next view will leave it there (T3).
bool OwnerTable::stays_at(const Group& g, NodeId owner) const {
    if (owner == known_.s.self) return false;  // then nothing is asked for
    const GroupReport* const said = known_.said_by(owner, g.settings.name);
    if (said == nullptr) return false;
    return said->state == GroupState::kRunning &&
           !known_.conditions_of(owner, g.settings.name).forbid();
}

std::map<GroupName, NodeId> OwnerTable::forecast(const View& rest, MonoTime now) const {
    std::map<GroupName, NodeId> result;
    const Table* const present = ruling();
    Loads counts = loads(present);
    for (const auto& [name, g] : known_.groups) {
        const std::optional<NodeId> counted = counted_at(g, present);
        if (counted && rest.contains(*counted) && stays_at(g, *counted)) continue;
        PlacementInput in = placement_input(g, rest, now);
        set_loads(in, counts, counted);
        if (in.row && !rest.contains(in.row->owner)) in.row.reset();
        const auto p = choose(in, known_.s.dropped);
        if (!p && !in.row) continue;
        const NodeId owner = p ? p->owner : in.row->owner;
        result[name] = owner;
        if (counted) counts[*counted]--;
        counts[owner]++;
    }
    return result;
}

MonoTime OwnerTable::next_deadline() const {
    if (!known_.i_coordinate() || !known_.view_installed || ruling() != nullptr) return kForever;
    return known_.view_since + kUnknownLimit;
}

}  // namespace hb::resource
