// The timelines of a database, and whether one copy can follow another.
//
// PostgreSQL numbers timelines locally, so two promotions can write equal history files. The driver
// therefore adds a mark to each entry, as a comment that replicas and later timelines inherit.
// These functions are pure. A history comes from the peer: a malformed one is refused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace hb::postgresql {

using Lsn = std::uint64_t;  // a position in the write-ahead log (WAL)

[[nodiscard]] std::optional<Lsn> parse_lsn(std::string_view text);
[[nodiscard]] std::string lsn_text(Lsn position);

// A NAME or a TOKEN of docs/interfaces/drivers.md.
[[nodiscard]] bool is_name(std::string_view text);

struct Timeline {
    std::uint32_t number = 1;
    Lsn begin = 0;
    std::string node;  // both are empty unless the driver has begun this timeline
    std::string token;
    // From here on, a server that the driver did not start wrote this timeline. Only the files of
    // later timelines say so.
    std::optional<Lsn> outside_from = {};
    bool operator==(const Timeline& other) const {
        return number == other.number && begin == other.begin && node == other.node &&
               token == other.token;
    }
};

// The ancestors of a timeline, oldest first, and then the timeline itself. It is never empty.
using History = std::vector<Timeline>;

[[nodiscard]] std::string history_file_name(std::uint32_t timeline);
// Timeline 1 has no file: its text is empty.
[[nodiscard]] Result<History> parse_history(std::uint32_t timeline, std::string_view text);
// The line that marks the last entry of a history file.
[[nodiscard]] std::string promotion_mark(std::string_view node, std::string_view token);
// The line that gives `outside_from` of the entry before the last.
[[nodiscard]] std::string outside_mark(Lsn from);

[[nodiscard]] std::uint32_t timeline_at(const History& history, Lsn position);

// The suite has begun none of these timelines, so a clone may have others that look the same.
[[nodiscard]] bool is_before_suite(const History& history);

// The token of a timeline that `hactl data restore` has begun starts like this.
inline constexpr std::string_view kRestoreToken = "restore_";
// An admin has had the primary restored since this copy last followed it.
[[nodiscard]] bool is_before_restore(const History& copy, const History& primary);

enum class Relation {
    kContained,    // the primary has everything that the copy has
    kDiverged,     // the copy has WAL, or knows a timeline, that the primary lacks
    kPrimaryLost,  // the primary's own node wrote that WAL, and has lost it
};

// Each end is the end of all WAL that its node has.
[[nodiscard]] Relation relate(const History& copy, Lsn copy_end, const History& primary,
                              Lsn primary_end);

// pg_rewind does not read the marks. This says whether it finds the true fork without them.
[[nodiscard]] bool rewind_finds_fork(const History& copy, const History& primary);

}  // namespace hb::postgresql
