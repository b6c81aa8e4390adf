// OldDeadtimes: L8. After a reload that changes deadtime, peers go by the one before until they
// have heard of the new one. Until then what this node promises goes by the shortest of them, and
// what it waits for by the longest. Pure.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/model/reload_times.hpp"

namespace hb::resource {

class OldDeadtimes {
  public:
    // `present` was in force until now.
    void replaced(Duration present, MonoTime now) {
        const Duration longest_now = longest(present, now);
        shortest_ = shortest(present, now);
        longest_ = longest_now;
        until_ = old_deadtime_until(now, longest_now);
    }

    [[nodiscard]] Duration shortest(Duration present, MonoTime now) const {
        return now < until_ ? std::min(present, shortest_) : present;
    }
    [[nodiscard]] Duration longest(Duration present, MonoTime now) const {
        return now < until_ ? std::max(present, longest_) : present;
    }
    [[nodiscard]] MonoTime next_deadline() const { return until_; }

  private:
    MonoTime until_ = kNever;
    Duration shortest_{}, longest_{};
};

}  // namespace hb::resource
