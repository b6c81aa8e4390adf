#include "tests/ha-lab/chaos/judges.hpp"

#include <algorithm>
#include <array>

#include "tests/ha-lab/chaos/circumstances.hpp"

namespace hb::chaos {
namespace {

Violations all_findings(const Record& record) {
    struct Judge {
        std::string_view name;
        Violations (*look_at)(const Record&);
    };
    static constexpr std::array kJudges = {Judge{"two runs", judge_two_runs},
                                           Judge{"no takeover", judge_takeovers},
                                           Judge{"needless stop", judge_stops},
                                           Judge{"no recovery", judge_recovery},
                                           Judge{"exit code", judge_exit_codes},
                                           Judge{"untrue status", judge_status},
                                           Judge{"no answer", judge_answers},
                                           Judge{"sick disk", judge_sick_disks},
                                           Judge{"work killed", judge_slow_work},
                                           Judge{"long pause", judge_pauses},
                                           Judge{"no way out", judge_way_out},
                                           Judge{"crash", judge_crashes},
                                           Judge{"growth", judge_growth},
                                           Judge{"lost commit", judge_commits},
                                           Judge{"two primaries", judge_primaries},
                                           Judge{"bare mount point", judge_mount_points},
                                           Judge{"witness aside", judge_witness},
                                           Judge{"two writers", judge_writers},
                                           Judge{"lost write", judge_writes},
                                           Judge{"both off", judge_races},
                                           Judge{"wrong victim", judge_outages},
                                           Judge{"bad drain", judge_drains},
                                           Judge{"broken connection", judge_connections},
                                           Judge{"false alarm", judge_alarms}};
    Violations all;
    for (const Judge& one : kJudges)
        for (const Violation& found : one.look_at(record))
            // A history that has ended with a second mount has had no repairs.
            if (!record.second_mount || found.at <= record.second_mount->at)
                all.push_back({found.at, found.text, one.name, found.limit});
    std::ranges::stable_sort(all, {}, &Violation::at);
    return all;
}

}  // namespace

Violations judge(const Record& record) {
    Violations all = all_findings(record);
    std::erase_if(all, [](const Violation& found) { return !found.limit.empty(); });
    return all;
}

std::map<std::string, unsigned> limits_met(const Record& record) {
    std::set<std::pair<std::string_view, Time>> seen;
    std::map<std::string, unsigned> rounds;
    for (const Violation& found : all_findings(record))
        if (!found.limit.empty() &&
            seen.emplace(found.limit,
                         Circumstances(record, found.at - 2 * kClockTick).round().span.from)
                .second)
            ++rounds[std::string(found.limit)];
    return rounds;
}

Tally tally_rounds(const Record& record, const Violations& violations) {
    Tally tally;
    tally.failed = violations.empty() ? 0 : 1;  // a history ends with that round
    for (std::size_t n = 1; n + tally.failed < record.rounds.size(); ++n) {
        const Circumstances all(record, record.rounds[n].span.until - 2 * kClockTick);
        ++(all.machine_stalled() ? tally.not_judged : tally.passed);
    }
    return tally;
}

}  // namespace hb::chaos
