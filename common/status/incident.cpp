#include "common/status/incident.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/status/downtime.hpp"
#include "common/status/problem.hpp"

namespace hb {

namespace {

using Json = nlohmann::ordered_json;

constexpr std::int64_t kQuietMs = 60'000;  // then another episode begins

// An outage weighs as much as its cause, and more than other events of that level, because it says
// what clients missed. Of two outages the longer one is worse.
std::pair<Level, std::int64_t> weight_of(const Event& event) {
    // These two are warnings, but every first start has the one, and every slow move the other.
    if (event.id == "generation-new") return {Level::kInfo, -2};
    if (event.id == "group-reason") return {Level::kNotice, -1};
    // Every start repeats the warnings about the files.
    if (event.id == "configuration" && event.level == Level::kWarn) return {Level::kNotice, -2};
    // These two are critical when a node returns, but only repeat that it had been away.
    if (event.id == "late-heartbeat") return {Level::kNotice, -2};
    if (event.id == "after-partition") return {Level::kWarn, -3};
    if (!tells_downtime(event)) return {event.level, -2};
    // A start that tells of about the same time is the better headline, because it names the cause.
    if (event.id == kRecordedEvent)
        return {field_of(event, kPlannedField) == "yes" ? Level::kNotice : Level::kError,
                std::max<std::int64_t>(interval_ms_of(event).value_or(0) - to_ms(kStepTime), -1)};
    const bool is_move =
        field_of(event, "HB_AFTER") == "move" && field_of(event, kPlannedField) != "no";
    return {is_move ? Level::kNotice : Level::kError, interval_ms_of(event).value_or(0)};
}

constexpr const char* kOngoingField = "HB_ONGOING";

// The saved timeline of another node may be older than the end of the outage.
bool is_open_outage(const Episode& episode, const Incident& outage) {
    return field_of(outage.event, kOngoingField) == "yes" &&
           std::ranges::none_of(episode, [&](const Incident& later) {
               return later.at_ms > outage.at_ms && tells_downtime(later.event) &&
                      field_of(later.event, "HB_GROUP") == field_of(outage.event, "HB_GROUP");
           });
}

// A line of a log file has only a level and a text, so a start-up warning looks like a failure.
bool is_plain_line(const Incident& incident) {
    return incident.event.id == "log-line";
}

// The nodes never take a new configuration at the same instant.
void drop_passing_differences(std::vector<Incident>& incidents) {
    std::map<std::pair<std::string, std::string>, std::int64_t> agrees_ms;
    for (std::size_t n = incidents.size(); n-- > 0;) {
        Incident& incident = incidents[n];
        Event& event = incident.event;
        if (event.id != "config-agrees" && event.id != "config-differs") continue;
        const std::pair nodes(incident.seen_by, field_of(event, "HB_NODE"));
        if (event.id == "config-agrees") agrees_ms[nodes] = incident.at_ms;
        const auto end = agrees_ms.find(nodes);
        if (end != agrees_ms.end() && end->second - incident.at_ms <= to_ms(kLongCall))
            event.level = Level::kDebug;  // which is never told
    }
}

}  // namespace

std::optional<std::int64_t> interval_ms_of(const Event& event) {
    const auto ms = whole_number<std::int64_t>(field_of(event, "HB_INTERVAL_MS"));
    if (!ms) return std::nullopt;
    return std::clamp<std::int64_t>(*ms, 0, kLatestMs);
}

bool tells_downtime(const Event& event) {
    return (event.id == "group-runs" || event.id == "group-runs-there" ||
            event.id == "group-unserved" || event.id == kRecordedEvent) &&
           interval_ms_of(event).has_value();
}

bool is_remark(const Event& event) {
    return event.id == "unwatched";
}

const char* to_string(Level level) {
    using enum Level;
    return word_of(level, {{kDebug, "debug"},
                           {kInfo, "info"},
                           {kNotice, "notice"},
                           {kWarn, "warning"},
                           {kError, "error"},
                           {kCrit, "critical"}});
}

Event reason_event(const ClusterStatus& status, const GroupSummary& group) {
    const bool runs = group.state == GroupState::kRunning || group.state == GroupState::kStarting;
    const std::string state = group.state == GroupState::kFailed ? "has failed"
                              : group.state == GroupState::kUnknown
                                  ? "is in an unknown state"
                                  : fmt::format("is {}", to_string(group.state));
    Event event{"group-reason",
                runs ? Level::kInfo : Level::kWarn,
                fmt::format("group {} {}. Reason: {}", group.shown(), state, group.reason),
                {{"HB_GROUP", group.name}, {"HB_STATE", to_string(group.state)}}};
    if (!group.label.empty()) event.fields.emplace_back("HB_LABEL", group.label);
    if (group.owner) event.fields.emplace_back("HB_NODE", status.nodes.at(rank(*group.owner)).name);
    if (group.transition) event.fields.emplace_back("HB_TRANSITION", to_string(group.transition));
    event.fields.emplace_back("HB_REASON", group.reason);
    return event;
}

std::vector<Event> news_of(const ClusterStatus& before, const ClusterStatus& after) {
    std::vector<Event> news;
    for (const GroupSummary& group : before.groups)
        if (!std::ranges::contains(after.groups, group.name, &GroupSummary::name))
            news.push_back({"group-removed",
                            Level::kInfo,
                            fmt::format("group {} was removed from haresources", group.shown()),
                            {{"HB_GROUP", group.name}}});
    for (const GroupSummary& group : after.groups) {
        const auto old = std::ranges::find(before.groups, group.name, &GroupSummary::name);
        if (group.is_stopped && group.state != GroupState::kFailed) {
            if (old == before.groups.end() || !old->is_stopped || old->state == GroupState::kFailed)
                news.push_back({"group-stopped",
                                Level::kNotice,
                                "an admin has stopped " + group.shown(),
                                {{"HB_GROUP", group.name}}});
            continue;
        }
        if (old != before.groups.end() && group.owner &&
            group.recovery.number > old->recovery.number)
            news.push_back({"group-served",
                            Level::kNotice,
                            group.recovery.text,
                            {{"HB_GROUP", group.name},
                             {"HB_NODE", after.nodes.at(rank(*group.owner)).name},
                             {"HB_INTERVAL_MS", std::to_string(to_ms(group.recovery.after))}}});
        if (group.reason.empty() || (old != before.groups.end() && old->reason == group.reason))
            continue;
        news.push_back(reason_event(after, group));
    }
    return news;
}

Event unserved_event(const GroupName& group, const std::string& shown, Duration length) {
    return {"group-unserved",
            Level::kWarn,
            fmt::format("{} was without service for {}", shown, people_time(length)),
            {{"HB_GROUP", group}, {"HB_INTERVAL_MS", std::to_string(to_ms(length))}}};
}

Event still_unserved_event(const GroupName& group, const std::string& shown, Duration length) {
    Event event = unserved_event(group, shown, length);
    event.text = fmt::format("{} has been without service for {}, and is still down", shown,
                             people_time(length));
    event.fields.emplace_back(kOngoingField, "yes");
    return event;
}

std::vector<Incident> open_outages(const ClusterStatus& status, std::int64_t now_ms) {
    std::vector<Incident> outages;
    for (const GroupSummary& group : status.groups) {
        if (!group.down_for || *group.down_for < kStepTime) continue;
        Event event = still_unserved_event(group.name, group.shown(), *group.down_for);
        event.fields.emplace_back("HB_REASON", group.reason);
        outages.push_back({now_ms, std::move(event), status.nodes.at(rank(status.self)).name});
    }
    return outages;
}

bool is_incident(const Event& event) {
    static const std::set<std::string_view> kStory = {
        "group-runs", "group-runs-there", "group-failed",    "node-dead",      "node-restart",
        "link-dead",  "link-up",          "after-partition", "witness-lost",   "view-accepted",
        "unwatched",  "data-record",      "log-line",        "witness-counts", kRecordedEvent,
    };
    return event.level >= Level::kWarn || kStory.contains(event.id);
}

bool is_told(const Event& event) {
    static const std::set<std::string_view> kDecisions = {
        "row",           "group-stopping", "gate-closed",   "files-taken", "reload-done",
        "config-agrees", "stop-ordered",   "start-ordered", "standby"};
    return event.level != Level::kDebug &&
           (is_incident(event) || kDecisions.contains(event.id) ||
            (event.id == "group-state" && field_of(event, "HB_STATE") == "starting"));
}

std::string field_of(const Event& event, std::string_view name) {
    for (const auto& [key, value] : event.fields)
        if (key == name) return value;
    return {};
}

std::vector<Episode> episodes_of(std::vector<Incident> incidents) {
    std::ranges::stable_sort(incidents, {}, &Incident::at_ms);
    drop_passing_differences(incidents);
    std::erase_if(incidents, [](const Incident& i) { return !is_told(i.event); });
    std::vector<Episode> episodes;
    for (Incident& incident : incidents) {
        const bool goes_on = !episodes.empty() && !is_remark(incident.event) &&
                             !is_remark(episodes.back().back().event) &&
                             incident.at_ms - episodes.back().back().at_ms <= kQuietMs;
        if (!goes_on) episodes.emplace_back();
        episodes.back().push_back(std::move(incident));
    }
    // Decisions alone are no incident: an orderly start or move.
    std::erase_if(episodes, [](const Episode& episode) {
        return std::ranges::none_of(episode,
                                    [](const Incident& i) { return is_incident(i.event); });
    });
    return episodes;
}

bool has_open_outage(const Episode& episode) {
    return std::ranges::any_of(episode,
                               [&](const Incident& i) { return is_open_outage(episode, i); });
}

const Incident& worst_of(const Episode& episode) {
    const auto weight = [&](const Incident& i) {
        return std::tuple(i.event.id == "split-brain", is_open_outage(episode, i),
                          weight_of(i.event));
    };
    return *std::ranges::max_element(episode, {}, weight);
}

Level severity_of(const Episode& episode) {
    const Event& worst = worst_of(episode).event;
    const bool is_loss = field_of(worst, "HB_AFTER") == "loss";
    return is_loss ? Level::kError : std::min(worst.level, weight_of(worst).first);
}

std::string headline_of(const Episode& episode) {
    const Incident& incident = worst_of(episode);
    const Event& worst = incident.event;
    if (is_plain_line(incident))
        return fmt::format("this incident has {}, and its highest log level is '{}'",
                           counted(episode.size(), "message"), to_string(worst.level));
    // Several groups and nodes may report one interruption. It counts once, as in the figures.
    const DowntimeSummary summary = summarize_downtimes(downtimes_of(episode), {0, kLatestMs});
    const std::size_t all = summary.outages.size() + summary.moves.size();
    const std::size_t quoted = tells_downtime(worst) ? 1 : 0;
    if (all <= quoted) return worst.text;
    return fmt::format("{} (and {} of service)", worst.text,
                       counted(all - quoted, quoted > 0 ? "more interruption" : "interruption"));
}

std::int64_t headline_ms(const Episode& episode) {
    const Incident& worst = worst_of(episode);
    return is_plain_line(worst) ? episode.front().at_ms : worst.at_ms;
}

std::string episodes_json(const std::vector<Episode>& episodes) {
    Json all = Json::array();
    for (const Episode& episode : episodes) {
        Json events = Json::array();
        for (const Incident& incident : episode) {
            Json fields = Json::object();
            for (const auto& [name, value] : incident.event.fields)
                fields[name] = value;
            events.push_back({{"time_ms", incident.at_ms},
                              {"seen_by", incident.seen_by},
                              {"event", incident.event.id},
                              {"level", to_string(incident.event.level)},
                              {"text", incident.event.text},
                              {"fields", std::move(fields)}});
        }
        all.push_back({{"headline", headline_of(episode)}, {"events", std::move(events)}});
    }
    return Json{{"version", 1}, {"episodes", std::move(all)}}.dump(2, ' ', false,
                                                                   Json::error_handler_t::replace);
}

Result<std::vector<Incident>> parse_episodes(std::string_view text) try {
    std::vector<Incident> incidents;
    const Json json = Json::parse(text);
    for (const Json& episode : json.at("episodes"))
        for (const Json& from : episode.at("events")) {
            Incident& to = incidents.emplace_back();
            if (!from.at("time_ms").is_number_integer())
                return failure("the time_ms value of an event is not an integer");
            to.at_ms = from.at("time_ms");
            if (to.at_ms < 0 || to.at_ms > kLatestMs)
                return failure(
                    "the time_ms value of an event must be a time between the years 1970 and 9999");
            to.seen_by = from.at("seen_by");
            to.event.id = from.at("event");
            to.event.text = from.at("text");
            const std::string level = from.at("level");
            for (const Level each : {Level::kDebug, Level::kInfo, Level::kNotice, Level::kWarn,
                                     Level::kError, Level::kCrit})
                if (level == to_string(each)) to.event.level = each;
            for (const auto& [name, value] : from.at("fields").items())
                to.event.fields.emplace_back(name, value);
        }
    return incidents;
} catch (const Json::exception&) {
    return failure("the text is not in the format of 'hactl timeline --json'");
}

}  // namespace hb
