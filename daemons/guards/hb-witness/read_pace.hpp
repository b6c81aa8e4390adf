// ReadPace: how long frames may gather in the witness's socket. Waking up costs more than a frame
// does, so a witness of many clusters reads several at a time while nothing happens. To the
// protocol that is a little more delay on the way. Pure.
#pragma once

#include <algorithm>
#include <cstddef>

#include "common/base/time.hpp"

namespace hb::witness {

class ReadPace {
  public:
    // The fastest cluster since the start sets the pace for all.
    void note_deadtime(Duration deadtime) { wait_ = std::min(wait_, deadtime / 250); }
    // A node fell silent, or a ballot changes: a takeover may wait for the next frames.
    void hurry(MonoTime now) { hurries_until_ = now + 1s; }

    // Zero: each frame is read when it comes.
    [[nodiscard]] Duration wait(std::size_t clusters, MonoTime now) const {
        return clusters < kManyClusters || now < hurries_until_ ? Duration::zero() : wait_;
    }

  private:
    static constexpr std::size_t kManyClusters = 32;

    Duration wait_ = 30ms;
    MonoTime hurries_until_ = kNever;
};

}  // namespace hb::witness
