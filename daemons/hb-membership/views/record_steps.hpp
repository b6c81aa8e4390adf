// The steps by which a node's entry about replicated data changes: rules D1, D3 to D7, D9, D10, D12
// and D24 of docs/internals/protocol.md, as pure functions. A step that the rules forbid changes
// nothing.
#pragma once

#include <cstdint>
#include <vector>

#include "common/ipc/data.hpp"
#include "common/model/data_record.hpp"

namespace hb::membership {

struct StepContext {
    NodeId self{};
    std::uint64_t generation = 0;  // of this node
    std::uint64_t unix_time = 0;
    const DataEntry* of_other = nullptr;  // as published by the other node of the set
    const DataEntry* of_named = nullptr;  // as published by the node of the wish
    bool fencing_counts = false;          // D5, for the node and generation of the wish
    DataRulesDropped dropped;
};

// D1: takes a higher record, or the yields on the same one.
void merge_entry(DataEntry& own, const DataEntry& heard, const StepContext& context);
// D10: the entry of a node that has none, from those of all other nodes.
[[nodiscard]] DataEntry relearn_entry(const std::vector<const DataEntry*>& of_all_others,
                                      const StepContext& context);
// D5: the witness or a fence device speaks for the other member.
void count_other_as_yielded(DataEntry& own, const StepContext& context);
void take_step(DataEntry& own, const ipc::DataWish& wish, const StepContext& context);

}  // namespace hb::membership
