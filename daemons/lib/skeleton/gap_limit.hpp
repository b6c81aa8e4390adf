// GapLimit: for how long a process may stand still (L5): 3/4 deadtime. After a reload with another
// deadtime the shorter of both counts until peers know of the new one (docs/internals/protocol.md,
// L8).
#pragma once

#include <algorithm>
#include <functional>
#include <utility>

#include "common/model/reload_times.hpp"
#include "common/runtime/clock.hpp"

namespace hb::skeleton {

class GapLimit {
  public:
    // `apply`: has the process go by another limit.
    GapLimit(runtime::Clock& clock, std::function<void(Duration limit)> apply)
        : clock_(clock),
          apply_(std::move(apply)),
          timer_(clock, [this]() noexcept { apply_(deadtime_ * 3 / 4); }) {}

    // The limit of a process that begins with this.
    [[nodiscard]] Duration begin(Duration deadtime) {
        deadtime_ = deadtime;
        return deadtime * 3 / 4;
    }
    void change(Duration deadtime) {
        if (deadtime == deadtime_) return;
        const MonoTime now = clock_.now();
        if (now >= until_) shortest_ = deadtime_;
        shortest_ = std::min({shortest_, deadtime_, deadtime});
        until_ = std::max(until_, old_deadtime_until(now, deadtime_));
        deadtime_ = deadtime;
        apply_(shortest_ * 3 / 4);
        timer_.arm(until_);
    }

  private:
    runtime::Clock& clock_;
    std::function<void(Duration)> apply_;
    Duration deadtime_{};
    MonoTime until_ = kNever;  // the deadtimes before count, too,
    Duration shortest_{};      // and this is the shortest of them
    runtime::Timer timer_;
};

}  // namespace hb::skeleton
