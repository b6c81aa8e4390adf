#include "tests/sim/sim_provider.hpp"

#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

void SimProvider::later(NodeId node, Duration delay, std::function<void()> what) {
    Node& host = cluster_.node(node);
    host.post(Kind::kResource, host.life(Kind::kResource), delay,
              [what = std::move(what)](auto&&...) { what(); });
}

void SimProvider::call(NodeId node, const resource::RunOperation& operation, const Done& done) {
    using enum resource::OperationDone::Outcome;
    if (operation.operation == resource::Operation::kStart)
        judge_taking_back(node, operation.group);
    Prng& prng = cluster_.world().prng();
    const bool fails = !is_repaired_ && prng.chance(250);
    const Duration length = prng.between(1ms, !is_repaired_ && prng.chance(250) ? 300ms : 10ms);
    const CallKey key{node, operation.id};
    calls_[key] = {operation, fails ? kFailed : kOk, done};
    later(node, prng.between(0ms, length), [this, key] { take_effect(key); });
    later(node, length + 1us, [this, key] { finish(key); });
}

void SimProvider::cancel(NodeId node, std::uint64_t id) {
    const auto call = calls_.find({node, id});
    if (call == calls_.end()) return;
    call->second.outcome = resource::OperationDone::Outcome::kTimeout;
    later(node, 100us, [this, key = call->first] { finish(key); });
}

void SimProvider::take_effect(const CallKey& key) {
    using enum resource::OperationDone::Outcome;
    const auto found = calls_.find(key);
    if (found == calls_.end() || found->second.outcome != kOk) return;
    const GroupName& group = found->second.operation.group;
    if (found->second.operation.operation == resource::Operation::kStart) {
        points_to_[group] = key.first;
        cluster_.world().say("provider", "routes {} to {}", group,
                             cluster_.config().node_name(key.first));
    } else if (found->second.operation.operation == resource::Operation::kStatus) {
        const bool is_here = points_to_.contains(group) && points_to_[group] == key.first;
        found->second.outcome = is_here ? kRunning : kNotRunning;
    }
}

void SimProvider::finish(const CallKey& key) {
    auto call = calls_.extract(key);
    if (!call) return;
    const auto& [operation, outcome, done] = call.mapped();
    if (operation.operation == resource::Operation::kStart &&
        outcome == resource::OperationDone::Outcome::kOk)
        taken_.emplace(key.first, operation.group);
    done({.id = key.second, .outcome = outcome});
}

void SimProvider::judge_taking_back(NodeId node, const GroupName& group) {
    const ClusterConfig& config = cluster_.config();
    const std::optional<View>& view = cluster_.node(node).resource()->seen().view;
    if (config.witness || config.quorum || !view || !taken_.contains({node, group})) return;
    const NodeId other = points_to_.at(group);
    if (left_.contains(other)) return;  // P3 relies on its goodbye
    if (!view->contains(other) && cluster_.node(other).kernel().all_up(config.group_index(group)))
        cluster_.violated(kNoTugOfWar,
                          fmt::format("{} takes {} back from {}", config.node_name(node), group,
                                      config.node_name(other)));
}

void SimProvider::reported(NodeId node, const Report& report) {
    const std::optional<View>& view = cluster_.node(node).resource()->seen().view;
    if (report.leaving)
        left_.insert(node);
    else if (view && view->members.size() > 1)
        left_.erase(node);
    for (const auto& [key, call] : calls_) {
        const GroupName& group = call.operation.group;
        if (key.first == node && report.groups.contains(group) &&
            report.groups.at(group).state == GroupState::kStopped)
            cluster_.violated(kNoLateCall,
                              fmt::format("{} reports {} as stopped, and still calls the provider",
                                          cluster_.config().node_name(node), group));
    }
}

void SimProvider::powered(NodeId node, bool on) {
    if (on) return;
    started_.erase(node);
    died(node, Kind::kResource);
}

void SimProvider::died(NodeId node, Kind kind) {
    if (kind == Kind::kResource)
        std::erase_if(calls_, [&](const auto& call) { return call.first.first == node; });
}

std::optional<std::string> SimProvider::not_at_rest() const {
    const ClusterConfig& config = cluster_.config();
    for (std::size_t g = 0; config.provider_interval && g < config.groups.size(); g++)
        for (std::size_t r = 0; r < cluster_.size(); r++) {
            const GroupName& name = config.groups[g].name;
            const bool is_there = points_to_.contains(name) && points_to_.at(name) == node_id(r);
            if (cluster_.node(r).kernel().all_up(g) && !is_there)
                return fmt::format("the provider does not route {} to its owner", name);
        }
    return std::nullopt;
}

}  // namespace hb::sim
