// What the suite wrote to the journal of this host: events with their fields, the oldest first. The
// journal outlives daemons and reboots, and journald keeps it within bounds.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/result.hpp"
#include "common/status/incident.hpp"

namespace hb::hactl {

struct JournalPart {
    std::vector<Incident> incidents;
    // Later than was asked for: the journal does not reach back further, or there was too much.
    std::optional<std::int64_t> begins_ms;
};

// What a timeline tells (is_told), from that time on; at most the newest `most`.
[[nodiscard]] Result<JournalPart> read_journal(std::int64_t since_ms, std::size_t most);

}  // namespace hb::hactl
