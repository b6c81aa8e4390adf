#include "daemons/lib/shared/data/data_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/text.hpp"

namespace hb::master {
namespace {

constexpr std::string_view kDataHeading = "ha-suite data 1";
constexpr std::string_view kDataEnd = "end";  // a file that lost its last lines is no older state

// data NAME LINEAGE ERA NUMBER FORCED-ERA FORCED-NUMBER COPY RELEARNED PRESERVED, and then
// NODE COPY YIELDED for each member. PRESERVED is 2 after a split brain, which release 0.2.0 reads
// as 1.
constexpr std::size_t kEntryWords = 10;
constexpr std::size_t kMemberWords = 3;

// Returns an entry without a record if one of its members is no node.
Result<DataEntry> parse_data_entry(const std::vector<std::string_view>& words,
                                   const std::vector<std::string>& nodes) {
    if (words.size() != kEntryWords + kMemberWords &&
        words.size() != kEntryWords + 2 * kMemberWords)
        return failure("the line has too few or too many words");
    bool are_numbers = true;
    const auto number = [&](std::size_t place) {
        const auto value = whole_number<std::uint64_t>(words[place]);
        are_numbers = are_numbers && value;
        return value.value_or(0);
    };
    DataEntry entry{.name = std::string(words[1]),
                    .record = {.id = {number(3), number(4)},
                               .set = {},
                               .yielded = {},
                               .lineage = std::string(words[2]),
                               .forced_over = {number(5), number(6)}},
                    .copy = number(7),
                    .is_relearned = number(8) != 0,
                    .is_preserved = number(9) != 0,
                    .is_split = number(9) == 2};
    for (std::size_t at = kEntryWords; at < words.size(); at += kMemberWords) {
        const auto known = std::ranges::find(nodes, words[at]);
        if (known == nodes.end()) return DataEntry{};
        const NodeId node = node_id(static_cast<std::size_t>(known - nodes.begin()));
        entry.record.set.push_back({node, number(at + 1)});
        are_numbers = are_numbers && entry.record.set.back().copy != 0;
        if (number(at + 2) != 0) entry.record.yielded.insert(node);
    }
    std::ranges::sort(entry.record.set, {}, &DataMember::node);
    const bool has_name = !entry.name.empty() && entry.name.size() <= limits::kGroupNameBytes &&
                          is_plain_text(entry.name);
    if (!are_numbers || !has_name || !fault(entry.record).empty())
        return failure("the line is not a valid entry");
    return entry;
}

}  // namespace

Result<std::string> data_text(const ipc::DataFile& file, const std::vector<std::string>& nodes) {
    std::string text = fmt::format("{}\nwitness {}\n", kDataHeading, file.word.number);
    for (const DataEntry& entry : file.entries) {
        const DataRecord& r = entry.record;
        if (!r.exists()) return failure(fmt::format("{} has no record", entry.name));
        text += fmt::format("data {} {} {} {} {} {} {} {:d} {:d}", entry.name, r.lineage, r.id.era,
                            r.id.number, r.forced_over.era, r.forced_over.number, entry.copy,
                            entry.is_relearned,
                            entry.is_split ? 2 : static_cast<int>(entry.is_preserved));
        for (const DataMember& member : r.set) {
            if (rank(member.node) >= nodes.size())
                return failure(fmt::format("the entry for {} names an unknown node", entry.name));
            text += fmt::format(" {} {} {:d}", nodes[rank(member.node)], member.copy,
                                r.yielded.contains(member.node));
        }
        text += '\n';
    }
    return fmt::format("{}{}\n", text, kDataEnd);
}

Result<ipc::DataFile> parse_data_text(std::string_view text,
                                      const std::vector<std::string>& nodes) {
    if (take_until(text, '\n') != kDataHeading)
        return failure("the first line of the file is not a recognised header");
    std::string_view second = take_until(text, '\n');
    const bool names_witness = take_until(second, ' ') == "witness";
    const auto word = whole_number<std::uint64_t>(second);
    if (!names_witness || !word) return failure("line 2 cannot be understood");
    ipc::DataFile file{.entries = {}, .word = {*word}};
    for (std::size_t line = 3; !text.empty(); ++line) {
        const std::vector<std::string_view> words = split(take_until(text, '\n'), ' ');
        if (words.size() == 1 && words.front() == kDataEnd && text.empty()) return file;
        Result<DataEntry> entry = words.front() == "data"
                                      ? parse_data_entry(words, nodes)
                                      : failure("the line begins with an unknown word");
        if (!entry) return failure(fmt::format("line {}: {}", line, entry.error().text));
        if (!entry->record.exists()) continue;
        const bool is_in_order = file.entries.empty() || file.entries.back().name < entry->name;
        if (!is_in_order || file.entries.size() == limits::kDataSets)
            return failure(fmt::format(
                "line {}: the entry is out of order, or the file has too many entries", line));
        file.entries.push_back(std::move(*entry));
    }
    return failure("the file is truncated");
}

}  // namespace hb::master
