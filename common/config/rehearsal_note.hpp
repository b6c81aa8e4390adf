// RehearsalNote: where the groups were when `hactl rehearse` began. hactl writes it into the run
// directory and holds a lock. When that lock is free, hb-finish sends the groups back. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/model/ids.hpp"

namespace hb::config {

struct GroupPlace {
    GroupName group;
    std::string node;
    bool is_pinned = false;
    bool operator==(const GroupPlace&) const = default;
};

struct RehearsalNote {
    std::vector<GroupPlace> places;
    std::uint64_t passed = 0;  // in Unix time; 0 until every step has passed
    bool operator==(const RehearsalNote&) const = default;
};

[[nodiscard]] std::string to_text(const RehearsalNote& note);
// Skips the lines that it does not understand.
[[nodiscard]] RehearsalNote parse_rehearsal_note(std::string_view text);

[[nodiscard]] std::string rehearsal_path(const std::string& run_dir);
[[nodiscard]] std::string rehearsal_lock_path(const std::string& run_dir);
// This file has one line with the time of the last rehearsal that passed.
[[nodiscard]] std::string rehearsed_path(const std::string& state_dir);

}  // namespace hb::config
