#include "common/runtime/events.hpp"

#include <event2/event.h>

#include <stdexcept>
#include <string>

#include "common/base/assert.hpp"

namespace hb::runtime {

void FreeEvent::operator()(event* e) const {
    event_free(e);  // also takes it off the loop
}

// ---- FdEvent

FdEvent::FdEvent(EventLoop& loop, Callback callback)
    : loop_(loop), callback_(std::move(callback)) {}

void FdEvent::watch(int fd, Interest interest) {
    HB_ASSERT(fd >= 0);
    if (fd == fd_ && interest == interest_) return;
    cancel();
    fd_ = fd;
    interest_ = interest;
    if (interest == Interest::kNone) return;
    short what = EV_PERSIST;
    if (interest != Interest::kWrite) what |= EV_READ;
    if (interest != Interest::kRead) what |= EV_WRITE;
    event_.reset(event_new(loop_.base(), fd, what, &FdEvent::trampoline, this));
    HB_ASSERT(event_);
    const int rc = event_add(event_.get(), nullptr);
    HB_ASSERT(rc == 0);
}

void FdEvent::cancel() noexcept {
    event_.reset();
    fd_ = -1;
    interest_ = Interest::kNone;
}

void FdEvent::trampoline(int, short what, void* self) noexcept {
    auto& event = *static_cast<FdEvent*>(self);
    event.loop_.entering_callback();
    event.callback_(
        Readiness{.readable = (what & EV_READ) != 0, .writable = (what & EV_WRITE) != 0});
}

// ---- SignalEvent

SignalEvent::SignalEvent(EventLoop& loop, int signal, Callback callback)
    : loop_(loop),
      callback_(std::move(callback)),
      event_(evsignal_new(loop.base(), signal, &SignalEvent::trampoline, this)) {
    if (!event_ || evsignal_add(event_.get(), nullptr) != 0)
        throw std::runtime_error("signal " + std::to_string(signal) + ": cannot be watched");
}

void SignalEvent::trampoline(int, short, void* self) noexcept {
    auto& event = *static_cast<SignalEvent*>(self);
    event.loop_.entering_callback();
    event.callback_();
}

// ---- Defer

Defer::Defer(EventLoop& loop, Callback callback, When when)
    : loop_(loop),
      callback_(std::move(callback)),
      when_(when),
      event_(event_new(loop.base(), -1, 0, &Defer::trampoline, this)) {
    HB_ASSERT(event_);
}

void Defer::schedule() noexcept {
    if (when_ == When::kIdle) return loop_.activate_when_idle(event_.get());
    event_active(event_.get(), EV_TIMEOUT, 0);
}

void Defer::cancel() noexcept {
    loop_.cancel_idle(event_.get());
    event_del(event_.get());
}

void Defer::trampoline(int, short, void* self) noexcept {
    auto& event = *static_cast<Defer*>(self);
    event.loop_.entering_callback();
    event.callback_();
}

}  // namespace hb::runtime
