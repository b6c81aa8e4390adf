// TestPace: the times by which a host tests itself, which follow from `sick_timeout`.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"

namespace hb {

// A shorter sick_timeout speeds the tests up. A longer one delays no report.
struct TestPace {
    explicit TestPace(Duration sick_timeout = 30s)
        : interval(std::min<Duration>(sick_timeout, 30s) / 10), lasting(interval * 10 / 3) {}

    static constexpr int kIdleIntervals = 5;  // between two tests of an idle database

    Duration interval;
    Duration lasting;  // a fault, or its end, counts after this time
    bool operator==(const TestPace&) const = default;
};

}  // namespace hb
