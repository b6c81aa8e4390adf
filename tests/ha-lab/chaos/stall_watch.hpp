// Notes when the machine is too busy to run a small program in time, as the resource scripts of a
// history need it. It owns a thread that runs one again and again.
#pragma once

#include <mutex>
#include <thread>
#include <vector>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

class StallWatch {
  public:
    explicit StallWatch(const Clock& clock);

    // So far; one that goes on is among them.
    [[nodiscard]] std::vector<Span> stalls() const;
    [[nodiscard]] Time stalled_since(Time from) const;

  private:
    void watch(const std::stop_token& stop);

    const Clock& clock_;
    mutable std::mutex mutex_;
    Time due_;  // when the next program should begin
    std::vector<Span> stalls_;
    std::jthread thread_;  // last: it uses the others
};

}  // namespace hb::chaos
