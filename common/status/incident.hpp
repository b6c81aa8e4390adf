// What happened, with its time: on the status page and in `hactl timeline`. What came close
// together is one episode, with one sentence above it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/model/cluster_status.hpp"

namespace hb {

struct Incident {
    std::int64_t at_ms = 0;  // since 1970
    Event event;
    std::string seen_by = {};  // node; empty: this one
};

// What an admin looks for in the morning; the journal has the rest.
[[nodiscard]] bool is_incident(const Event& event);
// The same, and what was decided.
[[nodiscard]] bool is_told(const Event& event);

// Says why the group is where it is.
[[nodiscard]] Event reason_event(const ClusterStatus& status, const GroupSummary& group);
// What one status says of groups that the one before did not, and that no event tells: why they are
// where they are.
[[nodiscard]] std::vector<Event> news_of(const ClusterStatus& before, const ClusterStatus& after);

// Describes an outage that is over.
[[nodiscard]] Event unserved_event(const GroupName& group, const std::string& shown,
                                   Duration length);
// Describes an outage that is still going on.
[[nodiscard]] Event still_unserved_event(const GroupName& group, const std::string& shown,
                                         Duration length);
// Returns the outages that are going on. No log has them, because an outage is logged at its end.
[[nodiscard]] std::vector<Incident> open_outages(const ClusterStatus& status, std::int64_t now_ms);

// The value of a field of an event; empty: it has none.
[[nodiscard]] std::string field_of(const Event& event, std::string_view name);

// HB_INTERVAL_MS, bounded so that the numbers of a damaged file cannot overflow.
[[nodiscard]] std::optional<std::int64_t> interval_ms_of(const Event& event);
// Does the event say for how long a group had been without service?
[[nodiscard]] bool tells_downtime(const Event& event);
// Is it a note of the status page about its own record? Its interval is the length of a gap.
[[nodiscard]] bool is_remark(const Event& event);
// An entry of the record of outages is an event with this id. Its field is "yes" or "no".
inline constexpr const char* kRecordedEvent = "downtime";
inline constexpr const char* kPlannedField = "HB_PLANNED";

// The oldest first. Never empty.
using Episode = std::vector<Incident>;

// Without what is no news to an admin. The oldest first.
[[nodiscard]] std::vector<Episode> episodes_of(std::vector<Incident> incidents);
// Was an outage still going on at the end of the episode?
[[nodiscard]] bool has_open_outage(const Episode& episode);
// A split brain comes first, then an outage that is going on, and then the most severe event.
[[nodiscard]] const Incident& worst_of(const Episode& episode);
// The level of that event, or a lower one if the suite's ordinary work also causes the event.
[[nodiscard]] Level severity_of(const Episode& episode);
// Quotes the worst event. The lines of a log file cannot be ranked, so they are only counted.
[[nodiscard]] std::string headline_of(const Episode& episode);
// Returns the time of the event that the headline quotes, or else that of the first event.
[[nodiscard]] std::int64_t headline_ms(const Episode& episode);

// `hactl timeline --json`, and what hb-web keeps on disk.
[[nodiscard]] std::string episodes_json(const std::vector<Episode>& episodes);
// The incidents of all episodes, in their order.
[[nodiscard]] Result<std::vector<Incident>> parse_episodes(std::string_view text);

[[nodiscard]] const char* to_string(Level level);  // "warning"
// "250 ms", "12 s", "3 min", "5 h", "12 days".
[[nodiscard]] std::string people_time(Duration d);

}  // namespace hb
