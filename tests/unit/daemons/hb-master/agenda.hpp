// A clock for tests that also runs what was put off to a later time.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "common/runtime/clock.hpp"

namespace hb::master {

class Agenda final : public runtime::Clock {
  public:
    using Act = std::function<void()>;

    [[nodiscard]] MonoTime now() const override { return now_; }
    [[nodiscard]] runtime::WallTime wall_time() const override {
        runtime::WallTime time{};
        time.seconds = static_cast<decltype(time.seconds)>(unix_ns() / 1'000'000'000);
        time.nanoseconds = static_cast<decltype(time.nanoseconds)>(unix_ns() % 1'000'000'000);
        return time;
    }
    [[nodiscard]] std::uint64_t unix_ns() const {
        return static_cast<std::uint64_t>((now_ - MonoTime{}) / std::chrono::nanoseconds(1));
    }
    void at(MonoTime when, Act act) { acts_.emplace(when, std::move(act)); }
    // Returns false if something keeps the time from passing.
    bool go_on(Duration length) {
        const MonoTime end = now_ + length;
        for (int turns = 0; turns < 10'000; ++turns) {
            const MonoTime act = acts_.empty() ? kForever : acts_.begin()->first;
            const MonoTime next = std::min(act, next_deadline());
            if (next > now_) turns = 0;
            now_ = std::clamp(next, now_, end);
            if (next > end) return true;
            if (act == next)
                acts_.extract(acts_.begin()).mapped()();
            else
                fire_due([] { return true; });
        }
        return false;
    }

  private:
    MonoTime now_{1h};
    std::multimap<MonoTime, Act> acts_;
};

}  // namespace hb::master
