#include "daemons/hb-master/core/silence_core.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace hb::master {
namespace {

class Silence : public testing::Test {
  protected:
    using Who = std::vector<Watched>;
    using enum ipc::Program;
    static constexpr std::size_t kClient = 0;

    void begin(bool has_watchdog = false) {
        core_ = SilenceCore(has_watchdog);
        for (const Watched who : Who{kComm, kMembership, kResource, kHealth, kClient}) {
            core_.started(who);
            core_.answered(who);
        }
    }
    // All answer but those that hang. Returns who is replaced.
    Who looks(unsigned count, const Who& hanging, Duration step = SilenceCore::kBetweenLooks) {
        Who replaced;
        for (unsigned i = 0; i < count; ++i) {
            const SilenceCore::Look look = core_.look(now_ += step);
            for (const Watched who : look.ask)
                if (std::ranges::count(hanging, who) == 0) core_.answered(who);
            replaced.insert(replaced.end(), look.replace.begin(), look.replace.end());
        }
        return replaced;
    }

    MonoTime now_{1000s};
    SilenceCore core_{false};
};

TEST_F(Silence, IsNamedUntilTheSuccessorAnswers) {
    for (const Watched who : Who{kComm, kMembership, kResource, kHealth, kClient}) {
        begin();
        EXPECT_EQ(looks(2, {who}), Who{});
        EXPECT_EQ(core_.silent(), Who{});
        EXPECT_EQ(looks(2, {who}), Who{});
        EXPECT_EQ(core_.silent(), Who{who});
        EXPECT_EQ(looks(1, {who}), Who{who});
        EXPECT_EQ(looks(50, {who}), Who{}) << "it is killed once, also if it does not die";
        core_.answered(who);  // its last words
        core_.ended(who);
        core_.started(who);
        EXPECT_EQ(core_.silent(), Who{who});
        core_.answered(who);
        EXPECT_EQ(core_.silent(), Who{});
    }
}

TEST_F(Silence, EndsWithALateAnswer) {
    begin();
    looks(4, {kHealth});
    core_.answered(kHealth);
    EXPECT_EQ(core_.silent(), Who{});
    EXPECT_EQ(looks(50, {}), Who{});
}

TEST_F(Silence, OfAHostThatPausesAgainAndAgainIsNone) {
    begin();
    EXPECT_EQ(looks(50, {kComm, kHealth, kClient}, 1min), Who{});
    EXPECT_EQ(core_.silent(), Who{});
}

TEST_F(Silence, IsLeftToTheWatchdog) {
    begin(true);
    EXPECT_EQ(looks(50, {kMembership, kResource, kHealth}), Who{kHealth});
    EXPECT_EQ(core_.silent(), (Who{kMembership, kResource, kHealth}));
}

TEST_F(Silence, OfCommAndResourceTogetherIsLeftToL5) {
    begin();
    looks(2, {kComm});
    EXPECT_EQ(looks(50, {kComm, kResource}), Who{});
    core_.answered(kComm);
    EXPECT_EQ(looks(1, {kResource}), Who{kResource});
}

TEST_F(Silence, OfANewcomerIsBorneForLonger) {
    core_.started(kClient);
    EXPECT_EQ(looks(SilenceCore::kFirstAnswerWithin, {kClient}), Who{});
    EXPECT_EQ(looks(1, {kClient}), Who{kClient});
    core_.forget(kClient);
    EXPECT_EQ(core_.silent(), Who{});
}

}  // namespace
}  // namespace hb::master
