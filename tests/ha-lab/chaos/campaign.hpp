// `ha-lab chaos`: many histories side by side, each in a process and a lab of its own.
#pragma once

#include <string>
#include <vector>

namespace hb::chaos {

struct CampaignOptions {
    std::string seeds = "1..4";
    std::vector<std::string> profiles;   // empty: all
    std::vector<std::string> workloads;  // empty: all that can run here
    std::string theme = "any";
    unsigned rounds = 4;
    unsigned jobs = 6;
    unsigned minutes = 0;        // 0: no limit
    unsigned histories = 0;      // that many judged ones are enough, and needed; 0: no such number
    unsigned least_judged = 50;  // percent of the rounds
    std::string programs;
    std::vector<std::string> without;
    std::vector<std::string> first;    // kinds that get a round of their own
    std::string known_faults;          // a directory with unpacked releases
    std::vector<std::string> scripts;  // empty: all
    std::string logs;
    bool only_plan = false;
    bool all_stories = false;
};

inline constexpr int kExitFailed = 1;  // a promise was broken, or too little was judged or played
inline constexpr int kExitUsage = 2;
inline constexpr int kExitNotPlayed = 3;  // no promise was broken, but a lab or a start has failed

// Prints a line for each history, the story of each that fails, and last "N passed, N failed".
// Returns 0 or one of the codes above.
[[nodiscard]] int run_campaign(const CampaignOptions& options);

}  // namespace hb::chaos
