#include "tools/hactl/frame/session.hpp"

#include <gtest/gtest.h>

#include <thread>

#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/private_directory.hpp"

namespace hb::hactl {
namespace {

TEST(HactlSession, y_is_enough_unless_data_may_be_lost) {
    EXPECT_TRUE(is_consent("y", Consent::kNeeded));
    EXPECT_TRUE(is_consent("Y", Consent::kOnTerminal));
    EXPECT_FALSE(is_consent("y", Consent::kDataAtStake));
    EXPECT_TRUE(is_consent("yes", Consent::kDataAtStake));
    for (const char* answer : {"", "n", "yesterday"})
        EXPECT_FALSE(is_consent(answer, Consent::kNeeded));
}

TEST(HactlSession, a_failed_errand_leaves_its_note_only_if_it_has_to_be_finished) {
    const PrivateDirectory directory;
    ASSERT_FALSE(directory.path().empty());
    const Options options{.run_dir = directory.path(), .state_dir = directory.path()};
    const config::ErrandNote note{"task", "data remove db", "postgresql::15/main"};
    const auto attempt = [&](bool must_finish) {
        std::ignore = stop_of([&] {
            Errand errand(options, note);
            if (must_finish) errand.must_finish();
            refuse("no");
        });
        return unfinished(options, note.command);
    };
    EXPECT_FALSE(attempt(false));
    EXPECT_EQ(attempt(true), note);
    EXPECT_EQ(attempt(false), note);
    std::ignore = Errand(options, {"another task", "upgrade"});
    EXPECT_TRUE(unfinished(options, note.command));
    std::ignore = Errand(options, {"task", "data remove 10.0.0.5"});
    EXPECT_FALSE(unfinished(options, note.command));
}

TEST(HactlSession, commands_at_the_same_moment_keep_the_notes_of_each_other) {
    const PrivateDirectory directory;
    ASSERT_FALSE(directory.path().empty());
    const Options options{.run_dir = directory.path(), .state_dir = directory.path()};
    const auto work = [&](const std::string& task) {
        for (int round = 0; round < 10; ++round) {
            const Errand errand(options, {task, task});
            EXPECT_TRUE(unfinished(options, task));
        }
    };
    const Errand first(options, {"upgrade", "upgrade"});
    const std::jthread other(work, "lost");
    work("key rotate");
}

}  // namespace
}  // namespace hb::hactl
