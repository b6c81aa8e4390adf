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

void end_at_damage(SimCopy& own) {
    own.log.resize(std::min(own.log.size(), own.readable.value_or(own.log.size())));
    own.readable.reset();
    // Nothing is left that shows the promotion by hand, so only the stamp says what is saved.
    if (own.by_hand && (own.log.empty() || own.log.back() < own.by_hand->first_write))
        own.safe_up_to = std::exchange(own.by_hand, {})->safe_before;
}

NodeId node_at(const std::string& host) {
    return node_id(static_cast<std::size_t>(host.front() - 'a'));
}

}  // namespace

void SimCopy::stop() {
    role = DataRole::kStopped;
    source.reset();
    token = waits = name = "";
    server = 0;
    has_old_programs = is_prepared = false;
    crashed.reset();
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

void SimData::begin_timeline(SimCopy& own, const std::string& token) {
    const std::size_t parent = own.log.empty() ? 0 : timeline_of_[own.log.back()];
    own.timeline = timelines_.size();
    timelines_.push_back({{timelines_[parent].named.number + 1, own.log.size(), token}, parent});
}

std::uint32_t SimData::write_on(SimCopy& own) {
    own.log.push_back(static_cast<std::uint32_t>(timeline_of_.size()));
    timeline_of_.push_back(own.timeline);
    return own.log.back();
}

DataHistory SimData::history_of(const SimCopy& own) const {
    DataHistory history{.end = own.log.size()};
    for (std::size_t at = own.log.empty() ? 0 : timeline_of_[own.log.back()]; at != 0;
         at = timelines_[at].parent)
        history.timelines.push_back(timelines_[at].named);
    history.timelines.push_back(timelines_.front().named);
    std::ranges::reverse(history.timelines);
    return history;
}

void SimData::insist_on(std::uint32_t newest_write) {
    for (SimCopy& own : copies_)
        if (own.has_all({newest_write})) own.safe_up_to = std::max(own.safe_up_to, newest_write);
}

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
        if (copies_[r].role == DataRole::kPrimary && is_awake(node_id(r)) && !are_clients_paused_)
            write_on(copies_[r]);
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
    SimCopy& own = copies_.at(rank(node));
    if (own.role != DataRole::kStopped) own.needs_recovery = true;
    own.stop();
    changed();
}

void SimData::kill_backend(NodeId node) {
    const SimCopy before = copy(node);
    crash(node);
    if (before.role != DataRole::kStopped)
        copies_.at(rank(node)).crashed = {before.token, before.waits};
}

void SimData::damage_log(NodeId node, std::size_t readable) {
    cluster_.world().say(cluster_.node(node).name(), "its log of {} is DAMAGED", name_);
    note_rollback();
    SimCopy& own = copies_.at(rank(node));
    own.readable = std::min(readable, own.readable.value_or(readable));
}

std::optional<std::string> SimData::not_at_rest() const {
    if (!unmounted_.empty()) return "a volume has yet to return";
    return data_not_at_rest(cluster_, *this);
}

void SimData::replace_programs(NodeId node) {
    SimCopy& own = copies_.at(rank(node));
    own.has_old_programs = own.role != DataRole::kStopped;
}

void SimData::lose(NodeId node) {
    has_lost_ = true;
    note_death(node);
    // The copy on a missing volume stays an earlier one when its replacement is lost.
    if (is_unmounted(node) && copy(node).data != CopyState::kMissing)
        unmounted_[node].is_earlier = true;
    copies_.at(rank(node)) = {};
    changed();
}

void SimData::create(NodeId node) {
    copies_.at(rank(node)) = {.data = CopyState::kGood, .lineage = fmt::format("l{}", ++lineages_)};
}

void SimData::restore(NodeId node, const SimCopy& backup) {
    cluster_.world().say(cluster_.node(node).name(), "its copy of {} is RESTORED", name_);
    note_rollback();
    copies_.at(rank(node)) = backup;
    copies_.at(rank(node)).stop();
}

void SimData::promote_by_hand(NodeId node, unsigned writes) {
    SimCopy& own = copies_.at(rank(node));
    if (own.data != CopyState::kGood) return;
    note_rollback();
    cluster_.world().say(cluster_.node(node).name(), "its copy of {} is PROMOTED BY HAND", name_);
    end_at_damage(own);
    begin_timeline(own, "");
    own.by_hand = {static_cast<std::uint32_t>(timeline_of_.size()), own.safe_up_to};
    for (; writes > 0; writes--) {
        own.safe_up_to = write_on(own);
        acknowledged_.push_back(own.safe_up_to);
    }
}

void SimData::unmount(NodeId node, bool is_mount) {
    unmounted_[node] = std::exchange(copies_.at(rank(node)), {});
    if (is_mount) bare_.insert(node);
}

// Writes that only the new copy has are out of reach now, so an admin may be needed.
void SimData::mount(NodeId node) {
    SimCopy& own = copies_.at(rank(node));
    const bool hides_copy = own.data != CopyState::kMissing;
    has_lost_ = has_lost_ || hides_copy;
    own = std::move(unmounted_.extract(node).mapped());
    own.is_earlier = own.is_earlier || hides_copy;
    bare_.erase(node);
}

// ---- the driver

// A call that is killed loses all its progress.
bool SimData::is_at_long_work(Call& call) {
    const resource::DriverAction& action = call.asked.action;
    SimCopy& own = copies_.at(rank(call.node));
    const bool starts = action.verb == Verb::kPromote || action.verb == Verb::kFollow ||
                        action.verb == Verb::kRestart;
    const bool stops = action.verb == Verb::kDemote && !action.is_drastic;
    const bool recovers = starts && own.needs_recovery;
    const bool checkpoints = (stops || action.verb == Verb::kPrepare) &&
                             own.role == DataRole::kPrimary && !own.is_prepared;
    if (!cluster_.config().driver_tells_history || (!recovers && !checkpoints) ||
        cluster_.world().now() >= call.began + long_work_) {
        if (starts) own.needs_recovery = false;
        return false;
    }
    if (stops) own.waits = resource::kNobodyReplica;  // it has shut its clients out
    advance(call, recovers ? "recovery" : "checkpoint");
    return true;
}

std::optional<DriverDone::End> SimData::promote(const Call& call) {
    const resource::DriverAction& action = call.asked.action;
    SimCopy& own = copies_.at(rank(call.node));
    if (own.data != CopyState::kGood && !cluster_.config().drop_resource.data.d2_good)
        return DriverDone::End::kFailed;
    own.stop();
    const bool is_damaged = own.readable.has_value();
    end_at_damage(own);
    if (is_damaged && action.required && own.log.size() < action.required->offset)
        return DriverDone::End::kFailed;
    own.server = ++servers_;
    own.role = DataRole::kPrimary;
    own.token = action.token;
    begin_timeline(own, action.token);
    own.admission = action.admission.value();
    own.waits = action.name;
    return DriverDone::End::kOk;
}

std::optional<DriverDone::End> SimData::act(Call& call) {
    using enum DriverDone::End;
    const resource::DriverAction& action = call.asked.action;
    SimCopy& own = copies_.at(rank(call.node));
    const bool can_fail = action.verb == Verb::kPromote || action.verb == Verb::kWait ||
                          action.verb == Verb::kFollow || action.verb == Verb::kRejoin;
    if (can_fail && failing_ == call.node) return kFailed;
    if (action.host.ends_with(kDeadLink)) return kFailed;
    if (is_at_long_work(call)) return std::nullopt;
    switch (action.verb) {
        case Verb::kStatus:
        case Verb::kDiscard:
        case Verb::kTend:
            return kOk;
        case Verb::kRestart:
            return restart(call);
        case Verb::kPromote:
            return promote(call);
        case Verb::kPrepare:
            own.is_prepared = own.role == DataRole::kPrimary;
            return own.is_prepared ? kOk : kFailed;
        case Verb::kWait:
            if (own.role != DataRole::kPrimary) return kFailed;
            own.admission = action.admission.value();
            own.waits = action.name;
            return kOk;
        case Verb::kStamp:
            return stamp(call);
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

DriverDone::End SimData::stamp(const Call& call) {
    const std::vector<std::string>& words = call.asked.action.stamp;
    SimCopy& own = copies_.at(rank(call.node));
    const std::string present = std::to_string(own.stamp);
    if (own.data != CopyState::kGood || (present != words.at(0) && present != words.at(1)))
        return DriverDone::End::kFailed;
    own.stamp = std::stoull(words[1]);
    if (const auto position = parse_data_position(words.back()); position && !own.log.empty()) {
        own.acknowledged = position;
        own.by_hand.reset();
        own.safe_up_to =
            std::max(own.safe_up_to,
                     own.log.at(std::min<std::size_t>(position->offset, own.log.size()) - 1));
    }
    return DriverDone::End::kOk;
}

DriverDone::End SimData::verdict_on_rewind(NodeId node, NodeId primary) const {
    const DataRulesDropped& dropped = cluster_.config().drop_resource.data;
    const SimCopy& own = copy(node);
    if (own.lineage != copy(primary).lineage) return DriverDone::End::kDiverged;
    const RewindLoss loss =
        loss_by_rewind(history_of(own), own.acknowledged, history_of(copy(primary)));
    const bool is_before_suite = std::ranges::all_of(
        history_of(own).timelines, [](const DataTimeline& each) { return each.token.empty(); });
    // D22: the driver tells a clone from a replica that lags by the bytes of the WAL.
    if (loss == RewindLoss::kNothing && is_before_suite && !is_prefix(own.log, copy(primary).log))
        return DriverDone::End::kNeedsAdmin;
    if (loss == RewindLoss::kAcknowledged && !dropped.d22_saved) return DriverDone::End::kAhead;
    return loss == RewindLoss::kUnexplained && !dropped.d22_foreign ? DriverDone::End::kNeedsAdmin
                                                                    : DriverDone::End::kDiverged;
}

// The promotion goes on, and waits for the same replica.
std::optional<DriverDone::End> SimData::restart(const Call& call) {
    SimCopy& own = copies_.at(rank(call.node));
    if (const auto crashed = std::exchange(own.crashed, {}); crashed && !crashed->token.empty()) {
        own.role = DataRole::kPrimary;
        own.token = crashed->token;
        own.waits = crashed->waits;
    }
    if (own.role != DataRole::kPrimary) return DriverDone::End::kFailed;
    if (failing_ == call.node) {
        crash(call.node);
        return DriverDone::End::kFailed;
    }
    ++restarts_;
    for (const SimCopy& other : copies_)
        if (other.source == call.node && other.has_old_programs) ++restarts_before_replica_;
    own.server = ++servers_;
    own.has_old_programs = false;
    return DriverDone::End::kOk;
}

std::optional<DriverDone::End> SimData::probe(Call& call) {
    SimCopy& own = copies_.at(rank(call.node));
    if (own.role != DataRole::kPrimary) return DriverDone::End::kFailed;
    std::uint32_t& write = probes_.at(rank(call.node));
    if (!std::exchange(call.has_begun, true)) write = write_on(own);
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
    if (own.role != DataRole::kReplica) own.server = ++servers_;
    own.crashed.reset();
    if (!action.host.empty()) end_at_damage(own);
    own.source.reset();
    own.name.clear();
    own.role = DataRole::kReplica;
    if (action.host.empty()) return kOk;
    const NodeId primary = node_at(action.host);
    if (!reaches(call.node, primary) || copy(primary).lineage != own.lineage) return kFailed;
    if (!copy(primary).admission.sources.contains(source_of(call.node))) return kFailed;
    if (!is_prefix(own.log, copy(primary).log) && !cluster_.config().drop_resource.data.d8_diverged)
        return verdict_on_rewind(call.node, primary);
    own.is_earlier = false;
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
        if (!call.asked.action.is_drastic &&
            verdict_on_rewind(call.node, primary) != DriverDone::End::kDiverged)
            return DriverDone::End::kFailed;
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

std::string SimData::copy_lines(NodeId node) const {
    const SimCopy& own = copy(node);
    std::string text = fmt::format("contract=2\nvolume={}\n", bare_.contains(node) ? "/" : "/srv");
    if (own.data != CopyState::kGood) return text;
    if (own.server != 0) text += fmt::format("server={}\n", own.server);
    if (own.has_old_programs) text += "upgraded=auto\nrestart=its programs are old\nchores=yes\n";
    if (own.role == DataRole::kPrimary) text += "prepare=yes\n";
    if (own.role == DataRole::kPrimary && has_slot_) text += "weakness=a slot stays behind\n";
    if (own.crashed) text += "crashed=yes\n";
    if (own.crashed && full_disk_ == node) text += "unready=its disk is full\n";
    if (own.role == DataRole::kStopped && own.needs_recovery && long_work_ > 10s)
        text += fmt::format("unapplied={}\n", std::uint64_t{1} << 30U);
    text += fmt::format("stamp={}\n{}", own.stamp, history_lines(history_of(own)));
    if (!can_acknowledge(node) || hides_positions_) return text;
    const SimCopy* const replica = awaited_replica(node);
    const DataTimeline& timeline = timelines_[own.timeline].named;
    const std::size_t confirmed =
        std::min(own.log.size(), (replica == nullptr ? own : *replica).log.size());
    if (confirmed <= timeline.begin) return text;
    return text + fmt::format("acknowledged={}\n",
                              to_string(DataPosition{timeline.number, timeline.token, confirmed}));
}

std::string SimData::status(NodeId node) const {
    const SimCopy& own = copy(node);
    std::string text =
        fmt::format("role={}\ndata={}\nlineage={}\ntoken={}\nwaits={}\n", to_string(own.role),
                    own.data == CopyState::kMissing ? "none" : to_string(own.data), own.lineage,
                    own.token, own.waits);
    if (cluster_.config().driver_tells_history) text += copy_lines(node);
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
