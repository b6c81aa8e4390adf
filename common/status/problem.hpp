// Problem: one thing that an admin has to look after, with its sentence and its advice.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "common/base/time.hpp"

namespace hb {

// A planned move or an apply takes less than this between two steps.
inline constexpr Duration kStepTime = 2s;
// A start or stop that takes longer is worth a look.
inline constexpr Duration kLongCall = 30s;

struct Problem {
    std::string id;          // "group-down": stable, docs/reference/hactl-status-json.md lists them
    std::string about;       // the name of the group, node, ping node or witness; may be empty
    std::string text;        // one short sentence, without its full stop
    std::string remedy;      // what to do
    bool is_outage = false;  // clients are without a service now
    // For so long it is a step of a change, and `progress` is said in place of `text`.
    Duration grace{};
    std::string progress = {};
    std::string details = {};  // shown on request: the whole reason, and other ways out
};

using Problems = std::vector<Problem>;

// Returns true if an outage of the group is among them. Its reason is then not said a second time.
[[nodiscard]] inline bool has_outage_of(const Problems& problems, const std::string& group) {
    return std::ranges::any_of(problems, [&](const Problem& problem) {
        return problem.is_outage && problem.about == group;
    });
}

}  // namespace hb
