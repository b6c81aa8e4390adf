#include "daemons/hb-web/incidents.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"

namespace hb::web {

namespace {

constexpr std::int64_t kPassingMs = 2000;  // a step on the way from one node to another
constexpr std::size_t kMostBytes = std::size_t{1024} * 1024;  // of what is kept on disk

std::uint64_t number_of(const std::string& text) {
    return whole_number<std::uint64_t>(text).value_or(0);
}

}  // namespace

bool Incidents::see(const Event& event, std::int64_t now_ms) {
    if (event.id == "group-runs") {
        Starts& starts = starts_[field_of(event, "HB_GROUP")];
        ++starts.count;
        const std::uint64_t ms = number_of(field_of(event, "HB_INTERVAL_MS"));
        starts.seconds_without += static_cast<double>(ms) / 1000;
    }
    if (event.id == "late-heartbeat") ++late_[field_of(event, "HB_NODE")];
    if (event.id == "program-back") ++started_again_[field_of(event, "HB_PROGRAM")];
    if (event.id == "frames-refused")
        bad_frames_[field_of(event, "HB_REASON")] += number_of(field_of(event, "HB_COUNT"));
    if (!is_told(event) || event.id == "view-accepted") return false;
    add({now_ms, event});
    return true;
}

void Incidents::count_moves(const ClusterStatus& status) {
    for (const GroupSummary& group : status.groups) {
        // The cause of a move is known when the table of the new view is.
        if (group.state != GroupState::kRunning || !group.owner ||
            group.cause.kind == CauseKind::kUndecided)
            continue;
        const std::string& owner = status.nodes.at(rank(*group.owner)).name;
        const std::string before = std::exchange(owners_[group.name], owner);
        if (!before.empty() && before != owner) ++moves_[{group.name, group.cause.kind}];
    }
}

bool Incidents::watch(std::int64_t now_ms) {
    const std::int64_t last_ms = std::exchange(watched_ms_, now_ms).value_or(now_ms);
    if (now_ms - last_ms <= kGapMs) return false;
    add(unwatched(last_ms, now_ms));
    return true;
}

std::vector<Incident> Incidents::until(std::int64_t now_ms) const {
    std::vector<Incident> all(all_.begin(), all_.end());
    if (watched_ms_ && now_ms - *watched_ms_ > kGapMs)
        all.push_back(unwatched(*watched_ms_, now_ms));
    return all;
}

bool Incidents::look(const ClusterStatus& before, const ClusterStatus& after, std::int64_t now_ms) {
    count_moves(after);
    std::map<GroupName, Away> away;
    for (const GroupSummary& group : after.groups) {
        if (!lacks_service(after, group)) continue;
        const auto known = away_.find(group.name);
        away[group.name] = known == away_.end() ? Away{now_ms, {}} : known->second;
    }
    bool is_news = false;
    for (const auto& [name, was] : away_)
        if (!away.contains(name) && now_ms - was.since_ms < kPassingMs)
            is_news = forget_reasons(name, was.since_ms) || is_news;
    away_ = std::move(away);
    for (Event& event : news_of(before, after)) {
        const auto group = away_.find(field_of(event, "HB_GROUP"));
        if (event.level < Level::kWarn || group == away_.end()) continue;
        if (std::exchange(group->second.why, event.text) == event.text) continue;
        add({now_ms, std::move(event)});
        is_news = true;
    }
    return is_news;
}

bool Incidents::forget_reasons(const GroupName& group, std::int64_t since_ms) {
    return std::erase_if(all_, [&](const Incident& i) {
               return i.event.id == "group-reason" && i.at_ms >= since_ms &&
                      field_of(i.event, "HB_GROUP") == group;
           }) > 0;
}

std::optional<std::int64_t> Incidents::away_since(const GroupName& group) const {
    const auto found = away_.find(group);
    return found == away_.end() ? std::nullopt : std::optional(found->second.since_ms);
}

void Incidents::recall(std::vector<Incident> incidents) {
    for (Incident& incident : incidents)
        if (incident.event.text.size() <= limits::kEventTextBytes) add(std::move(incident));
}

std::string Incidents::text(std::int64_t now_ms) const {
    std::vector<Incident> newest = until(now_ms);
    std::string text = episodes_json(episodes_of(newest));
    while (text.size() > kMostBytes) {
        newest.erase(newest.begin(),
                     newest.begin() + static_cast<std::ptrdiff_t>(newest.size() + 1) / 2);
        text = episodes_json(episodes_of(newest));
    }
    return text;
}

void Incidents::add(Incident incident) {
    all_.push_back(std::move(incident));
    if (all_.size() > kRemembered) all_.pop_front();
}

Incident remark(std::int64_t at_ms, std::string text, std::int64_t gap_ms) {
    return {.at_ms = at_ms,
            .event = {"unwatched",
                      Level::kNotice,
                      std::move(text),
                      {{"HB_INTERVAL_MS", std::to_string(gap_ms)}}}};
}

Incident unwatched(std::int64_t from_ms, std::int64_t now_ms) {
    return remark(
        from_ms,
        fmt::format("for up to {}, this node could not record incidents, because it was stopped, "
                    "starting or disconnected. Check the other nodes for incidents in that period",
                    people_time(std::chrono::milliseconds(now_ms - from_ms))),
        now_ms - from_ms);
}

}  // namespace hb::web
