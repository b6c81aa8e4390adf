#include "daemons/reporters/hb-notify/notify_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ctime>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "common/status/incident.hpp"
#include "common/status/problem.hpp"

namespace hb::notify {

namespace {

using Json = nlohmann::ordered_json;

struct Kind {
    const char* event;             // as programs know it
    const char* status = nullptr;  // if the event's own name says it
};
// Log names may change; these words do not.
const Kind* kind_of(std::string_view id) {
    static const std::map<std::string_view, Kind> kKinds = {
        {"local-status", {"node"}},           {"node-status", {"node"}},
        {"node-dead", {"node", "dead"}},      {"late-heartbeat", {"node-late"}},
        {"node-restart", {"node-restart"}},   {"after-partition", {"partition-healed"}},
        {"node-left-out", {"node-left-out"}}, {"link-up", {"link", "up"}},
        {"link-dead", {"link", "dead"}},      {"link-one-way", {"link", "one-way"}},
        {"group-state", {"group"}},           {"group-failed", {"group"}},
        {"group-reason", {"group-reason"}},   {"group-runs", {"group-runs"}},
        {"group-removed", {"group-removed"}}, {"group-role", {"group-role"}},
        {"group-stopped", {"group-stopped"}}, {"group-served", {"group-served"}},
    };
    const auto found = kKinds.find(id);
    return found == kKinds.end() ? nullptr : &found->second;
}

std::string time_text(std::int64_t ms) {
    const std::time_t seconds = static_cast<std::time_t>(ms / 1000);
    std::tm utc{};
    gmtime_r(&seconds, &utc);
    return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", utc.tm_year + 1900,
                       utc.tm_mon + 1, utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec, ms % 1000);
}

Json head(const char* event, const Stamp& stamp) {
    return {{"version", 1},
            {"number", stamp.number},
            {"time", time_text(stamp.time_ms)},
            {"host", stamp.host},
            {"event", event}};
}

// What scripts printed may be anything: a line is always valid JSON.
std::string text_of(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// HB_INTERVAL_MS becomes "interval_ms", a number where it is one by nature.
void put_field(Json& json, std::string_view key, const std::string& value) {
    if (!key.starts_with("HB_")) return;
    std::string name(key.substr(3));
    std::ranges::transform(name, name.begin(), [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    });
    std::int64_t number = 0;
    const auto read = std::from_chars(value.data(), value.data() + value.size(), number);
    const bool is_number = (name == "interval_ms" || name == "generation") &&
                           read.ec == std::errc{} && read.ptr == value.data() + value.size();
    if (is_number)
        json[name] = number;
    else
        json[name] = value;
}

const std::string& name_of(const ClusterStatus& status, NodeId node) {
    return status.nodes.at(rank(node)).name;
}

Json view_json(const ClusterStatus& status) {
    if (!status.view) return nullptr;
    Json members = Json::array();
    for (const NodeSummary& node : status.nodes)
        if (node.in_view) members.push_back(node.name);
    return {{"number", status.view->number},
            {"coordinator", name_of(status, status.view->coordinator)},
            {"members", members}};
}

}  // namespace

std::optional<std::string> event_line(const Event& event, const Stamp& stamp) {
    const Kind* kind = kind_of(event.id);
    // What has no word of its own is told when it matters.
    if (kind == nullptr && event.level < Level::kWarn) return std::nullopt;
    Json json = head(kind != nullptr ? kind->event : "message", stamp);
    if (kind == nullptr) json["name"] = event.id;
    if (event.id == "local-status") json["node"] = stamp.host;
    for (const auto& [key, value] : event.fields)
        put_field(json, key, value);
    if (kind != nullptr && kind->status != nullptr) json["status"] = kind->status;
    json["level"] = to_string(event.level);
    json["text"] = event.text;
    return text_of(json);
}

std::string snapshot_line(const ClusterStatus& status, const Stamp& stamp) {
    Json json = head("snapshot", stamp);
    json["view"] = view_json(status);
    Json nodes = Json::array();
    for (const NodeSummary& node : status.nodes)
        nodes.push_back({{"name", node.name},
                         {"status", to_string(node.status)},
                         {"in_view", node.in_view},
                         {"standby", node.standby}});
    json["nodes"] = std::move(nodes);
    Json groups = Json::array();
    for (const GroupSummary& group : status.groups)
        groups.push_back({{"name", group.name},
                          {"label", group.label.empty() ? Json(nullptr) : Json(group.label)},
                          {"owner", group.owner ? Json(name_of(status, *group.owner)) : nullptr},
                          {"state", to_string(group.state)},
                          {"stopped", group.is_stopped},
                          {"reason", group.reason}});
    json["groups"] = std::move(groups);
    return text_of(json);
}

std::string view_line(const ClusterStatus& status, const Stamp& stamp) {
    Json json = head("view", stamp);
    json["view"] = view_json(status);
    return text_of(json);
}

bool ToldProblems::see(const ClusterStatus& status) {
    Verdict verdict = judge(status);
    Problems problems = std::move(verdict.problems);
    std::set<std::string> named;
    for (const Problem& problem : problems)
        if (problem.is_outage) named.insert(problem.about);
    // A planned move that goes well causes no event.
    DownGroups down;
    for (const GroupSummary& group : status.groups)
        if (group.down_for &&
            (group.is_outage || named.contains(group.name) || down_.contains(group.name)))
            down[group.name] = group.is_outage;
    // Without a problem of its own, a group outside maintenance is unknown only in passing.
    const auto has_problem = [&](const GroupSummary& group) {
        return std::ranges::any_of(problems, [&](const Problem& problem) {
            return problem.about == group.name && problem_row(problem.id).is_outage;
        });
    };
    std::vector<GroupName> unknown;
    for (const GroupSummary& group : status.groups)
        if (verdict.of(group).serving == Serving::kUnknown &&
            (group.maintenance || has_problem(group)))
            unknown.push_back(group.name);
    std::vector<std::string> shut_down;
    for (const NodeSummary& node : status.nodes)
        if (node.is_shut_down) shut_down.push_back(node.name);
    // Texts may have figures that change all the time. Alerts need the present cause of a group
    // that is down, though, and must tell a standby from the stop that follows it.
    const auto is_same = [](const Problem& a, const Problem& b) {
        const bool text_matters = problem_row(a.id).says_why_down || a.harm == Harm::kByAdmin;
        return a.id == b.id && a.about == b.about && a.harm == b.harm &&
               (!text_matters || (a.text == b.text && a.remedy == b.remedy));
    };
    const bool is_news = down != down_ || unknown != unknown_ || shut_down != shut_down_ ||
                         !std::ranges::equal(problems, problems_, is_same);
    problems_ = std::move(problems);
    down_ = std::move(down);
    unknown_ = std::move(unknown);
    shut_down_ = std::move(shut_down);
    return is_news;
}

std::string ToldProblems::line(const Stamp& stamp) const {
    return problems_line(problems_, stamp, down_, unknown_, shut_down_);
}

std::string problems_line(const Problems& problems, const Stamp& stamp, const DownGroups& down,
                          const std::vector<GroupName>& unknown,
                          const std::vector<std::string>& shut_down) {
    Json json = head("problems", stamp);
    json["problems"] = Json::array();
    for (const Problem& problem : problems)
        json["problems"].push_back({{"id", problem.id},
                                    {"about", problem.about},
                                    {"outage", problem.is_outage},
                                    {"text", problem.text},
                                    {"remedy", problem.remedy},
                                    {"details", problem.details},
                                    {"severity", to_string(problem.harm)}});
    json["down"] = Json::array();
    for (const auto& [group, is_outage] : down)
        json["down"].push_back({{"group", group}, {"outage", is_outage}});
    json["unknown"] = Json::array();
    for (const GroupName& group : unknown)
        json["unknown"].push_back({{"group", group}});
    json["shut_down"] = Json::array();
    for (const std::string& node : shut_down)
        json["shut_down"].push_back({{"node", node}});
    return text_of(json);
}

std::string lost_line(std::uint64_t lost, const Stamp& stamp) {
    Json json = head("lost", stamp);
    json["count"] = lost;
    return text_of(json);
}

}  // namespace hb::notify
