#include "daemons/guards/hb-health/health_core.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

namespace hb::health {
namespace {

constexpr MonoTime kBegin{100s};

class HealthCoreTest : public testing::Test {
  protected:
    HealthCoreTest() : core_(settings(), kBegin) {}
    static HealthSettings settings() {
        const config::HealthCheck line{
            .kind = config::CheckKind::kTcp, .target = "127.0.0.1:80", .fall = 3, .rise = 2};
        return {{{line, {"web"}}}};
    }
    // One answer; what hb-resource is told of it.
    std::optional<ipc::GroupsHealth> answer(const std::string& problem) {
        std::vector<HealthAction> out;
        const MonoTime due = core_.next_deadline();
        core_.on_deadline(due, out);
        EXPECT_EQ(out.size(), 1U);
        EXPECT_TRUE(std::holds_alternative<RunCheck>(out.at(0)));
        EXPECT_GE(core_.next_deadline(), due + 4s) << "one at a time";
        out.clear();
        core_.handle(CheckDone{0, problem}, due, out);
        for (const HealthAction& action : out)
            if (const auto* health = std::get_if<ipc::GroupsHealth>(&action)) return *health;
        return std::nullopt;
    }
    HealthCore core_;
};

const ipc::GroupsHealth kWell{};
const ipc::GroupsHealth kUnchecked{{}, {"web"}};
const ipc::GroupsHealth kIll{{{"web", "'tcp 127.0.0.1:80' (refused)"}}, {}};

TEST_F(HealthCoreTest, TheFirstAnswerDecidesThenSeveralInARow) {
    EXPECT_EQ(answer(""), kWell);
    EXPECT_EQ(answer("refused"), std::nullopt);
    EXPECT_EQ(answer("refused"), std::nullopt);
    EXPECT_EQ(answer(""), std::nullopt) << "not three in a row";
    EXPECT_EQ(answer("refused"), std::nullopt);
    EXPECT_EQ(answer("refused"), std::nullopt);
    EXPECT_EQ(answer("refused"), kIll);
    EXPECT_EQ(answer(""), std::nullopt);
    EXPECT_EQ(answer(""), kWell);
}

TEST_F(HealthCoreTest, AVerdictSaysWhenTheServiceStoppedOrBeganToWork) {
    std::vector<Duration> said;
    MonoTime now = kBegin;
    for (const char* problem : {"", "refused", "", "refused", "refused", "refused", "", ""}) {
        std::vector<HealthAction> out;
        core_.handle(CheckDone{0, problem}, now += 1s, out);
        for (const HealthAction& action : out)
            if (const auto* say = std::get_if<ChecksSay>(&action))
                said.push_back(say->checks.at(0).decided_in);
    }
    EXPECT_EQ(said, (std::vector<Duration>{0s, 3s, 1s}));
}

TEST_F(HealthCoreTest, ANewResourceDaemonIsToldEverything) {
    std::vector<HealthAction> out;
    core_.handle(ResourceHere{}, kBegin, out);
    ASSERT_EQ(out.size(), 1U);
    EXPECT_EQ(std::get<ipc::GroupsHealth>(out[0]), kUnchecked);
    EXPECT_EQ(answer("refused"), kIll);
    out.clear();
    core_.handle(ResourceHere{}, kBegin, out);
    EXPECT_EQ(std::get<ipc::GroupsHealth>(out.at(0)), kIll);
}

TEST_F(HealthCoreTest, PeopleHearOfEachVerdictAndOnceAMinuteOfTheRest) {
    const auto told = [this](const CheckResult& result, Duration later) {
        std::vector<HealthAction> out;
        core_.handle(CheckDone{0, result}, kBegin + later, out);
        std::vector<ChecksSay::One> said;
        for (const HealthAction& action : out)
            if (const auto* say = std::get_if<ChecksSay>(&action))
                said.push_back(say->checks.at(0));
        return said;
    };
    std::vector<HealthAction> out;
    core_.on_deadline(kBegin, out);
    const auto first = told({.output = "fine"}, 3ms);
    ASSERT_EQ(first.size(), 1U);
    EXPECT_TRUE(first[0].answered && !first[0].fails);
    EXPECT_EQ(first[0].said, "fine");
    EXPECT_EQ(first[0].took, 3ms);
    EXPECT_TRUE(told({.output = "fine again"}, 2s).empty());
    EXPECT_TRUE(told({.problem = "refused"}, 59s).empty());
    const auto later = told({.problem = "refused"}, 61s);
    ASSERT_EQ(later.size(), 1U);
    EXPECT_FALSE(later[0].fails);
    EXPECT_EQ(later[0].since, kBegin + 3ms);
    EXPECT_TRUE(told({.problem = "refused"}, 62s).at(0).fails);
}

TEST_F(HealthCoreTest, AnotherReasonIsToldAtOnceAndThenOnceAMinute) {
    const auto told = [this](const std::string& problem, Duration later) {
        std::vector<HealthAction> out;
        core_.handle(CheckDone{0, problem}, kBegin + later, out);
        for (const HealthAction& action : out)
            if (const auto* health = std::get_if<ipc::GroupsHealth>(&action))
                return health->ill.at(0).why;
        return std::string();
    };
    EXPECT_EQ(told("refused", 1s), "'tcp 127.0.0.1:80' (refused)");
    EXPECT_EQ(told("refused", 2s), "");
    EXPECT_EQ(told("no answer", 3s), "'tcp 127.0.0.1:80' (no answer)");
    for (int i = 4; i < 63; ++i)
        EXPECT_EQ(told("no answer for " + std::to_string(i), std::chrono::seconds(i)), "");
    EXPECT_EQ(told("no route", 63s), "'tcp 127.0.0.1:80' (no route)");
    EXPECT_EQ(told("reset", 64s), "");
    EXPECT_EQ(told("reset", 123s), "'tcp 127.0.0.1:80' (reset)");
}

TEST_F(HealthCoreTest, ACheckThatCannotBeMadeSaysNothingOfGroups) {
    const CheckDone away{0, {"systemd does not answer", false}};
    std::vector<HealthAction> out;
    core_.handle(away, kBegin, out);
    EXPECT_EQ(answer("refused"), kIll);
    for (int i = 0; i < 5; ++i)
        core_.handle(away, kBegin, out);
    std::erase_if(out,
                  [](const auto& a) { return std::holds_alternative<ipc::RememberChecks>(a); });
    ASSERT_EQ(out.size(), 1U) << "said once";
    EXPECT_EQ(std::get<Event>(out[0]).text,
              "the health check 'tcp 127.0.0.1:80' cannot be run: systemd does not answer");
}

TEST(HealthDelay, AFailureSaysNothingUntilItIsOverOrTheCheckHasPassed) {
    const config::HealthCheck slow{
        .kind = config::CheckKind::kUnit, .target = "a.service", .delay = 10s, .fall = 1};
    // The suite was started 4 s before this process.
    const HealthSettings settings{.checks = {{slow, {"web"}}}, .suite_began = kBegin - 4s};
    const auto says = [](HealthCore& core, const std::string& problem, Duration later) {
        std::vector<HealthAction> out;
        core.handle(CheckDone{0, problem}, kBegin + later, out);
        return out.empty() ? "" : std::get<Event>(out[0]).text;
    };
    HealthCore waits(settings, kBegin);
    EXPECT_EQ(says(waits, "inactive", 1s),
              "the health check 'unit a.service' does not pass yet (inactive). Failures are "
              "ignored for the first 10s after the suite starts");
    EXPECT_EQ(says(waits, "inactive", 5900ms), "");
    EXPECT_EQ(says(waits, "inactive", 6s), "the health check 'unit a.service' fails: inactive");
    HealthCore passed(settings, kBegin);
    EXPECT_EQ(says(passed, "", 1s), "the health check 'unit a.service' passes");
    EXPECT_EQ(says(passed, "inactive", 2s), "the health check 'unit a.service' fails: inactive");
}

TEST_F(HealthCoreTest, AfterAReloadTheChecksAreOfTheNewGroups) {
    EXPECT_EQ(answer("refused"), kIll);
    HealthSettings to = settings();
    to.checks[0].groups = {"mail"};
    std::vector<HealthAction> out;
    core_.handle(GroupsChange{to}, kBegin, out);
    EXPECT_EQ(std::get<ipc::GroupsHealth>(out.at(0)).ill.at(0).group, "mail");
}

// One check with its hb-master and its neighbours. Each result comes one interval after the last.
class CheckLives : public testing::Test {
  protected:
    void start_daemon(std::optional<MonoTime> reloaded = {}) {
        core_.emplace(HealthSettings{{{line_, {"web"}}}, kBegin, reloaded}, now_, memory_);
        tell(MembershipHere{});
        tell(ResourceHere{});
    }
    void tell(const HealthInput& input) {
        std::vector<HealthAction> out;
        core_->handle(input, now_, out);
        note(out);
    }
    // False: no check was begun.
    bool tick() {
        now_ += line_.interval;
        std::vector<HealthAction> out;
        core_->on_deadline(now_, out);
        note(out);
        return std::ranges::any_of(out,
                                   [](auto& a) { return std::holds_alternative<RunCheck>(a); });
    }
    void results(int count, const CheckResult& result) {
        for (int i = 0; i < count; ++i) {
            ASSERT_TRUE(tick());
            tell(CheckDone{0, result});
        }
    }
    MonoTime group_runs(bool is_found = false) {
        tell(ipc::GroupRuns{.running = {{"web", now_, is_found}}});
        return now_;
    }
    void note(const std::vector<HealthAction>& out) {
        for (const HealthAction& action : out) {
            if (const auto* m = std::get_if<ipc::RememberChecks>(&action)) memory_ = m->checks;
            if (const auto* m = std::get_if<ipc::GroupsHealth>(&action)) groups_ = *m;
            if (const auto* m = std::get_if<ChecksSay>(&action)) shown_ = m->checks.at(0);
            if (const auto* m = std::get_if<Event>(&action)) events_.push_back(m->text);
        }
    }

    const CheckResult passes_{};
    const CheckResult refused_{.problem = "refused"};
    config::HealthCheck line_{.kind = config::CheckKind::kTcp, .target = "127.0.0.1:80"};
    MonoTime now_ = kBegin;
    std::optional<HealthCore> core_;
    std::vector<ipc::CheckMemory> memory_;
    ipc::GroupsHealth groups_;
    ChecksSay::One shown_;
    std::vector<std::string> events_;
};

TEST_F(CheckLives, ASuccessorGoesOnWithVerdictCountAndDelay) {
    line_.delay = 1h;
    start_daemon();
    results(1, passes_);
    const MonoTime since = shown_.since;
    results(2, refused_);
    start_daemon();
    EXPECT_EQ(groups_, kWell);
    EXPECT_EQ(shown_.since, since);
    results(1, refused_);
    EXPECT_EQ(groups_, kIll) << "the third in a row, and it has passed within its delay";
    line_.interval = 2s;
    start_daemon();
    EXPECT_EQ(groups_, kIll) << "it asks the same";
    results(1, refused_);
    EXPECT_EQ(events_.size(), 2U) << "passes, fails";
    line_.target = "127.0.0.1:81";
    start_daemon();
    EXPECT_EQ(groups_, kUnchecked);
}

TEST_F(CheckLives, ALineThatAReloadAddsNeedsAllItsFailuresAndSomeTime) {
    start_daemon(now_);
    results(2, refused_);
    EXPECT_EQ(groups_, kUnchecked);
    results(1, refused_);
    EXPECT_EQ(groups_, kIll);

    memory_.clear();
    line_.fall = 1;
    line_.interval = 500ms;
    start_daemon(now_);
    results(3, refused_);
    EXPECT_EQ(groups_, kUnchecked) << "the peer may not have the line yet";
    results(1, refused_);
    EXPECT_EQ(groups_, kIll);
}

TEST_F(CheckLives, ASuccessorDoesNotCountAFailureEarly) {
    line_.interval = 30s;
    start_daemon();
    results(1, passes_);
    results(1, refused_);
    const MonoTime next = now_ + 30s;
    now_ += 1s;
    start_daemon();
    EXPECT_EQ(core_->next_deadline(), next);
}

TEST_F(CheckLives, OneThatCannotBeMadeGoesStaleAndMovesNothing) {
    start_daemon();
    results(1, passes_);
    results(4, {"systemd is away", false});
    EXPECT_EQ(shown_.stale, "");
    results(1, {"systemd is away", false});
    EXPECT_EQ(shown_.stale, "systemd is away");
    EXPECT_EQ(groups_, kWell);
    start_daemon();
    EXPECT_EQ(shown_.stale, "systemd is away");
    results(1, passes_);
    EXPECT_EQ(shown_.stale, "");
}

TEST_F(CheckLives, DaemonsThatEndBeforeTheirFirstResultDoNotKeepItFresh) {
    start_daemon();
    results(1, passes_);
    for (int i = 0; i < 5; ++i) {
        EXPECT_EQ(shown_.stale, "");
        start_daemon();
        tick();
    }
    EXPECT_NE(shown_.stale, "");
}

TEST_F(CheckLives, OnTheOwnerItIsMadeOnlyWhileTheGroupRuns) {
    line_.on_owner = true;
    line_.delay = 3s;
    start_daemon();
    for (int i = 0; i < 10; ++i)
        EXPECT_FALSE(tick());
    EXPECT_TRUE(shown_.idle && shown_.stale.empty());
    const MonoTime run = group_runs();
    results(4, refused_);
    EXPECT_EQ(groups_, kUnchecked) << "two within the delay, and two of three";
    EXPECT_EQ(shown_.said, "refused");
    results(1, refused_);
    EXPECT_EQ(
        groups_,
        (ipc::GroupsHealth{.failed = {{"web", run, "'tcp 127.0.0.1:80' reported 'refused'"}}}));
    tell(ipc::GroupRuns{});
    EXPECT_EQ(groups_, kWell);
    EXPECT_FALSE(tick());
    group_runs();
    results(4, refused_);
    EXPECT_EQ(groups_, kUnchecked) << "the delay begins again with a restart";
}

TEST_F(CheckLives, ItsFailureExplainsAStoppedGroupOnlyUntilAStartFails) {
    line_.on_owner = true;
    line_.fall = 1;
    start_daemon();
    group_runs();
    results(1, refused_);
    tell(ipc::GroupRuns{});
    EXPECT_EQ(shown_.said, "refused");
    tell(ipc::GroupRuns{.unknown = {"web"}});
    EXPECT_TRUE(shown_.idle && shown_.said.empty());
}

TEST_F(CheckLives, AResultFromBeforeARestartOfTheGroupDoesNotCount) {
    line_.on_owner = true;
    line_.fall = 1;
    start_daemon();
    group_runs();
    ASSERT_TRUE(tick());
    group_runs();
    tell(CheckDone{0, refused_});
    EXPECT_EQ(groups_, kUnchecked);
    results(1, refused_);
    EXPECT_EQ(groups_.failed.size(), 1U);
}

TEST_F(CheckLives, ANewResourceDaemonThatFindsTheGroupIsNoNewStart) {
    line_.on_owner = true;
    line_.delay = 1h;
    start_daemon();
    group_runs();
    results(1, passes_);
    const MonoTime since = shown_.since;
    results(2, refused_);
    tell(ipc::GroupRuns{.unknown = {"web"}});
    EXPECT_FALSE(shown_.idle);
    const MonoTime run = group_runs(/*is_found=*/true);
    EXPECT_EQ(shown_.since, since);
    results(1, refused_);
    ASSERT_EQ(groups_.failed.size(), 1U);
    EXPECT_EQ(groups_.failed[0].run, run);
}

TEST_F(CheckLives, AServiceCheckOnTheOwnerNamesItsUnitAndMakesNoNodeIll) {
    line_.kind = config::CheckKind::kService;
    line_.target = "web.service 127.0.0.1:81";
    line_.on_owner = true;
    start_daemon();
    group_runs();
    results(10, refused_);
    EXPECT_EQ(groups_.failed.at(0).unit, "web.service");
    EXPECT_TRUE(groups_.ill.empty());
}

TEST_F(CheckLives, AFullServerIsReportedAndDoesNotFail) {
    line_.kind = config::CheckKind::kService;
    for (const bool on_owner : {false, true})
        for (const Stall stall : {Stall::kServes, Stall::kQuiet}) {
            line_.on_owner = on_owner;
            memory_.clear();
            start_daemon();
            group_runs();
            const CheckResult full{.problem = "full", .stall = stall};
            results(2, full);
            results(1, passes_);
            results(2, full);
            EXPECT_FALSE(shown_.is_full);
            results(1, full);
            EXPECT_TRUE(shown_.is_full && !shown_.fails);
            EXPECT_EQ(shown_.decided_in, 2 * line_.interval);
            results(5, passes_);
            start_daemon();
            EXPECT_TRUE(shown_.is_full);
            EXPECT_EQ(shown_.said, "full");
            EXPECT_EQ(groups_, (ipc::GroupsHealth{.full = {"web"}}));
            results(1, passes_);
            EXPECT_FALSE(shown_.is_full);
            EXPECT_EQ(groups_, kWell);
        }
}

TEST_F(CheckLives, AHangIsATimeoutUntilThePortClosesAndIdleClientsDoNotEndIt) {
    line_.kind = config::CheckKind::kService;
    start_daemon();
    results(1, passes_);
    results(3, {.problem = "hangs", .stall = Stall::kHangs});
    EXPECT_TRUE(groups_.ill.at(0).is_timeout);
    results(5, {.problem = "idle", .stall = Stall::kQuiet});
    EXPECT_TRUE(groups_.ill.at(0).is_timeout);
    results(1, refused_);
    EXPECT_FALSE(groups_.ill.at(0).is_timeout);
    results(2, {.problem = "full", .stall = Stall::kServes});
    EXPECT_TRUE(groups_.ill.empty());
}

}  // namespace
}  // namespace hb::health
