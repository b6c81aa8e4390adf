// What a GroupRunner does with a failing unit or database where no other node is fit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/groups/runner_story.hpp"

namespace hb::resource {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

// The letters are d for a database, u for a unit, U for one with `monitor off`, i for an address,
// s for a script, r for a routed address and f for a file system. Only units are monitored often.
std::vector<RunnerResource> line_of(std::string_view letters) {
    std::vector<RunnerResource> all;
    for (const char c : letters)
        all.push_back({.word = {},
                       .monitor = {.interval = c == 'u'   ? 60s
                                               : c == 'd' ? 3600s
                                                          : 0s},
                       .is_address = c == 'i',
                       .is_unit = c == 'u' || c == 'U',
                       .is_database = c == 'd',
                       .is_script = c == 's',
                       .is_routed = c == 'r'});
    return all;
}

class LastUnits : public testing::Test {
  protected:
    void make(std::string_view letters, bool has_fit_peer = false, unsigned restarts = 0) {
        story_ = std::make_unique<test::Story>(line_of(letters), restarts);
        story_->runner().has_fit_peer(has_fit_peer);
    }
    // Returns what the runner says to the last of the words, without the text of a trouble.
    std::string say(std::initializer_list<const char*> all) {
        std::string heard;
        for (const char* words : all)
            heard = story_->say(words);
        const std::size_t trouble = heard.find("! ");
        if (trouble == std::string::npos) return heard;
        const std::size_t end = heard.find("), ", trouble);
        if (end == std::string::npos) return heard.substr(0, trouble) + "well";
        return heard.replace(trouble, end + 1 - trouble, "trouble");
    }
    GroupRunner& runner() { return story_->runner(); }

    std::unique_ptr<test::Story> story_;
};

TEST_F(LastUnits, AUnitThatDoesNotStartIsTriedAloneUntilItStaysUp) {
    make("diu");
    EXPECT_EQ(say({"start", "a ok", "b ok", "c failed"}),
              "= running after start, trouble, next in 10s");
    EXPECT_THAT(say({"wait"}), testing::StartsWith("start c, trouble, next"));
    EXPECT_EQ(say({"c failed"}), "next in 10s");
    EXPECT_EQ(say({"wait", "c ok"}), "next in 10s");
    EXPECT_EQ(say({"look c", "c not-running"}), "next in 10s");
    EXPECT_THAT(say({"wait"}), testing::StartsWith("start c, trouble, next"));
    EXPECT_FALSE(runner().is_stopped());
}

TEST_F(LastUnits, TheTroubleEndsWhenTheUnitHasRunForTenSeconds) {
    make("du");
    say({"start", "a ok", "b failed", "wait", "b ok"});
    const MonoTime began = runner().checked_run().value_or(GroupRunner::Run{}).began;
    EXPECT_EQ(say({"wait", "b running"}), "well");
    EXPECT_GT(runner().checked_run().value_or(GroupRunner::Run{}).began, began);
}

TEST_F(LastUnits, AUnitThatIsLeftOutHasItsOwnCondition) {
    make("dui");
    say({"start", "a ok", "b failed", "c ok"});
    EXPECT_EQ(story_->kind, ConditionKind::kLacksUnit);
}

TEST_F(LastUnits, ARoutedAddressIsWithdrawnAlsoWithoutAFitPeer) {
    make("ur");
    EXPECT_EQ(say({"start", "a ok", "b ok", "look a", "a not-running", "b ok", "a ok"}),
              "= stopped after start");
}

TEST_F(LastUnits, WithoutMonitoringItsStartIsBelieved) {
    make("dU");
    EXPECT_EQ(say({"start", "a ok", "b failed", "wait", "b ok"}), "well");
}

TEST_F(LastUnits, AUnitThatCrashesTouchesNoOther) {
    make("uuu");
    EXPECT_EQ(say({"start", "a ok", "b ok", "c ok", "look b", "b failed"}), "trouble, next in 0s");
    EXPECT_THAT(say({"wait"}), testing::StartsWith("start b, trouble"));
}

TEST_F(LastUnits, ASecondUnitThatCrashesIsTriedBesideTheFirst) {
    make("duu", false, 3);
    say({"start", "a ok", "b ok", "c ok"});
    for (int restart = 0; restart < 3; restart++)
        say({"look b", "b failed", "c ok", "b ok", "b ok", "c ok"});
    say({"look b", "b failed", "wait", "b failed"});
    EXPECT_EQ(say({"look c", "c failed"}), "trouble, next in 0s");
    EXPECT_THAT(say({"wait"}), testing::StartsWith("start c, trouble"));
    EXPECT_THAT(say({"c ok", "wait"}), testing::StartsWith("start b, trouble"));
}

TEST_F(LastUnits, AStartThatHangsIsNotRunning) {
    make("du");
    say({"start", "a ok", "b timeout"});
    for (int look = 0; look < 3; look++)
        EXPECT_EQ(say({"look b", "b starting", "wait", "b timeout"}), "next in 10s");
}

TEST_F(LastUnits, ARestartOfTheDatabaseDoesNotWaitForIt) {
    make("du");
    say({"start", "a ok", "b timeout", "look a", "a not-running"});
    say({"wait", "a not-running", "b ok", "a ok"});  // after the pause for its short run
    EXPECT_EQ(say({"a ok"}), "= running, trouble, next in 0s");
}

TEST_F(LastUnits, LaterUnitsWaitForItButAddressesDoNot) {
    make("uUUi");
    EXPECT_EQ(say({"start", "a ok", "b failed"}), "start d");
    EXPECT_THAT(say({"d ok", "wait"}), testing::StartsWith("start b"));
    EXPECT_THAT(say({"b ok", "wait"}), testing::StartsWith("start c"));
    EXPECT_EQ(say({"c ok"}), "well");
}

TEST_F(LastUnits, OtherGroupsAreUndone) {
    for (const char* letters : {"ifu", "sdu", "dsu", "duf", "dus", "udf", "dur"}) {
        make(letters);
        const bool is_second = letters[1] == 'u' || letters[0] == 'u';
        const std::string heard = is_second ? say({"start", "a ok", "b failed"})
                                            : say({"start", "a ok", "b ok", "c failed"});
        EXPECT_THAT(heard, testing::StartsWith("stop ")) << letters;
    }
}

TEST_F(LastUnits, AFitPeerGetsTheGroupFirst) {
    make("du", true);
    EXPECT_EQ(say({"start", "a ok", "b failed"}), "stop b");

    make("du");
    say({"start", "a ok", "b failed"});
    runner().has_fit_peer(true);
    EXPECT_EQ(say({"wait"}), "stop b");
}

TEST_F(LastUnits, AStopDoesNotWaitForATry) {
    make("du");
    say({"start", "a ok", "b failed", "wait"});
    EXPECT_TRUE(runner().idle());
    std::vector<RunnerAction> out;
    runner().stop(MonoTime{2000s}, out);
    EXPECT_EQ(
        std::ranges::count_if(
            out, [](const auto& one) { return std::holds_alternative<CancelOperation>(one); }),
        1);
    EXPECT_TRUE(std::holds_alternative<RunOperation>(out.back()));
}

TEST_F(LastUnits, NothingIsTriedInMaintenance) {
    make("du");
    EXPECT_EQ(say({"start", "a ok", "b failed", "leave-alone on", "wait"}), "next in 10s");
    EXPECT_THAT(say({"leave-alone off", "wait"}), HasSubstr("start b"));
}

TEST_F(LastUnits, TheTroubleGoesWithItsUnit) {
    make("du");
    EXPECT_EQ(say({"start", "a ok", "b failed", "change a"}), "well");
}

TEST_F(LastUnits, AServiceIsRestartedHoweverOftenItCrashes) {
    for (const char* letters : {"d", "u"}) {
        make(letters);
        say({"start", "a ok"});
        for (int crash = 0; crash < 20; crash++) {
            say({"wait", "a not-running"});
            EXPECT_EQ(say({"a ok"}), "start a");
            EXPECT_THAT(say({"a ok"}), testing::StartsWith("= running"));
        }
        runner().has_fit_peer(true);
        EXPECT_EQ(say({"look a", "a not-running", "a ok"}), "= stopped after start");
    }
}

// A service on the last fit node, which has used up its restarts.
class CrashLoop : public testing::Test {
  protected:
    CrashLoop() {
        story_.runner().has_fit_peer(false);
        say({"start", "a ok"});
    }
    std::string say(std::initializer_list<const char*> all) {
        std::string heard;
        for (const char* words : all)
            heard = story_.say(words);
        return heard;
    }
    // The first look comes after 1 s, and each further one 3 s later.
    std::string crash_after_looks(int looks) {
        for (; looks > 0; looks--)
            say({"wait", "a running"});
        return say({"wait", "a not-running"});
    }
    void end_pause() {
        EXPECT_THAT(say({"wait", "a not-running"}), EndsWith("stop a"));
        say({"a ok", "a ok"});
    }

    test::Story story_{{{.word = {}, .monitor = {.interval = 3s, .is_service = true}}}, 0};
};

TEST_F(CrashLoop, ThePauseGrowsToTenSeconds) {
    for (const std::string pause : {"1s", "2s", "4s", "8s", "10s", "10s"}) {
        EXPECT_THAT(crash_after_looks(1), EndsWith("next in " + pause));
        EXPECT_EQ(story_.kind, ConditionKind::kRestarting);
        end_pause();
    }
}

TEST_F(CrashLoop, ARunOfTenSecondsIsRepairedAtOnceAndEndsTheRow) {
    for (int crash = 0; crash < 3; crash++) {
        crash_after_looks(2);
        end_pause();
    }
    EXPECT_THAT(crash_after_looks(3), EndsWith("stop a"));
    say({"a ok", "a ok"});
    EXPECT_THAT(crash_after_looks(1), EndsWith("next in 1s"));
}

TEST_F(CrashLoop, AServiceThatWasFoundRunningIsRepairedAtOnce) {
    test::Story found({{.word = {}, .monitor = {.interval = 3s, .is_service = true}}}, 0);
    found.runner().has_fit_peer(false);
    for (const char* words : {"ask", "a running", "look a"})
        found.say(words);
    EXPECT_THAT(found.say("a not-running"), EndsWith("stop a"));
}

TEST_F(CrashLoop, ALookNeitherEndsNorLengthensThePause) {
    crash_after_looks(1);
    EXPECT_THAT(say({"look a", "a not-running"}), EndsWith("next in 1s"));
}

TEST_F(CrashLoop, TheTroubleEndsIfAnAdminStartsTheService) {
    crash_after_looks(1);
    EXPECT_EQ(say({"look a", "a running"}), "! , next in 3s");
}

TEST_F(CrashLoop, TheGroupLeavesForANodeThatHasBecomeFit) {
    crash_after_looks(1);
    story_.runner().has_fit_peer(true);
    EXPECT_EQ(say({"wait", "a not-running", "a ok"}), "= stopped after start");
}

TEST_F(CrashLoop, TwoDeathsInTheFirstSecondAreStillAFailedStart) {
    crash_after_looks(0);
    end_pause();
    EXPECT_EQ(crash_after_looks(0), "stop a");
    EXPECT_EQ(say({"a ok"}), "= stopped after start");
}

}  // namespace
}  // namespace hb::resource
