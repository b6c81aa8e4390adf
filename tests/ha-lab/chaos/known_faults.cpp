#include "tests/ha-lab/chaos/known_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <stdexcept>

#include "tests/ha-lab/chaos/scripts.hpp"
#include "tests/ha-lab/chaos/workers.hpp"

namespace hb::chaos {
namespace {

class Proof {
  public:
    explicit Proof(const CampaignOptions& options) : options_(options) {
        for (const std::string& name : options.scripts)
            if (std::ranges::count(scripts(), name, &Script::name) == 0)
                throw std::invalid_argument(fmt::format("there is no script '{}'", name));
        for (const Script& script : scripts())
            if (options.scripts.empty() || std::ranges::count(options.scripts, script.name) > 0)
                add(script);
    }

    int run() {
        play_all(options_.jobs, /*may_repeat=*/true);
        waiting_ = std::move(stalled_);
        play_all(1, /*may_repeat=*/false);
        fmt::print("{} passed, {} failed\n", passed_, failed_ + not_played_);
        return failed_ > 0 ? kExitFailed : not_played_ > 0 ? kExitNotPlayed : 0;
    }

  private:
    void add(const Script& script) {
        const std::string replay = fmt::format("ha-lab chaos --known-faults {} --script {}",
                                               options_.known_faults, script.name);
        const std::string name = fmt::format("{}-{}", script.name, script.release);
        demanded_[name] = script.judge;
        waiting_.push_back({name, script.plan,
                            Programs(fmt::format("{}/{}", options_.known_faults, script.release)),
                            replay});
        waiting_.push_back({fmt::format("{}-today", script.name), script.plan,
                            Programs(options_.programs), replay});
    }

    void play_all(unsigned jobs, bool may_repeat) {
        Workers workers;
        while (!waiting_.empty() || workers.busy() > 0) {
            for (; !waiting_.empty() && workers.busy() < jobs; waiting_.pop_front())
                workers.start(waiting_.front());
            weigh(workers.collect(), may_repeat);
        }
    }

    void weigh(const Outcome& outcome, bool may_repeat) {
        const std::string& name = outcome.job.name;
        const std::string& judge = demanded_[name];
        const bool is_clean = outcome.is_played && outcome.violations.empty();
        if (judge.empty() ? is_clean && outcome.rounds.passed > 0
                          : outcome.violations.contains(judge)) {
            ++passed_;
            fmt::print("passed: {}: {}\n", name,
                       judge.empty()
                           ? outcome.summary
                           : fmt::format("found {}: {}", judge, outcome.violations.at(judge)));
            if (options_.all_stories) outcome.tell(options_.logs);
        } else if (is_clean && outcome.rounds.not_judged > 0 && may_repeat) {
            fmt::print("not judged: {}: {}; it is played once more, alone\n", name,
                       outcome.summary);
            stalled_.push_back(outcome.job);
        } else {
            ++(outcome.is_played ? failed_ : not_played_);
            fmt::print("{}: {}: {}{}\n", outcome.is_played ? "failed" : "not played", name,
                       judge.empty() ? "" : fmt::format("'{}' was not found: ", judge),
                       outcome.summary);
            outcome.tell(options_.logs);
        }
    }

    const CampaignOptions& options_;
    std::deque<Job> waiting_;
    std::deque<Job> stalled_;
    std::map<std::string, std::string> demanded_;  // the judge, by the job's name; empty: none
    unsigned passed_ = 0;
    unsigned failed_ = 0;
    unsigned not_played_ = 0;
};

}  // namespace

int find_known_faults(const CampaignOptions& options) {
    return Proof(options).run();
}

}  // namespace hb::chaos
