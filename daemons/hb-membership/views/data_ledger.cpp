#include "daemons/hb-membership/views/data_ledger.hpp"

#include <algorithm>

#include "daemons/hb-membership/views/facts.hpp"

namespace hb::membership {
namespace {

const DataEntries& data_of(const Peer& peer) {
    static const DataEntries kNone;
    return peer.published.view ? peer.published.view->value.data : kNone;
}

void add_entry(DataEntries& entries, DataEntry entry) {
    if (entries.size() == limits::kDataSets) return;
    const auto place = std::ranges::lower_bound(entries, entry.name, {}, &DataEntry::name);
    entries.insert(place, std::move(entry));
}

}  // namespace

DataLedger::DataLedger(const MembershipSettings& settings, const Peers& peers)
    : settings_(settings),
      peers_(peers),
      kept_(settings.data.kept),
      wanted_(settings.data.unfinished) {}

const DataEntries& DataLedger::entries() const {
    return wanted_ && settings_.dropped.data.d1_disk ? wanted_->entries : kept_;
}

ipc::DataStanding DataLedger::standing() const {
    return {entries(), wishes_.serial, is_writing() && !settings_.dropped.data.d1_disk};
}

MonoTime DataLedger::next_deadline() const {
    return wanted_ ? asked_at_ + settings_.deadtime : kForever;
}

void DataLedger::kept(const ipc::DataFile& file, std::vector<Event>& events) {
    if (!wanted_ || wanted_->entries != file.entries || file.word < wanted_->word) return;
    wanted_.reset();
    for (const DataEntry& entry : file.entries) {
        const DataEntry* const before = find_entry(kept_, entry.name);
        if (before == nullptr || before->record != entry.record)
            events.push_back(facts::data_record(entry, settings_.node_names));
    }
    kept_ = file.entries;
}

// The peer has published its entries after it accepted a view with this life of ours, and it is
// writing nothing that it decided before then.
bool DataLedger::has_answered(const Peer& peer) const {
    const View* const view = peer.connected() ? peer.accepted() : nullptr;
    const Member* const us = view == nullptr ? nullptr : view->find(settings_.self);
    return us != nullptr && us->incarnation == settings_.incarnation &&
           !peer.published.view->value.writes_data;
}

const DataEntry* DataLedger::entry_of(NodeId peer, const DataName& name) const {
    const DataEntry* const entry = find_entry(data_of(peers_.at(rank(peer))), name);
    const auto is_node = [&](const DataMember& m) { return rank(m.node) < peers_.size(); };
    const bool is_usable = entry != nullptr && entry->record.exists() &&
                           std::ranges::all_of(entry->record.set, is_node);
    return is_usable ? entry : nullptr;
}

// Returns nothing until every other node with a copy has answered. A pair also keeps the records of
// data that haresources lacks here, because the steps about the witness wait for equal records.
std::optional<std::vector<const DataEntry*>> DataLedger::entries_of_all(
    const DataName& name) const {
    NodeSet nodes = peers_.size() == 2 ? NodeSet{node_id(0), node_id(1)} : NodeSet{};
    if (const auto known = settings_.data_nodes.find(name); known != settings_.data_nodes.end())
        nodes = known->second;
    if (!nodes.contains(settings_.self)) return std::nullopt;
    nodes.erase(settings_.self);
    std::vector<const DataEntry*> all;
    for (const NodeId node : nodes) {
        if (!has_answered(peers_.at(rank(node)))) return std::nullopt;
        if (const DataEntry* const entry = entry_of(node, name)) all.push_back(entry);
    }
    return all;
}

bool DataLedger::is_level() const {
    if (peers_.size() != 2 || settings_.dropped.data.d5_level) return true;
    const NodeId other = node_id(1 - rank(settings_.self));
    const auto is_known = [&](const DataEntry& theirs) {
        return find_entry(kept_, theirs.name) != nullptr;
    };
    // A node without an entry is no obstacle while no record names it.
    const auto is_shared = [&](const DataEntry& own) {
        const DataEntry* const theirs = entry_of(other, own.name);
        return theirs == nullptr ? !own.record.names(other) : theirs->record == own.record;
    };
    return std::ranges::all_of(data_of(peers_[rank(other)]), is_known) &&
           std::ranges::all_of(kept_, is_shared);
}

StepContext DataLedger::context() const {
    return {.self = settings_.self,
            .generation = settings_.incarnation.generation,
            .unix_time = wishes_.unix_time,
            .dropped = settings_.dropped.data};
}

void DataLedger::learn(DataEntries& entries) const {
    for (const Peer& peer : peers_)
        for (const DataEntry& published : data_of(peer)) {
            const DataEntry* const heard = entry_of(peer.node, published.name);
            if (heard == nullptr) continue;
            const auto own = std::ranges::find(entries, heard->name, &DataEntry::name);
            // Without the wait for equal records, nothing tells that a node has missed one.
            if (settings_.dropped.data.d5_level && own != entries.end() &&
                own->record.names(settings_.self) && !heard->record.names(settings_.self))
                continue;
            if (own != entries.end())
                merge_entry(*own, *heard, context());
            else if (const auto all = entries_of_all(heard->name); all && !all->empty())
                add_entry(entries, relearn_entry(*all, context()));
        }
}

void DataLedger::grant(const ipc::DataWish& wish, bool is_set_aside, DataEntries& entries) const {
    if (wish.node && rank(*wish.node) >= peers_.size()) return;
    StepContext with = context();
    const auto own = std::ranges::find(entries, wish.name, &DataEntry::name);
    if (own == entries.end()) {
        const auto all = entries_of_all(wish.name);
        if (wish.step != ipc::DataStep::kForce && (!all || !all->empty())) return;
        DataEntry first{.name = wish.name, .record = {}};
        take_step(first, wish, with);
        if (first.record.exists()) add_entry(entries, std::move(first));
        return;
    }
    if (const DataMember* const other = own->record.beside(settings_.self)) {
        const Peer& peer = peers_.at(rank(other->node));
        with.of_other = entry_of(other->node, wish.name);
        with.fencing_counts = peers_.size() == 2 && is_set_aside && !peer.heard() &&
                              peer.generation <= wish.number && (has_met_ || with.dropped.d5_met);
    }
    if (wish.node) with.of_named = entry_of(*wish.node, wish.name);
    take_step(*own, wish, with);
}

std::optional<ipc::DataFile> DataLedger::step(const Words& words, MonoTime now) {
    if (wanted_) {
        if (now < next_deadline()) return std::nullopt;
        asked_at_ = now;
        return wanted_;
    }
    // Q14: the lost node may have had the vote since the nodes met, and may have written alone.
    if (words.next && !words.is_set_aside && words.next->round() > words.present.round() &&
        words.next->step() == WitnessWord::Step::kWithout)
        has_met_ = false;
    if (peers_.size() == 2 && has_answered(peers_[1 - rank(settings_.self)])) has_met_ = true;
    ipc::DataFile next{kept_, words.next.value_or(words.present)};
    learn(next.entries);
    const bool is_enough = settings_.dropped.data.d5_vote && settings_.witness &&
                           words.is_set_aside && !peers_[1 - rank(settings_.self)].heard();
    if (is_vote(words.present, next.word) || is_enough)
        for (DataEntry& entry : next.entries)
            count_other_as_yielded(entry, context());
    for (const ipc::DataWish& wish : wishes_.wishes)
        grant(wish, words.is_set_aside, next.entries);
    if (next.entries == kept_ && !words.next) return std::nullopt;
    asked_at_ = now;
    return wanted_ = std::move(next);
}

}  // namespace hb::membership
