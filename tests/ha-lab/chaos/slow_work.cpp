#include "tests/ha-lab/chaos/slow_work.hpp"

#include <map>
#include <sstream>

#include "tests/ha-lab/chaos/slow_files.hpp"

namespace hb::chaos {

std::vector<Work> read_work_diary(const std::string& diary, unsigned node, Time began) {
    constexpr Time kLongestStep = 1s;  // after a longer silence, the process begins other work
    std::vector<Work> all;
    std::map<int, std::size_t> latest;  // by the process: the place in `all`
    std::istringstream lines(diary);
    Time::rep uptime = 0;
    int pid = 0;
    for (std::string what, word; lines >> uptime >> pid >> what >> word;) {
        const Time at = Time(uptime) - began;
        const auto known = latest.find(pid);
        const bool goes_on =
            known != latest.end() &&
            (word == kWorkGoesOn || at - all[known->second].span.until <= kLongestStep);
        if (!goes_on) {
            if (word != kWorkPauses) continue;
            latest[pid] = all.size();
            all.push_back({.node = node, .is_recovery = what == kRecoveryWork, .span = {at, at}});
        }
        Work& work = all[latest.at(pid)];
        work.span.until = at;
        work.was_killed = word != kWorkGoesOn;
    }
    return all;
}

}  // namespace hb::chaos
