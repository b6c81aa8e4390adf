#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "tools/hactl/frame/terminal.hpp"

namespace hb::hactl {
namespace {

void interrupt_twice(int signal) {
    std::ignore = std::signal(signal, SIG_DFL);  // a shell may have started the test without it
    {
        const Uninterrupted steps;
        std::ignore = std::raise(signal);
        std::ignore = std::fputs("finished", stderr);
    }
    std::ignore = std::raise(signal);
}

TEST(UninterruptedDeathTest, a_signal_ends_the_command_only_after_the_steps) {
    for (const int signal : {SIGINT, SIGHUP, SIGTERM})
        EXPECT_EXIT(interrupt_twice(signal), testing::KilledBySignal(signal), "finished");
}

void print_without_terminal() {
    filter_standard_streams();
    ::close(STDOUT_FILENO);
    const Uninterrupted steps;
    std::_Exit(std::puts("lost") >= 0 && std::fflush(stdout) == 0 ? 0 : 1);
}

TEST(UninterruptedDeathTest, output_that_cannot_be_written_does_not_end_the_steps) {
    EXPECT_EXIT(print_without_terminal(), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace hb::hactl
