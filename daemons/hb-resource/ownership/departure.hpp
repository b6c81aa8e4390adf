// Departure: how far this node is with leaving the cluster (T12): asked for, then said to the peers
// when all is stopped, then over. Each step waits for the peers no longer than a deadtime, and half
// a second when this process would not be respawned. Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "common/base/time.hpp"

namespace hb::resource {

class Departure {
  public:
    void ask(MonoTime now) { asked_ = now; }
    void say_goodbye(MonoTime now) { said_ = now; }
    void finish() { over_ = true; }
    void hurry() { hurried_ = true; }

    [[nodiscard]] bool is_asked() const { return asked_.has_value(); }
    [[nodiscard]] bool is_hurried() const { return hurried_; }
    [[nodiscard]] bool is_said() const { return said_.has_value(); }
    [[nodiscard]] bool is_over() const { return over_; }
    [[nodiscard]] const std::optional<MonoTime>& said() const { return said_; }
    // Has the present step waited for the peers for long enough?
    [[nodiscard]] bool is_out_of_patience(MonoTime now, Duration deadtime) const {
        return now >= next_deadline(deadtime);
    }
    [[nodiscard]] MonoTime next_deadline(Duration deadtime) const {
        if (!asked_ || over_) return kForever;
        const Duration patience = hurried_ ? std::min<Duration>(deadtime, 500ms) : deadtime;
        return said_.value_or(*asked_) + patience;
    }

  private:
    std::optional<MonoTime> asked_;
    std::optional<MonoTime> said_;
    bool over_ = false;
    bool hurried_ = false;
};

}  // namespace hb::resource
