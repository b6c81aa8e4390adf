#include "tools/hactl/frame/uninterrupted.hpp"

#include <gtest/gtest.h>

#include <cstdio>

namespace hb::hactl {
namespace {

void interrupt_twice(int signal) {
    std::ignore = std::signal(signal, SIG_DFL);  // a shell may have started the test without it
    std::ignore = uninterrupted([signal] {
        std::ignore = std::raise(signal);
        return std::fputs("finished", stderr);
    });
    std::ignore = std::raise(signal);
}

TEST(UninterruptedDeathTest, a_signal_ends_the_command_only_after_the_steps) {
    for (const int signal : {SIGINT, SIGHUP, SIGTERM})
        EXPECT_EXIT(interrupt_twice(signal), testing::KilledBySignal(signal), "finished");
}

}  // namespace
}  // namespace hb::hactl
