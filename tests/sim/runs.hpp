// What the arguments of ha-sim mean for the run of a seed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/sim/scenario.hpp"

namespace hb::sim {

struct Arguments {
    std::uint64_t seed = 0;
    std::string seeds;
    std::size_t nodes = 0;
    unsigned jobs = 1;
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

[[nodiscard]] RunOptions options_for(const Arguments& args, std::uint64_t seed);
[[nodiscard]] std::string replay_command(const Arguments& args, std::uint64_t seed);

}  // namespace hb::sim
