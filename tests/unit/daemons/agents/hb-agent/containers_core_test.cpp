#include "daemons/agents/hb-agent/containers_core.hpp"

#include <gtest/gtest.h>

namespace hb::agent {
namespace {

// The stack has a healthy web server, which no plan may touch, and a worker.
class ContainerCare : public testing::Test {
  protected:
    void begin(const std::string& policy) {
        note_ = {};
        all_.clear();
        for (const char* name : {"web", "worker"})
            all_.push_back(
                {.id = name, .name = name, .service = name, .state = "running", .project = "app"});
        services_ = {{"web", {}}, {"worker", {.restart_policy = policy}}};
        ASSERT_EQ(after(0s), "");
    }
    EngineContainer& worker() { return all_.at(1); }
    // A run ends, which is a new one if the last has ended too.
    std::string ends(int code, Duration lasted, RunEnding ending = RunEnding::kByItself) {
        if (!worker().is_alive()) worker().started_at += "+";
        worker().state = "exited";
        worker().exit_code = code;
        worker().lasted = lasted;
        worker().ending = ending;
        return after(lasted);
    }
    std::string after(Duration time) {
        now_ += time;
        note_containers(note_, all_);
        if (!note_.knows_services) note_services(note_, all_, services_);
        const CarePlan plan = plan_care(note_, all_, rules_, now_);
        EXPECT_FALSE(plan.start.contains("web") || plan.bring_up.contains("web"));
        if (!plan.failure.empty()) return "failure";
        return std::string(plan.start.empty() ? "" : "start") +
               (plan.bring_up.empty() ? "" : "up") + (plan.repaired.empty() ? "" : " counted") +
               (plan.ailing.empty() ? "" : " ailing");
    }

    MonoTime now_{1s};
    CareRules rules_{.patience = 120s, .may_repair = true};
    ContainerNote note_;
    Containers all_;
    StackServices services_;
};

TEST_F(ContainerCare, AWorkerMayEndAsOftenAsItLikes) {
    begin("unless-stopped");
    rules_.jobs = {"worker"};
    for (int i = 0; i < 50; i++)
        ASSERT_EQ(ends(0, 8s), "start");
    for (int i = 0; i < 50; i++)
        ASSERT_EQ(ends(12, 60s), "start");
}

TEST(PolicyToGiveBack, NeverLetsDockerStartAStoppedContainer) {
    const StoredRun running{.goes_on = true, .has_begun = true};
    const StoredRun stopped{.has_begun = true, .was_stopped = true, .has_failed = true};
    const StoredRun finished{.has_begun = true};
    const StoredRun created{};
    for (const char* policy : {"always", "unless-stopped", "on-failure:3", ""})
        EXPECT_EQ(policy_to_give_back(policy, running), policy);
    for (const char* policy : {"always", "unless-stopped"}) {
        EXPECT_EQ(policy_to_give_back(policy, stopped), "unless-stopped");
        EXPECT_EQ(policy_to_give_back(policy, created), "unless-stopped");
        EXPECT_EQ(policy_to_give_back(policy, finished), "");
    }
    EXPECT_EQ(policy_to_give_back("on-failure:3", stopped), "");
    EXPECT_EQ(policy_to_give_back("on-failure:3", finished), "on-failure:3");
    EXPECT_EQ(policy_to_give_back("", stopped), "");
}

TEST_F(ContainerCare, ShortRunsGetPauses) {
    begin("always");
    for (int i = 0; i < 6; i++)
        ASSERT_EQ(ends(0, 0s), "start");
    EXPECT_EQ(ends(0, 0s), "");
    EXPECT_EQ(after(5s), "start");
}

TEST_F(ContainerCare, CrashesAreReportedAndThenFail) {
    begin("on-failure");
    for (int i = 0; i < 12; i++)
        ASSERT_EQ(ends(1, 10s), i < 3 ? "start" : "start ailing");
    EXPECT_EQ(ends(1, 10s), "failure");
}

TEST_F(ContainerCare, ASteadyRunEndsTheCrashes) {
    begin("on-failure");
    EXPECT_EQ(ends(1, 1s), "start");
    worker().state = "running";
    worker().started_at = "later";
    for (int i = 0; i < 20; i++)
        ASSERT_EQ(after(10s), "");
    EXPECT_EQ(ends(1, 200s), "start");
}

TEST_F(ContainerCare, WhatNoPolicyCoversIsCounted) {
    begin("on-failure:1");
    EXPECT_EQ(ends(1, 60s), "start");
    EXPECT_EQ(ends(1, 60s), "start counted");
    begin("no");
    EXPECT_EQ(ends(0, 60s, RunEnding::kKilled), "start counted");
    EXPECT_EQ(ends(0, 1h), "start counted");
    worker().publishes_ports = true;
    EXPECT_EQ(ends(0, 60s), "start counted");
}

TEST_F(ContainerCare, AJobIsNotRepeatedOrMissed) {
    begin("on-failure");
    EXPECT_EQ(ends(0, 5s), "");
    all_.pop_back();
    EXPECT_EQ(after(1h), "");
    EXPECT_EQ(after(1h), "");
}

TEST_F(ContainerCare, ARestartOfTheEngineIsNeitherAFailureNorTheEndOfAJob) {
    begin("");
    EXPECT_EQ(ends(0, 5s, RunEnding::kUnlogged), "up");
}

TEST_F(ContainerCare, AStopByHandIsRespectedForAWhile) {
    begin("always");
    EXPECT_EQ(ends(137, 5s, RunEnding::kStopped), "");
    EXPECT_EQ(after(59s), "");
    EXPECT_EQ(after(1s), "up");
    EXPECT_EQ(after(59s), "up ailing");
    EXPECT_EQ(after(1s), "failure");
}

TEST_F(ContainerCare, AStoppedServerIsReportedWhileItIsRespected) {
    begin("always");
    worker().publishes_ports = true;
    EXPECT_EQ(ends(0, 5s, RunEnding::kStopped), "");
    EXPECT_EQ(after(9s), "");
    EXPECT_EQ(after(1s), " ailing");
    rules_.is_deploying = true;
    EXPECT_EQ(after(1s), "");
    rules_.is_deploying = false;
    EXPECT_EQ(after(49s), "up ailing");
}

TEST_F(ContainerCare, AColdBackupIsReportedButNotDisturbed) {
    begin("always");
    worker().has_data = true;
    EXPECT_EQ(ends(0, 5s, RunEnding::kStopped), "");
    EXPECT_EQ(after(29min), " ailing");
    EXPECT_EQ(after(1min), "up");
    EXPECT_EQ(after(10s), "up ailing");
    EXPECT_EQ(after(50s), "failure");
}

TEST_F(ContainerCare, AHelperThatFailsAtOnceIsOnlyReportedUnlessItIsNeeded) {
    begin("");
    EXPECT_EQ(ends(1, 2s), " ailing");
    EXPECT_EQ(after(1h), " ailing");
    begin("");
    note_.containers[1].is_needed = true;
    EXPECT_EQ(ends(1, 2s), "start counted");
    begin("");
    rules_.jobs = {"worker"};
    EXPECT_EQ(ends(1, 2s), "");
}

TEST_F(ContainerCare, AHelperThatHasFailedIsNeverMissed) {
    begin("");
    EXPECT_EQ(ends(1, 2s), " ailing");
    EXPECT_FALSE(has_failed_unseen(note_, {"web"}, rules_, now_ + 1h));
    all_.pop_back();
    EXPECT_EQ(after(1h), "");
}

TEST_F(ContainerCare, ADeploymentMayTakeLongButNotForEver) {
    begin("always");
    rules_.is_deploying = true;
    worker().id = "new";
    worker().state = "created";
    for (int i = 0; i < 10; i++)
        ASSERT_EQ(after(1min), "");
    EXPECT_EQ(after(1min), "up");
}

TEST_F(ContainerCare, ARemovedContainerIsMissedOnlyWhileComposeListsIt) {
    begin("always");
    all_.pop_back();
    EXPECT_EQ(after(1s), "");
    EXPECT_EQ(after(60s), "up");
    services_.erase("worker");
    EXPECT_EQ(after(1h), "");
}

TEST_F(ContainerCare, InMaintenanceOnlyWhatEndsByItselfIsStarted) {
    rules_.may_repair = false;
    for (const auto ending : {RunEnding::kKilled, RunEnding::kUnlogged, RunEnding::kStopped}) {
        begin("always");
        EXPECT_EQ(ends(0, 1h, ending), "failure");
        EXPECT_EQ(note_.containers[1].tried_at, kNever);
    }
    EXPECT_EQ(ends(0, 1h), "start");
}

TEST_F(ContainerCare, TheEndOfMaintenanceStartsWhatWasStopped) {
    begin("always");
    worker().has_data = true;
    rules_.may_repair = false;
    EXPECT_EQ(ends(0, 1h, RunEnding::kStopped), "failure");
    rules_.may_repair = true;
    EXPECT_EQ(after(1s), "up");
}

TEST_F(ContainerCare, WithoutTheEngineOnlyMissingProcessesFail) {
    begin("always");
    EXPECT_FALSE(has_failed_unseen(note_, {"web", "worker"}, rules_, now_));
    EXPECT_FALSE(has_failed_unseen(note_, {"web"}, rules_, now_ + 1h));
    EXPECT_TRUE(has_failed_unseen(note_, {"web"}, rules_, now_ + 1h + 120s));
}

}  // namespace
}  // namespace hb::agent
