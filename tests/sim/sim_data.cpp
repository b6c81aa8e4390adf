#include "tests/sim/sim_data.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "tests/sim/checkers/data_checker.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

using resource::DriverDone;
using resource::Verb;

namespace {

constexpr std::uint64_t kBytesOfWrite = 1000;

bool is_prefix(const std::vector<std::uint32_t>& part, const std::vector<std::uint32_t>& whole) {
    return part.size() <= whole.size() && std::equal(part.begin(), part.end(), whole.begin());
}

NodeId node_at(const std::string& host) {
    return node_id(static_cast<std::size_t>(host.front() - 'a'));
}

}  // namespace

void SimCopy::stop() {
    role = DataRole::kStopped;
    source.reset();
    token = waits = name = "";
}

// Writes are numbered as they are made, so every log is sorted.
bool SimCopy::has_all(const std::vector<std::uint32_t>& writes) const {
    return std::ranges::includes(log, writes);
}

SimData::SimData(Cluster& cluster, std::size_t group)
    : SimStore(cluster, group),
      copies_(cluster.config().nodes),
      probes_(cluster.config().nodes),
      deaths_(cluster.config().nodes) {
    create(cluster.config().groups[group].preferred);
    cluster.world().after(cluster.config().deadtime, [this] { tick(); });
}

// ---- writes

bool SimData::reaches(NodeId replica, NodeId primary) const {
    return has_cable(replica, primary) && is_awake(replica) && is_awake(primary) &&
           copy(primary).role == DataRole::kPrimary;
}

const SimCopy* SimData::awaited_replica(NodeId primary) const {
    const auto found = std::ranges::find_if(copies_, [&](const SimCopy& replica) {
        return replica.source == primary && replica.name == copy(primary).waits;
    });
    return found == copies_.end() ? nullptr : &*found;
}

bool SimData::can_acknowledge(NodeId node) const {
    return copy(node).role == DataRole::kPrimary &&
           (copy(node).waits == resource::kNoReplica || awaited_replica(node) != nullptr);
}

void SimData::changed() {
    for (std::size_t r = 0; r < copies_.size(); r++) {
        if (!can_acknowledge(node_id(r))) continue;
        const std::vector<std::uint32_t>& log = copies_[r].log;
        const SimCopy* const replica = awaited_replica(node_id(r));
        std::size_t confirmed =
            replica == nullptr ? log.size() : std::min(log.size(), replica->log.size());
        for (; confirmed > 0; confirmed--) {
            const std::uint32_t write = log[confirmed - 1];
            const auto place = std::ranges::lower_bound(acknowledged_, write);
            if (place != acknowledged_.end() && *place == write) break;
            acknowledged_.insert(place, write);
            acknowledged_at_ = cluster_.world().now();
        }
    }
    cluster_.tell([&](Checker& c) { c.data_changed(*this); });
}

void SimData::stream() {
    for (std::size_t r = 0; r < copies_.size(); r++) {
        SimCopy& replica = copies_[r];
        if (!replica.source || !reaches(node_id(r), *replica.source)) continue;
        const std::vector<std::uint32_t>& log = copy(*replica.source).log;
        if (replica.log.size() == log.size() || !is_prefix(replica.log, log)) continue;
        if (is_slow_)
            replica.log.push_back(log[replica.log.size()]);
        else
            replica.log = log;
    }
    changed();
}

// The newest write of each tick is not replicated yet, so a crash leaves copies that differ.
void SimData::tick() {
    stream();
    for (std::size_t r = 0; r < copies_.size(); r++)
        if (copies_[r].role == DataRole::kPrimary && is_awake(node_id(r)))
            copies_[r].log.push_back(++writes_);
    changed();
    const Duration pause = std::min<Duration>(cluster_.config().deadtime, 1s);
    cluster_.world().after(cluster_.world().prng().between(pause / 20, pause / 2),
                           [this] { tick(); });
}

void SimData::forfeit_all_but(NodeId node) {
    std::erase_if(acknowledged_, [&](std::uint32_t write) {
        return !std::ranges::binary_search(copy(node).log, write);
    });
}

// ---- faults

void SimData::note_death(NodeId node) {
    if (copy(node).role == DataRole::kPrimary) deaths_.at(rank(node)) = cluster_.world().now();
}

void SimData::crash(NodeId node) {
    note_death(node);
    copies_.at(rank(node)).stop();
    changed();
}

std::optional<std::string> SimData::not_at_rest() const {
    return data_not_at_rest(cluster_, *this);
}

void SimData::lose(NodeId node) {
    has_lost_ = true;
    note_death(node);
    copies_.at(rank(node)) = {};
    changed();
}

void SimData::create(NodeId node) {
    copies_.at(rank(node)) = {.data = CopyState::kGood, .lineage = fmt::format("l{}", ++lineages_)};
}

// ---- the driver

std::optional<DriverDone::End> SimData::act(Call& call) {
    using enum DriverDone::End;
    const resource::DriverAction& action = call.asked.action;
    SimCopy& own = copies_.at(rank(call.node));
    const bool can_fail = action.verb == Verb::kPromote || action.verb == Verb::kWait ||
                          action.verb == Verb::kFollow || action.verb == Verb::kRejoin;
    if (can_fail && failing_ == call.node) return kFailed;
    if (action.host.ends_with(kDeadLink)) return kFailed;
    switch (action.verb) {
        case Verb::kStatus:
        case Verb::kDiscard:
            return kOk;
        case Verb::kPromote:
            if (own.data != CopyState::kGood && !cluster_.config().drop_resource.data.d2_good)
                return kFailed;
            own.stop();
            own.role = DataRole::kPrimary;
            own.token = action.token;
            own.admission = action.admission.value();
            own.waits = action.name;
            return kOk;
        case Verb::kWait:
            if (own.role != DataRole::kPrimary) return kFailed;
            own.admission = action.admission.value();
            own.waits = action.name;
            return kOk;
        case Verb::kProbe:
            return probe(call);
        case Verb::kDemote:
            if (!action.is_drastic) stream();
            [[fallthrough]];
        case Verb::kStop:
            own.stop();
            return kOk;
        case Verb::kFollow:
            return follow(call);
        case Verb::kRejoin:
            return rejoin(call);
        case Verb::kWatch:
        case Verb::kBringUp:
        case Verb::kOutdate:
        case Verb::kAbandon:
            break;
    }
    return kFailed;
}

std::optional<DriverDone::End> SimData::probe(Call& call) {
    SimCopy& own = copies_.at(rank(call.node));
    if (own.role != DataRole::kPrimary) return DriverDone::End::kFailed;
    std::uint32_t& write = probes_.at(rank(call.node));
    if (!std::exchange(call.has_begun, true)) own.log.push_back(write = ++writes_);
    stream();
    return std::ranges::binary_search(acknowledged_, write) ? std::optional(DriverDone::End::kOk)
                                                            : std::nullopt;
}

std::optional<DriverDone::End> SimData::follow(const Call& call) {
    using enum DriverDone::End;
    const resource::DriverAction& action = call.asked.action;
    SimCopy& own = copies_.at(rank(call.node));
    if (own.data != CopyState::kGood || own.role == DataRole::kPrimary) return kFailed;
    if (own.role == DataRole::kReplica && own.name == action.name && own.source &&
        reaches(call.node, *own.source))
        return kOk;
    own.stop();
    own.role = DataRole::kReplica;
    if (action.host.empty()) return kOk;
    const NodeId primary = node_at(action.host);
    if (!reaches(call.node, primary) || copy(primary).lineage != own.lineage) return kFailed;
    if (!copy(primary).admission.sources.contains(source_of(call.node))) return kFailed;
    if (!is_prefix(own.log, copy(primary).log) && !cluster_.config().drop_resource.data.d8_diverged)
        return kDiverged;
    own.source = primary;
    own.name = action.name;
    return kOk;
}

// The worst case of a rewind, too: everything is gone, and the copy ends up behind the primary.
std::optional<DriverDone::End> SimData::rejoin(Call& call) {
    SimCopy& own = copies_.at(rank(call.node));
    const NodeId primary = node_at(call.asked.action.host);
    if (!reaches(call.node, primary)) return DriverDone::End::kFailed;
    if (!std::exchange(call.has_begun, true)) {
        cluster_.tell(
            [&](Checker& c) { c.discards(*this, call.node, call.asked.action.is_drastic); });
        own = {.data = CopyState::kBroken};
        changed();
        return std::nullopt;
    }
    if (cluster_.world().prng().chance(700)) return std::nullopt;
    own = {.data = CopyState::kGood, .lineage = copy(primary).lineage, .log = copy(primary).log};
    own.log.resize(own.log.size() - std::min<std::size_t>(own.log.size(), 8));
    return DriverDone::End::kOk;
}

std::string SimData::status(NodeId node) const {
    const SimCopy& own = copy(node);
    std::string text =
        fmt::format("role={}\ndata={}\nlineage={}\ntoken={}\nwaits={}\n", to_string(own.role),
                    own.data == CopyState::kMissing ? "none" : to_string(own.data), own.lineage,
                    own.token, own.waits);
    if (own.source && reaches(node, *own.source) && is_prefix(own.log, copy(*own.source).log))
        text += "receiving=yes\n";
    for (const SimCopy& replica : copies_)
        if (replica.source == node && own.role == DataRole::kPrimary)
            text += fmt::format(
                "replica={} {} {}\n", replica.name, replica.log.size(),
                (own.log.size() - std::min(own.log.size(), replica.log.size())) * kBytesOfWrite);
    return text;
}

}  // namespace hb::sim
