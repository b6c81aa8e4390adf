#include "daemons/hb-web/page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <span>
#include <vector>

#include "common/base/group_name.hpp"
#include "common/base/markup.hpp"
#include "common/base/text.hpp"
#include "common/status/data_problems.hpp"
#include "common/status/obstacle.hpp"
#include "common/status/verdict.hpp"

namespace hb::web {

namespace {

constexpr std::size_t kMostEpisodes = 50;
constexpr std::size_t kMostLines = 40;  // of one episode

constexpr std::string_view kHead = R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<style>
:root { color-scheme: light dark; --paper: #fff; --ink: #1b1b1b; --soft: #555; --line: #ccc;
        --good: #1a6b2c; --bad: #b3151b; --odd: #7a4d00 }
@media (prefers-color-scheme: dark) { :root { --paper: #16181a; --ink: #e8e8e8; --soft: #b4b4b4;
        --line: #444; --good: #7bd88f; --bad: #ff8f8f; --odd: #ffc766 } }
body { font: 1rem/1.5 system-ui, sans-serif; max-width: 60rem; margin: 0 auto; padding: 1rem;
       background: var(--paper); color: var(--ink); overflow-wrap: anywhere }
h1 { font-size: 1.5rem; line-height: 1.25; margin: 0 0 .5rem }
h2 { font-size: 1.1rem; margin: 1.5rem 0 .3rem }
p, ul { margin: .3rem 0 } ul { padding-left: 1.2rem }
table { border-collapse: collapse; width: 100% }
th, td { text-align: left; vertical-align: top; padding: .3rem .6rem .3rem 0;
         border-top: 1px solid var(--line) }
th { font-weight: 600 } th[scope=row] { width: 30% }
@media (max-width: 30rem) { th[scope=row] { width: 40% } }
thead th { color: var(--soft); font-weight: 400; border: 0 }
details, .alone { border-top: 1px solid var(--line) }
summary, .alone { margin: 0; padding: .4rem 0 } summary { cursor: pointer }
details > * { margin-left: 1.1rem } details > summary { margin: 0 }
details table { margin-bottom: .5rem; width: calc(100% - 1.1rem) }
details th[scope=row] { font-weight: 400; width: 5rem }
:focus-visible { outline: 3px solid var(--ink); outline-offset: 2px }
button, footer a { display: inline-block; font: inherit; color: var(--ink); padding: .25rem .75rem;
                   border: 1px solid var(--soft); border-radius: .25rem; background: var(--paper);
                   text-decoration: none }
footer { margin-top: 2rem } small, footer { color: var(--soft) } small { font-size: .9rem }
.good { color: var(--good) } .bad { color: var(--bad) } .odd { color: var(--odd) }
</style>
</head>
<body>
<p id="silence" role="alert" class="bad"></p>
<main>
)";

// Renews what has changed, and leaves alone what is being read: open episodes and the focus.
constexpr std::string_view kTail = R"(<button type="button" hidden>Pause</button>
</footer>
<script>
const part = (page, name) => page.querySelector(name);
const silence = part(document, "#silence"), button = part(document, "button");
let last = "", paused = false;
button.hidden = false;
button.onclick = () => { paused = !paused; button.textContent = paused ? "Go on" : "Pause"; };
function renew(page) {
  part(document, "#now").textContent = part(page, "#now").textContent;
  const text = part(page, "main").innerHTML;
  if (text === last) return;
  last = text;
  const was = new Map([...document.querySelectorAll("details")].map(e => [e.id, e.open]));
  const focused = document.activeElement.parentElement?.id;
  document.title = page.title;
  part(document, "main").innerHTML = text;
  for (const e of document.querySelectorAll("details")) e.open = was.get(e.id) ?? e.open;
  if (was.has(focused)) document.getElementById(focused)?.firstElementChild.focus();
}
setInterval(async () => {
  if (paused) return;
  try {
    const answer = await fetch(location, { cache: "no-store" });
    if (!answer.ok) throw answer;
    renew(new DOMParser().parseFromString(await answer.text(), "text/html"));
    silence.textContent = "";
  } catch {
    const since = part(document, "#now").textContent;
    if (!silence.textContent) silence.textContent = `No answer: all below is of ${since}.`;
    document.title = "No answer";
  }
}, 2000);
</script>
</body>
</html>
)";

std::string_view between(std::string_view text, std::string_view begin, std::string_view end) {
    text.remove_prefix(text.find(begin) + begin.size());
    return text.substr(0, text.find(end));
}

std::tm local_time(std::int64_t ms) {
    const std::time_t seconds = ms / 1000;
    std::tm tm{};
    localtime_r(&seconds, &tm);
    return tm;
}

std::string time_of_day(const std::tm& tm) {
    return fmt::format("{:02}:{:02}:{:02}", tm.tm_hour, tm.tm_min, tm.tm_sec);
}

// With its date if that is not today's.
std::string clock_of(std::int64_t ms, std::int64_t now_ms = 0) {
    const std::tm tm = local_time(ms);
    const std::tm now = local_time(now_ms);
    if (tm.tm_year == now.tm_year && tm.tm_yday == now.tm_yday) return time_of_day(tm);
    return fmt::format("{:04}-{:02}-{:02} {}", tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday,
                       time_of_day(tm));
}

const char* colour_of(Level level) {
    return level >= Level::kError ? "bad" : level >= Level::kWarn ? "odd" : "";
}

// " class="bad""; empty: as all text.
std::string in_colour(std::string_view colour) {
    return colour.empty() ? "" : fmt::format(" class=\"{}\"", colour);
}

std::string small(std::string_view text, std::string_view colour = {}) {
    if (text.empty()) return {};
    return fmt::format("<br><small{}>{}</small>", in_colour(colour), as_markup(text));
}

std::string row(std::string_view head, const char* colour, std::string_view text,
                const std::string& more) {
    return fmt::format("<tr><th scope=\"row\">{}</th><td><span{}>{}</span>{}</td></tr>\n",
                       as_markup(head), in_colour(colour), as_markup(text), more);
}

void begin_section(std::string& page, const char* title, const char* id) {
    page += fmt::format("<section aria-labelledby=\"{0}\">\n<h2 id=\"{0}\">{1}</h2>\n", id, title);
}
void begin_table(std::string& page, const char* first, const char* second) {
    page += fmt::format(
        "<table>\n<thead><tr><th scope=\"col\">{}</th><th scope=\"col\">{}</th></tr></thead>\n"
        "<tbody>\n",
        first, second);
}

// ---- now

struct Headline {
    std::string text;
    const char* colour;
};

Headline headline(const ClusterStatus& status, const std::vector<Problem>& problems,
                  const Incidents& incidents, std::int64_t now_ms) {
    if (problems.empty()) return {verdict(status, problems), "good"};
    std::vector<std::string_view> away;
    std::int64_t since_ms = now_ms;
    for (const GroupSummary& group : status.groups) {
        if (is_served(group) || group.maintenance) continue;
        away.push_back(group.shown());
        since_ms = std::min(since_ms, incidents.away_since(group.name).value_or(now_ms));
    }
    const std::size_t more = away.size() > 3 ? away.size() - 3 : 0;
    away.resize(away.size() - more);
    if (!away.empty())
        return {
            fmt::format("Outage since {}: clients are without {}{}", clock_of(since_ms, now_ms),
                        fmt::join(away, ", "), more > 0 ? fmt::format(" and {} more", more) : ""),
            "bad"};
    if (problems.front().is_outage) return {"Outage: " + problems.front().text, "bad"};
    return {"Clients are served. " + verdict(status, problems), "odd"};
}

void write_now(std::string& page, const std::vector<Problem>& problems, const Headline& headline) {
    page += fmt::format("<h1 class=\"{}\">{}</h1>\n", headline.colour, as_markup(headline.text));
    if (problems.empty()) return;
    page += "<ul>\n";
    for (const Problem& problem : problems)
        page += fmt::format("<li>{}<br><small>What to do: {}</small></li>\n",
                            as_markup(problem.text), as_markup(problem.remedy));
    page += "</ul>\n";
}

std::string cover_of(const ClusterStatus& status, const GroupSummary& group) {
    if (!group.owner || !is_served(group) || group.maintenance) return {};
    for (const DataSummary& data : status.data)
        if (data.group == group.name && data.failover != DataFailover::kRisky &&
            (data.failover == DataFailover::kByAdmin || !data.record.yielded.empty()))
            return small("Not covered: only an admin would replace a dead primary", "odd");
    std::vector<std::string> able, unable;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        if (node_id(r) == *group.owner) continue;
        const Obstacle why = obstacle(status, group, node_id(r));
        if (why == Obstacle::kNone)
            able.push_back(node.name);
        else
            unable.push_back(fmt::format("{} {}", node.name, to_string(why)));
    }
    const std::string& owner = status.nodes.at(rank(*group.owner)).name;
    if (!able.empty())
        return small(
            fmt::format("If {} fails, {} can take it over", owner, fmt::join(able, " or ")));
    return small(fmt::format("Not covered: if {} fails, no node takes it over{}{}", owner,
                             unable.empty() ? "" : ": ", fmt::join(unable, ", ")),
                 "odd");
}

std::string reason_of(const GroupSummary& group, const ClusterStatus& status) {
    if (!group.decided_by || group.cause.kind == CauseKind::kUnknown) return group.reason;
    const auto name = [&](NodeId node) { return status.nodes.at(rank(node)).name; };
    return fmt::format("{} decided: {}{}{}", name(*group.decided_by),
                       describe(group.cause.kind, group.cause.node ? name(*group.cause.node) : ""),
                       group.remarks.empty() ? "" : "; ", group.remarks);
}

void write_groups(std::string& page, const ClusterStatus& status, std::int64_t said_ms,
                  std::int64_t now_ms) {
    begin_section(page, "Groups", "groups");
    begin_table(page, "Group", "State, and why");
    for (const GroupSummary& group : status.groups) {
        std::string text = to_string(group.state);
        const bool is_there =
            group.state != GroupState::kStopped && group.state != GroupState::kUnknown;
        if (group.owner && is_there) text += " on " + status.nodes.at(rank(*group.owner)).name;
        if (group.age) {
            const auto ago = std::chrono::duration_cast<std::chrono::milliseconds>(*group.age);
            text += " since " + clock_of(said_ms - ago.count(), now_ms);
        }
        if (group.unreachable) text += ", and no client reaches it";
        if (group.maintenance) text += ", in maintenance";
        page += row(group.shown(), is_served(group) ? "good" : "bad", text,
                    small(reason_of(group, status)) + cover_of(status, group));
    }
    page += "</tbody>\n</table>\n</section>\n";
}

void write_data(std::string& page, const ClusterStatus& status) {
    if (status.data.empty()) return;
    begin_section(page, "Replicated data", "data");
    begin_table(page, "Group", "Copies");
    for (const DataSummary& data : status.data) {
        const CopySummary* const primary = data.primary();
        const bool takes_writes = primary != nullptr && !primary->report->is_blocked;
        const bool has_two = data.record.set.size() == 2;
        std::string copies;
        for (const CopySummary& copy : data.copies)
            copies += small(fmt::format("{}: {}", status.nodes.at(rank(copy.node)).name,
                                        copy_text(data, copy)));
        page += row(shown_name(status, data),
                    !takes_writes ? "bad"
                    : has_two     ? "good"
                                  : "odd",
                    !takes_writes ? "writes wait"
                    : has_two     ? "two copies in sync"
                                  : "only one copy",
                    copies);
    }
    page += "</tbody>\n</table>\n</section>\n";
}

std::string checks_of(const NodeSummary& node) {
    std::string text;
    std::vector<std::string_view> pass;
    for (const CheckState& check : node.checks) {
        if (check.idle)
            text += small(check.check + " is made only where the group runs");
        else if (!check.stale.empty())
            text +=
                small(fmt::format("{} has no fresh result: {}", check.check, check.stale), "odd");
        else if (check.fails)
            text += small(fmt::format("{} fails: {}", check.check, check.said), "odd");
        else if (check.answered)
            pass.emplace_back(check.check);
        else
            text += small(check.check + " has not answered yet");
    }
    return pass.empty() ? text : text + small(fmt::format("pass: {}", fmt::join(pass, "; ")));
}

void write_nodes(std::string& page, const ClusterStatus& status) {
    begin_section(page, "Nodes", "nodes");
    begin_table(page, "Node", "State");
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        const bool is_well = node.status == NodeStatus::kActive && !node.standby && !node.isolated;
        std::string text = to_string(node.status);
        if (node.standby) text += ", on standby";
        if (r == rank(status.self)) text += ", this node";
        if (node.release.restart_due.value_or(false)) text += ", a restart is due";
        std::vector<std::string> links;
        for (const LinkStatus& link : node.links)
            links.push_back(fmt::format("link {} {}", link.name, link.state.up ? "up" : "dead"));
        page += row(node.name, is_well ? "good" : "bad", text,
                    small(fmt::format("{}", fmt::join(links, "; "))) + checks_of(node));
    }
    page += "</tbody>\n</table>\n</section>\n";
}

// ---- what happened

std::string reason_of(const Event& event) {
    const std::string reason = field_of(event, "HB_REASON");
    return event.text.contains(reason) ? "" : small(reason);
}

// "1.03 s": the longest time that clients were without one of the groups.
std::string outage_of(const Episode& episode) {
    std::int64_t longest = 0;
    for (const Incident& incident : episode) {
        const auto away = whole_number<std::int64_t>(field_of(incident.event, "HB_INTERVAL_MS"));
        if (away && incident.event.id.starts_with("group-runs")) longest = std::max(longest, *away);
    }
    if (longest == 0) return {};
    longest = std::min(longest, Duration::max() / 1ms);  // it may come from a damaged file
    return longest < 120'000 ? fmt::format("{:.2f} s", static_cast<double>(longest) / 1000)
                             : people_time(std::chrono::milliseconds(longest));
}

void write_episode(std::string& page, const Episode& episode, bool is_open, std::int64_t now_ms) {
    const std::int64_t at = episode.front().at_ms;
    if (episode.size() == 1) {
        page += fmt::format("<p class=\"alone\">{}: <strong{}>{}</strong>{}</p>\n",
                            clock_of(at, now_ms), in_colour(colour_of(gravest(episode))),
                            as_markup(headline_of(episode)), reason_of(episode.front().event));
        return;
    }
    page += fmt::format("<details id=\"e{}\"{}><summary>{}: <strong{}>{}</strong></summary>\n", at,
                        is_open ? " open" : "", clock_of(at, now_ms),
                        in_colour(colour_of(gravest(episode))), as_markup(headline_of(episode)));
    if (const std::string away = outage_of(episode); !away.empty())
        page += fmt::format("<p>Clients were without service for {}.</p>\n", away);
    begin_table(page, "Time", "What was seen and decided");
    for (const Incident& incident : std::span(episode).first(std::min(episode.size(), kMostLines)))
        page += row(time_of_day(local_time(incident.at_ms)), colour_of(incident.event.level),
                    incident.event.text, reason_of(incident.event));
    page += "</tbody>\n</table>\n";
    if (episode.size() > kMostLines)
        page += fmt::format("<p>And {} more: hactl timeline</p>\n", episode.size() - kMostLines);
    page += "</details>\n";
}

void write_story(std::string& page, const Incidents& incidents, std::int64_t now_ms) {
    begin_section(page, "What happened", "happened");
    const std::vector<Episode> episodes =
        episodes_of({incidents.all().begin(), incidents.all().end()});
    std::size_t count = 0;
    for (auto episode = episodes.rbegin(); episode != episodes.rend() && count < kMostEpisodes;
         ++episode)
        write_episode(page, *episode, count++ == 0, now_ms);
    page += episodes.empty() ? "<p>Nothing yet.</p>\n"
                             : "<p><small>Before that: hactl timeline, on each node</small></p>\n";
    page += "</section>\n";
}

}  // namespace

std::string_view page_style() {
    return between(kHead, "<style>", "</style>");
}

std::string_view page_script() {
    return between(kTail, "<script>", "</script>");
}

std::string page(const ClusterStatus& status, std::int64_t said_ms, const Incidents& incidents,
                 std::int64_t now_ms) {
    const std::vector<Problem> problems = find_problems(status);
    const Headline said = headline(status, problems, incidents, now_ms);
    std::string text(kHead);
    text.replace(text.find("{title}"), 7, as_markup(said.text));
    write_now(text, problems, said);
    write_groups(text, status, said_ms, now_ms);
    write_data(text, status);
    write_story(text, incidents, now_ms);
    write_nodes(text, status);
    text += fmt::format(
        "</main>\n<footer>\n<p>As {} sees it, <span id=\"now\">{}</span></p>\n"
        "<a href=\"/\">Look again</a>\n",
        as_markup(status.nodes.at(rank(status.self)).name), clock_of(now_ms));
    return text.append(kTail);
}

HealthAnswer health(const ClusterStatus& status, std::string_view group) {
    const NodeSummary& self = status.nodes.at(rank(status.self));
    if (group.empty()) {
        const bool takes_part = self.status == NodeStatus::kActive && self.in_view;
        return {takes_part ? 200 : 503, fmt::format("{} {}\n", self.name, to_string(self.status))};
    }
    const auto found = std::ranges::find_if(
        status.groups, [&](const GroupSummary& g) { return is_called(group, g.name, g.label); });
    if (found == status.groups.end()) return {404, "there is no such group\n"};
    const bool is_here =
        found->state == GroupState::kRunning && found->owner == status.self && !found->unreachable;
    return {is_here ? 200 : 503,
            fmt::format("{} {} here\n", found->shown(), is_here ? "runs" : "does not run")};
}

}  // namespace hb::web
