// How much of a provider's allowance a node uses, and what a spare node concludes.
#include "daemons/hb-resource/groups/provider_watch.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

// Returns the calls in the second hour. The API answers each one at once.
unsigned calls_to_provider(Duration interval, Duration longest_pause,
                           OperationDone::Outcome outcome) {
    const TestOnlyRulesDropped none{};
    ProviderWatch watch(none);
    ProviderWatch::Out out;
    MonoTime now{};
    RunnerSettings settings{.group = "web"};
    settings.resources.push_back({.word = "ip",
                                  .monitor = {.interval = interval},
                                  .provider = Provider::kTellsWhere,
                                  .longest_pause = longest_pause});
    watch.has(settings, now, out);
    watch.may_take_back(true, now, out);
    watch.adopt("web", "ip", now);
    unsigned calls = 0;
    for (; now < MonoTime{} + 2h; now = watch.next_deadline()) {
        watch.on_deadline(now, out);
        for (const ProviderWatch::Action& action : std::exchange(out, {}))
            if (const auto* const call = std::get_if<RunOperation>(&action)) {
                if (now >= MonoTime{} + 1h) ++calls;
                watch.handle({call->id, outcome, ""}, now, out);
            }
    }
    return calls;
}

TEST(ProviderWatch, AsksOnceAMinuteUnlessTheAdminHasChosenOtherwise) {
    using enum OperationDone::Outcome;
    EXPECT_EQ(calls_to_provider(2s, 1min, kRunning), 60U);
    EXPECT_EQ(calls_to_provider(20s, 0s, kRunning), 180U);
    EXPECT_EQ(calls_to_provider(5min, 1min, kRunning), 12U);
    EXPECT_EQ(calls_to_provider(0s, 1min, kRunning), 0U);
    EXPECT_LE(calls_to_provider(2s, 1min, kFailed), 130U);
}

class ProviderTrials : public testing::Test {
  protected:
    using Outcome = OperationDone::Outcome;

    ProviderTrials() {
        RunnerSettings settings{.group = "web"};
        settings.resources.push_back({.word = "ip",
                                      .monitor = {.interval = 10s},
                                      .provider = Provider::kTellsWhere,
                                      .longest_pause = 1min,
                                      .can_be_tried = true});
        watch_.has(settings, now_, out_);
        watch_.stands("web", GroupAnswer::kStopped, now_, out_);
    }
    RunOperation next_call() {
        now_ = watch_.next_deadline();
        watch_.on_deadline(now_, out_);
        return std::get<RunOperation>(out_.back());
    }
    void answer(Outcome outcome) {
        const RunOperation call = next_call();
        EXPECT_TRUE(call.is_trial && call.operation == Operation::kStatus);
        watch_.handle({call.id, outcome, ""}, now_, out_);
    }
    bool is_reported() {
        bool is_said = false;
        for (const ProviderWatch::Action& action : out_)
            if (const auto* const trouble = std::get_if<GroupTrouble>(&action))
                is_said = trouble->kind == ConditionKind::kNoProvider && !trouble->text.empty();
        return is_said;
    }

    const TestOnlyRulesDropped none_{};
    ProviderWatch watch_{none_};
    ProviderWatch::Out out_;
    MonoTime now_{};
};

TEST_F(ProviderTrials, AreRareAndOnlyRepeatedFailuresAreReported) {
    answer(Outcome::kNotRunning);
    EXPECT_EQ(watch_.next_deadline() - now_, 5min);
    answer(Outcome::kFailed);
    EXPECT_FALSE(is_reported());
    answer(Outcome::kTimeout);
    EXPECT_TRUE(is_reported());
    EXPECT_EQ(watch_.next_deadline() - now_, 1min);
    answer(Outcome::kNotRunning);
    EXPECT_FALSE(is_reported());
    watch_.forget("web");
    EXPECT_EQ(watch_.next_deadline(), kForever);
}

TEST_F(ProviderTrials, DelayNoStartAndEndWithIt) {
    answer(Outcome::kFailed);
    answer(Outcome::kFailed);
    const RunOperation hanging = next_call();
    watch_.start({.id = 99, .group = "web"}, "ip", false, now_, out_);
    EXPECT_EQ(std::get<RunOperation>(out_.back()).operation, Operation::kStart);
    watch_.handle({hanging.id, Outcome::kTimeout, ""}, now_, out_);
    EXPECT_FALSE(is_reported());
    EXPECT_EQ(watch_.next_deadline(), kForever);
}

}  // namespace
}  // namespace hb::resource
