// Refusals: finds a server that accepts connections only to close them, as a full nginx does. Its
// answer to the end of an empty connection looks the same, so now and then a check waits a moment
// before it ends its connection. Pure.
#pragma once

#include <utility>

#include "common/base/time.hpp"

namespace hb::health {

class Refusals {
  public:
    static constexpr Duration kWait = 100ms;
    static constexpr Duration kBetweenWaits = 10s;
    static constexpr Duration kBetweenVisits = 60s;
    static constexpr Duration kWatchful = 30s;  // every check waits for so long after a refusal

    // The first check of a server does not wait, because a start may depend on its result.
    [[nodiscard]] bool begin_check(MonoTime now) {
        if (next_wait_ == kNever) next_wait_ = now + 1s;
        if (now < next_wait_) return is_watchful(now);
        next_wait_ = now + kBetweenWaits;
        return true;
    }
    // No client comes to a standby, so its queue shows a hang only if the check itself joins it.
    [[nodiscard]] bool is_visit_due(MonoTime now) {
        if (next_visit_ != kNever && now < next_visit_) return false;
        return std::exchange(next_visit_, now + kBetweenVisits) != kNever;
    }
    // Of a DNS query. A server that has answered since its start is not starting any more.
    void note_answer(MonoTime now) { answered_ = now; }
    [[nodiscard]] MonoTime answered() const { return answered_; }
    void note_kept() { has_kept_ = true; }
    // Returns whether the server is full. One that has never kept a connection may not admit this
    // host, and a proxy without any client has rather lost its backend.
    [[nodiscard]] bool note_closed(MonoTime now, const auto& has_clients) {
        if (!has_kept_ || !(is_watchful(now) || has_clients())) return false;
        watchful_until_ = now + kWatchful;
        return true;
    }

  private:
    [[nodiscard]] bool is_watchful(MonoTime now) const { return now < watchful_until_; }

    MonoTime next_wait_ = kNever;
    MonoTime next_visit_ = kNever;
    MonoTime answered_ = kNever;
    MonoTime watchful_until_ = kNever;
    bool has_kept_ = false;
};

}  // namespace hb::health
