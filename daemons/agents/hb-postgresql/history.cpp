#include "daemons/agents/hb-postgresql/history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::postgresql {
namespace {

constexpr std::string_view kMarkStart = "# ha-suite promotion ";
constexpr std::string_view kOutsideStart = "# ha-suite outside ";
constexpr std::size_t kLongestHistory = std::size_t{16} << 20U;

std::string_view take_field(std::string_view& line) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
    const auto field = line.substr(0, line.find_first_of(" \t\r"));
    line.remove_prefix(field.size());
    return field;
}

std::size_t shared_timelines(const History& one, const History& other) {
    return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

}  // namespace

std::optional<Lsn> parse_lsn(std::string_view text) {
    const auto high = whole_number<std::uint32_t>(take_until(text, '/'), 16);
    const auto low = whole_number<std::uint32_t>(text, 16);
    if (!high || !low) return std::nullopt;
    return (Lsn{*high} << 32U) | *low;
}

std::string lsn_text(Lsn position) {
    return fmt::format("{:X}/{:X}", position >> 32U, position & 0xffffffffU);
}

bool is_name(std::string_view text) {
    return !text.empty() && text.size() <= 63 &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == text.npos;
}

std::string history_file_name(std::uint32_t timeline) {
    return fmt::format("{:08X}.history", timeline);
}

Result<History> parse_history(std::uint32_t timeline, std::string_view text) {
    const auto refuse = [&](std::string_view why) {
        return failure(fmt::format("{} {}", history_file_name(timeline), why));
    };
    if (text.size() > kLongestHistory) return refuse("is larger than 16 MB");
    // A line names a timeline and its end, so the number of the next one is known a line later.
    History history{Timeline{}};
    std::uint32_t previous = 0;
    while (!text.empty()) {
        auto line = take_until(text, '\n');
        if (line.starts_with(kMarkStart)) {
            line.remove_prefix(kMarkStart.size());
            const auto token = take_field(line);
            const auto node = take_field(line);
            if (!is_name(token) || node.empty() || previous == 0)
                return refuse("has a malformed ha-suite comment line");
            history.back().token = token;
            history.back().node = plain_text(node, 255);
            continue;
        }
        if (line.starts_with(kOutsideStart) && history.size() > 1)
            history[history.size() - 2].outside_from = parse_lsn(line.substr(kOutsideStart.size()));
        const auto first = take_field(line);
        if (first.empty() || first.starts_with('#')) continue;
        const auto number = whole_number<std::uint32_t>(first);
        const auto end = parse_lsn(take_field(line));
        if (!number || !end)
            return refuse("has a line that lacks a valid timeline ID or WAL position");
        if (*number <= previous) return refuse("does not list its timelines in ascending order");
        history.back().number = previous = *number;
        history.push_back({.begin = *end});
    }
    if (timeline <= previous) return refuse("lists a parent timeline whose ID is too high");
    if (timeline > 1 && previous == 0) return refuse("lists no parent timeline");
    history.back().number = timeline;
    return history;
}

std::string promotion_mark(std::string_view node, std::string_view token) {
    return fmt::format("{}{} {}\n", kMarkStart, token, node);
}

std::string outside_mark(Lsn from) {
    return fmt::format("{}{}\n", kOutsideStart, lsn_text(from));
}

std::uint32_t timeline_at(const History& history, Lsn position) {
    std::uint32_t found = history.front().number;
    for (const auto& timeline : history)
        if (timeline.begin <= position) found = timeline.number;
    return found;
}

bool is_before_suite(const History& history) {
    return std::ranges::all_of(history, [](const Timeline& one) { return one.token.empty(); });
}

bool is_before_restore(const History& copy, const History& primary) {
    return std::ranges::any_of(primary, [&](const Timeline& one) {
        return one.token.starts_with(kRestoreToken) && one.number > copy.back().number;
    });
}

Relation relate(const History& copy, Lsn copy_end, const History& primary, Lsn primary_end) {
    const auto shared = shared_timelines(copy, primary);
    const bool primary_went_on = shared < primary.size();
    if (shared == copy.size() &&
        copy_end <= (primary_went_on ? primary[shared].begin : primary_end))
        return Relation::kContained;
    // If another node began the first timeline that the copy lacks, that was an ordinary takeover,
    // and the primary's node gave up its writes when it rejoined.
    const auto& node = primary.back().node;
    const bool got_from_node =
        !node.empty() && copy.back().node == node && copy_end > copy.back().begin;
    if (got_from_node && (!primary_went_on || primary[shared].node == node))
        return Relation::kPrimaryLost;
    return Relation::kDiverged;
}

bool rewind_finds_fork(const History& copy, const History& primary) {
    const auto shared = shared_timelines(copy, primary);
    if (shared == 0 || shared == primary.size()) return false;
    if (copy.back().number == primary.back().number) return false;
    // With one number for two timelines, the names of their WAL files collide as well.
    return shared == copy.size() || copy[shared].number != primary[shared].number;
}

}  // namespace hb::postgresql
