#include "daemons/hb-resource/host/started_here.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <vector>

#include "tests/test_directory.hpp"

namespace hb::resource {
namespace {

using testing::IsEmpty;
using Outcome = OperationDone::Outcome;

namespace fs = std::filesystem;

class StartedHereTest : public ::testing::Test {
  protected:
    StartedHereTest() { next_life(); }
    void next_life() {
        here_.emplace(dir_, [this](const Event& event) noexcept { said_.push_back(event.text); });
    }
    Outcome hear(Operation operation, Outcome outcome, bool refused = false) {
        OperationDone done{.id = 1, .outcome = outcome, .detail = "why", .refused = refused};
        here_->judge("db::a", "g", operation, done);
        return done.outcome;
    }
    void start(Outcome outcome, bool refused = false) {
        here_->starting("db::a");
        EXPECT_EQ(hear(Operation::kStart, outcome, refused), outcome);
    }

    const TestDirectory run_;
    const std::string dir_ = run_.string();
    std::optional<StartedHere> here_;
    std::vector<std::string> said_;
};

TEST_F(StartedHereTest, WhatWasNotStartedHereDoesNotRunWhateverTheError) {
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kNotRunning);
    for (const Outcome error : {Outcome::kFailed, Outcome::kTimeout, Outcome::kUnknown})
        EXPECT_EQ(hear(Operation::kStop, error), Outcome::kNotRunning);
    EXPECT_EQ(said_.front(),
              "the 'status' action of db::a failed (why). ha-suite assumes that the resource is "
              "stopped, because it was not started on this node");
}

TEST_F(StartedHereTest, AStatusWithoutAnAnswerSaysNothing) {
    for (const Outcome none : {Outcome::kTimeout, Outcome::kUnknown})
        EXPECT_EQ(hear(Operation::kStatus, none), none);
    EXPECT_THAT(said_, IsEmpty());
}

TEST_F(StartedHereTest, OfWhatWasStartedAnErrorStaysAnErrorUntilItIsStopped) {
    start(Outcome::kOk);
    for (int life = 0; life < 2; life++) {
        EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kFailed);
        EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kFailed);
        EXPECT_EQ(hear(Operation::kStatus, Outcome::kNotRunning), Outcome::kNotRunning);
        next_life();
    }
    EXPECT_THAT(said_, IsEmpty());
    EXPECT_EQ(hear(Operation::kStop, Outcome::kOk), Outcome::kOk);
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kNotRunning);
    next_life();
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kNotRunning);
}

TEST_F(StartedHereTest, WhatIsFoundRunningCountsAsStarted) {
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kRunning), Outcome::kRunning);
    next_life();
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kFailed);
}

TEST_F(StartedHereTest, AStartThatWasRefusedChangedNothing) {
    start(Outcome::kFailed, /*refused=*/true);
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kNotRunning);
    start(Outcome::kFailed);
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kFailed);
    start(Outcome::kFailed, /*refused=*/true);
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kFailed)
        << "what an earlier start left may still be there";
}

TEST_F(StartedHereTest, WhatFailedToStartNeverCameUpUntilAStartSucceeds) {
    EXPECT_FALSE(here_->never_came_up("db::a"));
    start(Outcome::kFailed);
    EXPECT_TRUE(here_->never_came_up("db::a"));
    EXPECT_TRUE(here_->may_run("db::a"));
    start(Outcome::kFailed);
    EXPECT_TRUE(here_->never_came_up("db::a"));
    for (const Outcome up : {Outcome::kOk, Outcome::kTimeout}) {
        start(up);
        EXPECT_FALSE(here_->never_came_up("db::a")) << "after " << to_string(up);
        start(Outcome::kFailed);
        EXPECT_FALSE(here_->never_came_up("db::a")) << "it was not stopped since";
        EXPECT_EQ(hear(Operation::kStop, Outcome::kOk), Outcome::kOk);
        start(Outcome::kFailed);
        EXPECT_TRUE(here_->never_came_up("db::a"));
    }
    hear(Operation::kStatus, Outcome::kRunning);
    EXPECT_FALSE(here_->never_came_up("db::a"));
}

TEST_F(StartedHereTest, HowAnAgentFailsWhileNothingRunsIsRemembered) {
    EXPECT_EQ(here_->error_when_stopped("db::a"), "");
    hear(Operation::kStatus, Outcome::kFailed);
    EXPECT_EQ(here_->error_when_stopped("db::a"), "why");
    hear(Operation::kStatus, Outcome::kTimeout);
    EXPECT_EQ(here_->error_when_stopped("db::a"), "why");
    hear(Operation::kStatus, Outcome::kNotRunning);
    EXPECT_EQ(here_->error_when_stopped("db::a"), "");
    start(Outcome::kFailed);
    hear(Operation::kStatus, Outcome::kFailed);
    EXPECT_EQ(here_->error_when_stopped("db::a"), "") << "it may run";
}

TEST_F(StartedHereTest, ANewLifeDoesNotKnowThatAllStartsHadFailed) {
    start(Outcome::kFailed);
    next_life();
    EXPECT_FALSE(here_->never_came_up("db::a"));
    EXPECT_TRUE(here_->may_run("db::a"));
}

TEST_F(StartedHereTest, AStartThatNobodyHeardTheEndOfMayHaveHappened) {
    here_->starting("db::a");
    next_life();
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kFailed);
}

TEST_F(StartedHereTest, AfterASuiteThatKeptNothingEverythingMayBeHere) {
    fs::remove(dir_ + "/started");
    std::ofstream(dir_ + "/groups") << "{}";
    next_life();
    EXPECT_EQ(hear(Operation::kStatus, Outcome::kFailed), Outcome::kFailed);
    next_life();
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kFailed);
    EXPECT_EQ(hear(Operation::kStop, Outcome::kNotRunning), Outcome::kNotRunning);
    next_life();
    EXPECT_EQ(hear(Operation::kStop, Outcome::kFailed), Outcome::kNotRunning);
    EXPECT_TRUE(here_->may_run("another"));
}

}  // namespace
}  // namespace hb::resource
