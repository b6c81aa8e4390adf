#include "daemons/hb-comm/links/transmit_timer.hpp"

#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "common/wire/send_times.hpp"
#include "daemons/hb-comm/links/clock_gap.hpp"

namespace hb::comm {
namespace {

using Due = TransmitTimer::Due;
using wire::SendTimes;
const MonoTime t0{100s};

// Sends at every deadline for a while; the times between sends.
std::vector<Duration> run(TransmitTimer& timer, MonoTime from, Duration how_long) {
    std::vector<Duration> between;
    MonoTime last = from;
    for (MonoTime t = timer.next_deadline(); t <= from + how_long; t = timer.next_deadline()) {
        EXPECT_NE(timer.due(t), Due::kNothing);
        timer.sent(t, true);
        between.push_back(t - last);
        last = t;
    }
    return between;
}

TEST(TransmitTimer, FirstFrameAtOnceThenEveryKeepaliveOrALittleLess) {
    for (const Duration keepalive : {10ms, 250ms, 1000ms}) {
        TransmitTimer timer(keepalive, 1, t0);
        EXPECT_EQ(timer.due(t0), Due::kKeepalive);
        timer.sent(t0, false);
        std::set<Duration> seen;
        for (const Duration d : run(timer, t0, 100 * keepalive)) {
            EXPECT_LE(d, keepalive);
            EXPECT_GE(d, keepalive - keepalive / 8);
            seen.insert(d);
        }
        EXPECT_GT(seen.size(), 50U);  // jitter
    }
}

TEST(TransmitTimer, TheSecondOfTwoJoinsTheFirst) {
    TransmitTimer timer(1s, 1, t0);
    timer.sent(t0, false);
    timer.join(t0 + 500ms);
    EXPECT_EQ(timer.due(t0 + 500ms), Due::kNothing) << "its own is not due soon";
    timer.join(t0 + 800ms);
    EXPECT_EQ(timer.due(t0 + 800ms), Due::kKeepalive);
    timer.sent(t0 + 800ms, false);
    timer.set_peers(2);
    timer.join(t0 + 1600ms);
    EXPECT_EQ(timer.due(t0 + 1600ms), Due::kNothing) << "many would beat in step";
}

TEST(TransmitTimer, APairSendsHardlyMoreOftenThanAsked) {
    TransmitTimer alone(1s, 1, t0), pair(1s, 1, t0), three(1s, 1, t0);
    alone.set_peers(0);
    three.set_peers(2);
    EXPECT_GE(run(alone, t0, 100s).size(), 104U);
    EXPECT_LE(run(pair, t0, 100s).size(), 102U);
    EXPECT_GE(run(three, t0, 100s).size(), 104U);
}

TEST(TransmitTimer, AnAnswerLeavesBeforeTheAskerRepeats) {
    for (std::size_t peers = 1; peers < 32; ++peers) {
        TransmitTimer timer(1s, 1, t0);
        timer.set_peers(peers);
        timer.sent(t0, false);
        timer.answer(t0);
        EXPECT_LT(timer.next_deadline(), t0 + timer.repeat_interval()) << peers;
    }
}

TEST(TransmitTimer, WhenTheLossOfAPeerLeaves) {
    const auto leaves = [](Duration sent, bool with_topics) {
        TransmitTimer timer(1s, 1, t0);
        timer.set_peers(14);
        timer.sent(t0 + sent, with_topics);
        timer.set_lacking(with_topics, 5ms);
        timer.peer_lost(t0, t0 + 1s);
        return timer.next_deadline() - t0;
    };
    EXPECT_EQ(leaves(990ms, false), 1083ms) << "a view is still to be accepted";
    EXPECT_EQ(leaves(990ms, true), 1000ms);
    EXPECT_EQ(leaves(999ms, true), 1004ms) << "a round trip behind the topics";
}

TEST(TransmitTimer, APauseHoldsNeitherKeepalivesNorUrgentNews) {
    TransmitTimer timer(1s, 1, t0);
    timer.set_peers(14);
    timer.sent(t0, false);
    timer.answer(t0);
    timer.after_a_pause(t0 + 80ms);
    timer.after_a_pause(t0 + 100ms);
    EXPECT_EQ(timer.due(t0 + 128ms), Due::kNothing);
    EXPECT_EQ(timer.next_deadline(), t0 + 129ms) << "the first pause counts";
    timer.at_once(t0 + 110ms);
    EXPECT_EQ(timer.due(t0 + 110ms), Due::kAtOnce);
    timer.sent(t0 + 110ms, false);
    const MonoTime keepalive = timer.next_deadline();
    timer.after_a_pause(keepalive - 1ms);
    EXPECT_EQ(timer.next_deadline(), keepalive);
    EXPECT_EQ(timer.due(keepalive), Due::kKeepalive);
}

TEST(TransmitTimer, SameSeedSameTimes) {
    TransmitTimer a(1s, 7, t0), b(1s, 7, t0), c(1s, 8, t0);
    const auto times = run(a, t0, 20s);
    EXPECT_EQ(times, run(b, t0, 20s));
    EXPECT_NE(times, run(c, t0, 20s));
}

TEST(TransmitTimer, AtOnceWhenSomethingChanged) {
    TransmitTimer timer(1s, 1, t0);
    timer.sent(t0, false);
    timer.at_once(t0 + 10ms);
    EXPECT_EQ(timer.due(t0 + 10ms), Due::kAtOnce);
    timer.sent(t0 + 10ms, true);
    EXPECT_EQ(timer.due(t0 + 10ms), Due::kNothing);
}

TEST(TransmitTimer, AnAnswerWaitsForOthersToRideAlong) {
    TransmitTimer timer(1s, 1, t0);
    timer.sent(t0, false);
    timer.answer(t0 + 10ms);
    timer.answer(t0 + 10ms + 300us);  // does not push it back
    EXPECT_EQ(timer.due(t0 + 10ms + 499us), Due::kNothing);
    EXPECT_EQ(timer.next_deadline(), t0 + 10ms + TransmitTimer::kAnswerWithin);
    EXPECT_LT(TransmitTimer::kAnswerWithin, TransmitTimer::kLeastRepeat);
}

TEST(TransmitTimer, RepeatsFastAndBacksOffToTheKeepalive) {
    struct Case {
        Duration round_trip;
        std::vector<Duration> repeats;
    };
    for (const Case& c :
         {Case{0us, {2ms, 4ms, 8ms, 16ms, 32ms, 64ms}},
          Case{900us, {2ms, 4ms, 8ms, 16ms, 32ms, 64ms}}, Case{10ms, {20ms, 40ms, 80ms}}}) {
        TransmitTimer timer(100ms, 1, t0);
        timer.set_lacking(true, c.round_trip);
        timer.at_once(t0);
        timer.sent(t0, true);
        const auto between = run(timer, t0, 2s);
        ASSERT_GT(between.size(), c.repeats.size());
        for (std::size_t i = 0; i < between.size(); ++i) {
            if (i < c.repeats.size()) {
                EXPECT_EQ(between[i], c.repeats[i]);
            } else {
                EXPECT_GE(between[i], 87ms);  // keepalives carry it
            }
        }
    }
}

TEST(TransmitTimer, NoRepeatOnceAcknowledged) {
    TransmitTimer timer(1s, 1, t0);
    timer.set_lacking(true, 0us);
    timer.sent(t0, true);
    EXPECT_EQ(timer.next_deadline(), t0 + 2ms);
    timer.set_lacking(false, 0us);
    EXPECT_GE(timer.next_deadline(), t0 + 875ms);
    timer.set_lacking(true, 0us);
    timer.at_once(t0 + 100ms);
    timer.sent(t0 + 100ms, true);
    EXPECT_EQ(timer.next_deadline(), t0 + 102ms);  // fast again
}

TEST(TransmitTimer, AnswersDoNotPutRepeatsOff) {
    TransmitTimer timer(1s, 1, t0);
    timer.set_lacking(true, 0us);
    timer.sent(t0, true);
    timer.sent(t0 + 1ms, false);
    EXPECT_EQ(timer.next_deadline(), t0 + 2ms);
    EXPECT_EQ(timer.due(t0 + 2ms), Due::kRepeat);
}

TEST(TransmitTimer, HeldBackAfterAGap) {
    TransmitTimer timer(100ms, 1, t0);
    timer.sent(t0, false);
    timer.hold_until(t0 + 10s + 50ms);
    timer.at_once(t0 + 10s);
    EXPECT_EQ(timer.due(t0 + 10s), Due::kNothing);
    EXPECT_EQ(timer.next_deadline(), t0 + 10s + 50ms);
    EXPECT_NE(timer.due(t0 + 10s + 50ms), Due::kNothing);
    timer.release();
    EXPECT_NE(timer.due(t0 + 10s), Due::kNothing);
}

TEST(SendTimes, NewestOnly) {
    SendTimes times;
    EXPECT_EQ(times.find(1), std::nullopt);
    for (std::uint64_t s = 1; s <= SendTimes::kKept + 5; ++s)
        times.sent(s, t0 + s * 1ms);
    EXPECT_EQ(times.find(0), std::nullopt);
    EXPECT_EQ(times.find(5), std::nullopt);
    EXPECT_EQ(times.find(6), t0 + 6ms);
    EXPECT_EQ(times.find(SendTimes::kKept + 5), t0 + (SendTimes::kKept + 5) * 1ms);
    EXPECT_EQ(times.find(SendTimes::kKept + 6), std::nullopt);
}

TEST(ClockGap, WokenLaterThanALeaseLasts) {
    ClockGap gap(1s);
    EXPECT_EQ(gap.woken(t0 + 100s), std::nullopt);  // slept for nothing
    gap.sleeps(t0 - 10s, t0);
    EXPECT_EQ(gap.woken(t0 - 5s), std::nullopt);
    EXPECT_EQ(gap.woken(t0 + 750ms), std::nullopt);
    EXPECT_EQ(gap.woken(t0 + 751ms), 751ms);
    gap.sleeps(t0 + 9s, t0);  // overdue: told once
    EXPECT_EQ(gap.woken(t0 + 9s), std::nullopt);
}

TEST(ClockGap, APeerKnowsThatOurClockStoodStill) {
    ClockGap gap(1s);
    SendTimes times;
    times.sent(1, t0);
    times.sent(2, t0 + 100ms);
    // On time, late, a peer that has not heard us for an hour by both clocks: nothing.
    EXPECT_EQ(gap.acknowledged(2, 10ms, times, t0 + 200ms), std::nullopt);
    EXPECT_EQ(gap.acknowledged(2, 1h, times, t0 + 1h), std::nullopt);
    EXPECT_EQ(gap.acknowledged(2, 1h + 36s, times, t0 + 1h), std::nullopt);  // 1 % of rate
    EXPECT_EQ(gap.acknowledged(3, 5s, times, t0 + 200ms), std::nullopt);     // never sent
    // It had our frame 5 s ago, but by our clock it left 100 ms ago.
    EXPECT_EQ(gap.acknowledged(2, 5s, times, t0 + 200ms), 4800ms);
    EXPECT_EQ(gap.acknowledged(2, 5s, times, t0 + 201ms), std::nullopt);  // told once
    times.sent(3, t0 + 300ms);
    EXPECT_EQ(gap.acknowledged(3, 2s, times, t0 + 400ms), 1860ms);  // another pause
}

}  // namespace
}  // namespace hb::comm
