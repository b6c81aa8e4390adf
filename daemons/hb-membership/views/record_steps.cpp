#include "daemons/hb-membership/views/record_steps.hpp"

#include <algorithm>

namespace hb::membership {
namespace {

// A node that has lost its disk must not use a copy number again. Its generation follows the time,
// and no node rebuilds a thousand times in a second.
std::uint64_t first_copy_number(const DataRecord& record, const StepContext& context) {
    const DataMember* const named = record.find(context.self);
    return std::max(context.generation * 1000, named == nullptr ? 1 : named->copy + 1);
}

void write_next_record(DataEntry& own, std::vector<DataMember> set) {
    std::ranges::sort(set, {}, &DataMember::node);
    own.record.id.number++;
    own.record.set = std::move(set);
    own.record.yielded = {};
}

// The rank makes an era unique, and the time makes the later of two forced records win.
void begin_era(DataEntry& own, const std::string& lineage, const StepContext& context) {
    if (!is_data_word(lineage)) return;
    const DataRecord before = own.record;
    const std::uint64_t time = std::max(before.id.era / limits::kNodes + 1, context.unix_time);
    if (own.copy == 0) own.copy = first_copy_number(before, context);
    // A peer that has missed two eras of this node is judged by the first of them.
    const bool was_alone = before.set.size() == 1 && before.names(context.self);
    own.record = {.id = {time * limits::kNodes + rank(context.self), before.id.number + 1},
                  .set = {{context.self, own.copy}},
                  .yielded = {},
                  .lineage = lineage,
                  .forced_over = was_alone ? before.forced_over : before.id};
    own.is_relearned = own.is_preserved = own.is_split = false;
}

void yield_as_third_node(DataEntry& own, NodeId member, const StepContext& context) {
    DataRecord& record = own.record;
    if (record.names(context.self) || record.beside(member) == nullptr || own.is_relearned) return;
    if (context.dropped.d5_once) record.yielded = {};
    if (record.yielded.empty()) record.yielded.insert(member);
}

void take_new_copy_number(DataEntry& own, const StepContext& context) {
    if (own.is_member(context.self)) return;
    if (own.is_relearned && own.record.names(context.self)) return;
    // A state directory that was restored has forgotten the numbers that were used since.
    own.copy = std::max(own.copy + 1, first_copy_number(own.record, context));
    own.is_split = false;
}

// The nodes need equal records again, or the witness could never begin another round (D5).
void note_split(DataEntry& own, const StepContext& context) {
    if (own.is_member(context.self)) own.is_split = own.is_preserved = true;
    const DataEntry* const theirs = context.of_named;
    if (theirs == nullptr || !theirs->record.contradicts(own.record)) return;
    if (theirs->record.names(context.self)) {
        if (own.record.names(context.self)) return;
        // The data may have gone back with the record, so it must not pass for the listed copy.
        own.copy = std::max(own.copy + 1, first_copy_number(theirs->record, context));
    }
    own.record = theirs->record;
}

}  // namespace

void merge_entry(DataEntry& own, const DataEntry& heard, const StepContext& context) {
    const DataRecord& theirs = heard.record;
    if (theirs.contradicts(own.record) && !context.dropped.d24_split) return;
    if (theirs.id == own.record.id) {
        for (const NodeId node : theirs.yielded)
            if (own.record.names(node)) own.record.yielded.insert(node);
        return;
    }
    if (theirs.id < own.record.id) return;
    // Within an era, a sole member hears of a higher record only if its own state was restored.
    const bool is_overruled =
        theirs.id.era != own.record.id.era && own.record.id > theirs.forced_over;
    const bool may_have_more =
        own.is_member(context.self) && (is_overruled || own.record.set.size() == 1);
    if (may_have_more && !context.dropped.d12_preserve) own.is_preserved = true;
    own.record = theirs;
    own.is_relearned = false;
    if (own.is_member(context.self)) own.is_preserved = own.is_split = false;
}

DataEntry relearn_entry(const std::vector<const DataEntry*>& of_all_others,
                        const StepContext& context) {
    DataEntry own{.name = of_all_others.front()->name, .record = {}};
    for (const DataEntry* const heard : of_all_others)
        merge_entry(own, *heard, context);
    DataRecord& record = own.record;
    own.copy = first_copy_number(record, context);
    own.is_relearned = true;
    if (!record.names(context.self) || record.yielded.contains(context.self) ||
        context.dropped.d10_worst)
        return own;
    own.is_preserved = true;
    if (const DataMember* const other = record.beside(context.self))
        record.yielded.insert(other->node);
    return own;
}

void count_other_as_yielded(DataEntry& own, const StepContext& context) {
    const NodeId self = context.self;
    const bool has_yielded = own.record.yielded.contains(self) && !context.dropped.d3_own;
    const DataMember* const other = own.record.beside(self);
    if (other != nullptr && own.is_member(self) && !has_yielded)
        own.record.yielded.insert(other->node);
}

void take_step(DataEntry& own, const ipc::DataWish& wish, const StepContext& context) {
    if (wish.on != own.record.id) return;
    const NodeId self = context.self;
    const bool is_pair = own.record.beside(self) != nullptr;
    const bool may_write = may_write_next(own, self, context.of_other, context.dropped);
    switch (wish.step) {
        case ipc::DataStep::kBegin:
            if (!own.record.exists()) begin_era(own, wish.lineage, context);
            return;
        case ipc::DataStep::kForce:
            return begin_era(own, wish.lineage, context);
        case ipc::DataStep::kYield:
            if (is_pair && !own.is_relearned) own.record.yielded.insert(self);
            return;
        case ipc::DataStep::kYieldAsThirdNode:
            if (wish.node) yield_as_third_node(own, *wish.node, context);
            return;
        case ipc::DataStep::kYieldForFenced:
            if (context.fencing_counts) count_other_as_yielded(own, context);
            return;
        case ipc::DataStep::kDrop:
            if (is_pair && may_write && own.is_member(self))
                write_next_record(own, {{self, own.copy}});
            return;
        case ipc::DataStep::kRenew:
            if (is_pair && may_write) write_next_record(own, own.record.set);
            return;
        case ipc::DataStep::kAdd:
            if (!is_pair && may_write && own.is_member(self) && wish.node && wish.node != self &&
                wish.number != 0)
                write_next_record(own, {{self, own.copy}, {*wish.node, wish.number}});
            return;
        case ipc::DataStep::kSplit:
            return note_split(own, context);
        case ipc::DataStep::kNewCopy:
            if (own.record.exists() && wish.number == own.copy) take_new_copy_number(own, context);
            return;
    }
}

}  // namespace hb::membership
