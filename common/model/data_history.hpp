// Which writes a copy of replicated data holds, and how two copies are related
// (docs/internals/protocol.md, D20 to D23). These functions are pure, and give an answer for any
// history that a peer may send.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"

namespace hb {

// The writes of one promotion. Numbers grow along a history, but two histories may use the same.
struct DataTimeline {
    std::uint64_t number = 0;
    std::uint64_t begin = 0;
    std::string token;  // empty: the suite did not begin this timeline
    HB_FIELDS(DataTimeline, HB_F(number), HB_F(begin),
              HB_F(token, NameOrNone{limits::kDataWordBytes}))
};

struct DataHistory {
    static constexpr std::size_t kMostReported = 8;

    std::vector<DataTimeline> timelines;  // oldest first; a report has only the newest ones
    std::uint64_t end = 0;
    HB_FIELDS(DataHistory, HB_F(timelines, Most{kMostReported}), HB_F(end))
};

// The end of a write on a timeline that the suite began.
struct DataPosition {
    std::uint64_t timeline = 0;
    std::string token;
    std::uint64_t offset = 0;
    HB_FIELDS(DataPosition, HB_F(timeline), HB_F(token, Name{limits::kDataWordBytes}), HB_F(offset))
};

// "TIMELINE/TOKEN/OFFSET"
[[nodiscard]] std::string to_string(const DataPosition& position);
[[nodiscard]] std::optional<DataPosition> parse_data_position(std::string_view text);
// Of two positions in one history, is the first the later one?
[[nodiscard]] bool is_later(const DataPosition& one, const DataPosition& other);

// The lines `timeline=` and `end=` of a driver's status.
[[nodiscard]] std::string history_lines(const DataHistory& history);

// A position that is older than all reported timelines counts as reached.
[[nodiscard]] bool has_reached(const DataHistory& history, const DataPosition& position);

enum class Kinship : std::uint8_t {
    kEqual,
    kBehind,
    kAhead,
    kFork,         // each has writes that the other lacks, as after a takeover
    kForeignFork,  // the same, but a timeline that the suite did not begin lies between them
};
[[nodiscard]] Kinship kinship(const DataHistory& one, const DataHistory& other);
// Returns the offset up to which the two are equal.
[[nodiscard]] std::uint64_t fork_offset(const DataHistory& left, const DataHistory& right);

// D22: what a copy would lose if it were made equal to the primary.
enum class RewindLoss : std::uint8_t {
    kNothing,
    kTail,          // writes that are not known to have been acknowledged
    kAcknowledged,  // writes before the saved position
    kUnexplained,   // writes on either side of a fork that the suite did not make
};
[[nodiscard]] RewindLoss loss_by_rewind(const DataHistory& copy,
                                        const std::optional<DataPosition>& acknowledged,
                                        const DataHistory& primary);

}  // namespace hb
