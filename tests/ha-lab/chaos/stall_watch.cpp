#include "tests/ha-lab/chaos/stall_watch.hpp"

namespace hb::chaos {
namespace {

constexpr Time kBetweenProbes = 250ms;
// The suite's own margins are of this size.
constexpr Time kShortestStall = kDeadtime / 4;

}  // namespace

StallWatch::StallWatch(const Clock& clock)
    : clock_(clock),
      due_(clock.now()),
      thread_([this](const std::stop_token& stop) { watch(stop); }) {}

void StallWatch::watch(const std::stop_token& stop) {
    while (!stop.stop_requested()) {
        try {
            lab::run_command({"sh", "-c", ":"});
            const std::lock_guard lock(mutex_);
            const Time now = clock_.now();
            if (now - due_ >= kShortestStall) stalls_.push_back({due_, now});
            due_ = now + kBetweenProbes;
        } catch (const lab::LabError&) {  // NOLINT(bugprone-empty-catch)
            // The program stays due, so a machine that cannot start one counts as stalled.
        }
        std::this_thread::sleep_for(kBetweenProbes);
    }
}

std::vector<Span> StallWatch::stalls() const {
    const std::lock_guard lock(mutex_);
    std::vector<Span> all = stalls_;
    if (const Time now = clock_.now(); now - due_ >= kShortestStall) all.push_back({due_, now});
    return all;
}

Time StallWatch::stalled_since(Time from) const {
    Time sum{};
    for (const Span& stall : stalls())
        if (stall.until > from) sum += stall.until - stall.from;
    return sum;
}

}  // namespace hb::chaos
