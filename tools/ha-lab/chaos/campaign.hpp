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
    unsigned jobs = 12;
    unsigned minutes = 0;        // 0: no limit
    unsigned histories = 0;      // that many judged ones are enough, and needed; 0: no such number
    unsigned least_judged = 50;  // percent of the rounds
    std::string programs;
    std::vector<std::string> without;
    std::string logs;
    bool only_plan = false;
    bool all_stories = false;
};

// Prints a line for each history, the story of each that fails, and last the number of histories as
// "N passed, N failed, N not judged". Returns 1 if one failed or too little was judged, and 2 for
// options that make no sense.
[[nodiscard]] int run_campaign(const CampaignOptions& options);

}  // namespace hb::chaos
