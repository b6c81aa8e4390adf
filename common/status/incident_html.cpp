#include "common/status/incident_html.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "common/base/markup.hpp"

namespace hb::html {

namespace {

constexpr std::string_view kSharedStyle = R"(
:root { color-scheme: light dark; --ground: #f1f3f6; --card: #fff; --ink: #171c23; --soft: #515b68;
  --line: #d3d9e0; --good: #14692f; --odd: #7a4d00; --bad: #b3151b; --move: #1a56b0 }
@media screen and (prefers-color-scheme: dark) { :root { --ground: #101317; --card: #1c2128;
  --ink: #e9edf2; --soft: #aab4c0; --line: #39414c; --good: #6fd58c; --odd: #ffc766;
  --bad: #ff9494; --move: #8dbbff } }
.good { --tone: var(--good); --fill: #17753a; --on: #fff; --sign: "\2713" }
.odd { --tone: var(--odd); --fill: #f7bb38; --on: #201600; --sign: "\25b2" }
.bad { --tone: var(--bad); --fill: #bd1e26; --on: #fff; --sign: "\2715" }
.move { --tone: var(--move); --fill: #1f5fbf; --on: #fff; --sign: "\2192" }
.idle, .stale main * { --tone: var(--soft); --fill: #59626e; --on: #fff; --sign: "\25cb" }
* { box-sizing: border-box }
body { font: .95rem/1.45 system-ui, sans-serif; max-width: 84rem; margin: 0 auto;
  padding: .75rem clamp(.6rem, 2vw, 1.5rem) 1.5rem; background: var(--ground); color: var(--ink);
  overflow-wrap: anywhere }
h1, h2, h3, p, ul, dl, dd { margin: 0 } ul { padding: 0; list-style: none }
h2 { font-size: 1.05rem; margin: 1.1rem 0 .4rem }
small { display: block; font-size: .85rem } small, dt, time, th { color: var(--soft) }
code { font-family: ui-monospace, monospace }
:focus-visible { outline: 3px solid var(--ink); outline-offset: 2px }
.sign { color: var(--tone) } .fill { background: var(--fill); color: var(--on) }
.sign::before { content: var(--sign); content: var(--sign) / ""; margin-right: .4em }
.fill .sign { color: inherit }
.card { background: var(--card); border: 1px solid var(--line); border-radius: .6rem }
.pad { padding: .7rem 1rem }
.figures { display: grid; grid-template-columns: repeat(auto-fit, minmax(8.5rem, 1fr));
  gap: .5rem 1rem; margin-bottom: .5rem }
.figures dd { font-size: 1.5rem; font-weight: 700 }
details + details { border-top: 1px solid var(--line) }
summary { padding: .5rem 1rem; cursor: pointer }
summary b { display: inline-block; min-width: 9.6rem; margin: 0 .6rem 0 .2rem; padding: .1rem .6rem;
  border: 1px solid var(--tone); border-radius: 1rem; font-size: .85rem }
summary b.fill { border-radius: .15rem; border-color: transparent }
summary time { margin-right: .6rem; white-space: nowrap }
details > div { padding: 0 1rem .7rem }
table { border-collapse: collapse; width: 100%; font-size: .85rem }
th, td { text-align: left; vertical-align: top; font-weight: 400; padding: .25rem .6rem .25rem 0 }
tbody tr { border-top: 1px solid var(--line) } th:first-child { width: 6.8rem }
@media (max-width: 44rem) { summary time, summary span { display: block } }
@media print { ::details-content { content-visibility: visible } * { print-color-adjust: exact } }
)";

struct Badge {
    const char* classes;
    const char* word;
};

Badge badge_of(const Episode& events, const std::vector<Downtime>& downtimes) {
    const Event& worst = worst_of(events).event;
    const Level level = severity_of(events);
    if (!std::ranges::all_of(downtimes, &Downtime::is_planned)) return {"bad fill", "Outage"};
    if (level >= Level::kError || (level >= Level::kWarn && worst.id == "node-dead"))
        return {"bad fill", "Failure"};
    if (level >= Level::kWarn) return {"odd fill", "Warning"};
    if (!downtimes.empty()) return {"move", "Planned move"};
    return {"idle", is_remark(worst) && interval_ms_of(worst) > 0 ? "No record" : "Notice"};
}

std::string event_row(const Incident& incident) {
    const Event& event = incident.event;
    std::string text = as_markup(event.text);
    if (event.level >= Level::kWarn)
        text = fmt::format("<span class=\"sign {}\">{}</span>",
                           event.level >= Level::kError ? "bad" : "odd", text);
    if (const std::string id = field_of(event, "HB_TRANSITION"); !event.text.contains(id))
        text += fmt::format(" [{}]", as_markup(id));
    if (const std::string reason = field_of(event, "HB_REASON"); !event.text.contains(reason))
        text += fmt::format("<small>{}</small>", as_markup(reason));
    if (!incident.seen_by.empty())
        text = fmt::format("<b>{}:</b> {}", as_markup(incident.seen_by), text);
    return fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td></tr>\n",
                       time_with_ms(incident.at_ms), text);
}

// A downtime is recorded at its end.
std::int64_t began_ms(const Incident& incident) {
    const std::int64_t ms =
        tells_downtime(incident.event) ? interval_ms_of(incident.event).value_or(0) : 0;
    return std::max<std::int64_t>(incident.at_ms - ms, 0);
}

std::string time_of_day(const std::tm& tm) {
    return fmt::format("{:02}:{:02}:{:02}", tm.tm_hour, tm.tm_min, tm.tm_sec);
}

}  // namespace

std::string_view shared_style() {
    return kSharedStyle;
}

std::string head(std::string_view title, std::string_view style) {
    return fmt::format(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
        "<title>{}</title>\n<style>{}</style>\n</head>\n<body>\n",
        as_markup(title), style);
}

std::tm local_time(std::int64_t ms) {
    const std::time_t seconds = ms / 1000;
    std::tm tm{};
    localtime_r(&seconds, &tm);
    return tm;
}

std::string date_and_time(std::int64_t ms) {
    const std::tm tm = local_time(ms);
    return fmt::format("{:04}-{:02}-{:02} {}", tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday,
                       time_of_day(tm));
}

std::string time_with_ms(std::int64_t ms) {
    return fmt::format("{}.{:03}", time_of_day(local_time(ms)), ms % 1000);
}

std::string time_with_zone(std::int64_t ms) {
    const char* const zone = local_time(ms).tm_zone;
    return fmt::format("{} {}", date_and_time(ms), as_markup(zone == nullptr ? "" : zone));
}

std::string short_time(std::int64_t ms, std::int64_t now_ms) {
    const std::tm tm = local_time(ms);
    const std::tm now = local_time(now_ms);
    const bool is_today = tm.tm_year == now.tm_year && tm.tm_yday == now.tm_yday;
    return is_today ? time_of_day(tm) : date_and_time(ms);
}

std::string length(std::int64_t ms) {
    const std::int64_t seconds = ms / 1000;
    const std::int64_t minutes = seconds / 60;
    const std::int64_t hours = minutes / 60;
    if (seconds == 0) return fmt::format("{} ms", ms);
    // Half a millisecond stands for what was cut off, so this rounds as the text of the event does.
    if (minutes == 0) return fmt::format("{:.2f} s", (static_cast<double>(ms) + 0.5) / 1000);
    if (hours == 0) return fmt::format("{} min {} s", minutes, seconds % 60);
    if (hours < 24) return fmt::format("{} h {} min", hours, minutes % 60);
    return fmt::format("{} d {} h", hours / 24, hours % 24);
}

std::string figure(std::string_view name, std::string_view value) {
    return fmt::format("<div><dt>{}</dt><dd>{}</dd></div>\n", as_markup(name), as_markup(value));
}

std::string figures(const DowntimeSummary& summary) {
    std::int64_t longest_ms = 0;
    for (const Period& outage : summary.outages)
        longest_ms = std::max(longest_ms, outage.to_ms - outage.from_ms);
    return figure("Outages", std::to_string(summary.outages.size())) +
           figure("Longest outage", summary.outages.empty() ? "none" : length(longest_ms)) +
           figure("Moves", std::to_string(summary.moves.size())) +
           figure("Without service", length(summary.total_ms));
}

std::string episode(const Episode& events, std::size_t most_lines) {
    const std::vector<Downtime> downtimes = downtimes_of(events);
    const Badge badge = badge_of(events, downtimes);
    const Incident& first = events.front();
    // The id stays the same while an outage goes on, so that an update leaves it open.
    const char kind = is_remark(first.event) ? 'r' : tells_downtime(first.event) ? 'd' : 'e';
    std::string text = fmt::format(
        "<details id=\"{}{}\"><summary><b class=\"sign {}\">{}</b> <time>{}</time> "
        "<span>{}</span></summary>\n<div>\n",
        kind, began_ms(first), badge.classes, badge.word, date_and_time(headline_ms(events)),
        as_markup(headline_of(events)));
    if (!downtimes.empty())
        text +=
            fmt::format("<p>Clients {} without service for {}.</p>\n",
                        has_open_outage(events) ? "have been" : "were",
                        length(summarize_downtimes(downtimes, {0, events.back().at_ms}).total_ms));
    text +=
        "<table>\n<thead><tr><th scope=\"col\">Time</th><th scope=\"col\">Event</th></tr></thead>\n"
        "<tbody>\n";
    for (const Incident& incident : std::span(events).first(std::min(events.size(), most_lines)))
        text += event_row(incident);
    text += "</tbody>\n</table>\n";
    if (events.size() > most_lines)
        text += fmt::format(
            "<p>These are the first {} of {} events. See <code>hactl timeline</code>.</p>\n",
            most_lines, events.size());
    return text + "</div>\n</details>\n";
}

}  // namespace hb::html
