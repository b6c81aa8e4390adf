#include "daemons/hb-message/message_core.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ranges>
#include <span>
#include <utility>

#include "common/base/text.hpp"
#include "common/status/group_down.hpp"

namespace hb::message {

namespace {

using Json = nlohmann::json;

constexpr std::size_t kMostStories = 30;
constexpr std::size_t kMostProblems = 10;
constexpr const char* kState = "state";     // the key of what a monitor shows
constexpr const char* kOutage = "outage ";  // begins the keys of `outages_`
constexpr std::size_t kLineBytes = 900;     // mail servers take 998
constexpr std::size_t kSubjectBytes = 200;
constexpr std::string_view kWithout = "without ";  // begins the keys of groups that run nowhere

std::string key_of_away(const std::string& group) {
    return std::string(kWithout) + group;
}

// No event tells of these problems, although they keep clients from a service or endanger it.
bool has_own_alert(std::string_view problem) {
    return problem == "host-sick" || problem == "no-route" || problem == "port-closed" ||
           problem == "port-blocked" || problem == "unit-missing" || problem == "data-not-ready" ||
           problem == "data-restart-due" || problem == "provider-fails" ||
           problem == "not-routed" || problem.starts_with("group-files-");
}

std::string text_of(const Json& told, const char* name) {
    const auto found = told.find(name);
    return found == told.end() || !found->is_string() ? "" : found->get<std::string>();
}

// "2026-12-24T10:54:37.123Z": people read it with a blank and without thousandths.
std::string shown_time(std::string time) {
    if (time.size() < 19) return time;
    time[10] = ' ';
    return time.substr(0, 19) + " UTC";
}

}  // namespace

struct MessageCore::Told {
    const Json& json;
    std::string event;
    std::string group;
    Story story;  // of this line, as light as any
    MonoTime now;
};

void MessageCore::take(std::string_view line, MonoTime now) {
    const Json json = Json::parse(line, nullptr, false);
    if (!json.is_object()) return;
    host_ = text_of(json, "host");
    const Told told{.json = json,
                    .event = text_of(json, "event"),
                    .group = text_of(json, "group"),
                    .story = {shown_time(text_of(json, "time")),
                              plain_text(text_of(json, "text"), kLineBytes), 1, now + kGather},
                    .now = now};
    const std::string level = text_of(json, "level");
    if (told.event == "node") return take_node(told);
    if (told.event == "problems") return take_problems(told);
    if (told.event == "view" || told.event == "snapshot") return take_view(told);
    if (told.event.starts_with("group")) return take_group(told);
    if (told.event != "partition-healed" &&
        (told.event != "message" || (level != "error" && level != "critical")))
        return;
    Story story = told.story;
    story.weight = 3;
    story.trouble = fmt::format("{} {} {}", told.event, text_of(json, "name"), told.group);
    add(story.text, story);
}

void MessageCore::take_node(const Told& told) {
    const std::string node = text_of(told.json, "node");
    const std::string status = text_of(told.json, "status");
    Story story = told.story;
    if (status == "dead" && dead_.insert(node).second) {
        const bool has_left = told.json.contains("reason");  // a crash gives none
        story.text = node + (has_left ? " has left the cluster" : " is dead");
        if (!has_left) story.trouble = "node " + node;
        story.weight = 2;
        add("node " + node, story);
    } else if (status == "active" && dead_.erase(node) == 1) {
        story.text = node + " is active again";
        add("node " + node, story);
    }
}

void MessageCore::take_group(const Told& told) {
    const std::string& group = told.group;
    const std::string state = text_of(told.json, "state");
    Story story = told.story;
    if (told.event == "group-runs") {
        const auto away = without_node_.find(group);
        // Another node may have told the outage a moment ago.
        const bool was_away =
            away != without_node_.end() && told.now - away->second.since >= kLasting / 2;
        is_up(group);
        story.weight = 4;
        if (text_of(told.json, "after") == "loss") story.trouble = "failover " + group;
        if (was_away || told.json.contains("interval_ms") || !dead_.empty())
            add("group " + group, story);
    } else if (told.event == "group-stopped") {
        is_up(group);  // it is no longer missed
        add("group " + group, story);
    } else if (told.event == "group-removed" || state == "running") {
        // Where it runs now, its node tells people.
        const bool is_news = told.event == "group-removed" || reader_ == Reader::kMonitor;
        if (is_up(group) && is_news) add("group " + group, story);
    } else if (told.event == "group-reason") {
        // An ordinary start is no outage; one that may end an outage is its newest part.
        if (state != "starting" || without_node_.contains(group)) is_away(told);
    }
}

void MessageCore::is_away(const Told& told) {
    const std::string label = text_of(told.json, "label");
    const std::string& shown = label.empty() ? told.group : label;
    Away& away = without_node_.try_emplace(told.group, Away{shown, told.now, {}}).first->second;
    outages_.erase(told.group);
    drop(kOutage + told.group);
    const std::string state = text_of(told.json, "state");
    Story story = told.story;
    story.text = plain_text(fmt::format("{} {}: {}", shown,
                                        state == "stopped"   ? "is down"
                                        : state == "failed"  ? "has failed"
                                        : state == "unknown" ? "may be down"
                                                             : "is down and " + state,
                                        text_of(told.json, "reason")),
                            kLineBytes);
    // Each attempt to start it has the same end.
    if (!away.told.empty() && (state == "starting" || story.text == away.told)) {
        drop(key_of_away(told.group));
        return;
    }
    story.weight = 5;
    story.from = told.now + delay_of("group-down");
    if (away.told.empty()) story.trouble = key_of_away(told.group);
    add(key_of_away(told.group), story);
}

void MessageCore::take_view(const Told& told) {
    const auto view = told.json.find("view");
    const std::string coordinator =
        view != told.json.end() && view->is_object() ? text_of(*view, "coordinator") : "";
    is_coordinator_ = coordinator.empty() || coordinator == host_;
    if (told.event == "snapshot") take_snapshot(told.json);
    if (!is_coordinator_) return;
    for (auto& [key, story] : stories_)
        story.from = std::min(story.from, told.now + kLasting);
}

// The beginning of this program, or what it has missed: nothing of it is told as news.
void MessageCore::take_snapshot(const Json& json) {
    const auto each = [&json](const char* name, const auto& look) {
        if (const auto all = json.find(name); all != json.end() && all->is_array())
            for (const Json& one : *all)
                if (one.is_object()) look(one, text_of(one, "name"));
    };
    dead_.clear();
    each("nodes", [&](const Json& node, const std::string& name) {
        if (text_of(node, "status") == "dead") dead_.insert(name);
    });
    std::map<std::string, Away> away;
    each("groups", [&](const Json& group, const std::string& name) {
        const std::string label = text_of(group, "label");
        if (text_of(group, "state") != "running" && group.value("stopped", Json()) != true)
            away.try_emplace(name, Away{label.empty() ? name : label, kForever, {}});
    });
    for (const auto& [group, known] : std::map(without_node_))
        if (!away.contains(group)) is_up(group);
    without_node_.merge(away);
}

void MessageCore::take_problems(const Told& told) {
    problems_.clear();
    Story story = told.story;
    story.text = "all is well";
    if (const auto all = told.json.find("problems"); all != told.json.end() && all->is_array())
        for (const Json& one : *all) {
            if (!one.is_object() || problems_.size() == kMostProblems) continue;
            const std::string text = plain_text(text_of(one, "text"), kLineBytes);
            if (problems_.empty()) story.text = text;
            problems_.push_back(
                {text, plain_text(text_of(one, "remedy"), kLineBytes),
                 says_why_down(text_of(one, "id")) ? key_of_away(text_of(one, "about")) : ""});
        }
    take_outages(told);
    take_risks(told);
    if (reader_ != Reader::kMonitor) return;
    drop(kState);
    if (health() == sent_health_) return;
    story.weight = 0;
    story.from = told.now + kLasting;
    add(kState, story);
}

void MessageCore::take_outages(const Told& told) {
    const std::set<std::string> before = std::exchange(outages_, {});
    if (const auto all = told.json.find("problems"); all != told.json.end() && all->is_array())
        for (const Json& one : *all) {
            if (!one.is_object() || one.value("outage", Json()) != true) continue;
            // These two keep all groups from running, and each group has its own story.
            const std::string id = text_of(one, "id");
            const std::string about = text_of(one, "about");
            if (id == "starting" || id == "no-quorum" || without_node_.contains(about)) continue;
            if (!outages_.insert(about).second || before.contains(about)) continue;
            add(kOutage + about, {told.story.time, plain_text(text_of(one, "text"), kLineBytes), 5,
                                  told.now + delay_of(id), key_of_away(about)});
        }
    for (const std::string& about : before)
        if (!outages_.contains(about)) drop(kOutage + about);
    if (!outages_.empty()) return;
    if (!without_node_.empty() || !std::exchange(has_told_outage_, false)) return;
    Story story = told.story;
    story.text = "all groups are available again";
    add("served", story);
}

void MessageCore::take_risks(const Told& told) {
    std::map<std::string, Risk> before = std::exchange(risks_, {});
    if (const auto all = told.json.find("problems"); all != told.json.end() && all->is_array())
        for (const Json& one : *all) {
            if (!one.is_object()) continue;
            const std::string id = text_of(one, "id");
            const std::string key = fmt::format("problem {} {}", id, text_of(one, "about"));
            risks_.insert(before.extract(key));
            if (one.value("outage", Json()) == true) continue;
            if (!risks_.try_emplace(key, Risk{told.now, {}}).second || !has_own_alert(id)) continue;
            drop("end of " + key);
            add(key, {told.story.time, plain_text(text_of(one, "text"), kLineBytes), 3,
                      told.now + delay_of(id), key});
        }
    for (const auto& [key, risk] : before) {
        drop(key);
        if (risk.told.empty()) continue;
        Story story = told.story;
        story.text = "resolved: " + risk.told;
        add("end of " + key, story);
    }
}

// A sick host may be the coordinator and be unable to send, so the others do not wait for it.
Duration MessageCore::delay_of(std::string_view problem) const {
    const bool is_ours = is_coordinator_ || reader_ == Reader::kMonitor || problem == "host-sick" ||
                         problem == "group-stalled";
    return is_ours ? kLasting : kStill;
}

void MessageCore::drop(const std::string& key) {
    std::erase_if(stories_, [&](const auto& story) { return story.first == key; });
}

bool MessageCore::is_up(const std::string& group) {
    drop(key_of_away(group));
    const auto away = without_node_.extract(group);
    return !away.empty() && !away.mapped().told.empty();
}

// News replace news, and do not put off when they are told.
void MessageCore::add(std::string key, Story story) {
    const auto before = std::ranges::find(stories_, key, &std::pair<std::string, Story>::first);
    if (before != stories_.end()) {
        story.from = std::min(story.from, before->second.from);
        stories_.erase(before);
    }
    if (stories_.size() == kMostStories) {
        const auto harmless =
            std::ranges::find_if(stories_, [this](const auto& s) { return !is_worse(s.second); });
        stories_.erase(harmless == stories_.end() ? stories_.begin() : harmless);
        ++left_out_;
    }
    stories_.emplace_back(std::move(key), std::move(story));
}

// Good news waits for the summary. So when a trouble flaps, the reader already believes that it is
// there. Its first returns are told anyway, because another node may have reported its end.
bool MessageCore::is_worse(const Story& story) const {
    if (story.trouble.empty()) return false;
    if (story.trouble.starts_with(kWithout) && sent_health_ != Health::kOutage) return true;
    const auto repeats = repeats_.find(story.trouble);
    return !told_.contains(story.trouble) || repeats == repeats_.end() ||
           repeats->second.alerts < kAtOnce;
}

MonoTime MessageCore::pause_ends() const {
    return sent_.size() < kAtOnce || reader_ == Reader::kMonitor ? kNever : sent_.back() + kPause;
}

MonoTime MessageCore::next_deadline() const {
    // A move that leaves a new problem behind is bad news too.
    MonoTime free_at = pause_ends();
    for (const auto& [key, risk] : risks_)
        if (!told_.contains(key)) free_at = std::min(free_at, risk.since + kLasting);
    MonoTime first = kForever;
    for (const auto& [key, story] : stories_)
        first = std::min(first, is_worse(story) ? story.from : std::max(story.from, free_at));
    return first;
}

// Only a summary forgets troubles. Otherwise two that take turns would each be news every time.
void MessageCore::note_troubles_as_told(MonoTime now) {
    if (now >= pause_ends()) told_.clear();
    for (const auto& [key, risk] : risks_)
        told_.insert(key);
    for (const auto& [key, story] : stories_) {
        if (story.trouble.empty() || story.from > now + kLasting) continue;
        told_.insert(story.trouble);
        Repeats& repeats = repeats_[story.trouble];
        repeats = {repeats.alerts + 1, now};
        if (const auto risk = risks_.find(key); risk != risks_.end())
            risk->second.told = story.text;
    }
}

std::optional<Message> MessageCore::due(MonoTime now) {
    if (!sent_.empty() && now - sent_.back() >= kForget) sent_.clear();
    std::erase_if(repeats_, [&](const auto& each) { return now - each.second.last >= kForget; });
    if (now < next_deadline()) return std::nullopt;
    return write(now);
}

std::optional<Message> MessageCore::last(MonoTime now) {
    const auto is_due = [&](const auto& story) { return story.second.from <= now + kLasting; };
    if (std::ranges::none_of(stories_, is_due)) return std::nullopt;
    return write(now);
}

Health MessageCore::health() const {
    if (!without_node_.empty() || !outages_.empty()) return Health::kOutage;
    return dead_.empty() && problems_.empty() ? Health::kGood : Health::kAtRisk;
}

const std::string& MessageCore::sentence_of(const std::string& key, const Story& story) const {
    const auto problem = std::ranges::find(problems_, key, &Listed::story);
    return problem == problems_.end() || key.empty() ? story.text : problem->text;
}

// A problem that the message has `said` already gets only its remedy.
std::string MessageCore::state(const std::set<std::string>& said) const {
    std::string text =
        outages_.empty() ? "There is no outage now.\n" : "There is currently an outage.\n";
    if (!without_node_.empty())
        text = fmt::format("Clients currently cannot reach {}.\n",
                           fmt::join(without_node_ | std::views::values | std::views::take(10) |
                                         std::views::transform(&Away::shown),
                                     ", "));
    std::string others;
    for (const Listed& problem : problems_)
        if (!said.contains(problem.text))
            others += fmt::format("* {}\n  {}\n", problem.text, problem.remedy);
        else if (!text.contains(problem.remedy))
            text += fmt::format("What to do: {}\n", problem.remedy);
    return others.empty() ? text : text + "What is wrong, and what to do:\n" + others;
}

Message MessageCore::write(MonoTime now) {
    note_troubles_as_told(now);
    sent_.push_back(now);
    const auto rest = std::ranges::stable_partition(
        stories_, [&](const auto& story) { return story.second.from <= now + kLasting; });
    const std::span told(stories_.begin(), rest.begin());
    const auto heaviest =
        std::ranges::max_element(told, {}, [](const auto& story) { return story.second.weight; });
    Message message{
        .host = host_,
        .subject = plain_text(sentence_of(heaviest->first, heaviest->second), kSubjectBytes),
        .body = {},
        .health = {}};
    std::set<std::string> said;
    for (const auto& [key, story] : told) {
        const std::string& sentence = sentence_of(key, story);
        said.insert(sentence);
        message.body += fmt::format("{}  {}\n", story.time, sentence);
        has_told_outage_ = has_told_outage_ || key.starts_with(kOutage);
        if (key.starts_with(kWithout))
            without_node_.at(key.substr(kWithout.size())).told = story.text;
    }
    if (left_out_ > 0)
        message.body += fmt::format("Earlier events that are not shown: {}\n", left_out_);
    message.health = health();
    sent_health_ = message.health;
    message.body += fmt::format(
        "\n"
        "{}\n"
        "For details, run 'hactl status --details' and 'hactl timeline' on {}\n",
        state(said), host_);
    stories_.erase(stories_.begin(), rest.begin());
    left_out_ = 0;
    return message;
}

}  // namespace hb::message
