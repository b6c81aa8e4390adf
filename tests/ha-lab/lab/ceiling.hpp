// How often a random test may excuse a broken promise. A fault that hides behind an excuse makes
// that excuse frequent, so each one is compared with a recorded run. The simulator and chaos both
// use this. Pure.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

namespace hb::lab {

// How many of so many trials have met each excuse. One that is not listed was never met.
struct Shares {
    std::string_view name;
    std::uint64_t trials = 1;
    std::vector<std::pair<std::string_view, std::uint64_t>> counts;

    // One is added, because an excuse may be too rare for the recorded run to have met it.
    [[nodiscard]] double expected(std::string_view excuse, std::uint64_t new_trials) const {
        const auto found =
            std::ranges::find_if(counts, [&](const auto& count) { return count.first == excuse; });
        const std::uint64_t count = found == counts.end() ? 0 : found->second;
        return static_cast<double>((count + 1) * new_trials) / static_cast<double>(trials);
    }
};

// Twice the expected count, and room for chance, which matters most in a short run.
[[nodiscard]] inline std::uint64_t ceiling_for(double expected) {
    return static_cast<std::uint64_t>(2 * expected + 2 * std::sqrt(expected)) + 3;
}

}  // namespace hb::lab
