#include "daemons/hb-health/process_name.hpp"

#include <vector>

#include "common/base/text.hpp"

namespace hb::health {

bool is_alive(std::string_view stat) {
    constexpr std::size_t kState = 1, kThreads = 18;  // counted from the end of the name
    const std::size_t name_end = stat.rfind(')');
    if (name_end == std::string_view::npos) return false;
    const std::vector<std::string_view> fields = split(stat.substr(name_end), ' ');
    if (fields.size() <= kThreads) return false;
    if (fields[kState] != "Z") return fields[kState] != "X";
    // A process whose first thread has ended looks like a zombie while the others work.
    return whole_number<unsigned>(fields[kThreads]).value_or(0) > 1;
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
