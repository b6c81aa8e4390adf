// The two clocks of a leaving node and of a changed deadtime.
#include "daemons/hb-resource/ownership/departure.hpp"

#include <gtest/gtest.h>

#include "daemons/hb-resource/ownership/old_deadtimes.hpp"

namespace hb::resource {
namespace {

constexpr MonoTime kStart = MonoTime{} + 1000s;

TEST(Departure, EachStepWaitsForADeadtime) {
    Departure d;
    EXPECT_EQ(d.next_deadline(10s), kForever);
    d.ask(kStart);
    EXPECT_EQ(d.next_deadline(10s), kStart + 10s);
    d.say_goodbye(kStart + 4s);
    EXPECT_FALSE(d.is_out_of_patience(kStart + 13s, 10s));
    EXPECT_TRUE(d.is_out_of_patience(kStart + 14s, 10s));
    d.finish();
    EXPECT_EQ(d.next_deadline(10s), kForever);
}

TEST(Departure, WithoutAMasterItHurries) {
    Departure d;
    d.hurry();
    d.ask(kStart);
    EXPECT_EQ(d.next_deadline(10s), kStart + 500ms);
    EXPECT_EQ(d.next_deadline(300ms), kStart + 300ms);
}

TEST(OldDeadtimes, CountUntilThePeersMustKnowTheNewOne) {
    OldDeadtimes old;
    EXPECT_EQ(old.shortest(10s, kStart), 10s);
    old.replaced(2s, kStart);  // by 10 s
    const MonoTime until = old.next_deadline();
    EXPECT_GT(until, kStart);
    EXPECT_EQ(old.shortest(10s, kStart), 2s);
    EXPECT_EQ(old.longest(10s, kStart), 10s);
    EXPECT_EQ(old.longest(1s, kStart), 2s);
    EXPECT_EQ(old.shortest(10s, until), 10s);
    EXPECT_EQ(old.longest(1s, until), 1s);
}

TEST(OldDeadtimes, OfSeveralTheExtremesCount) {
    OldDeadtimes old;
    old.replaced(20s, kStart);
    old.replaced(2s, kStart + 1s);
    EXPECT_EQ(old.longest(10s, kStart + 1s), 20s);
    EXPECT_EQ(old.shortest(10s, kStart + 1s), 2s);
}

}  // namespace
}  // namespace hb::resource
