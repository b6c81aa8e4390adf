// What ha-sim does with its arguments: it plays one seed or many, and prints how they ended.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

namespace hb::sim {

inline constexpr unsigned kMostJobs = 64;

struct Arguments {
    std::uint64_t seed = 0;
    std::string seeds;
    std::size_t nodes = 0;
    unsigned jobs = std::clamp(std::thread::hardware_concurrency(), 1U, kMostJobs);
    bool quiet = false;
    bool matrix = false;
    bool rules = false;
    bool counts = false;
    std::string drop;
    std::string profile;
    std::size_t links = 0;
    unsigned baud = 0;
    std::size_t stop_after = 10;
};

[[nodiscard]] std::vector<std::string> rule_names();
[[nodiscard]] std::vector<std::string> profile_names();  // those of the rules too

// Returns the exit code: 1 for a violation or a kind of fault that was never played, 2 for a crash.
[[nodiscard]] int carry_out(const Arguments& args);

}  // namespace hb::sim
