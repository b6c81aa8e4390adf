// The state file `unfinished`: the commands whose steps only hactl can take, and which it has begun
// but not finished. hactl holds a shared lock in the run directory while it works on one. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/text.hpp"

namespace hb::config {

inline constexpr const char* kErrandLock = "/unfinished.lock";
inline constexpr std::string_view kErrandsHeading = "ha-suite unfinished 1";

struct ErrandNote {
    std::string task;         // the same for all spellings of the command
    std::string command;      // that finishes it, without "hactl"; the status shows it
    std::string detail = {};  // what that command could no longer find out
    bool operator==(const ErrandNote&) const = default;
};

[[nodiscard]] inline std::string errands_text(const std::vector<ErrandNote>& notes) {
    std::string text = std::string(kErrandsHeading) + "\n";
    for (const ErrandNote& note : notes)
        text += note.task + "\t" + note.command + "\t" + note.detail + "\n";
    return text;
}

[[nodiscard]] inline std::vector<ErrandNote> parse_errands(std::string_view text) {
    std::vector<ErrandNote> notes;
    if (take_until(text, '\n') != kErrandsHeading) return notes;
    for (std::string_view line : split(text, '\n')) {
        const std::string task(take_until(line, '\t'));
        const std::string command(take_until(line, '\t'));
        if (!command.empty()) notes.push_back({task, command, std::string(line)});
    }
    return notes;
}

}  // namespace hb::config
