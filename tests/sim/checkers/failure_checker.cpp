#include "tests/sim/checkers/failure_checker.hpp"

#include <algorithm>
#include <utility>

#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

namespace {
constexpr unsigned kQuickTries = 8;         // T10
constexpr Duration kSlowly = 50s;           // a minute, by clocks that differ
constexpr Duration kBetweenTries = 9500ms;  // ten seconds, likewise
constexpr Duration kRanWell = 10min;
}  // namespace

void FailureChecker::reported(NodeId node, const Report& report) {
    const WorldTime now = cluster_.world().now();
    remembered_.insert(node);
    // Lost packets may cut a node off: that is a disturbance, too.
    const ClusterConfig& config = cluster_.config();
    const bool is_lossy = config.link.loss_per_mille + config.service.loss_per_mille > 0;
    const bool was_isolated = std::exchange(isolated_[node], report.isolated);
    if (is_lossy && report.isolated && !was_isolated) moves_.clear();
    for (const auto& [group, g] : report.groups) {
        Tries& t = tries_[{node, group}];
        if (t.state == GroupState::kRunning && g.state != GroupState::kRunning &&
            now - t.running_since >= kRanWell)
            t.failed = 0;
        if (g.state == GroupState::kRunning && t.state != GroupState::kRunning)
            t.running_since = now;
        if (g.conditions.has(ConditionKind::kStartFailed) && !t.start_failed) {
            t.failed++;
            t.failed_at = now;
        }
        t.start_failed = g.conditions.has(ConditionKind::kStartFailed);
        t.given_up = g.given_up;
        const bool is_fit = g.state != GroupState::kUnknown &&
                            conditions_in(report, group).first(Outlook::kDefective) == nullptr;
        t.fit_since = is_fit ? std::optional(t.fit_since.value_or(now)) : std::nullopt;
        t.state = g.state;
    }
}

void FailureChecker::forgiven(NodeId node, const GroupName& group) {
    Tries& t = tries_[{node, group}];
    t.failed = 0;
    t.given_up = false;
    t.restarts.clear();
}

void FailureChecker::born(NodeId node, Kind kind) {
    if (kind == Kind::kMembership) remembered_.erase(node);
    if (kind != Kind::kResource) return;
    for (auto& [key, t] : tries_) {
        if (key.first != node) continue;
        t.restarts.clear();
        if (remembered_.contains(node)) continue;
        t.failed = 0;
        t.start_failed = t.given_up = false;
    }
}

void FailureChecker::starts(NodeId node, const GroupName& group) {
    Tries& t = tries_[{node, group}];
    t.restarts.clear();
    const bool often = t.given_up || t.failed >= kQuickTries;
    if (often && cluster_.node(node).resource()->state(group) == GroupState::kStarting &&
        cluster_.world().now() - t.failed_at < kSlowly)
        cluster_.violated("T10 ever more slowly",
                          fmt::format("{} starts {} too soon after {} failures",
                                      cluster_.config().node_name(node), group, t.failed));
}

// The peer's report has had the time to arrive.
bool FailureChecker::has_fit_peer(NodeId node, const GroupName& group) const {
    const auto& view = cluster_.node(node).resource()->seen().view;
    const WorldTime known = cluster_.world().now() - 2 * cluster_.config().deadtime;
    return view && std::ranges::any_of(view->members, [&](const Member& m) {
               const auto its = tries_.find({m.node, group});
               return m.node != node && its != tries_.end() && its->second.fit_since &&
                      *its->second.fit_since < known && cluster_.node(m.node).resource() != nullptr;
           });
}

// Each failure of one resource starts it, and all right of it, once.
void FailureChecker::called(NodeId node, const resource::RunOperation& operation) {
    auto& started = tries_[{node, operation.group}].started_at;
    if (operation.operation == resource::Operation::kStop) started.erase(operation.resource);
    if (operation.operation != resource::Operation::kStart) return;
    const WorldTime now = cluster_.world().now();
    const auto [last, follows_stop] = started.try_emplace(operation.resource, now);
    const Duration pause = now - std::exchange(last->second, now);
    const ResourceProcess* process = cluster_.node(node).resource();
    if (process == nullptr || process->state(operation.group) != GroupState::kRunning) return;
    const ClusterConfig& c = cluster_.config();
    const GroupSpec& spec = c.groups.at(c.group_index(operation.group));
    // Only a unit that the group does without is started again without a stop, and only so often.
    if (!follows_stop && operation.resource > 0 && pause >= kBetweenTries) return;
    if (!spec.is_routed && !has_fit_peer(node, operation.group)) return;
    const auto resources = static_cast<unsigned>(spec.resources);
    const unsigned may_fail = resources + (spec.data ? 1U : 0U);
    std::deque<WorldTime>& past = tries_[{node, operation.group}].restarts;
    past.push_back(now);
    // The clocks of nodes differ.
    while (now - past.front() >= c.agents.restart_window * 95 / 100)
        past.pop_front();
    // A whole start counts as running, too, when it repairs what was found in part.
    const unsigned most = resources * (1 + c.agents.restarts * may_fail);
    if (past.size() > most)
        cluster_.violated("restarts are bounded",
                          fmt::format("{} starts resources of {} {} times while it runs",
                                      c.node_name(node), operation.group, past.size()));
}

void FailureChecker::tabled(NodeId node, const Table& table) {
    const auto& view = cluster_.node(node).resource()->seen().view;
    if (!view || view->id != table.view) return;
    const WorldTime now = cluster_.world().now();
    for (const auto& [group, row] : table.rows) {
        const auto [newest, first] = newest_[table.view].try_emplace(group, row);
        if (!first && row.version <= newest->second.version) continue;
        const NodeId before = std::exchange(newest->second, row).owner;
        if (before == row.owner) continue;
        std::deque<WorldTime>& moves = moves_[group];
        // Requests that have queued up in a paused node are answered in one instant.
        if (moves.empty() || moves.back() != now) moves.push_back(now);
        while (!moves.empty() && moves.front() <= cluster_.last_disturbance())
            moves.pop_front();
        const std::size_t index = cluster_.config().group_index(group);
        bool healthy = true;
        for (std::size_t r = 0; r < cluster_.size(); r++) {
            const SimKernel& kernel = cluster_.node(r).kernel();
            healthy = healthy && !kernel.faulty(index) &&
                      kernel.last_bad_call(index) < cluster_.last_disturbance() &&
                      kernel.last_death(index) < cluster_.last_disturbance();
        }
        const std::size_t nodes = cluster_.size();
        const auto slow_tries =
            static_cast<std::size_t>((now - cluster_.last_disturbance()) / kSlowly);
        const std::size_t most = healthy ? nodes + 2 : nodes * (kQuickTries + 1 + slow_tries) + 2;
        if (moves.size() > most)
            cluster_.violated(
                "no ping-pong",
                fmt::format("{} moved {} times while nothing happened", group, moves.size()));
    }
}

}  // namespace hb::sim
