#include "daemons/hb-resource/groups/copy_watch.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace hb::resource {
namespace {

// Group g is an address a, a script s and a unit u, and is stopped. Group h is a service of its
// own.
class CopyWatchTest : public testing::Test {
  protected:
    using Outcome = OperationDone::Outcome;

    CopyWatchTest() {
        has("g", {resource("a", Copies::kAddress), resource("s", Copies::kAsked),
                  resource("u", Copies::kUnit)});
        has("h", {resource("x", Copies::kIgnored)});
        watch_.stands("g", true, now_);
        watch_.stands("h", true, now_);
    }
    static RunnerResource resource(const std::string& word, Copies copies) {
        return {.word = word,
                .monitor = {.interval = 10s, .is_service = true},
                .identity = word,
                .copies = copies};
    }
    void has(const GroupName& group, const std::vector<RunnerResource>& resources) {
        CopyWatch::Out out;
        watch_.has({.group = group, .resources = resources}, now_, out);
    }
    void all_say_stopped() {
        EXPECT_EQ(after(1s), "status a, status s, status u");
        for (const char word : {'a', 's', 'u'})
            EXPECT_EQ(says(word, Outcome::kNotRunning), "");
    }
    std::string after(Duration time) {
        now_ += time;
        CopyWatch::Out out;
        watch_.on_deadline(now_, out);
        return heard(out);
    }
    std::string says(char word, Outcome outcome, OperationDone::Hint hint = {}) {
        CopyWatch::Out out;
        watch_.handle({.id = calls_.at(word), .outcome = outcome, .hint = hint}, now_, out);
        return heard(out);
    }
    std::string is_found(char word, OperationDone::Hint hint = {}) {
        EXPECT_TRUE(watch_.hurry(std::string(1, word), now_));
        EXPECT_EQ(after(0s), fmt::format("status {}", word));
        return says(word, Outcome::kRunning, hint);
    }
    std::string heard(const CopyWatch::Out& out) {
        std::string text;
        for (const RunnerAction& action : out) {
            text += text.empty() ? "" : ", ";
            if (const auto* run = std::get_if<RunOperation>(&action)) {
                const char word = std::string_view("asu").at(run->resource);
                calls_[word] = run->id;
                text += fmt::format("{} {}", to_string(run->operation), word);
            } else if (const auto* event = std::get_if<Event>(&action)) {
                text += event->id;
            } else if (const auto* trouble = std::get_if<GroupTrouble>(&action)) {
                text += trouble->text.empty() ? "well" : "trouble";
            } else {
                text += "cancel";
            }
        }
        return text;
    }

    CopyWatch watch_;
    MonoTime now_{1000s};
    std::map<char, std::uint64_t> calls_;
};

TEST_F(CopyWatchTest, ServicesAreAskedAtALongIntervalAndStoppedFromRightToLeft) {
    all_say_stopped();
    EXPECT_EQ(watch_.next_deadline(), now_ + 60s);
    EXPECT_EQ(after(60s), "status s, status u");
    EXPECT_EQ(says('s', Outcome::kRunning), "");
    EXPECT_EQ(says('u', Outcome::kRunning), "copy-found, stop u");
    EXPECT_EQ(is_found('a'), "copy-found, stop a") << "an address waits for nothing";
    EXPECT_TRUE(watch_.is_stopping("h", "u"));
    EXPECT_FALSE(watch_.is_stopping("h", "x"));
    EXPECT_EQ(says('u', Outcome::kOk), "copy-found, stop s");
}

TEST_F(CopyWatchTest, AStatusThatHasNeverSaidStoppedIsNotBelieved) {
    EXPECT_EQ(is_found('s'), "");
    watch_.seen_stopped("s", /*by_status=*/false, now_);
    EXPECT_EQ(is_found('s'), "");
    watch_.seen_stopped("s", /*by_status=*/true, now_);
    EXPECT_EQ(is_found('s'), "status u");
}

TEST_F(CopyWatchTest, ErrorsStopNothing) {
    all_say_stopped();
    EXPECT_EQ(after(60s), "status s, status u");
    EXPECT_EQ(says('s', Outcome::kFailed), "");
    EXPECT_EQ(says('u', Outcome::kTimeout), "trouble");
}

TEST_F(CopyWatchTest, AStatusThatSaysRunningAfterThreeStopsIsNoLongerBelieved) {
    all_say_stopped();
    for (int i = 0; i < CopyWatch::kStopsInVain; i++) {
        EXPECT_EQ(is_found('s'), "status u");
        EXPECT_EQ(says('u', Outcome::kNotRunning), "copy-found, stop s");
        EXPECT_EQ(says('s', Outcome::kOk), "");
        now_ += 10s;
    }
    EXPECT_EQ(is_found('s'), "copy-stays, trouble");
    now_ += 10s;
    EXPECT_EQ(is_found('s'), "");
}

TEST_F(CopyWatchTest, WhatComesBackIsStoppedAfterGrowingPauses) {
    all_say_stopped();
    EXPECT_EQ(is_found('a'), "copy-found, stop a");
    for (const Duration pause : {1s, 2s, 4s}) {
        EXPECT_EQ(says('a', Outcome::kOk), "");
        EXPECT_EQ(is_found('a'), pause == 1s ? "trouble" : "") << "it is told once";
        EXPECT_EQ(watch_.next_deadline(), now_ + pause);
        EXPECT_EQ(after(pause), "status a");
        EXPECT_EQ(says('a', Outcome::kRunning), "copy-found, stop a");
    }
}

TEST_F(CopyWatchTest, AStatusThatTimesOutIsATroubleUntilItAnswers) {
    EXPECT_EQ(after(1s), "status a, status s, status u");
    EXPECT_EQ(says('a', Outcome::kNotRunning), "");
    EXPECT_EQ(says('u', Outcome::kNotRunning), "");
    EXPECT_EQ(says('s', Outcome::kTimeout), "trouble");
    EXPECT_EQ(after(10s), "status s");
    EXPECT_EQ(says('s', Outcome::kNotRunning), "well");
}

TEST_F(CopyWatchTest, AJobOfSystemdGetsAMomentToEnd) {
    all_say_stopped();
    EXPECT_EQ(is_found('u', OperationDone::Hint::kChanging), "");
    EXPECT_EQ(after(CopyWatch::kJobPatience), "status u");
    EXPECT_EQ(says('u', Outcome::kRunning, OperationDone::Hint::kChanging), "copy-found, stop u");
}

TEST_F(CopyWatchTest, WhatAWaitingJobMayRequireIsStoppedAfterThatJob) {
    all_say_stopped();
    EXPECT_EQ(is_found('s'), "status u");
    EXPECT_EQ(says('u', Outcome::kNotRunning, OperationDone::Hint::kChanging), "");
    EXPECT_EQ(is_found('u', OperationDone::Hint::kChanging), "");
    EXPECT_EQ(is_found('u'), "copy-found, stop u");
    EXPECT_EQ(says('u', Outcome::kOk), "copy-found, stop s");
}

TEST_F(CopyWatchTest, AStopThatFailsIsSaidAndKeepsWhatIsLeftOfIt) {
    all_say_stopped();
    EXPECT_EQ(is_found('u'), "copy-found, stop u");
    EXPECT_EQ(says('u', Outcome::kFailed), "copy-stays, trouble");
    EXPECT_EQ(is_found('s'), "");
    EXPECT_EQ(after(60s), "status u");
    EXPECT_EQ(says('u', Outcome::kNotRunning), "copy-found, stop s, well");
}

TEST_F(CopyWatchTest, InMaintenanceACopyIsOnlySaid) {
    watch_.leave_alone("g", true, now_);
    all_say_stopped();
    EXPECT_EQ(is_found('u'), "copy-left-alone, trouble");
    EXPECT_EQ(is_found('u'), "");
    watch_.leave_alone("g", false, now_);
    EXPECT_EQ(after(0s), "status a, status s, status u");
    EXPECT_EQ(says('u', Outcome::kRunning), "copy-found, stop u");
}

TEST_F(CopyWatchTest, WhatAnotherGroupNamesStaysWhileThatIsHere) {
    all_say_stopped();
    has("h", {resource("u", Copies::kIgnored)});
    CopyWatch::Out out;
    watch_.suspend("h", out);
    EXPECT_EQ(is_found('u'), "");
    watch_.stands("h", true, now_);
    EXPECT_EQ(after(1s), "status u");
    EXPECT_EQ(says('u', Outcome::kRunning), "copy-found, stop u");
}

TEST_F(CopyWatchTest, WhatCameWithAnotherGroupStaysAndWhatCameLaterDoesNot) {
    all_say_stopped();
    CopyWatch::Out out;
    watch_.suspend("h", out);
    watch_.starts("h", 0);
    watch_.stands("h", false, now_);
    EXPECT_EQ(after(1s), "status s, status u");
    EXPECT_EQ(says('u', Outcome::kRunning), "copy-left-alone");
    EXPECT_EQ(says('s', Outcome::kNotRunning), "");
    EXPECT_EQ(is_found('s'), "status u");
    EXPECT_EQ(says('u', Outcome::kRunning), "copy-found, stop s");
}

TEST_F(CopyWatchTest, AGroupThatBeginsToStartIsNotWatched) {
    EXPECT_EQ(after(1s), "status a, status s, status u");
    CopyWatch::Out out;
    watch_.suspend("g", out);
    EXPECT_EQ(heard(out), "cancel, cancel, cancel");
    EXPECT_EQ(says('a', Outcome::kRunning), "");
    EXPECT_FALSE(watch_.hurry("a", now_));
    EXPECT_EQ(watch_.next_deadline(), kForever);
}

}  // namespace
}  // namespace hb::resource
