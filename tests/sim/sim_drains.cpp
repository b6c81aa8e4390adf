#include "tests/sim/sim_drains.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

void SimDrains::start(NodeId node, const resource::StartDrain& order, const resource::Sink& sink) {
    const Key key{node, order.group};
    const bool is_up =
        cluster_.node(node).kernel().address_up(cluster_.config().group_index(order.group));
    if (processes_.contains(key) || (order.side == DrainSide::kNewHost && is_up))
        return cluster_.violated(kOwnerAccepts, cluster_.node(node).name() +
                                                    " forwards connections that may be its own");
    processes_[key] = {++started_, order.side, sink};
    Prng& prng = cluster_.world().prng();
    if (prng.chance(30)) return;
    say_later(key, prng.chance(50) ? DrainWord::kFailed : DrainWord::kReady,
              prng.between(1ms, 30ms));
}

void SimDrains::say_later(const Key& key, DrainWord word, Duration delay) {
    Node& node = cluster_.node(key.first);
    node.post(Kind::kResource, node.life(Kind::kResource), delay,
              [this, key, word, number = processes_.at(key).number](auto&&...) {
                  const auto process = processes_.find(key);
                  if (process != processes_.end() && process->second.number == number)
                      say(key, word);
              });
}

void SimDrains::say(const Key& key, DrainWord word) {
    Process& process = processes_.at(key);
    const bool is_old_host = process.side == DrainSide::kOldHost;
    const auto forwards = [&](const auto& other) {
        return other.first.second == key.second && other.second.side == DrainSide::kNewHost &&
               other.second.is_ready;
    };
    if (word == DrainWord::kReady && is_old_host && std::ranges::none_of(processes_, forwards))
        word = DrainWord::kFailed;
    if (word == DrainWord::kReady) {
        process.is_ready = true;
        Prng& prng = cluster_.world().prng();
        const Duration later = prng.between(1ms, cluster_.config().drain * 2);
        if (prng.chance(100))
            say_later(key, DrainWord::kFailed, later);
        else if (is_old_host)
            say_later(key, DrainWord::kFinished, later);
    }
    const resource::Sink sink = process.sink;  // the core may end the process inside the call
    sink(resource::DrainNews{key.second, word, "has a fault"});
}

void SimDrains::reported(NodeId node, const Report& report) {
    for (const auto& [name, said] : report.groups) {
        if (!said.drain || said.drain->step != DrainReport::Step::kDrains) continue;
        const auto process = processes_.find({node, name});
        if (process == processes_.end() || !process->second.is_ready)
            cluster_.violated(kDrainIsTried, cluster_.node(node).name() + " drains " + name);
        if (report.leaving)
            cluster_.violated(kLeavesAfterDrain, cluster_.node(node).name() + " drains " + name);
    }
}

void SimDrains::starts(NodeId node, const GroupName& group) {
    const auto process = processes_.find({node, group});
    if (process != processes_.end() &&
        (process->second.side == DrainSide::kOldHost || !process->second.is_ready))
        cluster_.violated(kOwnerAccepts,
                          cluster_.node(node).name() + " starts " + group + " behind stale rules");
}

void SimDrains::died(NodeId node, Kind kind) {
    if (kind == Kind::kResource)
        std::erase_if(processes_, [&](const auto& one) { return one.first.first == node; });
}

}  // namespace hb::sim
