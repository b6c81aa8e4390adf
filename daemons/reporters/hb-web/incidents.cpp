#include "daemons/reporters/hb-web/incidents.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/status/problem.hpp"

namespace hb::web {

namespace {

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

bool Incidents::look(const ClusterStatus& status, std::int64_t now_ms) {
    count_moves(status);
    const bool has_outage = status.outages && status.outages->ongoing;
    const bool is_cut_off = status.view && !sees_cluster(status);
    std::map<GroupName, std::string> before = std::exchange(reasons_, {});
    bool is_news = false;
    for (const GroupSummary& group : status.groups) {
        if (!group.down_for && (!is_cut_off || group.is_stopped || group.maintenance)) continue;
        reasons_.insert(before.extract(group.name));
        // A step on the way from one node to another is no incident.
        if (group.age.value_or(Duration(0)) < kStepTime && !(group.is_outage && has_outage))
            continue;
        Event event = reason_event(status, group);
        if (event.level < Level::kWarn ||
            std::exchange(reasons_[group.name], event.text) == event.text)
            continue;
        add({now_ms, std::move(event)});
        is_news = true;
    }
    return is_news;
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
