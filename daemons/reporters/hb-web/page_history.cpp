#include "daemons/reporters/hb-web/page_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

#include "common/status/downtime.hpp"
#include "common/status/incident_html.hpp"

namespace hb::web {

namespace {

constexpr std::size_t kMostEpisodes = 50;
constexpr std::size_t kMostLines = 40;  // of one episode
constexpr std::int64_t kDayMs = 86'400'000;

double percent_of_week(std::int64_t ms) {
    return 100 * static_cast<double>(ms) / kWeekMs;
}

// The bar is SVG because the content policy forbids style attributes. A block is never thinner
// than its outline, so an outage of a second can be seen.
std::string bar_block(Period part, Period week, const char* tone, const char* what) {
    return fmt::format(
        "<rect class=\"{}\" x=\"{:.2f}%\" width=\"{:.2f}%\" y=\"1\" height=\"30\">"
        "<title>{} from {}</title></rect>\n",
        tone, percent_of_week(part.from_ms - week.from_ms),
        std::max(0.01, percent_of_week(part.to_ms - part.from_ms)), what,
        html::date_and_time(part.from_ms));
}

std::string bar_text(std::int64_t at_ms, Period week, int y, const char* tone, const char* text) {
    return fmt::format("<text class=\"{}\" x=\"{:.2f}%\" y=\"{}\">{}</text>\n", tone,
                       percent_of_week(at_ms - week.from_ms), y, text);
}

std::string bar_days(Period week) {
    constexpr std::array kNames{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    std::string text;
    for (std::int64_t ms = week.from_ms; ms <= week.to_ms; ms += kDayMs) {
        const std::tm day = html::local_time(ms);
        const std::int64_t midnight = ms - (ms + day.tm_gmtoff * 1000) % kDayMs;
        const Period shown{std::max(midnight, week.from_ms),
                           std::min(midnight + kDayMs, week.to_ms)};
        if (midnight > week.from_ms)
            text += fmt::format("<line x1=\"{0:.2f}%\" x2=\"{0:.2f}%\" y2=\"32\"/>\n",
                                percent_of_week(midnight - week.from_ms));
        if (shown.to_ms - shown.from_ms > kDayMs / 3)
            text += bar_text((shown.from_ms + shown.to_ms) / 2, week, 58, "idle",
                             kNames.at(static_cast<std::size_t>(day.tm_wday)));
    }
    return text;
}

std::string week_section(const std::vector<Episode>& episodes, std::int64_t begins_ms,
                         std::int64_t now_ms) {
    const Period week{now_ms - kWeekMs, now_ms};
    const DowntimeSummary summary = summarize_downtimes(downtimes_of(episodes), week);
    const std::vector<Period> recorded =
        recorded_periods(episodes, {std::max(week.from_ms, begins_ms), now_ms});
    const std::int64_t unknown_ms = kWeekMs - total_ms_of(recorded);
    std::string bar;
    for (const Period& part : recorded)
        bar += bar_block(part, week, "good", "Recorded");
    bar += bar_days(week);
    for (const Period& move : summary.moves)
        bar += bar_block(move, week, "move", "Move") +
               bar_text(move.from_ms, week, 44, "move", "&#x2192;");
    for (const Period& outage : summary.outages)
        bar += bar_block(outage, week, "bad", "Outage") +
               bar_text((outage.from_ms + outage.to_ms) / 2, week, -4, "bad", "&#x2715;");
    return fmt::format(
        "<section>\n<h2>Last seven days</h2>\n<div class=\"card pad\">\n"
        "<dl class=\"figures\">\n{}{}</dl>\n"
        "<svg class=\"gap\" role=\"img\" aria-label=\"Chart of the last seven days. The list of "
        "incidents below gives the times.\">\n{}</svg>\n"
        "<ul class=\"legend\"><li><i class=\"good\"></i>No outage seen</li>"
        "<li class=\"sign bad\">Outage</li><li class=\"sign move\">Move</li>"
        "<li><i class=\"gap\"></i>No record on this node</li></ul>\n</div>\n</section>\n",
        html::figures(summary),
        html::figure("No record", unknown_ms == 0 ? "no gaps" : html::length(unknown_ms)), bar);
}

}  // namespace

std::string history_sections(const ClusterStatus& status, const Incidents& incidents,
                             std::int64_t now_ms) {
    std::vector<Incident> all = incidents.until(now_ms);
    // Older incidents may have been dropped, so the gaps before the oldest one are not known.
    std::int64_t begins_ms = incidents.all().empty() ? now_ms : incidents.all().front().at_ms;
    if (status.outages) {
        begins_ms = std::max(begins_ms, status.outages->began_ms);
        std::ranges::move(recorded_incidents(*status.outages, status.groups, {0, now_ms}),
                          std::back_inserter(all));
    }
    const std::vector<Episode> episodes = episodes_of(std::move(all));
    std::string text = week_section(episodes, begins_ms, now_ms);
    text += "<section>\n<h2>Incidents</h2>\n<div class=\"card\">\n";
    for (std::size_t n = 1; n <= std::min(episodes.size(), kMostEpisodes); ++n)
        text += html::episode(episodes[episodes.size() - n], kMostLines);
    if (episodes.empty()) text += "<p class=\"pad\">This node has recorded no incidents.</p>\n";
    return text + "</div>\n</section>\n";
}

}  // namespace hb::web
