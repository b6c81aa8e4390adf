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
    if (!order.reload.units.empty()) answer_for_reloader(key, ReloadWord::kPossible);
    if (prng.chance(30)) return;
    say_later(key, prng.chance(50) ? DrainWord::kFailed : DrainWord::kReady,
              prng.between(1ms, 30ms));
}

void SimDrains::later(const Key& key, Duration delay, std::function<void(Process&)> work) {
    Node& node = cluster_.node(key.first);
    node.post(Kind::kResource, node.life(Kind::kResource), delay,
              [this, key, work = std::move(work), number = processes_.at(key).number](auto&&...) {
                  const auto process = processes_.find(key);
                  if (process != processes_.end() && process->second.number == number)
                      work(process->second);
              });
}

void SimDrains::say_later(const Key& key, DrainWord word, Duration delay) {
    later(key, delay, [this, key, word](Process&) { say(key, word); });
}

// Each new number makes the node report, which shows that it runs and still drains.
void SimDrains::count_again(const Key& key, std::size_t open) {
    later(key, open == 1 ? 1ms : cluster_.config().drain / 4, [this, key, open](Process& process) {
        count_again(key, 2 + (open + 1) % 2);
        const resource::Sink sink = process.sink;
        sink(resource::DrainNews{.group = key.second, .word = DrainWord::kOpen, .open = open});
    });
}

void SimDrains::answer_for_reloader(const Key& key, ReloadWord success) {
    Prng& prng = cluster_.world().prng();
    if (prng.chance(50)) return;
    const ReloadWord word = prng.chance(150) ? ReloadWord::kFailed : success;
    later(key, prng.between(1ms, 30ms), [key, word](Process& process) {
        process.is_reloaded = word == ReloadWord::kDone;
        const resource::Sink sink = process.sink;
        sink(resource::ReloadNews{key.second, word, "has a fault"});
    });
}

void SimDrains::reload(NodeId node, const GroupName& group) {
    const auto process = processes_.find({node, group});
    if (process == processes_.end() || !process->second.is_ready || !process->second.has_moved)
        return cluster_.violated(kReloadsAfterMove, cluster_.node(node).name() + ", for " + group);
    answer_for_reloader(process->first, ReloadWord::kDone);
}

void SimDrains::granted(NodeId node, const ipc::AdminRequest& request) {
    if (request.kind != ipc::RequestKind::kStandby || request.dry_run) return;
    for (auto& [key, process] : processes_)
        if (key.first == node && request.node.value_or(node) == node && process.began &&
            (request.scope == ipc::Scope::kAll ||
             (request.scope == ipc::Scope::kGroup && request.group == key.second)))
            process.shortened = std::min(process.shortened, cluster_.node(node).local_now());
}

void SimDrains::check_deadline(NodeId node, Process& process, bool stands_by) {
    const ClusterConfig& config = cluster_.config();
    const MonoTime now = cluster_.node(node).local_now();
    if (!process.began) process.began = now;
    if (stands_by) process.shortened = std::min(process.shortened, now);
    const Duration allowed = process.is_reloaded ? config.drain_move() : config.drain;
    if (now > *process.began + allowed || now - config.drain > process.shortened)
        cluster_.violated(kDrainEndsInTime, cluster_.node(node).name() + " still drains");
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
        const Duration delay = prng.between(1ms, cluster_.config().drain * 3);
        if (is_old_host) count_again(key, 1);
        if (prng.chance(100))
            say_later(key, DrainWord::kFailed, delay);
        else if (is_old_host)
            say_later(key, DrainWord::kFinished, delay);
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
        else
            check_deadline(node, process->second, report.standby || said.move_away);
        if (report.leaving)
            cluster_.violated(kLeavesAfterDrain, cluster_.node(node).name() + " drains " + name);
    }
}

void SimDrains::starts(NodeId node, const GroupName& group) {
    for (auto& [key, other] : processes_)
        if (key.second == group && key.first != node) other.has_moved = true;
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
