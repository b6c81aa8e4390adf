// The one reader of /proc/PID/stat. It is a header, because the drivers link no library of the
// suite.
#pragma once

#include <cstdint>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/text.hpp"

namespace hb::runtime {

struct ProcessStat {
    std::string name;
    char state = 0;
    int parent = 0;
    unsigned terminal = 0;
    std::uint64_t flags = 0;
    unsigned threads = 0;
    std::uint64_t started = 0;  // in clock ticks since the boot

    // A process whose first thread has ended looks like a zombie while the others work.
    [[nodiscard]] bool is_alive() const { return state == 'Z' ? threads > 1 : state != 'X'; }
};

[[nodiscard]] inline std::optional<ProcessStat> parse_process_stat(std::string_view text) {
    // The name may have any character in it, so the other fields are counted from its end.
    const std::size_t open = text.find('(');
    const std::size_t close = text.rfind(')');
    if (close == text.npos || open > close) return std::nullopt;
    const auto fields = split(text.substr(close), ' ');
    if (fields.size() <= 20 || fields[1].empty()) return std::nullopt;
    return ProcessStat{.name = std::string(text.substr(open + 1, close - open - 1)),
                       .state = fields[1].front(),
                       .parent = whole_number<int>(fields[2]).value_or(0),
                       .terminal = whole_number<unsigned>(fields[5]).value_or(0),
                       .flags = whole_number<std::uint64_t>(fields[7]).value_or(0),
                       .threads = whole_number<unsigned>(fields[18]).value_or(0),
                       .started = whole_number<std::uint64_t>(fields[20]).value_or(0)};
}

// Returns nothing if the process has gone, or is hidden.
[[nodiscard]] inline std::optional<ProcessStat> read_process_stat(long pid) {
    std::string text;
    std::getline(std::ifstream("/proc/" + std::to_string(pid) + "/stat"), text, '\0');
    return parse_process_stat(text);
}

// Whether /proc keeps the processes of other users from this one (hidepid).
[[nodiscard]] inline bool hides_processes() {
    return !read_process_stat(1);
}

}  // namespace hb::runtime
