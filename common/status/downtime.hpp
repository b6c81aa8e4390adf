// When groups were without service, and which times have a record at all, as far as a list of
// incidents shows. All times are milliseconds since 1970. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/status/incident.hpp"

namespace hb {

struct Period {
    std::int64_t from_ms = 0;
    std::int64_t to_ms = 0;
    bool operator==(const Period&) const = default;
};

struct Downtime {
    // In the order of severity. kMove: the record does not say whether the move was planned.
    enum class Kind : std::uint8_t { kMove, kPlannedMove, kOutage };

    std::string group;
    Period period;
    Kind kind{};
};

[[nodiscard]] std::vector<Downtime> downtimes_of(const Episode& episode);
[[nodiscard]] std::vector<Downtime> downtimes_of(const std::vector<Episode>& episodes);

// Downtimes that overlap are merged: a host that fails with three groups is one outage, and so is
// a failover that two nodes have recorded.
struct DowntimeSummary {
    std::vector<Period> outages;
    std::vector<Period> moves;
    std::int64_t total_ms = 0;  // in which at least one group was without service
};
[[nodiscard]] DowntimeSummary summarize_downtimes(const std::vector<Downtime>& all, Period within);

// Returns `within` without the gaps that the status page has noted in its record.
[[nodiscard]] std::vector<Period> recorded_periods(const std::vector<Episode>& episodes,
                                                   Period within);

[[nodiscard]] std::int64_t total_ms_of(const std::vector<Period>& periods);

}  // namespace hb
