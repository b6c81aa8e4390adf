#include "common/model/data_record.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/words.hpp"

namespace hb {

const DataMember* DataRecord::find(NodeId node) const {
    const auto found = std::ranges::find(set, node, &DataMember::node);
    return found == set.end() ? nullptr : &*found;
}

const DataMember* DataRecord::beside(NodeId node) const {
    if (set.size() != 2 || !names(node)) return nullptr;
    return set.front().node == node ? &set.back() : &set.front();
}

std::string_view fault(const DataRecord& record) {
    if (record.exists() == record.set.empty())
        return "set: the list of in-sync nodes does not match its revision number";
    if (record.set.size() == 2 && record.set.front().node >= record.set.back().node)
        return "set: the list of in-sync nodes is not sorted, or has duplicates";
    for (const NodeId node : record.yielded)
        if (!record.names(node))
            return "yielded: refers to a node that is not in the list of in-sync nodes";
    return !record.exists() || is_data_word(record.lineage) ? "" : "lineage: must be a single word";
}

std::optional<std::uint32_t> DataWork::percent() const {
    if (total == 0) return std::nullopt;
    return static_cast<std::uint32_t>(100.0 * static_cast<double>(std::min(done, total)) /
                                      static_cast<double>(total));
}

std::string describe(const DataWork& work) {
    if (const auto percent = work.percent())
        return fmt::format("{}, {} % of {} MiB", work.phase, *percent,
                           ((work.total - 1) >> 20U) + 1);
    return work.done == 0 ? work.phase
                          : fmt::format("{}, {} MiB done", work.phase, work.done >> 20U);
}

bool DataEntry::is_member(NodeId self) const {
    const DataMember* const named = record.find(self);
    return named != nullptr && named->copy == copy;
}

std::string_view fault(const DataEntry& entry) {
    return entry.name.find(' ') == std::string::npos ? "" : "name: must be a single word";
}

const DataEntry* find_entry(const DataEntries& entries, const DataName& name) {
    const auto found = std::ranges::find(entries, name, &DataEntry::name);
    return found == entries.end() ? nullptr : &*found;
}

const DataReport* find_report(const std::vector<DataReport>& reports, const DataName& name) {
    const auto found = std::ranges::find_if(
        reports, [&](const DataReport& report) { return report.entry.name == name; });
    return found == reports.end() ? nullptr : &*found;
}

bool is_data_word(std::string_view text) {
    return !text.empty() && text.size() <= limits::kDataWordBytes &&
           std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

bool may_write_next(const DataEntry& own, NodeId self, const DataEntry* of_other,
                    const DataRulesDropped& dropped) {
    const DataRecord& record = own.record;
    if (!record.names(self) || own.is_relearned) return false;
    const DataMember* const other = record.beside(self);
    if (other == nullptr || dropped.d3_yield) return true;
    if (!record.yielded.contains(other->node)) return false;
    if (!record.yielded.contains(self) || dropped.d3_own) return true;
    // A yield that a third party gave for the other node does not show that it has written nothing.
    const bool has_said_so = of_other != nullptr && of_other->record.id == record.id &&
                             of_other->record.set == record.set &&
                             of_other->record.yielded.contains(other->node) &&
                             !of_other->is_relearned;
    return self < other->node && has_said_so && !dropped.d3_tie;
}

const char* to_string(DataRole role) {
    using enum DataRole;
    return word_of(role, {{kUnknown, "unknown"},
                          {kStopped, "stopped"},
                          {kReplica, "replica"},
                          {kPrimary, "primary"}});
}

const char* to_string(CopyState state) {
    using enum CopyState;
    return word_of(state, {{kUnknown, "unknown"},
                           {kGood, "good"},
                           {kMissing, "missing"},
                           {kBroken, "broken"},
                           {kForeign, "foreign"},
                           {kDiverged, "diverged"},
                           {kAhead, "ahead"},
                           {kRebuilding, "rebuilding"},
                           {kOutdated, "outdated"},
                           {kDown, "down"},
                           {kSplit, "split-brain"}});
}

const char* describe(CopyState state) {
    using enum CopyState;
    return word_of(state, {{kUnknown, "has not been examined yet"},
                           {kGood, "is good"},
                           {kMissing, "is missing"},
                           {kBroken, "is incomplete"},
                           {kForeign, "is a different database"},
                           {kDiverged, "has diverged and cannot replicate from the primary"},
                           {kAhead, "contains writes that the primary no longer has"},
                           {kRebuilding, "is being rebuilt"},
                           {kOutdated, "is outdated"},
                           {kDown, "is not up"},
                           {kSplit, "has diverged from the other copy in a split brain"}});
}

}  // namespace hb
