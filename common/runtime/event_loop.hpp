// EventLoop: the one loop of a process. FdEvent, Timer, SignalEvent and Defer belong to one.
//
// Events are members of the object that handles them; their destructors cancel. Callbacks are
// noexcept in their type: nothing is thrown through libevent. A callback may destroy its own event
// (and its owner) if it touches nothing afterwards. Nothing here may be called from another thread,
// and the loop must outlive its events.
//
// One timerfd serves all timers: it is set once before the loop sleeps, whatever was armed since.
//
// The loop also looks at itself (docs/internals/protocol.md, L5): watch_gaps() tells, before any
// other callback runs, that the process stood still.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "common/base/limits.hpp"
#include "common/base/time.hpp"
#include "common/runtime/clock.hpp"
#include "common/runtime/gap_watch.hpp"
#include "common/runtime/unique_fd.hpp"

struct event;
struct event_base;

namespace hb::runtime {

class ChildProcess;
class FdEvent;

class EventLoop : public Clock {
  public:
    EventLoop();  // throws std::runtime_error
    ~EventLoop() override;
    EventLoop(const EventLoop&) = delete;
    EventLoop& operator=(const EventLoop&) = delete;

    [[nodiscard]] MonoTime now() const override { return runtime::now(); }
    [[nodiscard]] WallTime wall_time() const override { return runtime::wall_time(); }

    // Runs until stop(). A stop() before run() makes run() return at once.
    void run();
    void stop() noexcept;
    // Handles what is ready now, without waiting. For tests and for the last words of a process.
    void poll();
    // Waits for something to be ready, and handles it. For programs with one thing to do.
    void wait();

    // `callback` hears of every time in which this process handled nothing for longer than
    // `threshold`, though it had to: first of all callbacks, before anything else is read. To be
    // able to tell, the loop wakes up now and then (gap_watch.hpp). Once per loop.
    void watch_gaps(Duration threshold, unsigned looks, GapWatch::Callback callback);

    // Another threshold for what is watched already; without watch_gaps() nothing happens.
    void set_gap_threshold(Duration threshold);

    // One buffer for whoever reads inside a callback, so that not each reader owns a large one.
    // Valid until the callback returns to the loop.
    // It has room for one byte more than a message may have, so that one too many is seen.
    [[nodiscard]] std::span<char> scratch();

    // Keeps `object` alive until it is released or the loop dies: for what outlives its owner.
    // At most `kKept`; the oldest goes first.
    static constexpr std::size_t kKept = 64;
    void keep(std::shared_ptr<void> object);
    void release(const void* object);  // deferred: safe inside a callback of the object

    // For the event classes of this directory.
    [[nodiscard]] event_base* base() { return base_.get(); }
    void entering_callback() noexcept;
    void activate_when_idle(event* work);
    void cancel_idle(event* work) noexcept { std::erase(idle_, work); }

  private:
    friend class ChildProcess;
    std::map<int, ChildProcess*> children_;  // by pid

    using Scratch = std::array<char, limits::kChannelBytes + 1>;
    struct FreeBase {
        void operator()(event_base* base) const;
    };
    int turn(int flags);
    void set_clock();
    void fire_timers() noexcept;
    void fire_what_is_due() noexcept;

    std::unique_ptr<event_base, FreeBase> base_;
    bool stopped_ = false;
    bool was_busy_ = false;  // in this turn
    std::vector<event*> idle_;
    UniqueFd clock_;
    MonoTime clock_set_to_ = kForever;
    std::unique_ptr<FdEvent> clock_event_;  // once there was a timer
    std::unique_ptr<Scratch> scratch_;
    std::vector<std::shared_ptr<void>> kept_;
    std::vector<std::shared_ptr<void>> dying_;
    GapWatch gaps_;
};

}  // namespace hb::runtime
