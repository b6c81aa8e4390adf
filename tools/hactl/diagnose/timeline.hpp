// hactl timeline: what happened lately, as one picture: what was seen, what was decided, how long
// clients were without a group. From the journals of one host or several. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/status/downtime.hpp"
#include "common/status/incident.hpp"

namespace hb::hactl {

// Their episodes, with nothing in any text that steers a terminal or turns the direction of
// writing.
[[nodiscard]] std::vector<Episode> timeline_of(std::vector<Incident> incidents);

// `begins_ms`: nothing is known of this host before then, although that was asked for.
[[nodiscard]] std::string unknown_before(std::int64_t begins_ms);
[[nodiscard]] std::string show_timeline(const std::vector<Episode>& episodes,
                                        std::optional<std::int64_t> begins_ms = {});
// The figures of the report as one line. `recorded_ms`: the record of outages begins then.
[[nodiscard]] std::string show_figures(const std::vector<Episode>& episodes, Period period,
                                       std::int64_t recorded_ms);
// A report on the period that was asked for: a summary, then the incidents, the newest first.
// Without a record of outages, the summary has no figures.
[[nodiscard]] std::string timeline_html(const std::vector<Episode>& episodes, Period period,
                                        std::optional<std::int64_t> begins_ms = {},
                                        std::optional<std::int64_t> recorded_ms = {});

// "90min", "12h", "7d", "2026-12-24", "2026-12-24 03:00": since 1970. None: none of these.
[[nodiscard]] std::optional<std::int64_t> parse_since(std::string_view text, std::int64_t now_ms);

}  // namespace hb::hactl
