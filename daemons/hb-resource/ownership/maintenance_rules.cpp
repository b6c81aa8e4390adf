#include "daemons/hb-resource/ownership/maintenance_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {
namespace {

bool is_kept_by(NodeId node, const Remembered& group) {
    const auto keeper = group.keepers.find(node);
    return keeper != group.keepers.end() && !keeper->second.released;
}

}  // namespace

MaintenanceRules::MaintenanceRules(const Situation& known, Outbox& outbox, AdminWishes& wishes)
    : known_(known), outbox_(outbox), wishes_(wishes) {
    if (!known.s.dropped.m5_remember) removed_ = last_ = known.s.memory;
}

Remembered MaintenanceRules::recall(const Group& g) {
    const auto entry = removed_.extract(g.settings.name);
    if (entry.empty()) return {};
    const Remembered& old = entry.mapped();
    keeping_[g] = {
        .maintenance = old.maintenance, .keepers = old.keepers, .others_knew = old.others_knew};
    return old;
}

void MaintenanceRules::recall_from_disk(const Group& g, const GroupOrders& stored) {
    if (known_.s.dropped.m5_remember) return;
    keeping_[g].maintenance = std::max(g.maintenance, stored.maintenance);
    // With the lowest generation, anything that the holder itself has said counts more.
    for (const NodeId node : stored.keepers)
        keeping_[g].keepers.try_emplace(node, Keeper{.generation = 1});
}

// N2. The low counter lets every word that an admin has given since then count more.
void MaintenanceRules::hold_for_change(const Group& g) {
    if (!known_.s.is_changing || g.maintenance.on) return;
    keeping_[g].maintenance = {
        .counter = g.maintenance.counter + 1, .by = known_.s.self, .on = true};
}

void MaintenanceRules::adopt(const Group& g, const GroupReport& r) {
    GroupKeeping& keeping = keeping_[g];
    keeping.maintenance = std::max(keeping.maintenance, r.maintenance);
    for (const auto& [node, keeper] : r.keepers)
        keeping.keepers[node] = std::max(keeping.keepers[node], keeper);
}

void MaintenanceRules::remember(const Group& g) {
    if (g.maintenance.counter > 0 || !g.keeping.keepers.empty())
        removed_[g.settings.name] = {.maintenance = g.maintenance, .keepers = g.keeping.keepers};
}

bool MaintenanceRules::keeps_removed_groups() const {
    return std::ranges::any_of(removed_, [this](const auto& known) {
        return known.second.maintenance.on && is_kept_by(known_.s.self, known.second);
    });
}

Memory MaintenanceRules::memory() const {
    Memory all = removed_;
    for (const auto& [name, g] : known_.groups) {
        if (g.maintenance.counter == 0 && g.keeping.keepers.empty()) continue;
        const bool pinned = g.promise.pin() && g.is_active() && g.maintenance.on;
        all[name] = {.maintenance = g.maintenance,
                     .keepers = g.keeping.keepers,
                     .pinned = pinned,
                     .pinned_generation = pinned ? *g.promise.pin() : 0,
                     .others_knew = g.keeping.others_knew};
    }
    return all;
}

void MaintenanceRules::set(const Group& g, const Maintenance& to, const std::string& why) {
    const bool changed = g.maintenance.on != to.on;
    keeping_[g].maintenance = to;
    // M3. This node would keep the group if the newer word had never reached it.
    if (!changed) return;
    keeping_[g].others_knew = false;
    outbox_.say_group(Level::kNotice, to.on ? "maintenance-on" : "maintenance-off", g,
                      fmt::format("{} is {} maintenance ({}){}", g.settings.shown(),
                                  to.on ? "in" : "no longer in", why,
                                  to.on ? ": ha-suite will not start, stop or move the group until "
                                          "you run 'hactl maintenance off'"
                                        : ""));
    // What was asked for and not done yet is off; what is under way goes to its end.
    if (to.on) wishes_.cancel(g);
}

void MaintenanceRules::request(const ipc::AdminRequest& r, bool on) {
    std::size_t changed = 0;
    std::string kept;
    for (const auto& [name, g] : known_.groups) {
        if (!known_.in_scope(g, r) || (r.is_of_change && g.maintenance.by_admin)) continue;
        const bool by_admin = on && !r.is_of_change;
        if (g.maintenance.on != on)
            changed++;
        else if (g.maintenance.by_admin == by_admin)
            continue;
        // An admin's word is newer than what a node knows that boots meanwhile, than what others
        // said, and than what a change says at the same moment (N9).
        const std::uint64_t counter =
            r.is_of_change ? g.maintenance.counter + 1
                           : std::max(g.maintenance.counter + 2, known_.s.incarnation.generation);
        if (!r.dry_run)
            set(g, {.counter = counter, .by = known_.s.self, .on = on, .by_admin = by_admin},
                "requested by " + r.who);
        for (const auto& [node, keeper] : g.keeping.keepers)
            if (!on && node != known_.s.self && !keeper.released && !known_.in_view(node))
                kept += fmt::format(
                    ". The group {} will not start on any node until {} comes back or is confirmed "
                    "to be powered off",
                    name, known_.name_of(node));
    }
    if (changed == 0)
        return outbox_.answer(r, true, on ? "in maintenance already" : "not in maintenance");
    outbox_.answer(r, true,
                   fmt::format("{} group{} {} maintenance{}", changed,
                               changed == 1 ? " is" : "s are", on ? "in" : "no longer in", kept));
}

// M1, M4: of two words the newer one counts, whichever node says it. What the goodbye of this node
// said of groups that it leaves running stays as it was said.
void MaintenanceRules::learn(NodeId from, const Report& report) {
    for (const auto& [name, g] : known_.groups) {
        const auto it = report.groups.find(name);
        if (it == report.groups.end()) continue;
        const GroupReport& r = it->second;
        std::map<NodeId, Keeper>& keepers = keeping_[g].keepers;
        const bool left_running = known_.departure.is_said() && g.maintenance.on && g.is_active();
        if (r.maintenance > g.maintenance && !left_running)
            set(g, r.maintenance, "reported by " + known_.name_of(from));
        for (const auto& [node, keeper] : r.keepers)
            if (rank(node) < known_.s.config.nodes.size())
                keepers[node] = std::max(keepers[node], keeper);
        // A new life of it that has nothing here.
        const auto kept = keepers.find(from);
        if (kept != keepers.end() && !kept->second.released && r.state == GroupState::kStopped &&
            report.incarnation.generation > kept->second.generation)
            kept->second = {
                .generation = report.incarnation.generation, .step = 0, .released = true};
    }
}

bool MaintenanceRules::covers(const Group& g) {
    return g.maintenance.on || (g.keeping.agents_told && g.state() == GroupState::kUnknown);
}

bool MaintenanceRules::keeps(const Group& g, NodeId node) {
    const auto keeper = g.keeping.keepers.find(node);
    return keeper != g.keeping.keepers.end() && !keeper->second.released;
}

// M4: what this node says of itself. A group that is here again is news to the peers, also if they
// knew of it before.
void MaintenanceRules::note_keeping(const Group& g, NodeSet lost) {
    const bool kept = keeps(g, known_.s.self);
    if (g.maintenance.on && !g.keeping.others_knew)
        keeping_[g].others_knew = kept && agreed(g, lost);
    if (g.state() == GroupState::kUnknown) return;
    const bool is_here = g.maintenance.on && g.is_active();
    if (!kept || !is_here) keeping_[g].others_knew = false;
    if (!is_here && !g.keeping.keepers.contains(known_.s.self)) return;
    Keeper& own = keeping_[g].keepers[known_.s.self];
    const bool of_this_life = own.generation == known_.s.incarnation.generation;
    if (of_this_life && own.step > 0 && own.released != is_here) return;
    if (!of_this_life)
        own = {.generation = known_.s.incarnation.generation, .step = 0, .released = false};
    own.step++;
    own.released = !is_here;
}

void MaintenanceRules::note_keeping(NodeSet lost) {
    // A change ends its maintenance only for the groups that it keeps. One that it has removed or
    // renamed would otherwise come back in maintenance, and not start.
    if (known_.s.is_changing)
        std::erase_if(removed_, [this](const auto& known) {
            const Maintenance& word = known.second.maintenance;
            return word.on && !word.by_admin && !is_kept_by(known_.s.self, known.second);
        });
    for (const auto& [name, g] : known_.groups)
        note_keeping(g, lost);
}

std::optional<Memory> MaintenanceRules::news() {
    Memory now_known = memory();
    if (now_known == last_) return std::nullopt;
    last_ = std::move(now_known);
    return last_;
}

void MaintenanceRules::release_keeper(NodeId node) {
    for (const auto& [name, g] : known_.groups)
        if (keeps(g, node)) keeping_[g].keepers[node].released = true;
}

bool MaintenanceRules::keeps_anything(NodeId node) const {
    return std::ranges::any_of(known_.groups, [&](const auto& g) { return keeps(g.second, node); });
}

// Does this report show that its node knows the word, and that this node keeps the group?
bool MaintenanceRules::knows(const Report& report, const Group& g) const {
    const auto it = report.groups.find(g.settings.name);
    if (it == report.groups.end() || it->second.maintenance < g.maintenance) return false;
    const auto own = g.keeping.keepers.find(known_.s.self);
    const auto theirs = it->second.keepers.find(known_.s.self);
    return own == g.keeping.keepers.end() ||
           (theirs != it->second.keepers.end() && theirs->second >= own->second);
}

// With quorum, every majority then has a node that knows; without, every node knows.
bool MaintenanceRules::agreed(const Group& g, NodeSet lost) const {
    std::size_t know = 1;
    for (const auto& [id, p] : known_.peers)
        if (lost.contains(id) || (p.report && knows(*p.report, g))) know++;
    return known_.s.config.has_quorum() ? 2 * know > known_.s.config.nodes.size()
                                        : know == known_.s.config.nodes.size();
}

// A peer forgets neither the word nor the keeper when a suite is stopped. So the first node that is
// started again in maintenance keeps what runs, before it hears a peer.
bool MaintenanceRules::may_keep(const Group& g) const {
    return g.maintenance.on && ((keeps(g, known_.s.self) && (g.keeping.others_knew || agreed(g))) ||
                                known_.s.dropped.m3_agreed);
}

// M3. A peer whose haresources lacks the group does not know either: it may get the group later.
std::optional<NodeId> MaintenanceRules::unaware_peer(const Group& g) const {
    if (known_.s.dropped.m3_agreed) return std::nullopt;
    for (const auto& [id, p] : known_.peers)
        if (p.status.hearing == ipc::Hearing::kHeard &&
            !(p.report && (p.report->leaving || knows(*p.report, g))))
            return id;
    return std::nullopt;
}

// An orderly stop leaves it running once every peer that is heard knows of it; a peer that does not
// say so within a deadtime does not hear this node.
bool MaintenanceRules::stays_on_leaving(const Group& g, MonoTime now) const {
    if (!g.maintenance.on || known_.s.dropped.m2_left_alone) return false;
    return known_.departure.is_said() || !unaware_peer(g) ||
           !known_.departure.is_out_of_patience(now, known_.s.config.deadtime);
}

bool MaintenanceRules::another_has_it(const Group& g) const {
    if (!known_.view || !g.row() || g.row()->owner == known_.s.self) return false;
    const PeerFacts& p = known_.peers.at(g.row()->owner);
    if (!p.report || p.report->view != known_.view->id) return false;
    const auto it = p.report->groups.find(g.settings.name);
    return it != p.report->groups.end() &&
           (it->second.state == GroupState::kRunning || it->second.state == GroupState::kStarting);
}

bool MaintenanceRules::another_may_run(const Group& g) const {
    return std::ranges::any_of(known_.peers, [&](const auto& peer) {
        const auto& [id, p] = peer;
        if (!known_.in_view(id) && !p.is_heard()) return keeps(g, id);
        if (!p.report) return true;
        const auto said = p.report->groups.find(g.settings.name);
        return said != p.report->groups.end() && said->second.state != GroupState::kStopped;
    });
}

bool MaintenanceRules::tell_agents(const Group& g) {
    GroupKeeping& keeping = keeping_[g];
    // The repair waits for what the group has lost, because that may be its address with another
    // mask.
    const bool is_left_alone =
        covers(g) || (keeping.in_part && known_.removed_part_of(g) != nullptr);
    if (std::exchange(keeping.agents_told, is_left_alone) != is_left_alone)
        outbox_.after_publish(LeaveAlone{g.settings.name, is_left_alone});
    return !is_left_alone && std::exchange(keeping.in_part, false);
}

}  // namespace hb::resource
