// GapWatch: tells that a process stood still (docs/internals/protocol.md, L5): it handled nothing
// for longer than a threshold, though it had to.
//
// To be able to tell, it wants to be woken when nothing else woke the process for the threshold
// divided by `looks`; so much of what it calls a gap may have been sleep.
#pragma once

#include <functional>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/time.hpp"

namespace hb::runtime {

class GapWatch {
  public:
    using Callback = std::move_only_function<void(Duration gap) noexcept>;

    void watch(Duration threshold, unsigned looks, Callback callback, MonoTime now) {
        HB_ASSERT(!watches() && looks > 0);
        set_threshold(threshold);
        looks_ = looks;
        on_gap_ = std::move(callback);
        alive_ = now;
    }
    void set_threshold(Duration threshold) {
        HB_ASSERT(threshold > Duration::zero());
        threshold_ = threshold;
    }
    [[nodiscard]] bool watches() const { return looks_ > 0; }
    [[nodiscard]] MonoTime next_look() const {
        return watches() ? alive_ + threshold_ / looks_ : kForever;
    }

    void forget(MonoTime now) { alive_ = now; }  // what was before is no gap
    // Before anything is handled.
    void entering(MonoTime now) noexcept {
        const Duration gap = now - std::exchange(alive_, now);
        if (watches() && gap > threshold_) on_gap_(gap);
    }

  private:
    Duration threshold_{};
    unsigned looks_ = 0;  // 0: it does not watch
    Callback on_gap_;
    MonoTime alive_{};  // when this process is known to have run last
};

}  // namespace hb::runtime
