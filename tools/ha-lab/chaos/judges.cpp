#include "tools/ha-lab/chaos/judges.hpp"

#include <algorithm>
#include <array>

#include "tools/ha-lab/chaos/circumstances.hpp"

namespace hb::chaos {

Violations judge(const Record& record) {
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
                                           Judge{"crash", judge_crashes},
                                           Judge{"growth", judge_growth},
                                           Judge{"lost commit", judge_commits},
                                           Judge{"two primaries", judge_primaries},
                                           Judge{"bare mount point", judge_mount_points},
                                           Judge{"witness aside", judge_witness}};
    Violations all;
    for (const Judge& one : kJudges)
        for (const Violation& found : one.look_at(record))
            all.push_back({found.at, found.text, one.name});
    std::ranges::stable_sort(all, {}, &Violation::at);
    return all;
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
