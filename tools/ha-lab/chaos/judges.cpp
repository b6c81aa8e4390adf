#include "tools/ha-lab/chaos/judges.hpp"

#include <algorithm>
#include <array>

namespace hb::chaos {

Violations judge(const Record& record) {
    struct Judge {
        std::string_view name;
        Violations (*look_at)(const Record&);
    };
    static constexpr std::array kJudges = {
        Judge{"two runs", judge_two_runs},    Judge{"no takeover", judge_takeovers},
        Judge{"needless stop", judge_stops},  Judge{"no recovery", judge_recovery},
        Judge{"exit code", judge_exit_codes}, Judge{"untrue status", judge_status},
        Judge{"crash", judge_crashes},        Judge{"growth", judge_growth}};
    Violations all;
    for (const Judge& one : kJudges)
        for (const Violation& found : one.look_at(record))
            all.push_back({found.at, found.text, one.name});
    std::ranges::stable_sort(all, {}, &Violation::at);
    return all;
}

}  // namespace hb::chaos
