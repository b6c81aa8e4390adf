#include "tests/sim/checkers/data_checker.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"

namespace hb::sim {
namespace {

const DataEntry* entry_on(Node& node, const SimData& data) {
    return find_entry(node.disk().data, data.name());
}

std::optional<Excuse> if_restored(const SimData& data) {
    return excuse_if(data.has_gone_back(), Excuse::kRestoredData);
}

}  // namespace

void DataChecker::recorded(NodeId node, const DataEntries& entries) {
    for (SimData& data : cluster_.data()) {
        const DataEntry* const entry = find_entry(entries, data.name());
        if (entry == nullptr) continue;
        Known& known = known_[data.name()];
        const DataRecord& record = entry->record;
        if (record.id == known.newest.id && record.set != known.newest.set)
            cluster_.violated(
                "D3 one record for each number",
                fmt::format("{} has another record {} of {}", cluster_.node(node).name(),
                            record.id.number, data.name()),
                if_restored(data));
        if (record.id <= known.newest.id || data.has_gone_back()) continue;
        if (record.id.era != known.newest.id.era) {
            for (const DataMember& member : known.newest.set)
                if (member.node != node && known.newest.set.size() == 1)
                    known.overruled.insert(member.node);
            data.forfeit_all_but(node);
        }
        // The overruled primary has gone on acknowledging until the cut ended.
        for (const DataMember& member : record.set)
            if (known.overruled.erase(member.node) && cluster_.config().forces_behind_cuts)
                data.forfeit_all_but(node);
        known.newest = record;
        data_changed(data);
    }
}

// This finds a wrong record at once, where the loss of a write would need further faults.
void DataChecker::check_members(const SimData& data, const Known& known) {
    for (const DataMember& member : known.newest.set) {
        Node& node = cluster_.node(member.node);
        const DataEntry* const entry = entry_on(node, data);
        const SimCopy& copy = data.copy(member.node);
        if (entry != nullptr && entry->copy == member.copy && copy.data == CopyState::kGood &&
            !copy.is_earlier && copy.lineage == known.newest.lineage &&
            !copy.has_all(data.acknowledged()))
            cluster_.violated("D members have every acknowledged write",
                              fmt::format("record {} of {} names {}, which lacks some",
                                          known.newest.id.number, data.name(), node.name()));
    }
}

void DataChecker::data_changed(const SimData& data) {
    const Known& known = known_[data.name()];
    std::optional<Excuse> excuse = if_restored(data);
    std::string able;
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        if (!data.can_acknowledge(node_id(r))) continue;
        if (!excuse && known.overruled.contains(node_id(r))) excuse = Excuse::kForceBehindCut;
        able += cluster_.node(r).name();
    }
    if (able.size() > 1)
        cluster_.violated("D one primary acknowledges",
                          fmt::format("{} can be written on {}", data.name(), able), excuse);
    if (!excuse && !known.overruled.empty() && cluster_.config().forces_behind_cuts)
        excuse = Excuse::kForceBehindCut;
    for (std::size_t r = 0; r < cluster_.size(); r++)
        if (data.can_acknowledge(node_id(r)) && !data.copy(node_id(r)).has_all(data.acknowledged()))
            cluster_.violated("D no acknowledged write is lost",
                              fmt::format("the primary of {} on {} lacks some", data.name(), able),
                              excuse);
    // Under an excuse the newest record is not known, and only what clients get is counted.
    if (!excuse) check_members(data, known);
}

void DataChecker::reported(NodeId node, const Report& report) {
    for (const SimData& data : cluster_.data()) {
        const DataReport* const said = find_report(report.data, data.name());
        if (said != nullptr && !data.has_gone_back() && !data.has_lost_a_copy() &&
            (said->state == CopyState::kOutdated || said->state == CopyState::kSplit))
            cluster_.violated("D21 no copy is doubted without a rollback",
                              fmt::format("{} on {} {}", data.name(), cluster_.node(node).name(),
                                          describe(said->state)));
    }
}

void DataChecker::check_saved_writes(const SimData& data, NodeId node) {
    const SimCopy& copy = data.copy(node);
    for (const std::uint32_t write : copy.log) {
        if (write > copy.safe_up_to) return;
        bool is_elsewhere = false;
        for (std::size_t r = 0; r < cluster_.size(); r++)
            is_elsewhere =
                is_elsewhere || (node_id(r) != node &&
                                 std::ranges::binary_search(data.copy(node_id(r)).log, write));
        if (!is_elsewhere)
            return cluster_.violated("D22 no saved write is erased",
                                     fmt::format("write {} of {} on {}", write, data.name(),
                                                 cluster_.node(node).name()));
    }
}

void DataChecker::discards(const SimData& data, NodeId node, bool by_admin) {
    const Known& known = known_[data.name()];
    const DataEntry* const entry = entry_on(cluster_.node(node), data);
    const std::string who = fmt::format("{} on {}", data.name(), cluster_.node(node).name());
    if (entry != nullptr && entry->is_member(node))
        cluster_.violated("D9 no member is rebuilt", who);
    if (!by_admin) check_saved_writes(data, node);
    const bool has_records = entry != nullptr && !cluster_.node(node).disk().was_lost;
    if (!by_admin && has_records && known.overruled.contains(node) &&
        data.copy(node).data == CopyState::kGood)
        cluster_.violated("D12 an overruled copy is kept", who, if_restored(data));
    bool is_elsewhere = false;
    for (std::size_t r = 0; r < cluster_.size(); r++)
        is_elsewhere = is_elsewhere ||
                       (node_id(r) != node && data.copy(node_id(r)).has_all(data.acknowledged()));
    if (!is_elsewhere && data.copy(node).has_all(data.acknowledged()))
        cluster_.violated("D9 the last copy is never destroyed", who, if_restored(data));
}

std::optional<std::string> record_not_at_rest(Cluster& cluster, const DataName& name,
                                              NodeId primary) {
    const DataEntry* const entry = find_entry(cluster.node(primary).disk().data, name);
    const DataMember* const other = entry == nullptr ? nullptr : entry->record.beside(primary);
    if (other == nullptr) return fmt::format("D7: {} has only one copy", name);
    const DataEntry* const theirs = find_entry(cluster.node(other->node).disk().data, name);
    if (theirs == nullptr || theirs->record != entry->record)
        return fmt::format("D1: the members of {} have different records", name);
    const ClusterConfig& config = cluster.config();
    const bool has_arbiter = config.witness || config.fencing || config.nodes > 2;
    const bool yields_in_advance = !has_arbiter && !config.drop_resource.data.d4_advance;
    if (entry->record.yielded != (yields_in_advance ? NodeSet{other->node} : NodeSet{}))
        return fmt::format("D3, D4: the yields on {} do not fit their reasons", name);
    return std::nullopt;
}

std::optional<std::string> data_not_at_rest(Cluster& cluster, const SimData& data) {
    for (std::size_t r = 0; r < cluster.size(); r++) {
        if (!data.can_acknowledge(node_id(r))) continue;
        const DataEntry* const entry = entry_on(cluster.node(r), data);
        const DataMember* const other =
            entry == nullptr ? nullptr : entry->record.beside(node_id(r));
        if (other != nullptr && data.copy(other->node).source != node_id(r))
            return fmt::format("D8: the replica of {} does not follow", data.name());
        return record_not_at_rest(cluster, data.name(), node_id(r));
    }
    return fmt::format("D2: no primary of {} acknowledges", data.name());
}

}  // namespace hb::sim
