// Reads the record of outages. Its entries become incidents, so that they can be listed among the
// events and be combined with those of other nodes. No other incident counts as downtime. All times
// are milliseconds since 1970. Pure.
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

// Returns the entries that reach into the period, which ends now. `groups` provide the labels.
[[nodiscard]] std::vector<Incident> recorded_incidents(const OutageRecord& record,
                                                       const std::vector<GroupSummary>& groups,
                                                       Period within);

// The status page and the metrics cover this time, and so does the timeline by default.
inline constexpr std::int64_t kWeekMs = std::int64_t{7} * 86'400'000;

struct Downtime {
    Period period;
    bool is_planned = false;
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
