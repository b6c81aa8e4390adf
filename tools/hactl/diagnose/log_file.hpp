// The incidents in a file that the directive `logfile` names, for hosts without a journal. Its
// lines have no event names, so they are chosen by their level alone. Pure.
#pragma once

#include <cstdint>
#include <istream>
#include <optional>
#include <string_view>

#include "common/status/incident.hpp"
#include "tools/hactl/diagnose/journal.hpp"

namespace hb::hactl {

// Returns nothing for a line of another program, or below the level notice. A line without a year
// is taken to be from the twelve months before `now_ms`.
[[nodiscard]] std::optional<Incident> incident_of_line(std::string_view line, std::int64_t now_ms);

// Returns the newest `most` incidents from `since_ms` on. A file that was rotated or truncated
// begins later, and the result says so.
[[nodiscard]] JournalPart incidents_in_log(std::istream& file, std::int64_t since_ms,
                                           std::int64_t now_ms, std::size_t most);

}  // namespace hb::hactl
