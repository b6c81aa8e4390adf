#include "common/model/data_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <tuple>

#include "common/base/text.hpp"

namespace hb {
namespace {

// The part of a history that follows the newest timeline which it shares with another one.
struct OwnBranch {
    bool shares_any = false;
    std::uint64_t shared_end = 0;  // where that timeline ends in this history
    std::span<const DataTimeline> later;

    [[nodiscard]] bool has_foreign_timeline() const {
        return std::ranges::any_of(later, [](const DataTimeline& t) { return t.token.empty(); });
    }
};

std::uint64_t end_of_timeline(const DataHistory& history, std::size_t index) {
    return index + 1 < history.timelines.size() ? history.timelines[index + 1].begin : history.end;
}

// Two copies that were promoted by hand at one position have timelines that look alike, and hold
// different writes. Only a later token proves that they are one. Timelines from before the suite's
// first promotion are taken on trust, so that an existing replica can be adopted.
bool is_identifiable(const DataHistory& history, std::size_t index) {
    const auto is_foreign = [](const DataTimeline& timeline) { return timeline.token.empty(); };
    return !is_foreign(history.timelines[index]) ||
           std::ranges::all_of(std::span(history.timelines).first(index), is_foreign);
}

OwnBranch branch_of(const DataHistory& own, const DataHistory& other) {
    for (std::size_t count = own.timelines.size(); count > 0; --count)
        if (is_identifiable(own, count - 1) &&
            std::ranges::contains(other.timelines, own.timelines[count - 1]))
            return {true, end_of_timeline(own, count - 1), std::span(own.timelines).subspan(count)};
    return {.later = own.timelines};
}

// Returns how far the history follows the timeline of the position.
std::optional<std::uint64_t> end_on(const DataHistory& history, const DataPosition& position) {
    for (std::size_t at = 0; at < history.timelines.size(); ++at)
        if (history.timelines[at].number == position.timeline &&
            history.timelines[at].token == position.token)
            return end_of_timeline(history, at);
    return std::nullopt;
}

bool is_before_all(std::uint64_t timeline, const DataHistory& history) {
    return !history.timelines.empty() && timeline < history.timelines.front().number;
}

bool is_part_of(const DataHistory& part, const DataHistory& whole) {
    const OwnBranch own = branch_of(part, whole);
    if (!own.shares_any) return own.later.empty() || is_before_all(own.later.back().number, whole);
    return own.later.empty() && own.shared_end <= branch_of(whole, part).shared_end;
}

bool is_foreign_between(const DataHistory& left, const DataHistory& right) {
    return branch_of(left, right).has_foreign_timeline() ||
           branch_of(right, left).has_foreign_timeline();
}

}  // namespace

std::string to_string(const DataPosition& position) {
    return fmt::format("{}/{}/{}", position.timeline, position.token, position.offset);
}

std::optional<DataPosition> parse_data_position(std::string_view text) {
    const auto timeline = whole_number<std::uint64_t>(take_until(text, '/'));
    const std::string_view token = take_until(text, '/');
    const auto offset = whole_number<std::uint64_t>(text);
    if (!timeline || !offset || token.empty() || token.size() > limits::kDataWordBytes ||
        token.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != token.npos)
        return std::nullopt;
    return DataPosition{*timeline, std::string(token), *offset};
}

bool is_later(const DataPosition& one, const DataPosition& other) {
    // The token breaks a tie between two branches. Otherwise each node would keep its own position,
    // and the two would take turns at being promoted.
    return std::tie(one.timeline, one.offset, one.token) >
           std::tie(other.timeline, other.offset, other.token);
}

std::string history_lines(const DataHistory& history) {
    const std::size_t count = std::min(history.timelines.size(), DataHistory::kMostReported);
    std::string text;
    for (const DataTimeline& timeline : std::span(history.timelines).last(count))
        text += fmt::format("timeline={} {} {}\n", timeline.number, timeline.begin,
                            timeline.token.empty() ? "-" : timeline.token);
    return text + fmt::format("end={}\n", history.end);
}

bool has_reached(const DataHistory& history, const DataPosition& position) {
    return is_before_all(position.timeline, history) ||
           end_on(history, position) >= position.offset;
}

Kinship kinship(const DataHistory& one, const DataHistory& other) {
    const bool has_all = is_part_of(other, one);
    if (is_part_of(one, other)) return has_all ? Kinship::kEqual : Kinship::kBehind;
    if (has_all) return Kinship::kAhead;
    // Many failed promotions on one node push the shared timeline out of its report.
    return branch_of(one, other).shares_any && is_foreign_between(one, other)
               ? Kinship::kForeignFork
               : Kinship::kFork;
}

std::uint64_t fork_offset(const DataHistory& left, const DataHistory& right) {
    return std::min(branch_of(left, right).shared_end, branch_of(right, left).shared_end);
}

RewindLoss loss_by_rewind(const DataHistory& copy, const std::optional<DataPosition>& acknowledged,
                          const DataHistory& primary) {
    if (is_part_of(copy, primary)) return RewindLoss::kNothing;
    // A replica outside the in-sync set may have heard of a position before it got there.
    if (acknowledged)
        if (const auto own_end = end_on(copy, *acknowledged);
            own_end && std::min(*own_end, acknowledged->offset) > fork_offset(copy, primary))
            return RewindLoss::kAcknowledged;
    // Damage may have cut the copy off before the timeline of the position. If the primary lacks
    // that timeline too, nothing shows which of the copy's writes led up to it.
    if (acknowledged && !end_on(copy, *acknowledged) && !end_on(primary, *acknowledged) &&
        !is_before_all(acknowledged->timeline, primary) && !copy.timelines.empty() &&
        acknowledged->timeline > copy.timelines.back().number)
        return RewindLoss::kAcknowledged;
    return is_foreign_between(copy, primary) ? RewindLoss::kUnexplained : RewindLoss::kTail;
}

}  // namespace hb
