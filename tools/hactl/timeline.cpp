#include "tools/hactl/timeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>

#include "common/base/markup.hpp"
#include "common/base/text.hpp"

namespace hb::hactl {

namespace {

std::tm local_time_of(std::int64_t ms) {
    const std::time_t seconds = ms / 1000;
    std::tm tm{};
    localtime_r(&seconds, &tm);
    return tm;
}
std::string day_and_time(std::int64_t ms) {
    const std::tm t = local_time_of(ms);
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}", t.tm_year + 1900, t.tm_mon + 1,
                       t.tm_mday, t.tm_hour, t.tm_min, t.tm_sec);
}
std::string time_with_ms(std::int64_t ms) {
    const std::tm t = local_time_of(ms);
    return fmt::format("{:02}:{:02}:{:02}.{:03}", t.tm_hour, t.tm_min, t.tm_sec, ms % 1000);
}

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

constexpr std::string_view kHtmlHead = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>What happened</title>
<style>
:root { color-scheme: light dark; --bad: #b3151b; --odd: #7a4d00 }
@media (prefers-color-scheme: dark) { :root { --bad: #ff8a8a; --odd: #ffc766 } }
body { font: 1rem/1.5 system-ui, sans-serif; max-width: 70rem; margin: 0 auto; padding: 1rem }
h1 { font-size: 1.4rem } h2 { font-size: 1.1rem; margin: 1.5rem 0 .3rem }
table { border-collapse: collapse; width: 100% }
td { vertical-align: top; padding: .2rem .8rem .2rem 0; border-top: 1px solid #8888;
     overflow-wrap: anywhere }
td:nth-child(-n+2) { white-space: nowrap }
.bad { color: var(--bad) } .odd { color: var(--odd) }
</style>
<h1>What happened</h1>
)";

}  // namespace

std::string unknown_before(std::int64_t begins_ms) {
    return fmt::format(
        "The journal of this host is read back to {} only: what happened before that is not known.",
        day_and_time(begins_ms));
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
        return text + (begins_ms ? "Nothing happened since then.\n" : "Nothing happened.\n");
    std::size_t width = 0;
    for (const Episode& episode : episodes)
        for (const Incident& incident : episode)
            width = std::max(width, incident.seen_by.size());
    for (const Episode& episode : episodes) {
        text += fmt::format("{}{}  {}\n", text.empty() ? "" : "\n",
                            day_and_time(episode.front().at_ms), headline_of(episode));
        for (const Incident& incident : episode)
            text += fmt::format("  {}  {:<{}}  {}\n", time_with_ms(incident.at_ms),
                                incident.seen_by, width, line_of(incident));
    }
    return text;
}

std::string timeline_html(const std::vector<Episode>& episodes,
                          std::optional<std::int64_t> begins_ms) {
    std::string text(kHtmlHead);
    if (begins_ms) text += fmt::format("<p>{}\n", unknown_before(*begins_ms));
    if (episodes.empty()) text += "<p>Nothing.\n";
    const auto colour = [](Level level) {
        return level >= Level::kError ? "bad" : level >= Level::kWarn ? "odd" : "";
    };
    for (const Episode& episode : episodes) {
        text += fmt::format("<h2 class=\"{}\">{}: {}</h2>\n<table>\n", colour(gravest(episode)),
                            day_and_time(episode.front().at_ms), as_markup(headline_of(episode)));
        for (const Incident& incident : episode)
            text += fmt::format("<tr><td>{}<td>{}<td class=\"{}\">{}\n",
                                time_with_ms(incident.at_ms), as_markup(incident.seen_by),
                                colour(incident.event.level), as_markup(line_of(incident)));
        text += "</table>\n";
    }
    return text;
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
