// L5: has this process, or the clock of its machine, stood still?
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/base/time.hpp"
#include "common/wire/send_times.hpp"

namespace hb::comm {

class ClockGap {
  public:
    explicit ClockGap(Duration deadtime) : deadtime_(deadtime), configured_(deadtime) {}

    // L8: peers may go by the old deadtime until that has passed, so the shorter one counts.
    void change_deadtime(Duration deadtime, MonoTime now) {
        old_counts_until_ = std::max(old_counts_until_, now + configured_);
        deadtime_ = std::min(deadtime_, deadtime);
        configured_ = deadtime;
    }

    // The loop sleeps from `now` on; what was due already is no sleep.
    void sleeps(MonoTime now, MonoTime deadline) {
        if (now >= old_counts_until_) deadtime_ = configured_;
        deadline_ = std::max(now, deadline);
    }

    // Woken at `now`: how long past the deadline, if longer than a lease lasts (3/4 d).
    [[nodiscard]] std::optional<Duration> woken(MonoTime now) {
        const auto gap = now > deadline_ ? longer_than_lease(now - deadline_) : std::nullopt;
        woke_late_ = gap.has_value();
        return gap;
    }

    // Whether a gap that the shell measured counts, and woken() has not just told it.
    [[nodiscard]] bool is_news(Duration gap) const { return !woke_late_ && longer_than_lease(gap); }

    // A peer says that our frame `sequence` reached it `age` ago. The frame cannot have been under
    // way before it was sent: if by our own clock less time than `age` has passed since, that clock
    // stood still (a paused virtual machine). Delays only make the difference smaller. Two clocks'
    // rates may differ by 1 % each. Each pause is told once.
    [[nodiscard]] std::optional<Duration> acknowledged(std::uint64_t sequence, Duration age,
                                                       const wire::SendTimes& times, MonoTime now) {
        const auto sent = times.find(sequence);
        if (sequence <= told_up_to_ || !sent) return std::nullopt;
        const auto missing = longer_than_lease(age - age / 50 - (now - *sent));
        if (missing) told_up_to_ = times.newest();
        return missing;
    }

  private:
    [[nodiscard]] std::optional<Duration> longer_than_lease(Duration gap) const {
        if (gap <= deadtime_ * 3 / 4) return std::nullopt;
        return gap;
    }

    Duration deadtime_;  // the shortest that a peer may go by
    Duration configured_;
    MonoTime old_counts_until_ = kNever;
    bool woke_late_ = false;
    MonoTime deadline_ = kForever;
    std::uint64_t told_up_to_ = 0;
};

}  // namespace hb::comm
