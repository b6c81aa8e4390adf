#include "tests/sim/sim_storage.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"

namespace hb::sim {

// Every second boot keeps the session of the one before.
int SimStorage::session_of(NodeId node) const {
    const int boots = boots_.contains(node) ? boots_.at(node) : 0;
    return boots / 2 * 100 + static_cast<int>(rank(node));
}

bool SimStorage::has_mounted(NodeId node, std::size_t group) const {
    return cluster_.node(node).kernel().up(group, cluster_.config().groups[group].disk.value());
}

bool SimStorage::refuses(NodeId node, std::size_t group) const {
    const auto disk = disks_.find(group);
    return cluster_.config().groups[group].storage != Storage::kOnlyPretends &&
           disk != disks_.end() && disk->second.holder && disk->second.holder != session_of(node);
}

bool SimStorage::hinders_holder(std::size_t group) const {
    const auto disk = disks_.find(group);
    return disk != disks_.end() && disk->second.holder && disk->second.has_refused_holder;
}

void SimStorage::step(NodeId node, std::size_t group, const std::function<void()>& what) {
    Node& host = cluster_.node(node);
    const bool is_asked = cluster_.config().groups[group].storage != Storage::kWithout;
    const bool hangs = is_asked && host.kernel().shared_disks_hang();
    const Duration lag = hangs      ? cluster_.config().deadtime
                         : is_asked ? cluster_.config().channel.draw(cluster_.world().prng())
                                    : Duration::zero();
    host.post(
        Kind::kResource, host.life(Kind::kResource), lag,
        [this, node, group, what, hangs](auto&&...) { hangs ? step(node, group, what) : what(); });
}

void SimStorage::order(NodeId node, const resource::OrderDisk& m, const resource::Sink& sink) {
    const std::size_t group =
        cluster_.config().group_index(m.paths.front().substr(std::string_view("/dev/").size()));
    step(node, group, [this, node, group, m, sink] {
        const DiskResult result = carry_out(node, group, m.order);
        judge(group);
        step(node, group, [this, group, m, sink, result] {
            sink(resource::DiskAnswered{m.paths.front(), {result, "", state_of(group)}});
        });
    });
}

DiskResult SimStorage::carry_out(NodeId node, std::size_t group, const DiskOrder& order) {
    using enum DiskCommand;
    Disk& disk = disks_[group];
    const int session = session_of(node);
    if (order.command == kLook) return DiskResult::kDone;
    if (order.command == kTest) {
        const bool takes_other_path =
            cluster_.config().groups[group].storage == Storage::kHidesPaths && disk.holder &&
            cluster_.world().prng().chance(500);
        if (takes_other_path && disk.holder == session) disk.has_refused_holder = true;
        return takes_other_path || refuses(node, group) ? DiskResult::kRefused : DiskResult::kDone;
    }
    if (order.command != kReserve || disk.holder != session)
        cluster_.world().say(cluster_.node(node).name(), "disk command {} with key {:x} on {:x}",
                             static_cast<int>(order.command), order.key, order.victim);
    if (order.command == kRegister) disk.keys[session] = order.key;
    if (order.command == kSeize && has_mounted(node, group)) return DiskResult::kInUse;
    if (!disk.keys.contains(session) || disk.keys.at(session) != order.key)
        return DiskResult::kRefused;
    if (order.command == kReserve) {
        if (disk.holder.value_or(session) != session) return DiskResult::kRefused;
        disk.holder = session;
    } else if (order.command == kRelease) {
        disk.keys.erase(session);
        if (disk.holder == session) disk.holder.reset();
    } else if (order.command != kRegister) {
        if (disk.holder && disk.keys.at(*disk.holder) == order.victim) disk.holder = session;
        const auto is_victim = [&](const auto& one) { return one.second == order.victim; };
        if (std::erase_if(disk.keys, is_victim) == 0) return DiskResult::kRefused;
    }
    return DiskResult::kDone;
}

DiskKeys SimStorage::state_of(std::size_t group) {
    const GroupSpec& spec = cluster_.config().groups[group];
    const Disk& disk = disks_[group];
    const bool is_fit = spec.storage != Storage::kWithout && spec.storage != Storage::kHasOtherData;
    DiskKeys state{.id = spec.name,
                   .unfit = is_fit ? "" : "the disk is unfit",
                   .holder = disk.holder ? disk.keys.at(*disk.holder) : 0};
    for (const auto& [session, key] : disk.keys)
        state.keys.push_back(key);
    return state;
}

// Every host that has mounted the disk writes whenever the storage lets it.
void SimStorage::judge(std::size_t group) {
    const GroupSpec& spec = cluster_.config().groups[group];
    if (spec.storage == Storage::kWithout) return;
    Disk& disk = disks_[group];
    if (disk.holder && spec.storage == Storage::kHasOtherData)
        cluster_.violated(kOnlyOwnDisks, "the disk of " + spec.name + " is reserved");
    std::erase_if(disk.outdated, [&](NodeId node) { return !has_mounted(node, group); });
    const auto has_stray = [&](NodeId node) {
        return cluster_.node(node).kernel().holds_stray_copy(group, *spec.disk);
    };
    if (!disk.holder || spec.storage == Storage::kOnlyPretends)
        if (has_stray(node_id(0)) || has_stray(node_id(1))) return disk.outdated.clear();
    for (const NodeId node : {node_id(0), node_id(1)}) {
        if (!has_mounted(node, group) || refuses(node, group)) continue;
        if (disk.outdated.contains(node))
            cluster_.violated(kOneWriter, fmt::format("{} writes to the disk of {}",
                                                      cluster_.node(node).name(), spec.name));
        if (const NodeId other = node_id(1 - rank(node)); has_mounted(other, group))
            disk.outdated.insert(other);
    }
}

void SimStorage::held(NodeId /*node*/, std::size_t group) {
    judge(group);
}

void SimStorage::powered(NodeId node, bool on) {
    if (on) return;
    ++boots_[node];
    for (auto& [group, disk] : disks_)
        disk.outdated.erase(node);
}

}  // namespace hb::sim
