// CommitWatch: knows whether commits pass on a primary, and says when a test write has to show it
// (H2). The commits of clients show it for free, by moving the acknowledged position. A database
// that is merely idle gets no test write, because it would archive a whole segment for each one.
#pragma once

#include <optional>
#include <utility>

#include "common/model/data_history.hpp"
#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {

class CommitWatch {
  public:
    void see(const std::optional<DataPosition>& acknowledged, const TestPace& pace, MonoTime now) {
        if (due_ == kForever) due_ = now + pace.interval;
        if (!acknowledged || std::exchange(position_, acknowledged) == acknowledged) return;
        waits_since_.reset();
        // Just after a test write, the new position is probably its own.
        if (now >= own_until_) due_ = now + std::max(pace.interval, kStatusLag);
    }

    // A status has shown no sign of trouble. The test becomes due when such statuses cease.
    void see_calm(const TestPace& pace, MonoTime now) {
        if (!waits_since_) due_ = std::max(due_, now + pace.interval + kStatusLag);
    }

    void test_begins(MonoTime now) { waits_since_ = waits_since_.value_or(now); }

    void test_passed(const TestPace& pace, MonoTime now) {
        waits_since_.reset();
        own_until_ = now + kStatusLag;
        due_ = now + TestPace::kIdleIntervals * pace.interval;
    }

    [[nodiscard]] MonoTime test_due() const { return due_; }
    [[nodiscard]] std::optional<MonoTime> waits_since() const { return waits_since_; }

  private:
    static constexpr Duration kStatusLag = 2s;  // a status has begun and ended within this time

    std::optional<DataPosition> position_;
    std::optional<MonoTime> waits_since_;
    MonoTime own_until_ = kNever;
    MonoTime due_ = kForever;
};

}  // namespace hb::resource
