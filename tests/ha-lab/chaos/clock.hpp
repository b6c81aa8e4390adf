// The time since a history began, from the lab's clock and from that of the services' diaries.
#pragma once

#include <ctime>

#include "tests/ha-lab/chaos/profile.hpp"
#include "tests/ha-lab/lab/os.hpp"

namespace hb::chaos {

class Clock {
  public:
    [[nodiscard]] Time now() const { return of(lab::LabClock::now()); }
    [[nodiscard]] Time of(lab::LabTime instant) const {
        if (instant == lab::LabTime::max()) return kNever;
        return std::chrono::duration_cast<Time>(instant - began_);
    }
    [[nodiscard]] Time uptime_at_beginning() const { return uptime_; }

  private:
    static Time uptime() {
        timespec now{};
        ::clock_gettime(CLOCK_BOOTTIME, &now);
        return std::chrono::duration_cast<Time>(std::chrono::seconds(now.tv_sec) +
                                                std::chrono::nanoseconds(now.tv_nsec));
    }

    lab::LabTime began_ = lab::LabClock::now();
    Time uptime_ = uptime();
};

}  // namespace hb::chaos
