#include "tests/sim/sim_mirror.hpp"

#include <algorithm>

#include "tests/sim/checkers/data_checker.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

using resource::Verb;

namespace {

constexpr std::array<NodeId, 2> kPair = {node_id(0), node_id(1)};

NodeId other_than(NodeId node) {
    return node_id(1 - rank(node));
}

// DRBD believes in its disk after a restart only if it knows that the peer cannot be newer.
void take_down(SimDisk& copy) {
    const bool knows_peer =
        copy.link != MirrorLink::kConnected || copy.peer_disk == DiskState::kInconsistent;
    copy = {.newest = copy.newest,
            .has_unacknowledged = copy.has_unacknowledged || copy.is_primary,
            .has_own_writes = copy.has_own_writes,
            .disk = copy.disk,
            .peer_disk = knows_peer ? copy.peer_disk : DiskState::kUnknown};
    if (copy.disk == DiskState::kUpToDate && copy.peer_disk == DiskState::kUnknown)
        copy.disk = DiskState::kConsistent;
}

}  // namespace

SimMirror::SimMirror(Cluster& cluster, std::size_t group) : SimStore(cluster, group) {
    for (SimDisk& copy : copies_)
        take_down(copy);
    cluster.world().after(cluster.config().deadtime / 10, [this] { tick(); });
}

// ---- the kernel

// DRBD goes on while the processes of its host are stopped.
bool SimMirror::is_running(NodeId node) const {
    const Node& host = cluster_.node(node);
    return copy(node).is_up && host.freeze_state() <= Freeze::kProcesses;
}

bool SimMirror::is_reachable() const {
    return has_cable(kPair[0], kPair[1]) && std::ranges::all_of(kPair, [this](NodeId node) {
               return is_running(node) && copy(node).link != MirrorLink::kStandAlone &&
                      !copy(node).is_detached;
           });
}

bool SimMirror::can_acknowledge(NodeId node) const {
    const SimDisk& one = copy(node);
    return one.is_primary && !one.is_frozen && !one.is_detached &&
           (one.disk == DiskState::kUpToDate || is_connected_) &&
           (one.link != MirrorLink::kConnected || is_connected_);
}

void SimMirror::write(NodeId node) {
    SimDisk& one = own(node);
    if (!one.is_primary || one.is_detached || !is_awake(node)) return;
    if (!can_acknowledge(node)) {
        one.has_unacknowledged = true;
        return;
    }
    // This finds a wrong record at once, where the loss of a write would need further faults.
    const DataEntry* const entry = find_entry(cluster_.node(node).disk().data, name_);
    // D10: a peer that has yielded to a node without records cannot be promoted.
    const bool has_peer_yielded = entry != nullptr && entry->is_relearned &&
                                  entry->record.yielded == NodeSet{other_than(node)};
    if (!is_connected_ && entry != nullptr && entry->record.names(other_than(node)) &&
        !has_peer_yielded && peer(node).disk >= DiskState::kConsistent)
        cluster_.violated(
            "D members have every acknowledged write",
            fmt::format("{} is written without a member that could be promoted", name_));
    one.newest = ++acknowledged_;
    acknowledged_at_ = cluster_.world().now();
    if (is_connected_ && source_ != node) peer(node).newest = one.newest;
}

void SimMirror::break_connection() {
    if (!std::exchange(is_connected_, false)) return;
    source_.reset();
    World& world = cluster_.world();
    for (SimDisk& copy : copies_)
        copy.notices_at = world.now() + world.prng().between(0ms, cluster_.config().deadtime * 4);
}

// This end learns that it has no peer.
void SimMirror::disconnect(NodeId node) {
    SimDisk& one = own(node);
    if (one.link != MirrorLink::kConnected) return;
    break_connection();
    one.link = MirrorLink::kConnecting;
    one.notices_at.reset();
    one.sees_primary = false;
    if (one.peer_disk == DiskState::kUpToDate) one.peer_disk = DiskState::kUnknown;
    one.is_frozen = one.is_primary && one.peer_disk == DiskState::kUnknown;
    if (one.is_primary && !one.is_frozen) one.has_own_writes = true;
    cluster_.world().say(cluster_.node(node).name() + " kernel", "{} has lost its peer", name_);
}

void SimMirror::ask_handler(NodeId node) {
    SimDisk& one = own(node);
    constexpr int kPeerIsNewer = 6;
    const int code = drbd::handler_exit(one.verdict, state(node)).value_or(1);
    if (code == kPeerIsNewer && !one.is_primary)
        one.disk = std::min(one.disk, DiskState::kOutdated);
    if (code == 1 || code == kPeerIsNewer) return;
    one.peer_disk = DiskState::kOutdated;
    if (std::exchange(one.is_frozen, false)) one.has_own_writes = true;
}

// Returns nothing if the copies are equal.
std::optional<NodeId> SimMirror::source_of_resync() const {
    const auto worth = [this](NodeId node) {
        const SimDisk& one = copy(node);
        return std::tuple(one.disk != DiskState::kInconsistent, one.has_own_writes && !one.discards,
                          one.disk != DiskState::kOutdated,
                          one.is_primary && one.has_unacknowledged, one.has_unacknowledged);
    };
    if (worth(kPair[0]) == worth(kPair[1])) return std::nullopt;
    return worth(kPair[0]) > worth(kPair[1]) ? kPair[0] : kPair[1];
}

void SimMirror::connect() {
    const auto stands_firm = [](const SimDisk& one) { return one.has_own_writes && !one.discards; };
    source_ = source_of_resync();
    // A primary is never overwritten, except for writes that no client was told of.
    if (source_ && peer(*source_).is_primary && !own(*source_).has_own_writes)
        source_ = other_than(*source_);
    const bool is_refused = std::ranges::all_of(copies_, stands_firm) ||
                            std::ranges::all_of(copies_, &SimDisk::is_primary) ||
                            (source_ && peer(*source_).is_primary);
    for (const NodeId node : kPair)
        own(node).link = is_refused ? MirrorLink::kStandAlone : MirrorLink::kConnected;
    cluster_.world().say("world", "{} {}", name_, is_refused ? "REFUSES to connect" : "connects");
    if (is_refused) return source_.reset();
    is_connected_ = true;
    for (const NodeId node : kPair) {
        SimDisk& one = own(node);
        one.is_frozen = one.discards = false;
        one.sees_primary = peer(node).is_primary;
        if (source_ == node || one.disk == DiskState::kConsistent) one.disk = DiskState::kUpToDate;
        if (source_ != other_than(node)) continue;
        one.disk = DiskState::kInconsistent;
        one.has_own_writes = false;
    }
    for (const NodeId node : kPair)
        own(node).peer_disk = peer(node).disk;
}

void SimMirror::finish_resync() {
    const std::uint64_t newest = own(source_.value_or(kPair[0])).newest;
    source_.reset();
    for (SimDisk& one : copies_) {
        one.newest = newest;
        one.disk = one.peer_disk = DiskState::kUpToDate;
        one.has_own_writes = one.has_unacknowledged = false;
    }
}

void SimMirror::tick() {
    World& world = cluster_.world();
    if (!is_reachable()) break_connection();
    for (const NodeId node : kPair) {
        if (!is_running(node)) continue;
        if (own(node).notices_at && own(node).notices_at <= world.now()) disconnect(node);
        if (lacks_address_.at(rank(node)) && own(node).link == MirrorLink::kConnecting)
            own(node).link = MirrorLink::kStandAlone;
        if (own(node).is_frozen && is_awake(node)) ask_handler(node);
    }
    const auto is_connecting = [](const SimDisk& one) {
        return one.link == MirrorLink::kConnecting;
    };
    if (source_ && world.prng().chance(is_slow_ ? 20 : 400)) finish_resync();
    if (is_reachable() && std::ranges::all_of(copies_, is_connecting) && world.prng().chance(600))
        connect();
    changed();
    for (const NodeId node : kPair)
        write(node);
    const Duration pause = std::min<Duration>(cluster_.config().deadtime, 4s);
    world.after(world.prng().between(pause / 20, pause / 2), [this] { tick(); });
}

void SimMirror::changed() {
    for (const NodeId node : kPair) {
        if (std::string now = drbd::state_word(state(node));
            std::exchange(told_.at(rank(node)), now) != now)
            wake_watches(node);
        if (can_acknowledge(node) && copy(source_.value_or(node)).newest != acknowledged_)
            cluster_.violated("D no acknowledged write is lost",
                              fmt::format("the primary of {} on {} lacks some", name_,
                                          cluster_.node(node).name()));
    }
    if (can_acknowledge(kPair[0]) && can_acknowledge(kPair[1]))
        cluster_.violated("D one primary acknowledges",
                          fmt::format("{} can be written on both nodes", name_));
    if (std::ranges::all_of(copies_, &SimDisk::has_own_writes))
        cluster_.violated("D no split brain", name_);
}

// ---- faults

void SimMirror::power_off(NodeId node) {
    if (own(node).is_up) break_connection();
    take_down(own(node));
}

void SimMirror::clean_up(NodeId node) {
    if (!own(node).is_frozen && demote(node) == End::kOk) changed();
}

std::optional<std::string> SimMirror::not_at_rest() const {
    const auto* const primary =
        std::ranges::find_if(kPair, [this](NodeId node) { return can_acknowledge(node); });
    if (primary == kPair.end()) return fmt::format("D2: no primary of {} acknowledges", name_);
    if (!is_connected_ || !state(*primary).mirror.is_in_sync())
        return fmt::format("D14: {} is not in sync", name_);
    return record_not_at_rest(cluster_, name_, *primary);
}

// ---- the driver

drbd::State SimMirror::state(NodeId node) const {
    const SimDisk& one = copy(node);
    const DiskState disk = !one.is_up        ? DiskState::kDown
                           : one.is_detached ? DiskState::kDiskless
                                             : one.disk;
    return {.mirror = {.disk = disk,
                       .peer_disk = one.is_up ? one.peer_disk : DiskState::kUnknown,
                       .link = one.link,
                       .peer_is_primary = one.sees_primary,
                       .is_frozen = one.is_frozen,
                       .has_own_writes = one.has_own_writes && disk > DiskState::kInconsistent &&
                                         one.link != MirrorLink::kConnected},
            .has_primary = one.is_primary,
            .is_all_primary = one.is_primary};
}

std::string SimMirror::status(NodeId node) const {
    const std::optional<PeerVerdict>& verdict = copy(node).verdict;
    return drbd::status_lines(state(node)) +
           (verdict ? fmt::format("waits={}\n", to_string(*verdict)) : "");
}

std::optional<SimMirror::End> SimMirror::promote(NodeId node, bool by_force) {
    SimDisk& one = own(node);
    if (one.is_primary) return End::kOk;
    if (one.link == MirrorLink::kConnected) {
        if (!is_connected_) return std::nullopt;  // it waits for the peer's answer
        if (peer(node).is_primary || std::max(one.disk, one.peer_disk) != DiskState::kUpToDate)
            return End::kFailed;
        peer(node).sees_primary = true;
    } else {
        if (one.peer_disk == DiskState::kUnknown && one.disk >= DiskState::kConsistent)
            ask_handler(node);
        const bool is_allowed =
            one.peer_disk != DiskState::kUnknown && one.disk >= DiskState::kConsistent;
        if (!one.is_up || one.is_detached || (!is_allowed && !by_force)) return End::kFailed;
        one.disk = DiskState::kUpToDate;
        one.has_own_writes = true;
    }
    one.is_primary = true;
    return End::kOk;
}

// The unmount before it has to write.
std::optional<SimMirror::End> SimMirror::demote(NodeId node) {
    SimDisk& one = own(node);
    if (!one.is_primary) return End::kOk;
    if (one.is_frozen) return End::kFailed;
    if (one.link == MirrorLink::kConnected && !is_connected_) return std::nullopt;
    one.is_primary = false;
    if (is_connected_) peer(node).sees_primary = false;
    return End::kOk;
}

void SimMirror::bring_up(NodeId node) {
    SimDisk& one = own(node);
    if (one.verdict == PeerVerdict::kAbandoned) power_off(node);
    if (!std::exchange(one.is_up, true)) one.verdict = PeerVerdict::kAwaited;
    if (one.link == MirrorLink::kStandAlone) one.link = MirrorLink::kConnecting;
}

void SimMirror::outdate(NodeId node, bool may_disconnect) {
    if (may_disconnect) disconnect(node);
    SimDisk& one = own(node);
    if (one.link != MirrorLink::kConnected && !one.is_primary)
        one.disk = std::min(one.disk, DiskState::kOutdated);
}

void SimMirror::rejoin(NodeId node) {
    SimDisk& one = own(node);
    if (one.link != MirrorLink::kConnected) {
        one.discards = true;
        one.link = MirrorLink::kConnecting;
    } else if (is_connected_ && !source_ && !one.is_primary) {
        source_ = other_than(node);
        one.disk = peer(node).peer_disk = DiskState::kInconsistent;
    }
}

std::optional<SimMirror::End> SimMirror::act(Call& call) {
    const resource::DriverAction& action = call.asked.action;
    SimDisk& one = own(call.node);
    const Verb verb = action.verb;
    if (failing_ == call.node &&
        (verb == Verb::kPromote || verb == Verb::kWait || verb == Verb::kOutdate))
        return End::kFailed;
    if (verb == Verb::kWatch && drbd::state_word(state(call.node)) == action.token)
        return std::nullopt;
    if (verb == Verb::kPromote) return promote(call.node, action.is_drastic);
    if (verb == Verb::kDemote) return demote(call.node);
    if (verb == Verb::kBringUp) bring_up(call.node);
    if (verb == Verb::kOutdate) outdate(call.node, action.is_drastic);
    if (verb == Verb::kRejoin) rejoin(call.node);
    if (verb == Verb::kWait) one.verdict = mirror_value<PeerVerdict>(action.name);
    if (verb == Verb::kWait && one.is_frozen) ask_handler(call.node);
    if (verb == Verb::kAbandon && std::exchange(one.is_frozen, false)) {
        one.verdict = PeerVerdict::kAbandoned;
        one.is_detached = true;
    }
    return End::kOk;
}

}  // namespace hb::sim
