#include "tools/hactl/diagnose/timeline.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <set>

#include "common/base/markup.hpp"
#include "common/base/text.hpp"
#include "common/status/incident_html.hpp"

namespace hb::hactl {

namespace {

std::string line_of(const Incident& incident) {
    const std::string transition = field_of(incident.event, "HB_TRANSITION");
    const bool is_said = transition.empty() || incident.event.text.contains(transition);
    return incident.event.text + (is_said ? "" : fmt::format(" [{}]", transition));
}

// Unicode's marks, embeddings, overrides and isolates of direction, and its two line breaks. Each
// range has the first and the last in UTF-8, which sorts as the characters do.
struct SteeringRange {
    std::string_view first, last;
};
constexpr std::array<SteeringRange, 4> kSteering{{{"\xd8\x9c", "\xd8\x9c"},
                                                  {"\xe2\x80\x8e", "\xe2\x80\x8f"},
                                                  {"\xe2\x80\xa8", "\xe2\x80\xae"},
                                                  {"\xe2\x81\xa6", "\xe2\x81\xa9"}}};

void make_printable(std::string& text) {
    const std::string plain = plain_text(text, text.size());
    text.clear();
    for (std::string_view rest = plain; !rest.empty();) {
        const auto range = std::ranges::find_if(kSteering, [&](const SteeringRange& r) {
            const std::string_view character = rest.substr(0, r.first.size());
            return character >= r.first && character <= r.last;
        });
        const bool steers = range != kSteering.end();
        text += steers ? ' ' : rest.front();
        rest.remove_prefix(steers ? range->first.size() : 1);
    }
}

// The files of other nodes may cover more than was asked for.
Period period_with(const std::vector<Episode>& episodes, Period period) {
    if (episodes.empty()) return period;
    return {std::min(period.from_ms, episodes.front().front().at_ms),
            std::max(period.to_ms, episodes.back().back().at_ms)};
}

DowntimeSummary timeline_summary(const std::vector<Episode>& episodes, Period period) {
    return summarize_downtimes(downtimes_of(episodes), period_with(episodes, period));
}

std::string report_summary(const std::vector<Episode>& episodes, Period period,
                           std::optional<std::int64_t> recorded_ms) {
    std::set<std::string> nodes;
    for (const Episode& episode : episodes)
        for (const Incident& incident : episode)
            if (!incident.seen_by.empty()) nodes.insert(as_markup(incident.seen_by));
    std::string text;
    if (!nodes.empty())
        text = fmt::format("<p>The events were logged by {}.</p>\n", fmt::join(nodes, ", "));
    text += "<h2>Summary</h2>\n";
    if (!recorded_ms)
        return text +
               "<p class=\"card pad\">Outages cannot be counted, because this node's record of "
               "outages is not available.</p>\n";
    return text +
           fmt::format(
               "<div class=\"card pad\">\n<dl class=\"figures\">\n{}</dl>\n"
               "<small>The time without service is the total time in which at least one group was "
               "down, including planned moves. This node's record of outages begins at {}. To "
               "cover "
               "the times when this node was off, add the timelines of the other nodes with "
               "<code>--with</code>.</small>\n</div>\n",
               html::figures(timeline_summary(episodes, period)),
               html::date_and_time(*recorded_ms));
}

}  // namespace

std::string unknown_before(std::int64_t begins_ms) {
    return fmt::format(
        "The log of this host goes back only to {}. What happened before that is not known.",
        html::date_and_time(begins_ms));
}

std::vector<Episode> timeline_of(std::vector<Incident> incidents) {
    for (Incident& incident : incidents) {
        for (std::string* text : {&incident.seen_by, &incident.event.id, &incident.event.text})
            make_printable(*text);
        for (auto& [name, value] : incident.event.fields) {
            make_printable(name);
            make_printable(value);
        }
    }
    return episodes_of(std::move(incidents));
}

std::string show_timeline(const std::vector<Episode>& episodes,
                          std::optional<std::int64_t> begins_ms) {
    std::string text = begins_ms ? unknown_before(*begins_ms) + "\n" : "";
    if (episodes.empty())
        return text + (begins_ms ? "Nothing has happened since then.\n" : "Nothing happened.\n");
    std::size_t width = 0;
    for (const Episode& episode : episodes)
        for (const Incident& incident : episode)
            width = std::max(width, incident.seen_by.size());
    for (const Episode& episode : episodes) {
        text += fmt::format("{}{}  {}\n", text.empty() ? "" : "\n",
                            html::date_and_time(headline_ms(episode)), headline_of(episode));
        for (const Incident& incident : episode)
            text += fmt::format("  {}  {:<{}}  {}\n", html::time_with_ms(incident.at_ms),
                                incident.seen_by, width, line_of(incident));
    }
    return text;
}

std::string show_figures(const std::vector<Episode>& episodes, Period period,
                         std::int64_t recorded_ms) {
    const DowntimeSummary summary = timeline_summary(episodes, period);
    return fmt::format("Since {}: {}, {}, {} without service.\n",
                       html::date_and_time(std::max(period.from_ms, recorded_ms)),
                       counted(summary.outages.size(), "outage"),
                       counted(summary.moves.size(), "planned move"),
                       html::length(summary.total_ms));
}

std::string timeline_html(const std::vector<Episode>& episodes, Period period,
                          std::optional<std::int64_t> begins_ms,
                          std::optional<std::int64_t> recorded_ms) {
    // The record of outages may reach further back than the log.
    const std::string summary = report_summary(episodes, period, recorded_ms);
    period = period_with(episodes, {std::max(period.from_ms, begins_ms.value_or(0)), period.to_ms});
    std::string text = html::head("Incident report", html::shared_style());
    text += fmt::format("<main>\n<h1>Incident report</h1>\n<p>Period: <b>{}</b> to <b>{}</b></p>\n",
                        html::time_with_zone(period.from_ms), html::time_with_zone(period.to_ms));
    if (begins_ms)
        text += fmt::format("<p class=\"sign odd\">{}</p>\n", unknown_before(*begins_ms));
    text += summary;
    text += "<h2>Incidents, newest first</h2>\n<div class=\"card\">\n";
    for (std::size_t n = episodes.size(); n > 0; --n)
        text += html::episode(episodes[n - 1], episodes[n - 1].size());
    if (episodes.empty()) text += "<p class=\"pad\">No incidents were logged.</p>\n";
    return text + "</div>\n</main>\n</body>\n</html>\n";
}

std::optional<std::int64_t> parse_since(std::string_view text, std::int64_t now_ms) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
    const std::int64_t seconds = unit == "s"     ? 1
                                 : unit == "min" ? 60
                                 : unit == "h"   ? 3600
                                 : unit == "d"   ? 86400
                                                 : 0;
    if (error == std::errc{} && seconds > 0 && number > 0 && number < 1'000'000'000)
        return now_ms - number * seconds * 1000;
    std::tm day{};
    day.tm_isdst = -1;
    const std::string words(text);
    for (const char* form : {"%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d"}) {
        const char* const rest = ::strptime(words.c_str(), form, &day);
        if (rest != nullptr && *rest == '\0') return std::int64_t{::mktime(&day)} * 1000;
    }
    return std::nullopt;
}

}  // namespace hb::hactl
