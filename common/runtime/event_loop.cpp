#include "common/runtime/event_loop.hpp"

#include <event2/event.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <string>
#include <utility>

#include "common/base/assert.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::runtime {

void EventLoop::FreeBase::operator()(event_base* base) const {
    event_base_free(base);
}

EventLoop::EventLoop() : clock_(::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK)) {
    if (!clock_)
        throw std::runtime_error(std::string("event loop: timerfd: ") + std::strerror(errno));
    event_config* config = event_config_new();
    if (config == nullptr) throw std::runtime_error("event loop: out of memory");
    event_config_set_flag(config, EVENT_BASE_FLAG_NOLOCK);
    base_.reset(event_base_new_with_config(config));
    event_config_free(config);
    if (!base_) throw std::runtime_error("cannot initialise the event loop (libevent)");
}

EventLoop::~EventLoop() {
    // What is kept has events on this loop: it goes first.
    kept_.clear();
    dying_.clear();
    clock_event_.reset();
}

void EventLoop::run() {
    gaps_.forget(now());  // what was before is start-up
    // libevent forgets a loopbreak that came before the loop ran, so the flag is ours.
    while (!stopped_) {
        const int rc = turn(EVLOOP_ONCE);
        HB_ASSERT(rc >= 0);
        if (rc == 1) break;  // no events at all: nothing could ever end this loop
    }
}

void EventLoop::stop() noexcept {
    stopped_ = true;
    event_base_loopbreak(base_.get());
}

void EventLoop::poll() {
    do {
        turn(EVLOOP_ONCE | EVLOOP_NONBLOCK);
    } while (!idle_.empty());
}

void EventLoop::wait() {
    turn(EVLOOP_ONCE);
}

// Idle work is no event of a low priority: libevent would not return while it waits, and timers
// that are armed meanwhile would wait with it.
int EventLoop::turn(int flags) {
    set_clock();
    const bool has_idle_work = !idle_.empty();
    was_busy_ = false;
    int rc = event_base_loop(base_.get(), has_idle_work ? flags | EVLOOP_NONBLOCK : flags);
    if (has_idle_work && !was_busy_ && now() < next_deadline()) {
        event_active(idle_.front(), EV_TIMEOUT, 0);
        idle_.erase(idle_.begin());
        rc = event_base_loop(base_.get(), flags);
    }
    dying_.clear();
    return idle_.empty() ? rc : std::min(rc, 0);
}

void EventLoop::activate_when_idle(event* work) {
    if (std::ranges::find(idle_, work) == idle_.end()) idle_.push_back(work);
}

// ---- timers

// When the loop has to wake up at the latest.
void EventLoop::set_clock() {
    const MonoTime at = std::min(next_deadline(), gaps_.next_look());
    if (at == clock_set_to_) return;
    clock_set_to_ = at;
    if (!clock_event_) {
        clock_event_ =
            std::make_unique<FdEvent>(*this, [this](Readiness) noexcept { fire_timers(); });
        clock_event_->watch(clock_.get(), Interest::kRead);
    }
    itimerspec spec{};
    if (at != kForever) {
        // Zero would disarm; the beginning of time is as good as a nanosecond later.
        const auto since_boot = std::max(at.time_since_epoch(), Duration(1));
        const auto seconds = std::chrono::floor<std::chrono::seconds>(since_boot);
        spec.it_value.tv_sec = seconds.count();
        spec.it_value.tv_nsec = (since_boot - seconds).count();
    }
    const int rc = ::timerfd_settime(clock_.get(), TFD_TIMER_ABSTIME, &spec, nullptr);
    HB_ASSERT(rc == 0);
}

// The next turn sets the clock again, which makes it unreadable: it need not be read.
void EventLoop::fire_timers() noexcept {
    fire_what_is_due();
    clock_set_to_ = kNever;
}

void EventLoop::fire_what_is_due() noexcept {
    const bool stopped_before = stopped_;  // and still polled, for last words
    fire_due([&] {
        if (stopped_ != stopped_before) return false;
        entering_callback();
        return true;
    });
}

// ---- gaps

void EventLoop::watch_gaps(Duration threshold, unsigned looks, GapWatch::Callback callback) {
    gaps_.watch(threshold, looks, std::move(callback), now());
}

void EventLoop::set_gap_threshold(Duration threshold) {
    gaps_.set_threshold(threshold);
}

void EventLoop::entering_callback() noexcept {
    was_busy_ = true;
    if (gaps_.watches()) gaps_.entering(now());
}

// It is not filled, so the pages that no message has reached cost no memory.
std::span<char> EventLoop::scratch() {
    if (!scratch_) scratch_ = std::make_unique_for_overwrite<Scratch>();
    return *scratch_;
}

void EventLoop::keep(std::shared_ptr<void> object) {
    if (kept_.size() == kKept) {
        dying_.push_back(std::move(kept_.front()));
        kept_.erase(kept_.begin());
    }
    kept_.push_back(std::move(object));
}

void EventLoop::release(const void* object) {
    const auto at = std::ranges::find_if(kept_, [&](const auto& p) { return p.get() == object; });
    if (at == kept_.end()) return;
    dying_.push_back(std::move(*at));
    kept_.erase(at);
}

}  // namespace hb::runtime
