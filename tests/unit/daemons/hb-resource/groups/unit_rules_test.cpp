#include "daemons/hb-resource/groups/unit_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::resource {
namespace {

using testing::HasSubstr;
using Outcome = OperationDone::Outcome;

struct Row {
    const char* active;
    const char* sub;
    Outcome probe;
    Outcome monitor;
    Outcome after_start;
};

const Row kRows[] = {
    {"active", "running", Outcome::kRunning, Outcome::kRunning, Outcome::kOk},
    {"reloading", "reload", Outcome::kRunning, Outcome::kRunning, Outcome::kOk},
    {"activating", "start", Outcome::kRunning, Outcome::kRunning, Outcome::kOk},
    {"deactivating", "stop-sigterm", Outcome::kRunning, Outcome::kRunning, Outcome::kOk},
    // systemd will start it again: something is here, and it does not do its work.
    {"activating", "auto-restart", Outcome::kRunning, Outcome::kFailed, Outcome::kFailed},
    {"activating", "auto-restart-queued", Outcome::kRunning, Outcome::kFailed, Outcome::kFailed},
    {"failed", "failed", Outcome::kNotRunning, Outcome::kNotRunning, Outcome::kFailed},
    {"inactive", "dead", Outcome::kNotRunning, Outcome::kNotRunning, Outcome::kOk},
};

TEST(UnitRules, AStateMeansWhatTheQuestionWantsToKnow) {
    for (const Row& row : kRows) {
        SCOPED_TRACE(row.sub);
        const UnitFacts facts{
            .active = row.active, .sub = row.sub, .condition = true, .restarts = 0};
        EXPECT_EQ(unit_answer(UnitQuestion::kProbe, "x.service", facts).outcome, row.probe);
        EXPECT_EQ(unit_answer(UnitQuestion::kMonitor, "x.service", facts).outcome, row.monitor);
        EXPECT_EQ(unit_answer(UnitQuestion::kAfterStart, "x.service", facts).outcome,
                  row.after_start);
    }
}

TEST(UnitRules, OnlyAFailedRunMakesTheWaitForARestartAFailure) {
    UnitFacts facts{.active = "activating", .sub = "auto-restart"};
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), UnitProperty::kResult);
    facts.result = "success";
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), std::nullopt);
    EXPECT_EQ(unit_answer(UnitQuestion::kMonitor, "x.service", facts).outcome, Outcome::kRunning);
    EXPECT_EQ(unit_answer(UnitQuestion::kAfterStart, "x.service", facts).outcome, Outcome::kOk);
    for (const char* result : {"exit-code", "signal", "core-dump", "oom-kill", "watchdog", ""}) {
        facts.result = result;
        EXPECT_EQ(unit_answer(UnitQuestion::kMonitor, "x.service", facts).outcome,
                  Outcome::kFailed);
    }
}

TEST(UnitRules, ACrashCountsOnceAndOnlyWithItsRestart) {
    CrashCount count;
    EXPECT_EQ(count.take(7), 0U);
    for (const char* result : {"success", "signal", "signal", "signal"})
        count.heard_result(result);
    EXPECT_EQ(count.take(7), 0U);
    count.heard_result("success");
    EXPECT_EQ(count.take(9), 1U);
    EXPECT_EQ(count.take(50), 0U);

    count.heard_result("signal");
    count.begin_at(0);  // the suite has restarted it, and has counted that
    count.heard_result("success");
    EXPECT_EQ(count.take(1), 0U);
}

TEST(UnitRules, ASkippedStartHasFailedAndSaysWhy) {
    const UnitAnswer answer =
        unit_answer(UnitQuestion::kAfterStart, "x.service",
                    {.active = "inactive", .condition = false, .restarts = {}});
    EXPECT_EQ(answer.outcome, Outcome::kFailed);
    EXPECT_THAT(answer.detail, HasSubstr("unit x.service because a condition check failed"));
}

TEST(UnitRules, AUnitThatWaitsForItsJobHasNotFailed) {
    for (const char* active : {"inactive", "failed"}) {
        const UnitFacts facts{.active = active, .has_job = true};
        EXPECT_EQ(unit_answer(UnitQuestion::kMonitor, "x.service", facts).outcome,
                  Outcome::kUnknown);
        EXPECT_EQ(unit_answer(UnitQuestion::kAfterStart, "x.service", facts).outcome, Outcome::kOk);
    }
}

TEST(UnitRules, NoMoreIsReadThanTheAnswerNeeds) {
    UnitFacts facts;
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), UnitProperty::kActive);
    facts.active = "active";
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), UnitProperty::kRestarts);
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, false), std::nullopt);
    facts.active = "activating";
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), UnitProperty::kSub);
    facts.active = "inactive";
    EXPECT_EQ(next_property(UnitQuestion::kProbe, facts, true), UnitProperty::kJob);
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), UnitProperty::kJob);
    facts.has_job = false;
    EXPECT_EQ(next_property(UnitQuestion::kMonitor, facts, true), std::nullopt);
    EXPECT_EQ(next_property(UnitQuestion::kAfterStart, facts, true), UnitProperty::kCondition);
}

}  // namespace
}  // namespace hb::resource
