#include "common/model/cluster_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "common/base/text.hpp"

namespace hb {

namespace {

// What is said of one group by those who know something of it.
struct Word {
    const NodeView* node = nullptr;
    const GroupReport* report = nullptr;
};

bool holds(GroupState state) {
    switch (state) {
        case GroupState::kStarting:
        case GroupState::kRunning:
        case GroupState::kStopping:
        case GroupState::kFailed:
            return true;
        case GroupState::kUnknown:
        case GroupState::kStopped:
            return false;
    }
    return false;
}

std::string join(const std::vector<std::string>& names) {
    std::string text;
    for (const std::string& name : names)
        text += (text.empty() ? "" : ", ") + name;
    return text;
}

void say(GroupSummary& summary, CauseKind kind, std::string reason) {
    summary.cause = {kind};
    summary.reason = std::move(reason);
    summary.remarks.clear();
}

// Like add_remark, for a text that begins with the name of a node, which must keep its case.
void add_remark_on_node(GroupSummary& group, const std::string& text) {
    for (std::string* to : {&group.reason, &group.remarks})
        *to += (to->empty() ? "" : ". ") + text;
}

bool lists_resource(const Report& report, const GroupName& group, std::uint64_t resource) {
    const auto said = report.groups.find(group);
    return said != report.groups.end() && std::ranges::count(said->second.resources, resource) > 0;
}

// Nodes name their resources while their haresources differ. A resource that both groups are
// meant to have does not count.
bool runs_in_other_group(const Word& holder, const GroupName& name, const Report& other) {
    for (const std::uint64_t resource : holder.report->resources)
        for (const auto& [other_name, group] : other.groups)
            if (holds(group.state) && std::ranges::count(group.resources, resource) > 0 &&
                !lists_resource(other, name, resource) &&
                !lists_resource(*holder.node->report, other_name, resource))
                return true;
    return false;
}

// Tells the story of one group.
class Story {
  public:
    Story(const StatusView& view, const ConfiguredGroup& group) : view_(view), group_(group) {
        for (const NodeView& node : view.nodes) {
            if (!node.report) continue;
            const auto it = node.report->groups.find(group.name);
            if (it == node.report->groups.end()) continue;
            if (is_heard(node))
                heard_.push_back({&node, &it->second});
            else if (holds(it->second.state))
                silent_holders_.push_back({&node, &it->second});
        }
        if (!view.accepted) return;
        author_ = node(view.accepted->id.coordinator);
        if (author_ == nullptr || !author_->table || author_->table->view != view.accepted->id)
            return;
        has_table_ = true;
        const auto it = author_->table->rows.find(group.name);
        if (it != author_->table->rows.end()) row_ = &it->second;
    }

    [[nodiscard]] GroupSummary tell() const {
        GroupSummary summary;
        summary.name = group_.name;
        summary.label = group_.label;
        summary.shares = group_.shares;
        summary.routed = group_.routed;
        summary.addresses = group_.addresses;
        summary.services = group_.services;
        summary.has_only_addresses = group_.has_only_addresses;
        summary.preferred = group_.preferred;
        for (const Word& word : heard_) {
            summary.by_node[word.node->node] = word.report->state;
            summary.is_answered = summary.is_answered || word.report->is_answered;
            for (Condition one : conditions_in(*word.report)) {
                if (one.kind == ConditionKind::kStartFailed && one.detail.empty())
                    one.detail = "the group failed to start";
                summary.conditions[word.node->node].add(std::move(one));
            }
        }
        if (const Word* holder = find_holder())
            held(*holder, summary);
        else if (const Word* asking = find_asking())
            asked(*asking, summary);
        else if (row_ != nullptr)
            named(summary);
        else
            nobody(summary);
        others_that_cannot(summary);
        second_runs(summary);
        order(summary);
        maintenance(summary);
        summary.course = course();
        if (const Word* holder = find_holder()) {
            summary.transition = holder->report->transition;
            summary.visited_ports = holder->report->visited_ports;
        }
        if (!summary.transition && row_ != nullptr) summary.transition = row_->transition;
        return summary;
    }

  private:
    [[nodiscard]] bool is_heard(const NodeView& node) const {
        return node.node == view_.self || node.status != NodeStatus::kDead;
    }
    [[nodiscard]] const NodeView* node(NodeId id) const {
        const auto it = std::ranges::find(view_.nodes, id, &NodeView::node);
        return it == view_.nodes.end() ? nullptr : &*it;
    }
    [[nodiscard]] std::string name(NodeId id) const {
        const NodeView* n = node(id);
        return n == nullptr ? fmt::format("node {}", rank(id)) : n->name;
    }
    [[nodiscard]] const Word* word_of(NodeId id) const {
        const auto it =
            std::ranges::find_if(heard_, [id](const Word& word) { return word.node->node == id; });
        return it == heard_.end() ? nullptr : &*it;
    }
    [[nodiscard]] const Word* first_in(GroupState state) const {
        const auto it = std::ranges::find_if(
            heard_, [state](const Word& word) { return word.report->state == state; });
        return it == heard_.end() ? nullptr : &*it;
    }

    // A failed stop rules all (T13); then the table; then what is furthest.
    [[nodiscard]] const Word* find_holder() const {
        if (const Word* failed = first_in(GroupState::kFailed)) return failed;
        if (row_ != nullptr) {
            const Word* owner = word_of(row_->owner);
            if (owner != nullptr && holds(owner->report->state)) return owner;
        }
        for (const GroupState state :
             {GroupState::kRunning, GroupState::kStarting, GroupState::kStopping})
            if (const Word* word = first_in(state)) return word;
        return nullptr;
    }
    // Somebody does not know what runs with it: for the moment nothing can be said.
    [[nodiscard]] const Word* find_asking() const {
        if (row_ != nullptr) {
            const Word* owner = word_of(row_->owner);
            if (owner != nullptr && owner->report->state == GroupState::kUnknown) return owner;
        }
        return first_in(GroupState::kUnknown);
    }

    [[nodiscard]] std::optional<GroupCourse> course() const {
        const Word* own = word_of(view_.self);
        if (row_ == nullptr || own == nullptr) return std::nullopt;
        const Word* owner = word_of(row_->owner);
        return GroupCourse{.destination = row_->owner,
                           .pinned = row_->pinned,
                           .move_away = own->report->move_away,
                           .wanted = own->report->wanted,
                           .move_to = own->report->move_to,
                           .stays_by_request = row_->as_wanted && row_->as_wanted->no_carrier,
                           .hold = row_->hold,
                           .stays_after_timeout = owner != nullptr && owner->report->is_latched &&
                                                  owner->report->times_out};
    }

    [[nodiscard]] Cause cause_of_row() const {
        const bool names_stranger = row_->cause.node && node(*row_->cause.node) == nullptr;
        return names_stranger ? Cause{} : row_->cause;
    }

    [[nodiscard]] std::string table_says() const {
        const std::string owner = name(row_->owner);
        const Cause& cause = row_->cause;
        if (cause.kind != CauseKind::kUnknown)
            return describe(cause.kind, owner, cause.node ? name(*cause.node) : "");
        return row_->reason.empty() ? "the group was assigned to " + owner : row_->reason;
    }

    void held(const Word& holder, GroupSummary& summary) const {
        const GroupReport& r = *holder.report;
        const std::string& owner = holder.node->name;
        summary.owner = holder.node->node;
        summary.state = r.state;
        summary.unreachable = r.conditions.is_unreachable();
        const bool by_table = row_ != nullptr && row_->owner == holder.node->node;
        if (r.state == GroupState::kFailed) {
            say(summary, CauseKind::kStopFailed,
                fmt::format("{}; no node starts the group until you run 'hactl cleanup {}'",
                            r.reason.empty() ? "the group failed to stop" : r.reason,
                            shell_word(group_.shown())));
        } else if (row_ != nullptr && !by_table && !view_.accepted->contains(holder.node->node)) {
            say(summary, CauseKind::kOutsideView,
                fmt::format("{0} holds the group and is reachable, but {1} does "
                            "not list {0} as a cluster member. {2}",
                            owner, author_->name, owner_says()));
        } else if (row_ != nullptr && !by_table) {
            summary.cause = cause_of_row();
            summary.reason = fmt::format("{} is releasing the group to {}, because {}", owner,
                                         name(row_->owner), table_says());
        } else if (r.state == GroupState::kStopping) {
            say(summary, CauseKind::kStopping,
                r.reason.empty() ? "the group is being stopped" : r.reason);
        } else if (by_table) {
            summary.cause = cause_of_row();
            summary.decided_by = author_->node;
            summary.reason = table_says();
        } else {
            say(summary, CauseKind::kUndecided,
                fmt::format(
                    "{}. A node has joined or left, and the cluster has not reassigned "
                    "the groups yet",
                    r.reason.empty() ? "the group stays on " + owner + " for now" : r.reason));
        }
        if (!r.conditions.remarks().empty())
            add_remark(summary, fmt::format("on {}, {}", owner, r.conditions.remarks()));
        if (r.conditions.has(ConditionKind::kFailedBefore))
            add_remark(summary, fmt::format("at an earlier attempt on {}, {}", owner,
                                            r.conditions.detail(ConditionKind::kFailedBefore)));
        if (r.conditions.is_unreachable())
            add_remark(summary, fmt::format("clients cannot reach the group, because {} {}", owner,
                                            in_words(*r.conditions.first_repelling())));
        if (r.conditions.has(ConditionKind::kIll))
            add_remark(summary, fmt::format("the health check fails on {}: {}", owner,
                                            r.conditions.detail(ConditionKind::kIll)));
        if (r.weak_evidence)
            add_remark(
                summary,
                fmt::format("another host might be using the group's address. {} could not rule "
                            "this out, because it received no network traffic during its check",
                            owner));
        for (const Word& other : heard_)
            if (other.node != holder.node && holds(other.report->state) &&
                !other.report->conditions.has(ConditionKind::kUnconfirmed))
                add_remark(summary, fmt::format("the group is also {} on {}",
                                                to_string(other.report->state), other.node->name));
    }

    // To be known before they are needed.
    void others_that_cannot(GroupSummary& summary) const {
        for (const Word& word : heard_) {
            const GroupReport& r = *word.report;
            if (r.port_silent && !r.conditions.is_unreachable() && !word.node->report->standby &&
                r.state == GroupState::kStopped && summary.state == GroupState::kRunning)
                add_remark(summary, fmt::format("the group will move back to {0} when the switch "
                                                "port of {0} starts forwarding packets",
                                                word.node->name));
            const bool waits = r.is_unsteady && summary.state == GroupState::kRunning &&
                               row_ != nullptr && !row_->pinned;
            if (waits && r.has_recovered)
                add_remark(
                    summary,
                    fmt::format(
                        "the group once failed on {}, so only 'hactl move --back' moves it back",
                        word.node->name));
            else if (waits && !r.conditions.has(ConditionKind::kNoRoute))
                add_remark(
                    summary,
                    fmt::format(
                        "the group will move back when {} has been steady for the failback_delay, "
                        "or by 'hactl move --back' if that host has just joined",
                        word.node->name));
            if (r.state == GroupState::kStopped && !r.conditions.remarks().empty())
                add_remark(summary,
                           fmt::format("on {}, {}", word.node->name, r.conditions.remarks()));
            const bool is_said =
                word.node->node == summary.owner || summary.cause.kind == CauseKind::kStartFailed;
            if (r.conditions.has(ConditionKind::kStartFailed) && !r.reason.empty() && !is_said)
                add_remark_on_node(
                    summary, fmt::format("{} cannot run the group: {}", word.node->name, r.reason));
        }
    }

    // The newest word that is heard; who keeps the group where nobody hears it; whether all know.
    void second_runs(GroupSummary& summary) const {
        const Word* const holder = find_holder();
        if (holder == nullptr) return;
        for (const NodeView& other : view_.nodes)
            if (&other != holder->node && is_heard(other) && other.report &&
                runs_in_other_group(*holder, group_.name, *other.report))
                summary.conditions[other.node].add(
                    {ConditionKind::kCopyStays,
                     "one of its resources runs there too, because that "
                     "node's haresources has it in another group"});
    }

    void order(GroupSummary& summary) const {
        RunOrder newest;
        for (const Word& word : heard_)
            newest = std::max(newest, word.report->order);
        summary.is_stopped = newest.is_stopped;
        summary.order_known = std::ranges::all_of(
            heard_, [&](const Word& word) { return word.report->order == newest; });
        if (!newest.is_stopped || summary.state != GroupState::kStopped) return;
        summary.owner.reset();
        say(summary, CauseKind::kStopped,
            fmt::format("an admin has stopped the group; 'hactl start {}' starts it",
                        shell_word(group_.shown())));
    }

    void maintenance(GroupSummary& summary) const {
        Maintenance newest;
        std::map<NodeId, Keeper> keepers;
        for (const Word& word : heard_) {
            newest = std::max(newest, word.report->maintenance);
            for (const auto& [node, keeper] : word.report->keepers)
                keepers[node] = std::max(keepers[node], keeper);
        }
        summary.maintenance = newest.on;
        summary.maintenance_by_admin = newest.by_admin;
        // Just after a start no node has reported yet, which does not mean that maintenance is off.
        summary.maintenance_known =
            !heard_.empty() && std::ranges::all_of(heard_, [&](const Word& word) {
                return word.report->maintenance >= newest && word.report->keepers == keepers;
            });
        std::string kept;
        for (const auto& [id, keeper] : keepers) {
            const NodeView* n = node(id);
            if (n == nullptr || keeper.released || is_heard(*n)) continue;
            kept += fmt::format(
                "{}{} left the cluster while it was running the group in maintenance mode, and has "
                "not come back",
                kept.empty() ? "" : ". ", n->name);
        }
        if (!kept.empty() && find_holder() == nullptr) {
            summary.state = GroupState::kUnknown;
            say(summary, CauseKind::kOwnerSilent, kept + (newest.on ? "" : "; " + summary.reason));
        }
        if (!newest.on) return;
        for (const Word& word : silent_holders_)  // M6
            if (const Condition* const last = word.report->conditions.find(ConditionKind::kLeaving))
                summary.conditions[word.node->node].add(*last);
        const bool rests = kept.empty() && summary.state == GroupState::kStopped;
        const std::string left_alone =
            "the group is in maintenance, so ha-suite does not start, stop or move it until you "
            "run 'hactl maintenance off'";
        if (rests)
            say(summary, CauseKind::kMaintenance, left_alone);
        else
            add_remark(summary, left_alone);
    }

    void asked(const Word& asking, GroupSummary& summary) const {
        summary.state = GroupState::kUnknown;
        if (row_ != nullptr && row_->owner == asking.node->node) summary.owner = asking.node->node;
        say(summary, CauseKind::kAsking,
            fmt::format("{} is checking which of its resources are running", asking.node->name));
    }

    // Nobody that is heard has it, the table names somebody.
    void named(GroupSummary& summary) const {
        const std::string owner = name(row_->owner);
        const NodeView* node_of_owner = node(row_->owner);
        if (node_of_owner == nullptr || !is_heard(*node_of_owner)) {
            summary.state = GroupState::kUnknown;
            say(summary, CauseKind::kOwnerSilent,
                silent_holders_.empty()
                    ? fmt::format("{} should start the group but is unreachable", owner)
                    : silent_says());
            return;
        }
        summary.owner = row_->owner;
        summary.state = GroupState::kStopped;
        const Word* word = word_of(row_->owner);
        if (word != nullptr && word->report->gate_reason.empty() &&
            word->report->conditions.has(ConditionKind::kStartFailed))
            failures(summary);
        else
            say(summary, CauseKind::kWaits, owner_says());
        if (word != nullptr) summary.waits_for = word->report->gate_reason;
        if (word != nullptr && !word->report->gate_reason.empty())
            summary.blocked_by = word->report->gate_rule.empty() ? "T9" : word->report->gate_rule;
        if (!silent_holders_.empty()) add_remark_on_node(summary, silent_says());
    }

    // Why the node that the table names has not started it.
    [[nodiscard]] std::string owner_says() const {
        const std::string owner = name(row_->owner);
        const Word* word = word_of(row_->owner);
        if (word == nullptr)
            return fmt::format("hb-resource on {} has not reported the group's state", owner);
        const GroupReport& r = *word->report;
        if (!r.gate_reason.empty())
            return fmt::format("{} is not allowed to start the group yet: {}", owner,
                               r.gate_reason);
        if (r.reason.empty())
            return fmt::format("{} will start the group, because {}", owner, table_says());
        return fmt::format("{} should run the group, but has not started it ({})", owner, r.reason);
    }

    // It failed wherever it was tried.
    void failures(GroupSummary& summary) const {
        summary.cause = {CauseKind::kStartFailed};
        bool given_up = true;
        for (const Word& word : heard_) {
            if (!word.report->conditions.has(ConditionKind::kStartFailed)) {
                given_up = false;
                continue;
            }
            given_up = given_up && word.report->given_up;
            summary.reason += fmt::format("{}{} could not start the group",
                                          summary.reason.empty() ? "" : ". ", word.node->name);
            if (!word.report->reason.empty()) summary.reason += " (" + word.report->reason + ")";
        }
        if (!given_up) return;
        summary.state = GroupState::kFailed;
        summary.reason +=
            fmt::format(". The start is retried every minute. To retry now, run 'hactl cleanup {}'",
                        shell_word(group_.shown()));
    }

    void name_unfit_nodes(GroupSummary& summary) const {
        for (const auto& [id, why] : summary.nodes_with(ConditionKind::kNoData))
            add_remark_on_node(summary, fmt::format("{} cannot run the group: {}", name(id), why));
    }

    // Nobody that is heard has it, and no table names anybody.
    void nobody(GroupSummary& summary) const {
        summary.state = heard_.empty() ? GroupState::kUnknown : GroupState::kStopped;
        summary.cause = {CauseKind::kUndecided};
        if (!silent_holders_.empty()) {
            summary.state = GroupState::kUnknown;
            say(summary, CauseKind::kOwnerSilent, silent_says());
            name_unfit_nodes(summary);
        } else if (!view_.accepted) {
            summary.reason = "the cluster has not formed yet" + waiting_for_nodes();
        } else if (heard_.empty()) {
            summary.reason = "no node has reported the group's state yet";
        } else if (!view_.installed) {
            summary.reason = "some nodes have not yet confirmed the new list of cluster members";
        } else if (has_table_) {
            summary.reason = fmt::format("{} has not assigned the group to a node", author_->name);
            if (const Word* const word = word_of(author_->node);
                word != nullptr && !word->report->gate_reason.empty())
                summary.reason += ", because " + word->report->gate_reason;
            name_unfit_nodes(summary);
        } else {
            summary.reason =
                "a node has joined or left, and the cluster has not reassigned the groups yet" +
                waiting_for_reports();
        }
    }

    [[nodiscard]] std::string silent_says() const {
        std::string text;
        for (const Word& word : silent_holders_)
            text += fmt::format("{}{} is unreachable, and last reported the group as {}",
                                text.empty() ? "" : ". ", word.node->name,
                                to_string(word.report->state));
        return text;
    }
    [[nodiscard]] std::string waiting_for_nodes() const {
        std::vector<std::string> names;
        for (const NodeView& n : view_.nodes)
            if (n.node != view_.self && !n.last_heard && n.status != NodeStatus::kDead)
                names.push_back(n.name);
        return names.empty() ? "" : ": waiting for " + join(names);
    }
    [[nodiscard]] std::string waiting_for_reports() const {
        std::vector<std::string> names;
        for (const Member& m : view_.accepted->members) {
            const NodeView* n = node(m.node);
            if (n != nullptr && (!n->report || n->report->view != view_.accepted->id))
                names.push_back(n->name);
        }
        return names.empty() ? "" : ". It is waiting for a report from " + join(names);
    }

    const StatusView& view_;
    const ConfiguredGroup& group_;
    std::vector<Word> heard_;           // by rank
    std::vector<Word> silent_holders_;  // had it when last heard
    const NodeView* author_ = nullptr;  // coordinator of the accepted view
    bool has_table_ = false;            // of the accepted view
    const Row* row_ = nullptr;
};

std::optional<Duration> ago(const std::optional<MonoTime>& then, MonoTime now) {
    if (!then || *then == kNever) return std::nullopt;
    return std::max(now - *then, Duration(0));
}

NodeSummary compose_node(const NodeView& from, const StatusView& view, MonoTime now) {
    NodeSummary to;
    to.name = from.name;
    to.status = from.status;
    to.in_view = view.accepted && view.accepted->contains(from.node);
    to.leaving = from.leaving;
    if (from.report) {
        to.standby = from.report->standby;
        to.is_shut_down = from.report->is_host_stopping;
        to.standby_persists = from.report->standby_persists;
        to.has_unsaved_orders = from.report->has_unsaved_orders;
        to.isolated = from.report->isolated;
        to.fence_trouble = from.report->fence_trouble;
        to.has_false_device = from.report->has_false_device;
        to.has_slow_device = from.report->has_slow_device;
        to.is_removing = from.report->is_removing;
        to.leftover = from.report->leftover;
        to.no_ping_answers = from.report->no_ping_answers;
        if (from.status != NodeStatus::kDead) to.routing = from.report->routing;
    }
    const auto self = std::ranges::find(view.nodes, view.self, &NodeView::node);
    if (self != view.nodes.end() && from.status != NodeStatus::kDead)
        to.config_differs = difference(self->config, from.config);
    to.takes_orders = from.node == view.self || (from.report && from.report->takes_orders);
    to.is_lost = self != view.nodes.end() && self->report && self->report->lost.contains(from.node);
    to.checks = from.checks;
    to.troubles = from.troubles;
    to.record = from.record;
    if (from.status != NodeStatus::kDead) to.release = from.release;
    if (from.node != view.self) to.heard_ago = ago(from.last_heard, now);
    for (std::size_t i = 0; i < from.links.size(); ++i) {
        const PeerLink& l = from.links[i];
        LinkStatus& link = to.links.emplace_back();
        if (i < view.link_names.size()) link.name = view.link_names[i];
        link.state = l.state;
        // While something is heard on it, only hb-comm knows when that was last.
        const bool is_heard = l.state.up || l.state.fault == ipc::LinkFault::kOneWayOut;
        if (!is_heard) link.heard_ago = ago(l.last_heard, now);
        if (!l.measured) continue;
        link.newest_ago = ago(l.measured->heard, now);
        link.quality = l.measured->quality;
        if (!l.state.up) link.refused = l.measured->refused;
        if (!l.state.up) link.quality.round_trip.reset();
        if (link.state.detail.empty()) link.state.detail = l.measured->trouble;
    }
    return to;
}

// hb-membership may have the new haresources before hb-resource has: then a group of the report is
// not among the configured ones.
bool is_removing(const StatusView& view, const std::vector<ConfiguredGroup>& groups) {
    const auto self = std::ranges::find(view.nodes, view.self, &NodeView::node);
    if (self == view.nodes.end() || !self->report) return false;
    const auto& reported = self->report->groups;
    const auto is_held = [&](const ConfiguredGroup& group) {
        const auto it = reported.find(group.name);
        return it != reported.end() && holds(it->second.state);
    };
    return self->report->is_removing || std::ranges::count_if(reported, [](const auto& g) {
                                            return holds(g.second.state);
                                        }) > std::ranges::count_if(groups, is_held);
}

std::vector<NodeId> nodes_named_by(const GroupSummary& g) {
    std::vector<NodeId> all{g.preferred};
    if (g.slow_stop) all.push_back(g.slow_stop->node);
    for (const std::optional<NodeId>& node : {g.owner, g.cause.node, g.decided_by})
        if (node) all.push_back(*node);
    if (!g.by_node.empty()) all.push_back(g.by_node.rbegin()->first);
    if (!g.conditions.empty()) all.push_back(g.conditions.rbegin()->first);
    for (const FailingCheck& check : g.failing_checks)
        all.push_back(check.node);
    return all;
}

bool is_out_of_reach(const NodeSummary& node) {
    return node.status == NodeStatus::kDead && !node.leaving && !node.is_lost;
}

// A majority or the witness's vote proves that the missing nodes have stopped their groups.
bool has_unseen_peer(const ClusterStatus& status) {
    if (status.quorum || (status.witness && status.witness->vote == status.self)) return false;
    return std::ranges::any_of(status.nodes, is_out_of_reach);
}

// A node that has been allowed to start a group has already ruled out another owner.
bool may_be_served_elsewhere(const GroupSummary& group) {
    if (group.maintenance || group.is_stopped) return false;
    const bool was_allowed = holds(group.state) || group.has(ConditionKind::kStartFailed) ||
                             group.has(ConditionKind::kFailedBefore);
    return group.unreachable || !was_allowed;
}

}  // namespace

void add_remark(GroupSummary& group, const std::string& text) {
    if (text.empty()) return;
    std::string sentence = text;
    sentence[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
    for (std::string* to : {&group.reason, &group.remarks})
        *to += to->empty() ? text : ". " + sentence;
}

const Conditions& GroupSummary::on(NodeId node) const {
    static const Conditions kWell;
    const auto found = conditions.find(node);
    return found == conditions.end() ? kWell : found->second;
}

std::map<NodeId, std::string> GroupSummary::nodes_with(ConditionKind kind) const {
    std::map<NodeId, std::string> details;
    for (const auto& [node, there] : conditions)
        if (there.has(kind)) details[node] = there.detail(kind);
    return details;
}

Conditions spare_conditions(const ClusterStatus& status, const GroupSummary& group, NodeId node) {
    using enum ConditionKind;
    const NodeSummary& there = status.nodes.at(rank(node));
    const auto state = group.by_node.find(node);
    Conditions all = group.on(node);
    all.remove(kGivesAway);
    all.add_if(there.status != NodeStatus::kActive || !there.in_view, kAway);
    all.add_if(there.leaving, kLeaving);
    all.add_if(there.standby, kStandby);
    all.add_if(there.isolated, kIsolated);
    all.add_if(there.no_ping_answers, kNoPing);
    all.add_if(state == group.by_node.end() || state->second != GroupState::kStopped, kNotReported);
    return all;
}

bool seems_served_elsewhere(const ClusterStatus& status, const GroupSummary& group) {
    if (group.maintenance || group.is_stopped || holds(group.state)) return false;
    const bool is_heard_by_witness =
        status.witness && status.witness->hears_both && status.witness->vote != status.self;
    return (group.is_answered || is_heard_by_witness) &&
           std::ranges::any_of(status.nodes, is_out_of_reach);
}

bool sees_cluster(const ClusterStatus& status) {
    const auto is_elsewhere = [&](const GroupSummary& group) {
        return seems_served_elsewhere(status, group);
    };
    if (!status.view || std::ranges::any_of(status.groups, is_elsewhere)) return false;
    if (status.quorum && !status.quorum->held() && !status.quorum->ignored) return false;
    return !has_unseen_peer(status) || std::ranges::none_of(status.groups, may_be_served_elsewhere);
}

const CopySummary* DataSummary::primary() const {
    const auto found = std::ranges::find_if(copies, [this](const CopySummary& copy) {
        return copy.report && copy.report->role == DataRole::kPrimary &&
               !copy.report->token.empty() && (copy.report->mirror || is_in_sync(copy));
    });
    return found == copies.end() ? nullptr : &*found;
}

bool DataSummary::is_chosen(NodeId node) const {
    const auto copy = std::ranges::find(copies, node, &CopySummary::node);
    return copy != copies.end() && copy->report && copy->report->is_chosen;
}

bool DataSummary::is_in_sync(const CopySummary& copy) const {
    if (copy.report && copy.report->mirror) {
        // A mirror knows better than the record, which follows it, and may not exist yet.
        const DataReport& report = *copy.report;
        if (report.state != CopyState::kGood) return false;
        if (report.mirror->is_in_sync() || report.role == DataRole::kPrimary) return true;
    }
    if (copy.report &&
        (copy.report->state == CopyState::kOutdated || copy.report->state == CopyState::kSplit))
        return false;
    const DataMember* const named = record.find(copy.node);
    return named != nullptr && (!copy.report || copy.report->entry.copy == named->copy ||
                                copy.report->state == CopyState::kUnknown);
}

std::optional<std::uint64_t> DataSummary::lag_of(const CopySummary& copy) const {
    const CopySummary* const source = primary();
    if (source == nullptr || !source->report->lags.contains(copy.node)) return std::nullopt;
    return source->report->lags.at(copy.node);
}

std::string_view fault(const ClusterStatus& status) {
    const std::size_t known = status.nodes.size();
    const auto is_stranger = [&](NodeId node) { return rank(node) >= known; };
    if (is_stranger(status.self)) return "self: refers to an unknown node";
    for (const GroupSummary& g : status.groups)
        if (std::ranges::any_of(nodes_named_by(g), is_stranger))
            return "group: refers to an unknown node";
    for (const DataSummary& data : status.data)
        if (std::ranges::any_of(data.record.set, is_stranger, &DataMember::node) ||
            std::ranges::any_of(data.copies, is_stranger, &CopySummary::node))
            return "data: refers to an unknown node";
    if (status.view && is_stranger(status.view->coordinator))
        return "coordinator: refers to an unknown node";
    if (status.quorum && (status.quorum->present > known || status.quorum->needed > known))
        return "quorum: the node count exceeds the cluster size";
    if (status.witness && status.witness->vote && is_stranger(*status.witness->vote))
        return "witness: votes for an unknown node";
    return "";
}

ClusterStatus compose_status(const StatusView& view, const std::vector<ConfiguredGroup>& groups,
                             MonoTime now) {
    ClusterStatus status;
    status.self = view.self;
    for (const NodeView& node : view.nodes)
        status.nodes.push_back(compose_node(node, view, now));
    for (const ConfiguredGroup& group : groups)
        status.groups.push_back(Story(view, group).tell());
    if (view.accepted) status.view = view.accepted->id;
    status.installed = view.installed;
    if (view.first_wait_ends)
        status.first_wait = std::max(*view.first_wait_ends - now, Duration(0));
    status.is_removing = is_removing(view, groups);
    return status;
}

QuorumSummary quorum_in(const StatusView& view) {
    QuorumSummary quorum;
    quorum.needed = static_cast<std::uint32_t>(view.nodes.size() / 2 + 1);
    if (view.accepted) quorum.present = static_cast<std::uint32_t>(view.accepted->members.size());
    for (const NodeView& node : view.nodes)
        if (node.node == view.self && node.report) quorum.ignored = node.report->quorum_ignored;
    return quorum;
}

void note_older_daemons(ClusterStatus& status) {
    Release& own = status.nodes.at(rank(status.self)).release;
    if (own.version.empty()) own = {.version = kUntoldVersion, .restart_due = true};
}

bool differ(const ClusterStatus& a, const ClusterStatus& b) {
    const auto without_ages = [](ClusterStatus status) {
        if (status.first_wait) status.first_wait = Duration(0);
        for (NodeSummary& node : status.nodes) {
            node.heard_ago.reset();
            for (LinkStatus& link : node.links) {
                link.heard_ago.reset();
                link.newest_ago.reset();
                link.quality = {};
            }
        }
        for (GroupSummary& group : status.groups) {
            group.age.reset();
            group.down_for.reset();
        }
        for (PingSummary& ping : status.pings) {
            ping.answered_ago.reset();
            ping.quality = {.detail = ping.quality.detail};
        }
        return status;
    };
    return without_ages(a) != without_ages(b);
}

}  // namespace hb
