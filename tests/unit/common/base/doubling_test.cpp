#include "common/base/doubling.hpp"

#include <gtest/gtest.h>

namespace hb {
namespace {

TEST(DoublingPause, NeverExceedsItsLimit) {
    constexpr Doubling kPauses{5s, 60s};
    Duration last{};
    unsigned times = 0;
    for (const auto expected : {5s, 10s, 20s, 40s, 60s, 60s}) {
        last = kPauses.after(last);
        EXPECT_EQ(last, expected);
        EXPECT_EQ(kPauses.doubled(times++), expected);
    }
    EXPECT_EQ(kPauses.doubled(4'000'000'000), 60s);
    EXPECT_EQ((Doubling{90s, 60s}.doubled(0)), 60s);
}

}  // namespace
}  // namespace hb
