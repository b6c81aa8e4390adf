#include "daemons/reporters/hb-web/page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <vector>

#include "common/base/fingerprint.hpp"
#include "common/base/markup.hpp"
#include "common/base/text.hpp"
#include "common/model/group_name.hpp"
#include "common/status/incident_html.hpp"
#include "common/status/verdict.hpp"
#include "daemons/reporters/hb-web/page_cards.hpp"
#include "daemons/reporters/hb-web/page_history.hpp"

namespace hb::web {

namespace {

constexpr std::string_view kPageStyle = R"(
header, footer, .top, .legend { display: flex; flex-wrap: wrap; align-items: center;
  gap: .1rem 1rem }
header { margin-bottom: .6rem } header > b { font-size: 1.25rem; margin-right: auto }
footer { margin-top: 1rem; gap: .6rem } footer a { color: var(--move); padding: .3rem 0 }
footer small { margin-right: auto }
button { font: inherit; color: inherit; background: var(--card); padding: .25rem .75rem;
  border: 1px solid var(--soft); border-radius: .4rem; cursor: pointer }
.banner, #stale:not(:empty) { padding: clamp(.7rem, 2vw, 1.4rem); margin-bottom: .8rem;
  border: 1px solid transparent; border-radius: .6rem; font-size: clamp(.95rem, 2vw, 1.2rem) }
h1 { font-size: clamp(1.4rem, 4vw, 3rem); line-height: 1.2 }
#stale:not(:empty) { font-size: clamp(1.1rem, 3vw, 2rem); font-weight: 700 }
#spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
.cards { display: flex; flex-wrap: wrap; gap: .8rem }
article { flex: 3 1 21rem; overflow: hidden } article:has(.witness) { flex: 1 1 17rem }
.top { justify-content: space-between; padding: .5rem 1rem; font-size: 1.1rem }
.top h2 { font-size: 1.6rem; margin: 0 }
.group, .empty { padding: .5rem .8rem; margin-bottom: .6rem; border-radius: .3rem }
.group { background: var(--ground); border-left: .35rem solid var(--tone) }
.group p::first-letter { text-transform: uppercase }
.empty { border: 1px dashed var(--soft); color: var(--soft) }
h3 { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: baseline;
  gap: 0 1rem; font-size: 1.4rem }
h3 code, .witness { font-size: 1.15rem; font-weight: 400 }
p.sign { position: relative; padding-left: 1.3em } p.sign.good { color: inherit }
p.sign::before { position: absolute; left: 0; color: var(--tone) }
.facts { display: grid; grid-template-columns: max-content 1fr; gap: .25rem 1rem }
.problems li + li { border-top: 1px solid var(--line) }
.problems .sign { font-weight: 700 } .problems p + * { padding-left: 1.3em }
.banner .what { font-weight: 700 } .banner :focus-visible { outline-color: currentColor }
.banner summary, .problems summary { padding: .2rem 0; width: fit-content }
.problems code { background: var(--ground); padding: .1em .3em; border-radius: .2rem }
.overview { display: none; grid-template-columns: 1fr 1fr; gap: .5rem; margin-bottom: .8rem }
.overview.always { display: grid }
@media (max-width: 46rem) { .overview { display: grid } .overview li { padding: .5rem .6rem } }
svg { display: block; width: 100%; height: 32px; margin: 20px 0 36px; overflow: visible }
.gap {
  background: repeating-linear-gradient(135deg, #7f8995 0 8%, transparent 0 50%) 0 0 / 8px 8px;
  box-shadow: 0 0 0 1px var(--line); forced-color-adjust: none }
rect, text { fill: var(--tone) } rect { stroke: var(--tone); stroke-width: 3 }
rect { stroke-linejoin: round } rect.good { stroke: none } rect.bad { y: -2px; height: 36px }
line { stroke: var(--card); stroke-width: 3 }
text { text-anchor: middle; font-size: 12px } text:not(.idle) { font-size: 16px; font-weight: 700 }
.legend { font-size: .85rem } .legend .good { background: var(--tone) }
.legend i { display: inline-block; width: 1.6em; height: .9em; margin-right: .4em }
)";

// Replaces only the sections that have changed, and keeps open details and the focus. A host
// without power does not refuse a connection, so each request has a time limit.
constexpr std::string_view kPageScript = R"(
const part = (name, page = document) => page.querySelector(name);
const sections = page => [...page.querySelectorAll("header, main > section")];
const say = (name, text) => { if (part(name).textContent !== text) part(name).textContent = text; };
const button = part("button");
let last = sections(document).map(e => e.innerHTML), paused = false;
function stale(why) {
  document.body.className = "stale";
  document.title = `Out of date - ${part("header b").textContent}`;
  say("#stale", `${why} This page shows the state at ${part("#now").textContent}.`);
}
function show(page) {
  const verdict = part("h1", page).textContent, fresh = sections(page).map(e => e.innerHTML);
  const open = [...document.querySelectorAll("details[open]")].map(e => e.id);
  const focused = document.activeElement.closest("details")?.id;
  if (verdict !== part("h1").textContent) say("#spoken", verdict);
  sections(document).forEach((e, i) => { if (fresh[i] !== last[i]) e.innerHTML = fresh[i]; });
  last = fresh;
  for (const id of open) part(`#${id}`)?.setAttribute("open", "");
  if (focused) part(`#${focused} summary`)?.focus({ preventScroll: true });
  document.title = page.title;
  document.body.className = "";
  say("#stale", "");
}
async function refresh() {
  try {
    const answer = await fetch(location, { cache: "no-store", signal: AbortSignal.timeout(4000) });
    if (!answer.ok) throw answer;
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const code = of => part("style", of).textContent + part("script", of).textContent;
    if (paused) return;
    if (code(page) === code(document)) show(page); else location.reload();  // after an upgrade
  } catch {
    if (!paused) stale(`${part("#self").textContent} does not answer.`);
  }
}
async function tick() {
  if (!paused) await refresh();
  setTimeout(tick, 2000);
}
button.hidden = false;
button.onclick = () => {
  paused = !paused;
  button.textContent = paused ? "Resume updates" : "Pause updates";
  if (paused) stale("Updates are paused."); else refresh();
};
setTimeout(tick, 2000);
)";

// Sets 'quoted words' as code. An apostrophe within a word opens no quotation.
std::string with_code(std::string_view sentence) {
    std::string text = as_markup(sentence);
    for (auto open = text.find('\''); open != std::string::npos; open = text.find('\'', open + 1)) {
        const std::size_t close = text.find('\'', open + 1);
        if (close == std::string::npos || (open > 0 && text[open - 1] != ' ')) continue;
        text.replace(close, 1, "</code>").replace(open, 1, "<code>");
    }
    return text;
}

struct Banner {
    const char* tone;
    std::string title;
    std::string text;
};

Banner banner_of(const ClusterStatus& status, const Verdict& verdict, std::int64_t said_ms,
                 std::int64_t now_ms) {
    if (verdict.problems.empty()) {
        if (!verdict.in_progress.empty()) return {"move", headline(status, verdict), ""};
        if (std::ranges::any_of(status.groups, &GroupSummary::is_stopped))
            return {"good", headline(status, verdict), ""};
        return {"good", "All well",
                status.groups.empty()
                    ? "No groups are configured."
                    : "Every group is running, and can fail over to another node."};
    }
    // The groups may well run on the nodes that this one cannot reach.
    if (!status.view) return {"bad", "Starting", ""};
    if (!verdict.sees_cluster)
        return {verdict.is_critical() ? "bad" : "odd",
                status.quorum ? "No quorum" : "No contact with the peer", ""};
    std::vector<std::string_view> away;
    std::int64_t since_ms = now_ms;
    for (const GroupSummary& group : status.groups) {
        const GroupVerdict& found = verdict.of(group);
        if (!found.lacks_service() || (group.maintenance && found.outage.empty())) continue;
        away.push_back(group.shown());
        since_ms = std::min(since_ms, said_ms - to_ms(group.down_for.value_or(Duration(0))));
    }
    if (!away.empty())
        return {"bad",
                away.size() > 3 ? "Outage of " + counted(away.size(), "group")
                                : fmt::format("Outage of {}", fmt::join(away, ", ")),
                fmt::format("First seen at {}.", html::short_time(since_ms, now_ms))};
    if (verdict.is_critical())
        return {"bad", verdict.problems.front().is_outage ? "Outage" : "Possible split brain", ""};
    const bool all_run =
        !status.groups.empty() &&
        std::ranges::all_of(verdict.groups, [](const auto& g) { return g.second.is_served(); });
    return {"odd", all_run ? "Running, but at risk" : "Needs attention", ""};
}

// The script reopens details by their id, so that must not depend on the text, or on other kinds of
// problems that come and go.
std::string problem_markup(const Problems& problems, std::size_t at, const char* classes) {
    const Problem& problem = problems[at];
    std::string text = fmt::format("<p class=\"{}\">{}</p><p>What to do: {}</p>", classes,
                                   with_code(problem.text), with_code(problem.remedy));
    if (problem.details.empty()) return text;
    const auto twins = std::ranges::count_if(std::span(problems).first(at), [&](const Problem& p) {
        return p.about == problem.about && p.id == problem.id;
    });
    // Each attempt to start a group changes the id of its problem.
    const std::string kind = problem_row(problem.id).says_why_down ? "down" : problem.id;
    return text +
           fmt::format("<details id=\"{}-{:x}-{}\"><summary>Details</summary><p>{}</p></details>",
                       kind, fingerprint64(problem.about), twins, with_code(problem.details));
}

// A status is sent only when it changes, but the wait for the other nodes runs down meanwhile.
Verdict verdict_after(const ClusterStatus& status, Duration passed) {
    if (!status.first_wait) return judge(status);
    ClusterStatus later = status;
    later.first_wait = *status.first_wait - passed;
    return judge(later);
}

// The banner has the first problem. The section is there even when it is empty, because the script
// pairs sections by position.
std::string problems_section(const Problems& problems) {
    if (problems.size() < 2) return "<section></section>\n";
    std::string text = fmt::format("<section>\n<h2>{}</h2>\n<ul class=\"card problems\">\n",
                                   counted(problems.size() - 1, "more problem"));
    for (std::size_t at = 1; at < problems.size(); ++at)
        text += fmt::format(
            "<li class=\"pad\">{}</li>\n",
            problem_markup(problems, at, problems[at].is_critical() ? "sign bad" : "sign odd"));
    return text + "</ul>\n</section>\n";
}

// A cluster has no name of its own in ha.cf.
std::string cluster_title(const ClusterStatus& status) {
    std::string title;
    for (const NodeSummary& node : status.nodes)
        title += (title.empty() ? "Cluster " : " + ") + node.name;
    return title;
}

}  // namespace

std::string_view page_style() {
    static const std::string style = std::string(html::shared_style()).append(kPageStyle);
    return style;
}

std::string_view page_script() {
    return kPageScript;
}

std::string page(const ClusterStatus& status, std::int64_t said_ms, const Incidents& incidents,
                 std::int64_t now_ms) {
    const Verdict verdict = verdict_after(status, (now_ms - said_ms) * 1ms);
    const Problems& problems = verdict.problems;
    const Banner banner = banner_of(status, verdict, said_ms, now_ms);
    const std::string cluster = cluster_title(status);
    std::string text = html::head(banner.title + " - " + cluster, page_style());
    text += fmt::format(
        "<header><b>{}</b> <span>Reported by <b id=\"self\">{}</b></span> "
        "<span id=\"now\">{}</span></header>\n"
        "<p id=\"stale\" role=\"alert\" class=\"odd fill\"></p>\n"
        "<p id=\"spoken\" role=\"status\"></p>\n<main>\n"
        "<noscript><p>Without JavaScript, this page does not update itself.</p></noscript>\n"
        "<section><div class=\"banner fill {}\"><h1 class=\"sign\">{}</h1><p>{}</p>{}</div>"
        "</section>\n",
        as_markup(cluster), as_markup(status.nodes.at(rank(status.self)).name),
        html::time_with_zone(now_ms), banner.tone, as_markup(banner.title), with_code(banner.text),
        problems.empty() ? "" : problem_markup(problems, 0, "what"));
    text += cards_section(status, verdict, said_ms, now_ms);
    text += problems_section(problems);
    text += history_sections(status, incidents, now_ms);
    return text +
           fmt::format(
               "</main>\n<footer><small>For older incidents, run <code>hactl timeline</code> "
               "on each node.</small>\n<a href=\"\">Reload</a> "
               "<button type=\"button\" hidden>Pause updates</button></footer>\n"
               "<script>{}</script>\n</body>\n</html>\n",
               kPageScript);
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
