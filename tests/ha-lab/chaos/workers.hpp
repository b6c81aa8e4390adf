// Plays histories side by side, each in a process and a lab of its own, and collects their results.
#pragma once

#include <sys/types.h>

#include <map>
#include <set>
#include <string>

#include "tests/ha-lab/chaos/player.hpp"
#include "tests/ha-lab/lab/os.hpp"

namespace hb::chaos {

struct Job {
    std::string name;  // also that of its log
    Plan plan;
    Programs programs;
    std::string replay;  // the command that plays it again
};

struct Outcome {
    Job job;
    bool is_played = false;
    Tally rounds;
    std::string summary;
    std::string story;
    std::string log;
    std::map<std::string, std::string> violations;  // the first text of each judge
    std::map<std::string, unsigned> limits;         // the number of rounds that have met each
    std::set<std::string> kinds;                    // that were really played

    // Prints the story, and keeps it with the log in that directory, if one is named.
    void tell(const std::string& logs) const;
};

class Workers {
  public:
    void start(Job job);
    [[nodiscard]] std::size_t busy() const { return running_.size(); }
    // Waits until one of them has ended.
    [[nodiscard]] Outcome collect();

  private:
    struct Running {
        Job job;
        lab::Fd result;
    };
    std::map<pid_t, Running> running_;
};

}  // namespace hb::chaos
