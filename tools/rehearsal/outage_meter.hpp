// OutageMeter: the longest time between two looks that found a service, with looks in between that
// did not. Pure.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"

namespace hb::rehearsal {

class OutageMeter {
  public:
    explicit OutageMeter(MonoTime now) : served_at_(now) {}

    void note(bool is_served, MonoTime now) {
        if (!is_served || is_down_) longest_ = std::max(longest_, now - served_at_);
        is_down_ = !is_served;
        if (is_served) served_at_ = now;
    }
    // The service has moved between two looks, so it was away for at most that long.
    void note_move() { is_down_ = true; }

    [[nodiscard]] bool is_down() const { return is_down_; }
    [[nodiscard]] Duration longest() const { return longest_; }

  private:
    MonoTime served_at_;
    Duration longest_{};
    bool is_down_ = false;
};

}  // namespace hb::rehearsal
