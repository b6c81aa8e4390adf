#include "common/config/rehearsal_note.hpp"

#include <fmt/format.h>

#include "common/base/text.hpp"
#include "common/model/state_table.hpp"

namespace hb::config {

std::string to_text(const RehearsalNote& note) {
    std::string text = fmt::format("passed {}\n", note.passed);
    for (const GroupPlace& place : note.places)
        text += fmt::format("group {} {} {:d}\n", place.group, place.node, place.is_pinned);
    return text;
}

RehearsalNote parse_rehearsal_note(std::string_view text) {
    RehearsalNote note;
    for (const std::string_view line : split(text, '\n')) {
        const std::vector<std::string_view> words = split(line, ' ');
        if (words.size() == 2 && words[0] == "passed")
            note.passed = whole_number<std::uint64_t>(words[1]).value_or(0);
        if (words.size() == 4 && words[0] == "group")
            note.places.push_back({GroupName(words[1]), std::string(words[2]), words[3] == "1"});
    }
    return note;
}

std::string rehearsal_path(const std::string& run_dir) {
    return state_path(run_dir, StateFile::kRehearsal);
}

std::string rehearsal_lock_path(const std::string& run_dir) {
    return run_dir + "/rehearsal.lock";
}

std::string rehearsed_path(const std::string& state_dir) {
    return state_path(state_dir, StateFile::kRehearsed);
}

}  // namespace hb::config
