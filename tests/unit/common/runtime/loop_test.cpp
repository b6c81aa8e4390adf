#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::runtime {
namespace {

TEST(EventLoop, StopBeforeRunIsNotLost) {
    EventLoop loop;
    Timer never(loop, []() noexcept {});
    loop.stop();
    loop.run();  // returns
}

TEST(Timer, FiresAtOrAfterItsTimeAndOnce) {
    EventLoop loop;
    int fired = 0;
    MonoTime fired_at{};
    std::optional<Timer> end;
    Timer timer(loop, [&]() noexcept {
        ++fired;
        fired_at = now();
        end->arm(fired_at + 2ms);
    });
    end.emplace(loop, [&]() noexcept { loop.stop(); });
    const MonoTime due = now() + 3ms;
    timer.arm(due);
    EXPECT_EQ(timer.armed(), due);
    loop.run();
    EXPECT_EQ(fired, 1);
    EXPECT_GE(fired_at, due);
    EXPECT_EQ(timer.armed(), kForever);
}

TEST(Timer, InThePastFiresAtOnceAndDisarmedNever) {
    EventLoop loop;
    std::string order;
    Timer dead(loop, [&]() noexcept { order += 'd'; });
    Timer past(loop, [&]() noexcept { order += 'p'; });
    Timer end(loop, [&]() noexcept { loop.stop(); });
    dead.arm(now());
    dead.disarm();
    past.arm(MonoTime{});
    end.arm(now() + 2ms);
    loop.run();
    EXPECT_EQ(order, "p");
}

TEST(Timer, MayDestroyItselfInItsCallback) {
    EventLoop loop;
    std::unique_ptr<Timer> timer;
    timer = std::make_unique<Timer>(loop, [&]() noexcept {
        loop.stop();
        timer.reset();
    });
    timer->arm(now());
    loop.run();
    EXPECT_EQ(timer, nullptr);
}

TEST(Timer, TheEarliestFiresFirstAndWhatItArmsWaitsForTheNextTurn) {
    EventLoop loop;
    std::string order;
    std::optional<Timer> again;
    Timer late(loop, [&]() noexcept { order += 'l'; });
    Timer early(loop, [&]() noexcept {
        order += 'e';
        again->arm(MonoTime{});
    });
    again.emplace(loop, [&]() noexcept { order += 'a'; });
    const MonoTime past = now() - 1s;
    late.arm(past + 2ms);
    early.arm(past);
    loop.wait();
    EXPECT_EQ(order, "el");
    loop.wait();
    EXPECT_EQ(order, "ela");
}

TEST(Defer, RunsOnceFromTheLoopAndCanBeCancelled) {
    EventLoop loop;
    int runs = 0;
    Defer defer(loop, [&]() noexcept { ++runs; });
    Defer cancelled(loop, [&]() noexcept { runs += 100; });
    defer.schedule();
    defer.schedule();
    cancelled.schedule();
    cancelled.cancel();
    EXPECT_EQ(runs, 0);
    loop.poll();
    loop.poll();
    EXPECT_EQ(runs, 1);
}

TEST(Defer, IdleWorkHasItsTurnAfterATimer) {
    EventLoop loop;
    bool had_its_turn = false;
    Defer idle(
        loop,
        [&]() noexcept {
            had_its_turn = true;
            loop.stop();
        },
        Defer::When::kIdle);
    Timer timer(loop, [&]() noexcept { idle.schedule(); });
    Timer never(loop, [&]() noexcept { loop.stop(); });
    timer.arm(now());
    never.arm(now() + 5s);
    loop.run();
    EXPECT_TRUE(had_its_turn);
}

TEST(Defer, ATimerDoesNotWaitForIdleWork) {
    EventLoop loop;
    std::string order;
    Timer timer(loop, [&]() noexcept { order += 't'; });
    Defer idle(
        loop,
        [&]() noexcept {
            order += 'i';
            if (order.size() >= 5) return loop.stop();
            timer.arm(now());
            idle.schedule();
        },
        Defer::When::kIdle);
    idle.schedule();
    loop.run();
    EXPECT_EQ(order, "ititi");
}

TEST(Defer, IdleWorkLetsTheLoopReadInBetween) {
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK), 0);
    const UniqueFd reader(ends[0]);
    const UniqueFd writer(ends[1]);
    EventLoop loop;
    std::string order;
    FdEvent event(loop, [&](Readiness) noexcept {
        char letter = 0;
        if (::read(reader.get(), &letter, 1) == 1) order += letter;
    });
    event.watch(reader.get(), Interest::kRead);
    Defer idle(
        loop,
        [&]() noexcept {
            order += 'i';
            if (order.size() >= 5) return loop.stop();
            EXPECT_EQ(::write(writer.get(), "r", 1), 1);
            idle.schedule();
        },
        Defer::When::kIdle);
    idle.schedule();
    loop.run();
    EXPECT_EQ(order, "iriri");
}

TEST(Defer, IdleWorkEndsWithItsOwner) {
    EventLoop loop;
    bool ran = false;
    {
        Defer idle(loop, [&]() noexcept { ran = true; }, Defer::When::kIdle);
        idle.schedule();
    }
    loop.poll();
    EXPECT_FALSE(ran);
}

TEST(SignalEvent, ArrivesInTheLoop) {
    EventLoop loop;
    int seen = 0;
    SignalEvent event(loop, SIGUSR1, [&]() noexcept {
        ++seen;
        loop.stop();
    });
    ::raise(SIGUSR1);
    loop.run();
    EXPECT_EQ(seen, 1);
}

TEST(FdEvent, ReadinessAndInterest) {
    int ends[2];
    ASSERT_EQ(::pipe2(ends, O_CLOEXEC | O_NONBLOCK), 0);
    const UniqueFd reader(ends[0]);
    const UniqueFd writer(ends[1]);
    EventLoop loop;
    int reads = 0;
    FdEvent event(loop, [&](Readiness r) noexcept { reads += r.readable ? 1 : 0; });
    event.watch(reader.get(), Interest::kRead);
    loop.poll();
    EXPECT_EQ(reads, 0);
    ASSERT_EQ(::write(writer.get(), "x", 1), 1);
    loop.poll();
    loop.poll();  // level-triggered
    EXPECT_EQ(reads, 2);
    event.watch(reader.get(), Interest::kNone);
    loop.poll();
    EXPECT_EQ(reads, 2);
}

// The only place where a process really stands still: nothing else makes a gap.
TEST(EventLoop, AGapIsToldBeforeAnythingElse) {
    EventLoop loop;
    std::vector<std::string> order;
    loop.watch_gaps(20ms, 8, [&](Duration gap) noexcept {
        EXPECT_GT(gap, 20ms);
        order.push_back("gap");
    });
    Timer stall(loop, [&]() noexcept {
        const MonoTime until = now() + 30ms;
        while (now() < until) {
        }
    });
    Timer next(loop, [&]() noexcept {
        order.push_back("timer");
        loop.stop();
    });
    stall.arm(now());
    next.arm(now() + 1ms);
    loop.run();
    ASSERT_FALSE(order.empty());
    EXPECT_EQ(order.front(), "gap");
    EXPECT_EQ(order.back(), "timer");
}

}  // namespace
}  // namespace hb::runtime
