#include "common/status/downtime.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace hb {

namespace {

Incident recorded_incident(const Interruption& entry, const std::vector<GroupSummary>& groups,
                           bool goes_on) {
    const auto group = std::ranges::find(groups, entry.group, &GroupSummary::name);
    std::string shown = group == groups.end() ? entry.group : group->shown();
    if (entry.has_other_groups) shown += ", among other groups,";
    const std::int64_t ms =
        std::clamp<std::int64_t>(entry.to_ms - entry.from_ms, 0, to_ms(limits::kAgeMax));
    const Duration length = std::chrono::milliseconds(ms);
    Event event = (goes_on ? still_unserved_event : unserved_event)(entry.group, shown, length);
    event.id = kRecordedEvent;
    event.fields.emplace_back(kPlannedField, entry.is_planned ? "yes" : "no");
    if (entry.is_planned) {
        event.level = Level::kNotice;
        // No check is made while a service stops or starts, and it may be serving meanwhile.
        event.text =
            fmt::format("{} paused for up to {} during a planned move", shown, people_time(length));
    } else if (entry.began_unseen && !goes_on) {
        event.text = fmt::format(
            "{} was without service for at least {}: this node came back from "
            "a power cut or a crash, and found no node serving",
            shown, people_time(length));
        event.fields.emplace_back("HB_AT_LEAST", "yes");
    }
    return {entry.to_ms, std::move(event)};
}

std::vector<Period> merged_periods(std::vector<Period> periods) {
    std::ranges::sort(periods, {}, &Period::from_ms);
    std::vector<Period> merged;
    for (const Period& period : periods) {
        if (!merged.empty() && period.from_ms <= merged.back().to_ms)
            merged.back().to_ms = std::max(merged.back().to_ms, period.to_ms);
        else
            merged.push_back(period);
    }
    return merged;
}

}  // namespace

std::vector<Incident> recorded_incidents(const OutageRecord& record,
                                         const std::vector<GroupSummary>& groups, Period within) {
    std::vector<Incident> all;
    for (const Interruption& entry : record.ended)
        if (entry.to_ms >= within.from_ms) all.push_back(recorded_incident(entry, groups, false));
    if (record.ongoing) {
        Interruption entry = *record.ongoing;
        entry.to_ms = within.to_ms;
        all.push_back(recorded_incident(entry, groups, true));
    }
    return all;
}

std::vector<Downtime> downtimes_of(const Episode& episode) {
    std::vector<Downtime> all;
    for (const Incident& incident : episode) {
        const Event& event = incident.event;
        if (event.id != kRecordedEvent) continue;
        all.push_back({{incident.at_ms - interval_ms_of(event).value_or(0), incident.at_ms},
                       field_of(event, kPlannedField) == "yes"});
    }
    return all;
}

std::vector<Downtime> downtimes_of(const std::vector<Episode>& episodes) {
    std::vector<Downtime> all;
    for (const Episode& episode : episodes)
        std::ranges::move(downtimes_of(episode), std::back_inserter(all));
    return all;
}

DowntimeSummary summarize_downtimes(const std::vector<Downtime>& all, Period within) {
    std::vector<Period> outages, moves, both;
    for (const Downtime& downtime : all) {
        const Period part{std::max(downtime.period.from_ms, within.from_ms),
                          std::min(downtime.period.to_ms, within.to_ms)};
        if (part.from_ms > part.to_ms) continue;
        (downtime.is_planned ? moves : outages).push_back(part);
        both.push_back(part);
    }
    return {merged_periods(std::move(outages)), merged_periods(std::move(moves)),
            total_ms_of(merged_periods(std::move(both)))};
}

std::vector<Period> recorded_periods(const std::vector<Episode>& episodes, Period within) {
    std::vector<Period> recorded;
    std::int64_t from_ms = within.from_ms;
    for (std::size_t i = 0; i < episodes.size(); ++i) {
        const Incident& gap = episodes[i].front();
        const auto length_ms = interval_ms_of(gap.event);
        if (!is_remark(gap.event) || length_ms == 0 || gap.at_ms > within.to_ms) continue;
        if (gap.at_ms > from_ms) recorded.push_back({from_ms, gap.at_ms});
        // Earlier releases did not store the length. The next incident shows that the gap is over.
        const std::int64_t next_ms =
            i + 1 < episodes.size() ? episodes[i + 1].front().at_ms : within.to_ms;
        from_ms = std::max(from_ms, length_ms ? gap.at_ms + *length_ms : next_ms);
    }
    if (from_ms < within.to_ms) recorded.push_back({from_ms, within.to_ms});
    return recorded;
}

std::int64_t total_ms_of(const std::vector<Period>& periods) {
    std::int64_t total = 0;
    for (const Period& period : periods)
        total += period.to_ms - period.from_ms;
    return total;
}

}  // namespace hb
