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
                if (const auto* trouble = std::get_if<GroupTrouble>(&action)) trouble_ = *trouble;
                const auto* call = std::get_if<RunOperation>(&action);
                if (call == nullptr) continue;
                calls += std::string(to_string(call->operation)) + " " +
                         runner_.settings().resources[call->resource].word + ", ";
                const bool is_broken =
                    call->operation == Operation::kStart && call->resource == broken_;
                runner_.handle(
                    {call->id, is_broken ? OperationDone::Outcome::kFailed : outcome, ""},
                    now_ += 1ms, out_);
            }
        return calls;
    }
    MonoTime start() {
        runner_.start(now_, out_);
        EXPECT_FALSE(runner_.checked_run()) << "not before the start has ended";
        settle();
        return runner_.checked_run().value().began;
    }
    std::string fails(MonoTime run, const std::string& unit = "") {
        runner_.checks_fail({{"web", run, "tcp 127.0.0.1:80: refused", unit}}, now_, out_);
        return settle();
    }
    std::string after(Duration time) {
        EXPECT_LE(runner_.next_deadline(), now_ + time);
        runner_.on_deadline(now_ += time, out_);
        return settle();
    }
    MonoTime run() const { return runner_.checked_run().value_or(GroupRunner::Run{}).began; }

    GroupRunner runner_{
        {.group = "web",
         .resources = {{.word = "disk"},
                       {.word = "db", .monitor = {.is_service = true}, .is_unit = true},
                       {.word = "app", .monitor = {.is_service = true}, .is_unit = true}},
         .restarts = 1}};
    MonoTime now_{100s};
    std::vector<RunnerAction> out_;
    GroupDone last_;
    GroupTrouble trouble_;
    std::optional<std::size_t> broken_;  // this resource does not start
};

TEST_F(CheckedGroup, RestartsItsServicesAndThenIsGivenUp) {
    const MonoTime first = start();
    EXPECT_EQ(fails(first), "stop app, stop db, start db, start app, ");
    EXPECT_EQ(fails(first), "") << "the failure of an earlier run";
    EXPECT_EQ(fails(runner_.checked_run().value().began), "stop app, stop db, stop disk, ");
    EXPECT_EQ(last_.answer, GroupAnswer::kStopped);
    EXPECT_FALSE(runner_.checked_run() || runner_.is_undecided() || runner_.has_failed_start());
    runner_.start(now_, out_);
    for (const RunnerAction& action : std::exchange(out_, {}))
        if (const auto* call = std::get_if<RunOperation>(&action))
            runner_.handle({call->id, OperationDone::Outcome::kFailed, "no"}, now_, out_);
    settle();
    EXPECT_TRUE(runner_.has_failed_start());
}

TEST_F(CheckedGroup, KeepsRunningOnTheLastNodeUntilARestartIsLeftOrAPeerIsFit) {
    runner_.has_fit_peer(false);
    fails(start());
    EXPECT_EQ(fails(run()), "");
    EXPECT_EQ(trouble_.kind, ConditionKind::kCheckFails);
    EXPECT_EQ(after(9min), "");
    EXPECT_EQ(after(1min), "stop app, stop db, start db, start app, ");
    EXPECT_EQ(fails(run()), "");
    runner_.has_fit_peer(true);
    EXPECT_EQ(after(1s), "stop app, stop db, stop disk, ");
}

TEST_F(CheckedGroup, TheTroubleEndsWhenTheCheckPasses) {
    runner_.has_fit_peer(false);
    fails(start());
    fails(run());
    EXPECT_NE(trouble_.text, "");
    runner_.checks_fail({}, now_, out_);
    EXPECT_EQ(settle(), "");
    EXPECT_EQ(trouble_.text, "");
    EXPECT_EQ(runner_.next_deadline(), kForever);
}

TEST_F(CheckedGroup, WithoutAUnitOnlyTheCheckOfAnotherUnitRestartsAnything) {
    runner_.has_fit_peer(false);
    broken_ = 2;
    const MonoTime first = start();
    EXPECT_EQ(fails(first), "");
    EXPECT_EQ(trouble_.kind, ConditionKind::kCheckFails);
    EXPECT_EQ(fails(first, "app"), "");
    EXPECT_EQ(fails(first, "db"), "stop app, stop db, start db, ");
    EXPECT_EQ(trouble_.kind, ConditionKind::kLacksUnit);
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
