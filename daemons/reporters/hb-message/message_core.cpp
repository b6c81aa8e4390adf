#include "daemons/reporters/hb-message/message_core.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ranges>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/status/problem.hpp"

namespace hb::message {

namespace {

using Json = nlohmann::json;

constexpr std::size_t kMostStories = 30;
constexpr std::size_t kMostProblems = 10;
constexpr const char* kState = "state";            // the key of what a monitor shows
constexpr std::string_view kOutageOf = "outage ";  // begins the keys of those alerts
constexpr std::size_t kLineBytes = 900;            // mail servers take 998
constexpr std::size_t kSubjectBytes = 200;

std::string outage_key(const std::string& about) {
    return std::string(kOutageOf) + about;
}

void each_in(const Json& told, const char* name, const auto& look) {
    if (const auto all = told.find(name); all != told.end() && all->is_array())
        for (const Json& one : *all)
            if (one.is_object()) look(one);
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
    const Told told{
        .json = json,
        .event = text_of(json, "event"),
        .group = text_of(json, "group"),
        .story = {shown_time(text_of(json, "time")), shortened(text_of(json, "text"), kLineBytes),
                  Weight::kGoodNews, now + kGather},
        .now = now};
    take_line(told);
    end_silence(now);
    const bool is_better = has_view_ && sent_health_ && health() < *sent_health_;
    better_since_ = is_better ? std::min(better_since_, now) : kForever;
}

void MessageCore::take_line(const Told& told) {
    const Json& json = told.json;
    const std::string level = text_of(json, "level");
    if (told.event == "node") return take_node(told);
    if (told.event == "problems") return take_problems(told);
    if (told.event == "view" || told.event == "snapshot") return take_view(told);
    if (told.event == "group-runs") return take_start(told);
    if (told.event == "group-served") return take_recovery(told);
    if (told.event.starts_with("group")) return take_group(told);
    if (told.event != "partition-healed" &&
        (told.event != "message" || (level != "error" && level != "critical")))
        return;
    Story story = told.story;
    if (told.event == "message")
        story.weight = Weight::kProblem;
    else
        story.text = text_of(json, "node") + " is reachable again, and had only been cut off";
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
        story.weight = Weight::kNodeGone;
        story.is_routine = has_left;
        add("node " + node, story);
    } else if (status == "active" && dead_.erase(node) == 1) {
        story.text = node + " is active again";
        story.is_routine = true;
        add("node " + node, story);
    }
}

void MessageCore::take_start(const Told& told) {
    const std::string key = outage_key(told.group);
    const auto outage = alerts_.find(key);
    const bool is_open = outage != alerts_.end();
    const Duration age = is_open ? told.now - outage->second.since : Duration::zero();
    // Another node may have told the outage a moment ago.
    if (!told.json.contains("interval_ms") && dead_.empty() &&
        !(is_open && (outage->second.owes_end || age >= kLasting / 2)))
        return;
    const std::string after = text_of(told.json, "after");
    const bool is_planned = after == "move" && text_of(told.json, "planned") != "no" &&
                            (!is_open || outage->second.is_planned);
    Story story = told.story;
    story.weight = is_planned ? Weight::kChange : Weight::kServesAgain;
    story.is_routine = is_planned && told.json.value("interval_ms", Json()) < to_ms(kStepTime);
    if (after == "loss") story.trouble = "failover " + told.group;
    add("group " + told.group, story);
    if (!is_open) return;
    ends_told_.insert(key);
    if (age >= kLasting) note_belief(Health::kOutage, told.now);
}

// The owner tells of an outage that no message has named. Otherwise the node tells its end that
// would do so anyway.
void MessageCore::take_recovery(const Told& told) {
    const std::string key = outage_key(told.group);
    const auto outage = alerts_.find(key);
    const bool is_open = outage != alerts_.end();
    const bool was_told_here = is_open && outage->second.owes_end;
    const bool was_told_there = is_open && !was_told_here && coordinator_since_ == kForever &&
                                told.now >= outage->second.since + kLasting + kGather;
    const bool is_ours = reader_ == Reader::kMonitor || text_of(told.json, "node") == host_;
    if (!has_story("group " + told.group) &&
        !(was_told_here ? !ends_told_.contains(key) : is_ours && !was_told_there))
        return;
    Story story = told.story;
    story.weight = Weight::kServesAgain;
    story.trouble = "failover " + told.group;
    add("group " + told.group, story);
    if (is_open) ends_told_.insert(key);
}

void MessageCore::take_group(const Told& told) {
    const std::string key = outage_key(told.group);
    const auto outage = alerts_.find(key);
    const bool is_open = outage != alerts_.end();
    Story story = told.story;
    story.weight = Weight::kChange;
    if (told.event == "group-reason") labels_[told.group] = text_of(told.json, "label");
    if (told.event == "group-stopped")
        story.text = shown(told.group) + " is out of service, because an admin has stopped it";
    const bool is_news = told.event == "group-stopped" ||
                         (told.event == "group-removed" && is_open && outage->second.owes_end);
    if (is_news) add("group " + told.group, story);
    // Where it was started, its node tells people. A group that is found running has no transition.
    const bool is_told_there = reader_ == Reader::kPerson && told.event == "group" &&
                               text_of(told.json, "state") == "running" &&
                               told.json.contains("transition");
    if (is_open && (is_news || is_told_there)) ends_told_.insert(key);
}

void MessageCore::take_reboots(const Told& told) {
    const std::set<std::string> before = std::exchange(shut_down_, {});
    each_in(told.json, "shut_down",
            [&](const Json& one) { shut_down_.insert(text_of(one, "node")); });
    if (reader_ == Reader::kPerson && !std::ranges::includes(before, shut_down_))
        quiet_until_ = told.now + kReboot;
}

// The silence ends when the host is back and all is well, in whichever order that is told. It also
// ends with any message that goes out.
void MessageCore::end_silence(MonoTime now) {
    if (now >= quiet_until_ || !shut_down_.empty() || !dead_.empty() || !alerts_.empty()) return;
    std::erase_if(stories_, [](const auto& story) { return story.second.is_routine; });
    quiet_until_ = kNever;
}

void MessageCore::take_view(const Told& told) {
    const auto view = told.json.find("view");
    const std::string coordinator =
        view != told.json.end() && view->is_object() ? text_of(*view, "coordinator") : "";
    has_view_ = !coordinator.empty();
    const bool is_ours = !has_view_ || coordinator == host_;
    coordinator_since_ = is_ours ? std::min(coordinator_since_, told.now) : kForever;
    if (told.event != "snapshot") return;
    // The beginning of this program, or what it has missed: nothing of it is told as news.
    dead_.clear();
    each_in(told.json, "nodes", [&](const Json& node) {
        if (text_of(node, "status") == "dead") dead_.insert(text_of(node, "name"));
    });
    labels_.clear();
    each_in(told.json, "groups",
            [&](const Json& group) { labels_[text_of(group, "name")] = text_of(group, "label"); });
}

void MessageCore::take_problems(const Told& told) {
    problems_.clear();
    std::map<std::string, Alert> fresh;
    each_in(told.json, "problems", [&](const Json& one) {
        Alert alert{.id = text_of(one, "id"),
                    .text = shortened(text_of(one, "text"), kLineBytes),
                    .is_outage = one.value("outage", Json()) == true};
        alert.is_partial = alert.id == "resource-restarting";
        std::string key = alert.is_outage
                              ? outage_key(text_of(one, "about"))
                              : fmt::format("problem {} {}", alert.id, text_of(one, "about"));
        while (!alert.is_outage && fresh.contains(key))
            key += '+';  // such as a second dead link to the same node
        if (alert.is_outage || problem_row(alert.id).alerts()) fresh.emplace(key, alert);
        if (problems_.size() < kMostProblems)
            problems_.push_back({key, alert.text, shortened(text_of(one, "remedy"), kLineBytes)});
    });
    // An outage goes on while its group is starting, although that is no problem.
    each_in(told.json, "down", [&](const Json& one) {
        const std::string group = text_of(one, "group");
        const std::string key = outage_key(group);
        labels_.try_emplace(group);
        if (fresh.contains(key)) fresh.at(key).is_partial = false;
        const std::string said = alerts_.contains(key) ? alerts_.at(key).told : "";
        if (one.value("outage", Json()) == true || !said.empty())
            fresh.emplace(key, Alert{.id = {},
                                     .text = said.empty() ? shown(group) + " is down" : said,
                                     .is_outage = true});
        else if (fresh.contains(key))
            fresh.at(key).is_planned = true;
    });
    unknown_.clear();
    each_in(told.json, "unknown", [&](const Json& one) {
        const std::string group = text_of(one, "group");
        if (unknown_.size() < kMostProblems) unknown_.push_back(shown(group));
        if (const auto outage = fresh.find(outage_key(group)); outage != fresh.end())
            outage->second.is_unsure = true;
    });
    // A node that is starting cannot know yet whether there is an outage, or whether one has ended.
    for (auto& [key, alert] : fresh)
        if (!has_view_ && reader_ == Reader::kPerson) alert.is_planned = alert.is_outage;
    for (const auto& known : alerts_)
        if (!has_view_ && !known.second.told.empty()) fresh.insert(known);
    replace_alerts(std::move(fresh), told);
    take_reboots(told);
    problems_time_ = told.story.time;
    recalled_end_ = has_view_ ? std::min(recalled_end_, told.now + kRecheck) : kForever;
    if (reader_ != Reader::kMonitor) return;
    drop(kState);
    if (health() == sent_health_) return;
    add(kState, {told.story.time, problems_.empty() ? "all is well" : problems_.front().text,
                 Weight::kState, told.now + kLasting});
}

void MessageCore::replace_alerts(std::map<std::string, Alert> fresh, const Told& told) {
    std::map<std::string, Alert> before = std::exchange(alerts_, std::move(fresh));
    for (auto& [key, alert] : alerts_) {
        alert.time = told.story.time;
        alert.since = told.now;
        const auto known = before.extract(key);
        alert.owes_end = known.empty() ? drop("end of " + key) : known.mapped().owes_end;
        if (recalled_.erase(key) > 0) alert.owes_end = true;
        if (known.empty()) continue;
        const Alert& was = known.mapped();
        alert.told = was.told;
        // Another reason for an outage has to last too.
        if (alert.is_outage && was.text == was.told && alert.text != was.told) continue;
        alert.time = was.time;
        alert.since = was.since;
    }
    const bool is_all_served = health() != Health::kOutage && unknown_.empty();
    for (const auto& [key, was] : before) {
        // The all-clear of another node has reached the same reader.
        if (was.is_outage && ends_told_.contains(key) && sent_health_ == Health::kOutage &&
            !has_story("group " + key.substr(kOutageOf.size())))
            note_belief(health(), told.now);
        const bool has_lasted = !was.told.empty() && told.now >= was.since + kLasting;
        if ((!was.owes_end && !has_lasted) || ends_told_.contains(key)) continue;
        Story story = told.story;
        story.text = "resolved: " + (was.told.empty() ? was.text : was.told);
        if (was.is_outage && is_all_served)
            story.text = was.is_unsure ? "all groups are available, as this node can see again"
                                       : "all groups are available again";
        if (was.is_outage) story.weight = Weight::kChange;
        add("end of " + key, story);
    }
    ends_told_.clear();
}

std::string MessageCore::memory(MonoTime now) const {
    if (reader_ == Reader::kMonitor) return {};  // each process tells it the state anew
    Json all = recalled_;
    for (const auto& [key, alert] : alerts_)
        if (alert.owes_end || (!alert.told.empty() && now >= alert.since + kLasting))
            all[key] = alert.told.empty() ? alert.text : alert.told;
    return all.empty() ? "" : all.dump(-1, ' ', false, Json::error_handler_t::replace);
}

void MessageCore::recall(std::string_view memory) {
    const Json all = Json::parse(memory, nullptr, false);
    if (!all.is_object()) return;
    for (const auto& [key, text] : all.items())
        if (text.is_string()) recalled_[key] = plain_text(text.get<std::string>(), kLineBytes);
}

std::string MessageCore::shown(const std::string& group) const {
    const auto label = labels_.find(group);
    return label == labels_.end() || label->second.empty() ? group : label->second;
}

MessageCore::Story MessageCore::story_of(const std::string& key, const Alert& alert) const {
    Story story{alert.time, alert.text, alert.is_outage ? Weight::kOutage : Weight::kProblem,
                kForever, alert.told.empty() ? key : ""};
    // Only the text of an outage is news, because others may have figures that change all the time.
    if (!alert.told.empty() && (!alert.is_outage || alert.told == alert.text)) return story;
    const ProblemRow& row = problem_row(alert.id);
    const MonoTime since = alert.is_outage ? alert.since : std::max(alert.since, delivers_since_);
    if (since == kForever || !row.alerts()) return story;
    const bool is_ours = reader_ == Reader::kMonitor || row.is_told_by_all;
    story.from =
        (is_ours ? since : std::clamp(coordinator_since_, since, since + kStill - kLasting)) +
        kLasting;
    if (!alert.is_outage && row.harm != Harm::kTwoOwners)
        story.from = std::max(story.from, quiet_until_);
    return story;
}

void MessageCore::see_delivery(bool has_arrived, MonoTime now) {
    delivers_since_ = has_arrived ? std::min(delivers_since_, now) : kForever;
}

bool MessageCore::has_story(const std::string& key) const {
    return std::ranges::contains(stories_, key, &std::pair<std::string, Story>::first);
}

bool MessageCore::drop(const std::string& key) {
    return std::erase_if(stories_, [&](const auto& story) { return story.first == key; }) > 0;
}

// News replace news, and do not put off when they are told.
void MessageCore::add(std::string key, Story story) {
    const auto before = std::ranges::find(stories_, key, &std::pair<std::string, Story>::first);
    if (before != stories_.end()) {
        story.from = std::min(story.from, before->second.from);
        stories_.erase(before);
    }
    if (stories_.size() == kMostStories) {
        stories_.erase(std::ranges::min_element(stories_, {}, [this](const auto& each) {
            return std::pair(is_worse(each.second), each.second.weight);
        }));
        ++left_out_;
    }
    stories_.emplace_back(std::move(key), std::move(story));
}

// The first returns of a trouble are told, and later ones wait for the summary. An outage never
// waits while the reader believes that there is none.
bool MessageCore::is_worse(const Story& story) const {
    if (story.trouble.empty()) return false;
    if (story.trouble.starts_with(kOutageOf) && sent_health_ != Health::kOutage) return true;
    const auto repeats = repeats_.find(story.trouble);
    return !told_.contains(story.trouble) || repeats == repeats_.end() ||
           repeats->second.alerts < kAtOnce;
}

MonoTime MessageCore::pause_ends() const {
    return sent_.size() < kAtOnce || reader_ == Reader::kMonitor ? kNever : sent_.back() + kPause;
}

MonoTime MessageCore::due_at(const Story& story) const {
    if (is_worse(story)) return story.from;
    // A node or witness that returns needs a while to settle, and the all-clear then tells of it
    // too.
    const bool awaits_all_clear = story.weight == Weight::kGoodNews && reader_ == Reader::kPerson &&
                                  health() != Health::kGood;
    return std::max({awaits_all_clear ? story.from + kSteady : story.from, pause_ends(),
                     story.is_routine ? quiet_until_ : kNever});
}

void MessageCore::note_belief(Health believed, MonoTime now) {
    const Health before = std::exchange(sent_health_, believed).value_or(Health::kGood);
    if (believed > before) {
        if (now >= cleared_ + kSteady) relapses_.clear();
        const std::string troubles =
            fmt::format("{} {}", fmt::join(std::views::keys(alerts_), " "), fmt::join(dead_, " "));
        is_flapping_ = ++relapses_[fingerprint64(troubles)] > kAtOnce;
    }
    if (believed < before) cleared_ = now;
    better_since_ = kForever;
}

MonoTime MessageCore::next_deadline() const {
    MonoTime first = recalled_.empty() ? kForever : recalled_end_;
    // A trouble that has returned three times right after its all-clear is not over yet.
    if (better_since_ != kForever && reader_ == Reader::kPerson)
        first = std::min(first, better_since_ + (is_flapping_ ? kSteady : kGather));
    const auto consider = [&](const Story& story) { first = std::min(first, due_at(story)); };
    for (const auto& [key, story] : stories_)
        consider(story);
    for (const auto& [key, alert] : alerts_)
        consider(story_of(key, alert));
    return first;
}

// A message that goes out anyway takes along the outages that would soon be due. The problems that
// it lists at its end need no message of their own.
void MessageCore::add_due_alerts(MonoTime now) {
    for (auto& [key, alert] : alerts_) {
        Story story = story_of(key, alert);
        const bool is_failure = alert.is_outage && !alert.is_planned;
        const bool is_due = story.from <= (is_failure ? now + kLasting : now);
        const bool is_listed =
            !alert.is_outage && std::ranges::contains(problems_, key, &Listed::key);
        if (is_due || is_listed) alert.told = alert.text;
        alert.owes_end = alert.owes_end || is_due || is_failure;
        // An outage that is the coordinator's to tell is still the subject of this message.
        if (!is_due && is_failure && story.from != kForever) add(key, story);
        if (!is_due) continue;
        alert.is_planned = false;
        note_as_told(story.trouble, now);
        // The verdict lists its gravest problem first.
        if (!problems_.empty() && problems_.front().key == key)
            story.weight = alert.is_outage ? Weight::kFirstOutage : Weight::kFirstProblem;
        add(key, std::move(story));
    }
}

void MessageCore::note_as_told(const std::string& trouble, MonoTime now) {
    if (trouble.empty()) return;
    told_.insert(trouble);
    Repeats& repeats = repeats_[trouble];
    repeats = {repeats.alerts + 1, now};
}

std::optional<Message> MessageCore::due(MonoTime now) {
    if (!sent_.empty() && now - sent_.back() >= kForget) sent_.clear();
    std::erase_if(repeats_, [&](const auto& each) { return now - each.second.last >= kForget; });
    if (now >= recalled_end_)
        for (const auto& [key, text] : std::exchange(recalled_, {}))
            add("end of " + key, {problems_time_, "resolved: " + text, Weight::kGoodNews, now});
    if (now < next_deadline()) return std::nullopt;
    return write(now);
}

// A node that stops in an orderly way leaves the problems that its stop causes to the others.
std::optional<Message> MessageCore::last(MonoTime now) {
    const auto is_missed = [&](const auto& group) {
        const auto outage = alerts_.find(outage_key(group.first));
        return outage != alerts_.end() && !outage->second.is_planned &&
               story_of(outage->first, outage->second).from <= now + kLasting;
    };
    const auto is_news = [&](const auto& story) {
        return !story.second.is_routine || now >= quiet_until_;
    };
    if (std::ranges::none_of(stories_, is_news) && std::ranges::none_of(labels_, is_missed))
        return std::nullopt;
    return write(now);
}

Health MessageCore::health() const {
    for (const auto& [key, alert] : alerts_)
        if ((alert.is_outage && !alert.is_planned) ||
            (reader_ == Reader::kMonitor && problem_row(alert.id).harm == Harm::kTwoOwners))
            return Health::kOutage;
    return dead_.empty() && problems_.empty() ? Health::kGood : Health::kAtRisk;
}

// A problem that the message has `said` already gets only its remedy.
std::string MessageCore::state(const std::set<std::string>& said) const {
    std::vector<std::string> missed;
    for (const auto& [group, label] : labels_)
        if (const auto outage = alerts_.find(outage_key(group));
            outage != alerts_.end() && !outage->second.is_planned && !outage->second.is_partial &&
            missed.size() < kMostProblems)
            missed.push_back(shown(group));
    std::string text = health() == Health::kOutage ? "There is currently an outage.\n"
                                                   : "There is no outage now.\n";
    if (health() != Health::kOutage && !unknown_.empty())
        text = fmt::format("It is not known whether clients can reach {}.\n",
                           fmt::join(unknown_, ", "));
    if (!has_view_) text.clear();
    const auto is_unknown = [&](const std::string& group) {
        return std::ranges::contains(unknown_, group);
    };
    if (!missed.empty())
        text = std::ranges::all_of(missed, is_unknown)
                   ? fmt::format("This node has no sign that clients can reach {}.\n",
                                 fmt::join(missed, ", "))
                   : fmt::format("Clients currently cannot reach {}.\n", fmt::join(missed, ", "));
    std::string others;
    for (const Listed& problem : problems_) {
        if (has_view_ && alerts_.contains(problem.key) && alerts_.at(problem.key).is_planned)
            continue;
        if (!said.contains(problem.text))
            others += fmt::format("* {}\n  {}\n", problem.text, problem.remedy);
        else if (!text.contains(problem.remedy))
            text += fmt::format("What to do: {}\n", problem.remedy);
    }
    return others.empty() ? text : text + "What is wrong, and what to do:\n" + others;
}

// The rest of the subject names only one group.
std::string MessageCore::how_many() const {
    const auto has_news = [this](const auto& group) {
        const std::string key =
            health() == Health::kOutage ? outage_key(group.first) : "group " + group.first;
        const auto story = std::ranges::find(stories_, key, &std::pair<std::string, Story>::first);
        return story != stories_.end() && story->second.weight != Weight::kGoodNews;
    };
    const auto count = std::ranges::count_if(labels_, has_news);
    return count > 1 ? fmt::format("{} groups: ", count) : "";
}

// The subject is the verdict: it agrees with the health, whichever event has caused the message.
std::string MessageCore::subject() const {
    const auto heaviest = std::ranges::max_element(
        stories_, {}, [](const auto& story) { return story.second.weight; });
    const Story story =
        heaviest == stories_.end() ? Story{{}, {}, Weight::kGoodNews, {}} : heaviest->second;
    if (health() == Health::kOutage && story.weight < Weight::kOutage)
        for (const auto& [key, alert] : alerts_)
            if (alert.is_outage && !alert.is_planned) return alert.text;
    if (story.weight >= Weight::kProblem || story.weight == Weight::kState) return story.text;
    const auto first = std::ranges::find_if(problems_, [this](const Listed& problem) {
        return !alerts_.contains(problem.key) || !alerts_.at(problem.key).is_planned;
    });
    const std::string risk = first == problems_.end() ? "" : first->text;
    if (story.weight == Weight::kNodeGone) return risk.empty() ? story.text : risk;
    if (story.weight == Weight::kChange)
        return risk.empty() ? story.text : fmt::format("{}; {}", story.text, risk);
    if (!risk.empty()) return "still at risk: " + risk;
    if (health() != Health::kGood) return story.text.empty() ? "still at risk" : story.text;
    return story.text.empty() || story.text.size() > kSubjectBytes / 2
               ? "all is well again"
               : fmt::format("all is well again ({})", story.text);
}

std::string MessageCore::ending(const std::set<std::string>& said) const {
    return fmt::format("{}\nFor details, run 'hactl status --details' and 'hactl timeline' on {}\n",
                       state(said), host_);
}

std::optional<Message> MessageCore::correction_of(const Message& waiting) const {
    if (waiting.health != Health::kOutage || health() == Health::kOutage || !has_view_)
        return std::nullopt;
    return Message{.host = host_,
                   .subject = "no outage now; an earlier alert could not be delivered in time",
                   .body = fmt::format("At that time, this node saw the following:\n{}\n{}",
                                       waiting.events, ending({})),
                   .health = health(),
                   .events = waiting.events};
}

Message MessageCore::write(MonoTime now) {
    // Only a summary forgets troubles. Otherwise two that take turns would each be news every time.
    if (now >= pause_ends()) told_.clear();
    for (const auto& [key, story] : stories_)
        note_as_told(story.trouble, now);
    add_due_alerts(now);
    sent_.push_back(now);
    Message message{.host = host_,
                    .subject = shortened(how_many() + subject(), kSubjectBytes),
                    .body = {},
                    .health = health()};
    std::set<std::string> said;
    for (const auto& [key, story] : stories_)
        if (said.insert(story.text).second)
            message.events += fmt::format("{}  {}\n", story.time, story.text);
    if (left_out_ > 0)
        message.events += fmt::format("Earlier events that are not shown: {}\n", left_out_);
    message.body = fmt::format("{}\n{}", message.events, ending(said));
    note_belief(message.health, now);
    if (message.health == Health::kOutage) ends_told_.clear();  // this message is no all-clear
    quiet_until_ = kNever;
    stories_.clear();
    left_out_ = 0;
    return message;
}

}  // namespace hb::message
