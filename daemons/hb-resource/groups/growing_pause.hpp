// GrowingPause: how long to wait before undoing once more what another program does again and
// again. Not at all the first time, then 1, 2, 4 ... 60 s, so that two programs that disagree keep
// no processor busy. Two quiet minutes end the row.
#pragma once

#include <algorithm>

#include "common/base/doubling.hpp"
#include "common/base/time.hpp"

namespace hb::resource {

class GrowingPause {
  public:
    [[nodiscard]] MonoTime ends() const { return ends_; }

    // It is being undone now.
    void begin(MonoTime now) {
        constexpr Duration kFirst = 1s;
        constexpr Duration kLongest = 60s;
        const bool was_quiet = ends_ == kNever || now - (ends_ - length_) > 2 * kLongest;
        length_ = Doubling{kFirst, kLongest}.after(was_quiet ? 0s : length_);
        ends_ = now + length_;
    }

  private:
    MonoTime ends_ = kNever;
    Duration length_{};
};

}  // namespace hb::resource
