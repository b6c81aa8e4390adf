#include "tests/sim/checkers/rest_checker.hpp"

#include <algorithm>

#include "tests/sim/membership_process.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

namespace {

struct Standing {
    std::vector<Node*> up;
    bool somebody_down = false;
};

std::optional<std::string> views(Cluster& cluster, Standing& standing) {
    for (std::size_t r = 0; r < cluster.size(); r++) {
        Node& n = cluster.node(r);
        if (!n.powered() || (!n.suite_wanted() && !n.anything_runs())) {
            standing.somebody_down = true;
            continue;
        }
        if (!n.all_work()) return n.name() + " is not all there";
        if (is_open(n.disk().change.phase)) return "N5: a change is left over on " + n.name();
        standing.up.push_back(&n);
    }
    if (standing.up.empty()) return std::nullopt;
    const auto& view = standing.up.front()->membership()->accepted();
    for (Node* n : standing.up) {
        const auto& accepted = n->membership()->accepted();
        if (!accepted) return n->name() + " has no view";
        if (accepted != view) return "one network, several views";
        if (!accepted->contains(n->id())) return "the view leaves " + n->name() + " out";
        if (!n->resource()->seen().view || n->resource()->seen().view->id != accepted->id)
            return n->name() + "'s hb-resource lags behind";
    }
    if (view->members.size() != standing.up.size()) return "the view has members that are down";
    for (Node* n : standing.up)
        if (n->files().in_force != standing.up.front()->files().in_force)
            return fmt::format("F4: {} and {} have different files", n->name(),
                               standing.up.front()->name());
    return std::nullopt;
}

bool is_assigned_elsewhere(const Standing& standing, const GroupName& group, NodeId node) {
    return std::ranges::any_of(standing.up, [&](Node* n) {
        const std::optional<Table>& table = n->resource()->published_table();
        return table && table->view == n->resource()->seen().view->id &&
               table->rows.contains(group) && table->rows.at(group).owner != node;
    });
}

// The vote for an old claim may arrive after the nodes have met. They then need further rounds.
std::optional<std::string> witness_at_rest(Cluster& cluster, const Standing& standing) {
    if (cluster.witness() == nullptr || standing.somebody_down) return std::nullopt;
    if (cluster.witness()->has_unsaved_ballot() && !cluster.witness()->is_disk_full())
        return "Q4: the witness has not saved its ballot";
    const witness::Ballot& ballot = cluster.witness()->ballot();
    for (const Node* n : standing.up)
        if (n->timings().witness_line && cluster.witness()->serves(n->id()) && ballot.vote &&
            ballot.round >= n->witness_word())
            return "Q3: " + n->name() + " has not got past a round whose vote is spent";
    return std::nullopt;
}

std::optional<std::string> group_at_rest(Cluster& cluster, const Standing& standing,
                                         std::size_t index) {
    const ClusterConfig& config = cluster.config();
    const GroupSpec& spec = config.groups.at(index);
    std::string eligible;
    std::string holders;
    bool blocked = false;
    bool pinned = false;
    for (std::size_t r = 0; r < cluster.size(); r++) {
        const Node& n = cluster.node(r);
        if (n.powered() && n.kernel().holds(index)) holders += n.name();
    }
    for (Node* n : standing.up) {
        const auto& report = n->resource()->published();
        if (!report || !report->groups.contains(spec.name)) return n->name() + " says nothing";
        const GroupReport& g = report->groups.at(spec.name);
        if (n->kernel().has_copy(index)) return copy_left_over(spec.name, n->name());
        if (g.move_away) return "move-away left over on " + n->name();
        if (g.maintenance.on) return "M1: maintenance left over on " + n->name();
        if (g.move_to) return "a move left over on " + n->name();
        // What can start nowhere is tried now and then.
        const bool hopeless = n->kernel().faults(index).start_fails;
        if (g.state == GroupState::kUnknown ||
            ((g.state == GroupState::kStarting || g.state == GroupState::kStopping) && !hopeless))
            return fmt::format("{} of {} is {}", spec.name, n->name(), to_string(g.state));
        if (g.conditions.has(ConditionKind::kStartFailed) && holders.empty() && !hopeless)
            return fmt::format("the start of {} on {} will be tried again", spec.name, n->name());
        if (g.state == GroupState::kRunning && is_assigned_elsewhere(standing, spec.name, n->id()))
            return fmt::format("D29: {} is still preparing to hand {} over", n->name(), spec.name);
        if (g.state == GroupState::kFailed) blocked = true;
        if (g.state == GroupState::kRunning && !n->kernel().all_up(index))
            return fmt::format("{} of {} runs in part", spec.name, n->name());
        if ((g.pinned || g.is_latched) && g.state == GroupState::kRunning) pinned = true;
        // Where no ping node ever answered anybody, nobody can tell that it is isolated.
        const bool isolated = report->isolated && !config.mute_pings;
        if (!report->standby && !g.conditions.has(ConditionKind::kStartFailed) && !isolated &&
            !g.conditions.has(ConditionKind::kNoData))
            eligible += n->name();
    }
    if (blocked) return "a stop failed and was never cleaned up";
    if (holders.size() > 1) return fmt::format("several owners of {}: {}", spec.name, holders);
    const bool minority = config.quorum && 2 * standing.up.size() <= config.nodes;
    const bool lacks_proof = spec.disk && standing.somebody_down && !config.fencing &&
                             !(config.watchdog && config.watchdog_evidence);
    const bool gate_may_last = minority || config.service.proxy || lacks_proof;
    if (eligible.empty() || (holders.empty() && gate_may_last)) {
        if (holders.empty()) cluster.note_excuse(Excuse::kNoFitNode);
        return std::nullopt;
    }
    if (holders.empty()) return fmt::format("no owner of {}", spec.name);
    if (eligible.find(holders) == std::string::npos)
        return fmt::format("the owner of {} is not eligible", spec.name);
    const std::string preferred = config.node_name(spec.preferred);
    const StateDirectory& disk = cluster.node(spec.preferred).disk();
    const auto untried = disk.texts.find(StateFile::kUntried);  // H8
    const bool is_untried = disk.has_come_back_blank && untried != disk.texts.end() &&
                            untried->second.contains(spec.name + "\n");
    if (config.auto_failback && !pinned && !is_untried && holders != preferred &&
        eligible.find(preferred) != std::string::npos)
        return fmt::format("T4: {} has not come back to {}", spec.name, preferred);
    return std::nullopt;
}

}  // namespace

std::string copy_left_over(const std::string& group, const std::string& node) {
    return fmt::format("C1: a copy of {} runs on {}", group, node);
}

std::optional<std::string> not_at_rest(Cluster& cluster) {
    Standing standing;
    if (auto problem = views(cluster, standing)) return problem;
    if (auto problem = witness_at_rest(cluster, standing)) return problem;
    for (std::size_t g = 0; g < cluster.config().groups.size(); g++)
        if (auto problem = group_at_rest(cluster, standing, g)) return problem;
    for (const SimStore* const store : cluster.stores())
        if (auto problem = store->not_at_rest()) return problem;
    if (!cluster.drains().are_over()) return "a process of a drain is left";
    return cluster.provider().not_at_rest();
}

}  // namespace hb::sim
