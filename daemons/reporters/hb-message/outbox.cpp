#include "daemons/reporters/hb-message/outbox.hpp"

#include <algorithm>
#include <utility>

namespace hb::message {

void Outbox::put(Message message) {
    waiting_.push_back(std::move(message));
    if (!is_trying_ && failures_ >= kMostTries) {
        drop_first();
        not_before_ = {};
    } else if (waiting_.size() > kMostWaiting) {
        waiting_.erase(waiting_.begin() + 1);  // the first one may be on its way
        has_lost_any_ = true;
    }
}

void Outbox::close() {
    is_closed_ = true;
}

MonoTime Outbox::next_try() const {
    if (waiting_.empty() || is_trying_) return kForever;
    return is_closed_ ? MonoTime{} : not_before_;
}

const Message& Outbox::take() {
    is_trying_ = true;
    return waiting_.front();
}

void Outbox::tried(bool has_arrived, MonoTime now) {
    is_trying_ = false;
    if (has_arrived) {
        waiting_.pop_front();
        failures_ = 0;
        return;
    }
    ++failures_;
    if (is_closed_ || (failures_ >= kMostTries && waiting_.size() > 1)) drop_first();
    const unsigned steps = failures_ < kMostTries ? 1 : 3 * (failures_ - kMostTries + 1);
    not_before_ = now + std::min<Duration>(kAgain * steps, kLongestPause);
}

void Outbox::drop_first() {
    waiting_.pop_front();
    failures_ = 0;
    has_lost_any_ = true;
}

}  // namespace hb::message
