// Waiting. A Deadline owns a timer of the kernel, which poll() can watch beside a socket.
#pragma once

#include <poll.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {

using Milliseconds = std::chrono::milliseconds;
using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""s;

// The suite ends an action that takes too long, so most waits need no limit of their own.
inline constexpr Milliseconds kUnlimited = std::chrono::days(365);

[[nodiscard]] inline std::int64_t seconds_since_boot() {
    return runtime::now().time_since_epoch() / 1s;
}

class Deadline {
  public:
    explicit Deadline(Milliseconds limit) : timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC)) {
        itimerspec when{};
        when.it_value.tv_sec = limit / 1s;
        when.it_value.tv_nsec = std::chrono::nanoseconds(limit % 1s).count() + 1;
        if (::timerfd_settime(timer_.get(), 0, &when, nullptr) != 0)
            fail_with_errno("start", "a timer");
    }

    [[nodiscard]] bool has_passed() const {
        pollfd timer{timer_.get(), POLLIN, 0};
        return ::poll(&timer, 1, 0) > 0;
    }

    // Returns false if the deadline passes before the descriptor is ready.
    [[nodiscard]] bool await(int fd, short events) const {
        pollfd both[] = {{fd, events, 0}, {timer_.get(), POLLIN, 0}};
        while (::poll(both, 2, -1) < 0)
            if (errno != EINTR) return false;
        return both[0].revents != 0;
    }

  private:
    runtime::UniqueFd timer_;
};

// Asks every millisecond at first, because clients are waiting, and less often as time goes by.
template <typename Condition>
bool wait_until(Milliseconds limit, const Condition& is_met) {
    const Deadline deadline(limit);
    for (int round = 0; !is_met(); ++round) {
        if (deadline.has_passed()) return false;
        std::this_thread::sleep_for(Milliseconds(std::min(1 + (round / 20), 50)));
    }
    return true;
}

}  // namespace hb::postgresql
