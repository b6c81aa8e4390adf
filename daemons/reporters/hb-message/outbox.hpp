// Outbox: the messages that wait for their delivery, in order, and when to try again.
//
// A message gives way to a newer one after a minute of failures. The newest one is tried until it
// arrives, less and less often: only a delivery shows that the way works again. Pure.
#pragma once

#include <cstddef>
#include <deque>

#include "daemons/reporters/hb-message/message_core.hpp"

namespace hb::message {

class Outbox {
  public:
    static constexpr Duration kAgain = 10s;
    static constexpr Duration kLongestPause = 5min;
    static constexpr unsigned kMostTries = 6;
    static constexpr std::size_t kMostWaiting = 20;

    void put(Message message);
    // The input has ended: each message gets one more try, at once.
    void close();

    [[nodiscard]] bool empty() const { return waiting_.empty(); }
    [[nodiscard]] MonoTime next_try() const;  // kForever: nothing waits, or a try is under way
    // Begins a try, which ends with tried().
    [[nodiscard]] const Message& take();
    void tried(bool has_arrived, MonoTime now);
    void withdraw() { is_trying_ = false; }  // the try was given up, and does not count
    [[nodiscard]] bool has_lost_any() const { return has_lost_any_; }

  private:
    void drop_first();

    std::deque<Message> waiting_;
    unsigned failures_ = 0;  // of the first one
    MonoTime not_before_{};
    bool is_trying_ = false;
    bool is_closed_ = false;
    bool has_lost_any_ = false;
};

}  // namespace hb::message
