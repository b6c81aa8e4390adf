// The part of GroupRunner that gives a group other resources, after a reload.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

void GroupRunner::change(RunnerSettings settings, const std::vector<bool>& fresh,
                         std::vector<RunnerAction>& out) {
    HB_ASSERT(phase_ == Phase::kIdle && !left_alone_);
    HB_ASSERT(fresh.size() == settings.resources.size());
    const bool it_runs = monitor_.active() || change_.waits;
    // If a missing or failed resource stays in the group, the monitor finds its failure again.
    if (!missing_.empty() || !asked_again_.empty() || !checks_.trouble.empty())
        out.emplace_back(GroupTrouble{settings_.group, ""});
    end_monitoring(out);
    settings_ = std::move(settings);
    find_waves();
    monitor_ = make_monitor();
    warned_of_.clear();
    guard_ = {};
    change_.fresh.clear();
    too_slow_.clear();
    change_.waits = it_runs;
    for (std::size_t i = 0; i < fresh.size(); i++)
        if (it_runs && fresh[i]) change_.fresh.insert(i);
}

void GroupRunner::complete(MonoTime now, std::vector<RunnerAction>& out) {
    if (!change_.waits || phase_ != Phase::kIdle) return;
    if (change_.fresh.empty()) {
        change_.waits = false;
        return monitor_.begin(now, false);
    }
    std::string words;
    for (const std::size_t resource : change_.fresh)
        words += ' ' + word(resource);
    out.emplace_back(Event{"group-completing",
                           Level::kInfo,
                           fmt::format("Starting the resources that were added to group {}:{}",
                                       settings_.group, words),
                           {{"HB_GROUP", settings_.group}}});
    phase_ = Phase::kStarting;
    change_.is_starting = true;
    problem_.clear();
    restart_ = {};
    call_next_fresh(0, now, out);
}

void GroupRunner::call_next_fresh(std::size_t from_wave, MonoTime now,
                                  std::vector<RunnerAction>& out) {
    for (step_.wave = from_wave; step_.wave < waves_.size(); step_.wave++) {
        step_.failed.clear();
        bool any = false;
        for (std::size_t i = waves_[step_.wave].begin; i < waves_[step_.wave].end; i++) {
            if (!change_.fresh.contains(i) || missing_.contains(i)) continue;
            call(i, Operation::kStart, out);
            any = true;
        }
        if (any) return;
    }
    finish(GroupAnswer::kRunning, false, now, out);
}

}  // namespace hb::resource
