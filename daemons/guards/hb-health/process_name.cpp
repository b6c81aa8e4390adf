#include "daemons/guards/hb-health/process_name.hpp"

#include <vector>

#include "common/base/text.hpp"
#include "common/runtime/process_stat.hpp"

namespace hb::health {

bool is_alive(std::string_view stat) {
    const auto process = runtime::parse_process_stat(stat);
    return process && process->is_alive();
}

bool names_program(std::string_view cmdline, std::string_view name) {
    constexpr int kWords = 3;  // an interpreter, its option, and the script
    for (int i = 0; i < kWords && !cmdline.empty(); ++i) {
        std::string_view word = take_until(cmdline, '\0');
        if (word.substr(word.rfind('/') + 1) == name) return true;
        if (i > 0) continue;
        // Some daemons write a title there: "name: master process".
        word = word.substr(0, word.find_first_of(": "));
        if (word.substr(word.rfind('/') + 1) == name) return true;
    }
    return false;
}

}  // namespace hb::health
