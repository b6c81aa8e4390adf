#include "tests/sim/checkers/truth_checker.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

void TruthChecker::held(NodeId node, std::size_t group) {
    Node& n = cluster_.node(node);
    const GroupName& name = cluster_.config().groups[group].name;
    if (!n.powered() || n.resource() == nullptr || !n.kernel().holds(group)) return;
    if (!n.resource()->published()) return;
    GroupState said = n.resource()->state(name);
    // Its newer reports may wait for an hb-membership that does not read.
    for (const ipc::Message& message : n.resource()->waiting(Kind::kMembership)) {
        const auto* up = std::get_if<ipc::ResourceToMembership>(&message);
        const auto* publish = up == nullptr ? nullptr : std::get_if<ipc::Publish>(up);
        if (publish != nullptr && publish->report) said = publish->report->groups.at(name).state;
    }
    if (said == GroupState::kStopped)
        cluster_.violated("I7 stopped holds nothing",
                          fmt::format("{} says stopped, and {} comes up there", n.name(), name));
}

void TruthChecker::reported(NodeId node, const Report& report) {
    Node& n = cluster_.node(node);
    const Report& before = reported_[node];
    for (const auto& [name, g] : report.groups) {
        const auto old = before.groups.find(name);
        if (old != before.groups.end() && old->second.state == g.state &&
            before.incarnation == report.incarnation)
            continue;
        const std::size_t group = cluster_.config().group_index(name);
        if (g.state == GroupState::kStopped && n.kernel().holds(group))
            cluster_.violated("I7 stopped holds nothing",
                              fmt::format("{} says stopped, and holds {}", n.name(), name));
        // What died while it was started or asked for is found out by the next look at it.
        WorldTime died_at = n.kernel().last_death(group);
        for (const SimStore* const store : cluster_.stores())
            if (store->group() == group)
                died_at = std::max(died_at, store->last_death(node).value_or(died_at));
        const bool just_died =
            cluster_.world().now() - died_at <= 2 * cluster_.config().agents.timeout;
        // A driver's status gives no answer while its volume hangs.
        const bool had_no_answer =
            cluster_.config().groups[group].data && g.conditions.has(ConditionKind::kUnconfirmed);
        const bool cannot_know = had_no_answer ||
                                 (g.maintenance.on && !g.conditions.remarks().empty()) ||
                                 cluster_.world().now() - n.kernel().last_bad_status(group) <=
                                     cluster_.config().agents.timeout;
        const bool has_primary = std::ranges::any_of(cluster_.stores(), [&](const SimStore* store) {
            return store->group() == group && store->is_primary(node);
        });
        if (g.state == GroupState::kRunning && !n.kernel().any_up(group) && !has_primary)
            cluster_.violated("published is true",
                              fmt::format("{} says running, and has nothing of {}", n.name(), name),
                              excuse_if(just_died || cannot_know, Excuse::kUnnoticedDeath));
    }
    prior_[node] = std::exchange(reported_[node], report);
}

void TruthChecker::tabled(NodeId node, const Table& table) {
    Node& n = cluster_.node(node);
    const auto old = tables_.find(node);
    const auto& seen = n.resource()->seen().view;
    if (!seen || seen->id != table.view) return;  // its last word on an older view: nobody obeys
    const bool same_view = old != tables_.end() && old->second.view == table.view;
    for (const auto& [name, row] : table.rows) {
        const Row* before = nullptr;
        if (same_view) {
            const auto it = old->second.rows.find(name);
            if (it != old->second.rows.end()) before = &it->second;
        }
        if (before != nullptr && *before == row) continue;
        const std::string problem = unjustified(*n.resource(), node, name, before, row);
        if (!problem.empty())
            cluster_.violated("I9 no move without a reason",
                              fmt::format("{} gives row {} of {} to {}: {}", n.name(), row.version,
                                          name, cluster_.config().node_name(row.owner), problem));
    }
    tables_[node] = table;
}

namespace {
bool was_asked_for(const Row& row) {
    using enum CauseKind;
    return std::ranges::count(
               std::array{kOwnerGivesAway, kMovedThere, kGivenAway, kTakeover, kMove},
               row.cause.kind) > 0;
}

// D2. A node that has not looked at its copy yet keeps a group that it may still have.
bool lacks_data(const GroupName& group, const DataName& name, NodeId node, const Report& own,
                const std::vector<const Report*>& all) {
    const GroupReport& said = own.groups.at(group);
    const DataReport* const copy = find_report(own.data, name);
    const bool has_looked = copy == nullptr || copy->state != CopyState::kUnknown ||
                            (copy->mirror && copy->mirror->disk == DiskState::kDown);
    if (said.conditions.has(ConditionKind::kNoData) &&
        (has_looked || said.state == GroupState::kStopped))
        return true;
    DataRecord newest;
    for (const Report* const report : all) {
        const DataReport* const other = find_report(report->data, name);
        if (other != nullptr && other->entry.record.id > newest.id) newest = other->entry.record;
    }
    return newest.exists() && !newest.names(node);
}

bool answers_active(const Report& own, NodeId self, NodeId peer, const Report& theirs) {
    const std::optional<PassedRequest>& asked = theirs.asks;
    if (!asked || asked->to != self ||
        static_cast<ipc::RequestKind>(asked->kind) != ipc::RequestKind::kActive)
        return false;
    return std::ranges::any_of(own.answers, [&](const PassedAnswer& answer) {
        return answer.ok && answer.to == peer && answer.incarnation == theirs.incarnation &&
               answer.serial == asked->serial;
    });
}
}  // namespace

std::string TruthChecker::unjustified(const ResourceProcess& author, NodeId self,
                                      const GroupName& group, const Row* before,
                                      const Row& row) const {
    const auto& view = author.seen().view;
    if (!view || !view->contains(row.owner)) return "it is no member of the view";
    if (row.version != row.pred + 1) return "its version does not follow (T6)";
    const ClusterConfig& config = cluster_.config();
    struct Word {
        const Report* report;
        const GroupReport* group;
        bool eligible;
    };
    std::map<NodeId, Word> words;
    std::vector<const Report*> heard;
    for (const Member& m : view->members) {
        const Report* r = nullptr;
        if (m.node == self) {
            r = &*author.published();
        } else if (const auto it = author.seen().reports.find(m.node);
                   it != author.seen().reports.end()) {
            r = &it->second;
        }
        if (r == nullptr || r->view != view->id) return "a member has not reported for this view";
        const auto g = r->groups.find(group);
        if (g == r->groups.end()) continue;  // its haresources does not have it: it has no say
        const bool eligible = !r->standby && !r->leaving && !r->isolated && !g->second.move_away &&
                              !g->second.conditions.has(ConditionKind::kSteppedAside) &&
                              !g->second.conditions.has(ConditionKind::kStartFailed);
        words[m.node] = {r, &g->second, eligible};
        heard.push_back(r);
    }
    // A node that has woken up can hear a newer record before its view has the sender.
    for (const auto& [node, report] : author.seen().reports)
        if (!view->contains(node)) heard.push_back(&report);
    for (auto& [node, word] : words)
        if (lacks_data(group, config.data_name(config.group_index(group)), node, *word.report,
                       heard))
            word.eligible = false;
    const auto any = [&](auto test) {
        return std::ranges::any_of(words, [&](const auto& w) { return test(w.first, w.second); });
    };
    if (!words.contains(row.owner)) return "its owner does not know the group";
    const Word& owner = words.at(row.owner);
    if (owner.group->state == GroupState::kFailed) return {};
    if (any([](NodeId, const Word& w) { return w.group->state == GroupState::kFailed; }))
        return "a stop failed elsewhere";
    const NodeId preferred = config.groups.at(config.group_index(group)).preferred;
    const auto runs = [](const Word& w) {
        return w.group->state == GroupState::kRunning || w.group->state == GroupState::kStarting;
    };
    // One-shot, so it may be gone before it was ever published.
    const auto told = prior_.find(row.owner);
    const bool had_asked = told != prior_.end() && told->second.groups.contains(group) &&
                           told->second.groups.at(group).wanted;
    const auto moves_there = [&](const GroupMap<GroupReport>& reports) {
        const auto it = reports.find(group);
        return it != reports.end() && it->second.move_to == row.owner;
    };
    const bool move_asked =
        any([&](NodeId, const Word& w) { return w.group->move_to == row.owner; }) ||
        std::ranges::any_of(prior_, [&](const auto& p) { return moves_there(p.second.groups); }) ||
        author.seen().move_asked == cluster_.world().now();
    // O4: the command may have been given on a peer. It is carried out with its first answer.
    const auto before_step = prior_.find(self);
    const bool is_active_asked =
        author.seen().active_asked == cluster_.world().now() ||
        (before_step != prior_.end() && any([&](NodeId peer, const Word& w) {
             return answers_active(*author.published(), self, peer, *w.report) &&
                    !answers_active(before_step->second, self, peer, *w.report);
         }));
    // D29: the end of a standby takes back a move whose stop has not begun.
    const bool is_taken_back =
        row.owner == self && owner.group->state == GroupState::kRunning && is_active_asked;
    const bool asked =
        owner.group->wanted || had_asked || move_asked || is_taken_back ||
        (row.owner == self && author.seen().takeover_asked == cluster_.world().now());
    // Where an admin sent it, it stays until its preferred node has a new life: another view.
    const bool is_pinned = before != nullptr && (before->pinned || was_asked_for(*before));
    const bool failback =
        config.auto_failback && row.owner == preferred && owner.eligible && !is_pinned;
    // The first row that is seen may follow another of the same step.
    const bool by_carrier =
        row.cause.kind == CauseKind::kNoCarrier || row.cause.kind == CauseKind::kNoSession;
    const bool by_health = row.cause.kind == CauseKind::kHealth;
    const bool by_reach =
        by_carrier || by_health || (config.ping_nodes && row.cause.kind == CauseKind::kPingNodes);
    if (before == nullptr && row.version > 1 && (asked || failback || by_reach)) return {};
    if (before == nullptr) {
        if (any([](NodeId, const Word& w) { return w.group->state == GroupState::kUnknown; }))
            return "somebody's state is unknown";
        // D30: a crashed primary may give way in the first row of a view, as in any later one.
        const bool eligible_holder = any([&](NodeId, const Word& w) {
            return w.eligible && runs(w) && !w.group->conditions.has(ConditionKind::kCrashed);
        });
        if (eligible_holder && !(owner.eligible && runs(owner)))
            return "an eligible member runs it, this one does not";
        return {};
    }
    // Nor is the row before always seen: a step that answers a request made there may answer an
    // older wish behind it. Then the wish is the reason.
    const bool in_this_step = author.seen().asked_at == cluster_.world().now();
    if (row.pred < before->version) return "it is older than the row before";
    if (row.pred != before->version && !(asked && in_this_step))
        return "it does not follow the row before";
    if (row.owner == before->owner) {
        if (owner.group->state == GroupState::kStopped && owner.group->bar >= before->version)
            return {};                               // T5
        if (row.pred != before->version) return {};  // one that was not seen gave it away
        // The author's own start follows its row in one step.
        const auto prior = prior_.find(self);
        if (row.owner == self && prior != prior_.end() && prior->second.groups.contains(group)) {
            const GroupReport& was = prior->second.groups.at(group);
            if (was.state == GroupState::kStopped || was.state == GroupState::kStopping) return {};
            // Asked anew, for a reload gave it resources: what it promised before holds.
            if (was.state == GroupState::kUnknown && was.bar >= before->version) return {};
        }
        return row.pinned != before->pinned || by_reach
                   ? ""
                   : "the owner has not let go of the row before";
    }
    if (!words.contains(before->owner)) return {};
    const Word& loser = words.at(before->owner);
    if (!loser.eligible) return owner.eligible ? "" : "neither is eligible";
    if (!owner.eligible) return "it is not eligible";
    // One-shot too: done at once where the new owner runs it already.
    const ResourceProcess* giver = cluster_.node(before->owner).resource();
    if (row.pinned && giver == &author && author.seen().standby_asked == cluster_.world().now())
        return {};
    if (!asked && owner.group->conditions.has(ConditionKind::kIll) &&
        !loser.group->conditions.has(ConditionKind::kIll))
        return "its health check fails there, and not where it runs";
    if (failback || asked) return {};
    if (by_health && !loser.group->conditions.has(ConditionKind::kIll))
        return "its health check does not fail there";
    // What is heard of a check may be as old as a peer that is not dead yet, and older where a
    // machine stood still.
    const WorldTime lately = cluster_.world().now() - 3 * config.deadtime;
    const Node& from = cluster_.node(before->owner);
    if (by_health && !from.was_ill_since(lately) && !cluster_.has_choked_since(lately) &&
        from.thawed_at() < lately && cluster_.node(self).thawed_at() < lately)
        return "its services have worked there all the time";
    if (by_carrier && !loser.group->conditions.is_unreachable()) return "its owner has a carrier";
    if (row.cause.kind == CauseKind::kNoRoute)
        return loser.group->conditions.has(ConditionKind::kNoRoute) &&
                       !owner.group->conditions.has(ConditionKind::kNoRoute)
                   ? ""
                   : "its owner is no worse off for a route";
    if (row.cause.kind == CauseKind::kOwnerCrashed)
        return loser.group->conditions.has(ConditionKind::kCrashed)
                   ? ""
                   : "its database has not crashed";
    if (by_reach) return {};
    return "nobody asked for it, and the owner is eligible";
}

}  // namespace hb::sim
