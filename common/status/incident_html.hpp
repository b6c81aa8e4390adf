// The HTML that the status page and the report of `hactl timeline` share: the style, the summary
// and the list of incidents. Every text is escaped here. Times are local. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>

#include "common/status/downtime.hpp"
#include "common/status/incident.hpp"

namespace hb::html {

// Its classes good, odd, bad, move and idle are the tones. Each has a sign as well as a colour.
[[nodiscard]] std::string_view shared_style();
// From the doctype to <body>.
[[nodiscard]] std::string head(std::string_view title, std::string_view style);

[[nodiscard]] std::tm local_time(std::int64_t ms);
[[nodiscard]] std::string date_and_time(std::int64_t ms);
[[nodiscard]] std::string time_with_ms(std::int64_t ms);
[[nodiscard]] std::string time_with_zone(std::int64_t ms);  // "2026-12-24 03:00:00 CET"
// Has the date only if that is not today's.
[[nodiscard]] std::string short_time(std::int64_t ms, std::int64_t now_ms);
// "3 ms", "1.03 s", "5 min 12 s", "6 d 23 h".
[[nodiscard]] std::string length(std::int64_t ms);

// Items of a <dl class="figures">.
[[nodiscard]] std::string figure(std::string_view name, std::string_view value);
[[nodiscard]] std::string figures(const DowntimeSummary& summary);

// A closed <details>.
[[nodiscard]] std::string episode(const Episode& events, std::size_t most_lines);

}  // namespace hb::html
