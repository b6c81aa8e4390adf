#include "tests/ha-lab/chaos/service.hpp"

#include <fmt/format.h>

#include <cmath>
#include <sstream>

namespace hb::chaos {

std::vector<Run> read_diary(const std::string& diary, std::string_view group, unsigned node,
                            Time began) {
    std::vector<Run> runs;
    std::istringstream lines(diary);
    double seconds = 0;
    for (std::string word; lines >> seconds >> word;) {
        const Time at = Time(std::llround(seconds * 1000)) - began;
        const bool is_running = !runs.empty() && runs.back().span.until == kNever;
        if (!is_running) {
            // The script takes `stopping` for a sign of life, also just after `lost`.
            if (word != "started" && word != "stopping") continue;
            runs.push_back({.group = std::string(group), .node = node, .span = {at, kNever}});
        }
        if (word == "stopping") runs.back().stop_began = at;
        if (word == "stopped" || word == "lost") runs.back().span.until = at;
    }
    return runs;
}

std::string line_of_loss(Time uptime) {
    return fmt::format("{}.{:03} lost\n", uptime.count() / 1000, uptime.count() % 1000);
}

}  // namespace hb::chaos
