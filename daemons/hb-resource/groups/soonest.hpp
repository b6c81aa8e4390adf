// Soonest: the first of several instants that is later than a given one. What was due by then has
// been dealt with.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"

namespace hb::resource {

class Soonest {
  public:
    explicit Soonest(MonoTime after) : after_(after) {}
    void at(MonoTime when) {
        if (when > after_) soonest_ = std::min(soonest_, when);
    }
    [[nodiscard]] MonoTime get() const { return soonest_; }

  private:
    MonoTime after_;
    MonoTime soonest_ = kForever;
};

}  // namespace hb::resource
