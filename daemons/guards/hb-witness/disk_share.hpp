// DiskShare: how often one cluster may begin a round. All clusters wait while a ballot is written,
// so one whose nodes run wild must not keep the disk busy. A round has at most one vote, and sound
// nodes need some deadtimes for a round. Pure.
#pragma once

#include "common/base/time.hpp"

namespace hb::witness {

class DiskShare {
  public:
    static constexpr unsigned kRoundsASecond = 3;

    [[nodiscard]] bool take(MonoTime now) {
        if (now >= renewed_at_) {
            renewed_at_ = now + 1s;
            left_ = kRoundsASecond;
        }
        if (left_ == 0) return false;
        --left_;
        return true;
    }

  private:
    MonoTime renewed_at_ = kNever;
    unsigned left_ = 0;
};

}  // namespace hb::witness
