#include "common/status/downtime.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>

namespace hb {

namespace {

constexpr std::int64_t kReactionMs = 5000;  // from a failure to the stop of its group

bool follows_failure(const Episode& episode, const Downtime& downtime) {
    static const std::set<std::string_view> kFailures = {
        "node-dead",    "group-failed", "health-fails",       "resource-failed",
        "start-failed", "isolated",     "service-no-carrier",
    };
    const auto first = std::ranges::lower_bound(episode, downtime.period.from_ms - kReactionMs, {},
                                                &Incident::at_ms);
    for (auto i = first; i != episode.end() && i->at_ms <= downtime.period.to_ms; ++i) {
        if (i->event.level < Level::kWarn || !kFailures.contains(i->event.id)) continue;
        const std::string group = field_of(i->event, "HB_GROUP");
        if (group.empty() || group == downtime.group) return true;
    }
    return false;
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

std::vector<Downtime> downtimes_of(const Episode& episode) {
    std::vector<Downtime> all;
    for (const Incident& incident : episode) {
        const Event& event = incident.event;
        if (!tells_downtime(event)) continue;
        Downtime downtime{field_of(event, "HB_GROUP"),
                          {incident.at_ms - interval_ms_of(event).value_or(0), incident.at_ms},
                          Downtime::Kind::kMove};
        const std::string planned = field_of(event, kPlannedField);
        const std::string after = field_of(event, "HB_AFTER");
        if (planned == "yes")
            downtime.kind = Downtime::Kind::kPlannedMove;
        else if (planned == "no" || after == "loss" || after == "stop" ||
                 event.id == "group-unserved" || follows_failure(episode, downtime))
            downtime.kind = Downtime::Kind::kOutage;
        all.push_back(std::move(downtime));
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
        (downtime.kind == Downtime::Kind::kOutage ? outages : moves).push_back(part);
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
