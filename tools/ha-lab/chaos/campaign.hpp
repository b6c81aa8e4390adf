// `ha-lab chaos`: many histories side by side, each in a process and a lab of its own.
#pragma once

#include <string>
#include <vector>

namespace hb::chaos {

struct CampaignOptions {
    std::string seeds = "1..4";
    std::vector<std::string> profiles;  // empty: all
    unsigned rounds = 4;
    unsigned jobs = 12;
    unsigned minutes = 0;  // 0: no limit
    std::string programs;
    std::vector<std::string> without;
    std::string logs;
    bool only_plan = false;
    bool all_stories = false;
};

// Prints a line for each history, the story of each that fails, and last "N passed, N failed".
// Returns 0 if all passed, 1 if not, and 2 for options that make no sense.
[[nodiscard]] int run_campaign(const CampaignOptions& options);

}  // namespace hb::chaos
