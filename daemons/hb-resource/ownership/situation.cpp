#include "daemons/hb-resource/ownership/situation.hpp"

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"

namespace hb::resource {

Situation::Situation(OwnershipSettings settings, const GroupList& list, MonoTime now)
    : s(std::move(settings)), born(now), groups(list.configured()), retired(list.retired()) {
    HB_ASSERT(rank(s.self) < s.config.nodes.size());
    HB_ASSERT(s.fencing.empty() || s.fencing.size() == s.config.nodes.size());
    for (std::size_t r = 0; r < s.config.nodes.size(); r++) {
        if (node_id(r) == s.self) continue;
        PeerFacts p;
        p.status.peer = node_id(r);
        p.status.last_heard = kNever;
        peers[node_id(r)] = std::move(p);
    }
}

std::optional<NodeId> Situation::node_with(const MacAddress& mac) const {
    for (const auto& [id, p] : peers)
        if (p.report && p.report->macs.contains(mac)) return id;
    return std::nullopt;
}

const Report* Situation::report_of(NodeId peer) const {
    const PeerFacts& p = peers.at(peer);
    return p.report && view && p.report->view == view->id ? &*p.report : nullptr;
}

const GroupReport* Situation::said_by(NodeId peer, const GroupName& group) const {
    const Report* const report = report_of(peer);
    if (report == nullptr) return nullptr;
    const auto said = report->groups.find(group);
    return said == report->groups.end() ? nullptr : &said->second;
}

bool Situation::all_reported() const {
    return view && std::ranges::all_of(view->members, [&](const Member& m) {
               return m.node == s.self || report_of(m.node) != nullptr;
           });
}

bool Situation::any_unknown(const Group& g) const {
    return std::ranges::any_of(view->members, [&](const Member& m) {
        if (m.node == s.self) return g.state() == GroupState::kUnknown;
        const std::optional<Report>& report = peers.at(m.node).report;
        if (!report) return true;
        const auto said = report->groups.find(g.settings.name);
        return said != report->groups.end() && said->second.state == GroupState::kUnknown;
    });
}

Conditions Situation::conditions_of(NodeId peer, const GroupName& name) const {
    const Report* const report = report_of(peer);
    if (report == nullptr) return Conditions{{ConditionKind::kNotReported}};
    return conditions_in(*report, name);
}

bool Situation::another_is_eligible(const GroupName& name) const {
    return view && std::ranges::any_of(view->members, [&](const Member& m) {
               const GroupReport* const there = m.node == s.self ? nullptr : said_by(m.node, name);
               if (there == nullptr || there->state == GroupState::kUnknown) return false;
               return !conditions_of(m.node, name).forbid();
           });
}

bool Situation::another_may_have(const GroupName& name) const {
    if (another_is_eligible(name)) return true;
    return std::ranges::any_of(view->members, [&](const Member& m) {
        if (m.node == s.self) return false;
        if (report_of(m.node) == nullptr) return true;
        const GroupReport* const there = said_by(m.node, name);
        return there != nullptr && there->state != GroupState::kStopped;
    });
}

bool Situation::another_is_stopping(const Group& g) const {
    return std::ranges::any_of(view->members, [&](const Member& m) {
        const GroupReport* const there =
            m.node == s.self ? nullptr : said_by(m.node, g.settings.name);
        return there != nullptr && there->state == GroupState::kStopping;
    });
}

bool Situation::holds_anything() const {
    return std::ranges::any_of(groups, [](const auto& g) { return g.second.is_active(); });
}

bool Situation::has_no_owner_yet(const Group& g) const {
    if (!g.row() || g.row()->owner != s.self || g.state() != GroupState::kStopped) return false;
    return g.row()->pred == 0 || (view && g.gate.held_in != view->id);
}

// A resource that both groups have, here or there, is meant to run twice.
bool Situation::is_regrouped(const Group& g) const {
    if (g.state() != GroupState::kStopped) return false;
    for (const auto& [id, p] : peers) {
        if (!p.report || p.report->haresources == s.haresources || !in_view(id)) continue;
        const auto same = p.report->groups.find(g.settings.name);
        for (const auto& [name, there] : p.report->groups) {
            const auto here = groups.find(name);
            const auto is_moved = [&](std::uint64_t resource) {
                return std::ranges::contains(g.settings.resources, resource) &&
                       (same == p.report->groups.end() ||
                        !std::ranges::contains(same->second.resources, resource)) &&
                       (here == groups.end() ||
                        !std::ranges::contains(here->second.settings.resources, resource));
            };
            // Of two nodes that are both told to start it, the later one in ha.cf gives way.
            const bool is_due = id < s.self && here != groups.end() && here->second.row() &&
                                here->second.row()->owner == id;
            if ((there.state != GroupState::kStopped || is_due) &&
                std::ranges::any_of(there.resources, is_moved))
                return true;
        }
    }
    return false;
}

const ipc::GroupStanding& Situation::files_of(const Group& g) const {
    static const ipc::GroupStanding kWithout;
    const auto at = std::ranges::find(files.groups, g.settings.name, &ipc::GroupStanding::group);
    return at == files.groups.end() ? kWithout : *at;
}

GroupReport Situation::own_report(const Group& g) const {
    GroupReport r;
    r.bar = g.promise.bar();
    r.state = g.state();
    r.weak_evidence = g.status().weak_evidence;
    r.no_arp = !g.addresses.places.empty() && !g.addresses.can_be_asked_for();
    r.move_away = g.wishes.move_away;
    r.wanted = g.wishes.wanted;
    r.move_to = g.wishes.move_to;
    r.move_back = g.wishes.move_back;
    // Before the first row of a view: what this node brought into it.
    r.pinned = g.promise.pin() && (!view || !g.row() || g.row()->owner == s.self);
    r.pinned_generation = r.pinned ? *g.promise.pin() : 0;
    return r;
}

const Group* Situation::removed_part_of(const Group& g) const {
    const auto it = retired.find(removed_part(g.settings.name));
    return it == retired.end() ? nullptr : &it->second;
}

const Group* Situation::whole_of(const GroupName& part) const {
    for (const auto* all : {&groups, &retired})
        for (const auto& [name, g] : *all)
            if (removed_part(name) == part) return &g;
    return nullptr;
}

// `local` are the groups whose line names this node, `foreign` all others: Heartbeat's words.
bool Situation::in_scope(const Group& g, const ipc::AdminRequest& r) const {
    if (g.order.is_stopped && ipc::names_a_destination(r.kind)) return false;
    switch (r.scope) {
        case ipc::Scope::kAll:
            return true;
        case ipc::Scope::kLocal:
            return g.settings.preferred == s.self;
        case ipc::Scope::kForeign:
            return g.settings.preferred != s.self;
        case ipc::Scope::kGroup:
            return g.settings.name == r.group;
    }
    return false;
}

}  // namespace hb::resource
