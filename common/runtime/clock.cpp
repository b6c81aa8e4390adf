#include "common/runtime/clock.hpp"

#include <time.h>

#include <algorithm>
#include <utility>

namespace hb::runtime {

Timer::Timer(Clock& clock, Callback callback) : clock_(clock), callback_(std::move(callback)) {}

void Timer::arm(MonoTime at) noexcept {
    if (at == at_) return;
    if (at_ != kForever) clock_.remove(*this);
    at_ = at;
    if (at_ != kForever) clock_.add(*this);
}

void Timer::fire() noexcept {
    disarm();
    callback_();
}

void Clock::add(Timer& armed) {
    armed.place_ = timers_.size();
    armed.order_ = ++armed_;
    timers_.push_back(&armed);
}

void Clock::remove(Timer& armed) noexcept {
    timers_.back()->place_ = armed.place_;
    timers_[armed.place_] = timers_.back();
    timers_.pop_back();
}

MonoTime Clock::next_deadline() const {
    MonoTime next = kForever;
    for (const Timer* timer : timers_)
        next = std::min(next, timer->at_);
    return next;
}

Timer* Clock::earliest(std::uint64_t armed_before) const {
    Timer* first = nullptr;
    for (Timer* t : timers_)
        if (t->order_ <= armed_before &&
            (first == nullptr ||
             std::pair(t->at_, t->order_) < std::pair(first->at_, first->order_)))
            first = t;
    return first;
}

unsigned minute_of_day(const WallTime& at) noexcept {
    const ::time_t seconds = at.seconds;
    struct tm local{};
    if (::localtime_r(&seconds, &local) == nullptr) return 0;
    return static_cast<unsigned>(local.tm_hour * 60 + local.tm_min);
}

}  // namespace hb::runtime
