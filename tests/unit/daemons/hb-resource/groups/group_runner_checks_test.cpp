// A health check with `on=owner` fails like a monitor.
#include <gtest/gtest.h>

#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {
namespace {

class CheckedGroup : public testing::Test {
  protected:
    // Answers every call well, and returns them all.
    std::string settle(OperationDone::Outcome outcome = OperationDone::Outcome::kOk) {
        std::string calls;
        while (!out_.empty())
            for (const RunnerAction& action : std::exchange(out_, {})) {
                if (const auto* done = std::get_if<GroupDone>(&action)) last_ = *done;
                const auto* call = std::get_if<RunOperation>(&action);
                if (call == nullptr) continue;
                calls += std::string(to_string(call->operation)) + " " +
                         runner_.settings().resources[call->resource].word + ", ";
                runner_.handle({call->id, outcome, ""}, now_ += 1ms, out_);
            }
        return calls;
    }
    MonoTime start() {
        runner_.start(now_, out_);
        EXPECT_FALSE(runner_.checked_run()) << "not before the start has ended";
        settle();
        return runner_.checked_run().value().began;
    }
    std::string fails(MonoTime run) {
        runner_.check_failed(run, "tcp 127.0.0.1:80: refused", now_, out_);
        return settle();
    }

    GroupRunner runner_{{.group = "web",
                         .resources = {{.word = "disk"},
                                       {.word = "db", .monitor = {.is_service = true}},
                                       {.word = "app", .monitor = {.is_service = true}}},
                         .restarts = 1}};
    MonoTime now_{100s};
    std::vector<RunnerAction> out_;
    GroupDone last_;
};

TEST_F(CheckedGroup, RestartsItsServicesAndThenIsGivenUp) {
    const MonoTime first = start();
    EXPECT_EQ(fails(first), "stop app, stop db, start db, start app, ");
    EXPECT_EQ(fails(first), "") << "the failure of an earlier run";
    EXPECT_EQ(fails(runner_.checked_run().value().began), "stop app, stop db, stop disk, ");
    EXPECT_TRUE(last_.worn_out);
    EXPECT_FALSE(runner_.checked_run() || runner_.is_undecided() || runner_.has_failed_start());
    runner_.start(now_, out_);
    for (const RunnerAction& action : std::exchange(out_, {}))
        if (const auto* call = std::get_if<RunOperation>(&action))
            runner_.handle({call->id, OperationDone::Outcome::kFailed, "no"}, now_, out_);
    settle();
    EXPECT_TRUE(runner_.has_failed_start());
}

TEST_F(CheckedGroup, SaysWhetherARestartIsLeft) {
    const MonoTime run = start();
    EXPECT_TRUE(runner_.has_restart_left(now_));
    fails(run);
    EXPECT_FALSE(runner_.has_restart_left(now_));
    EXPECT_TRUE(runner_.has_restart_left(now_ + 24h));
}

TEST_F(CheckedGroup, IsNotCheckedInMaintenance) {
    const MonoTime run = start();
    runner_.leave_alone(true, now_, out_);
    EXPECT_FALSE(runner_.checked_run());
    EXPECT_EQ(fails(run), "");
    runner_.leave_alone(false, now_, out_);
    EXPECT_EQ(runner_.checked_run().value().began, run);
}

TEST_F(CheckedGroup, IsUndecidedUntilItWasAsked) {
    EXPECT_TRUE(runner_.is_undecided());
    runner_.ask(now_, out_);
    EXPECT_TRUE(runner_.is_undecided());
    settle(OperationDone::Outcome::kRunning);
    EXPECT_TRUE(runner_.checked_run().value().is_found);
}

}  // namespace
}  // namespace hb::resource
