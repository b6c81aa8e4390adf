// How much of a provider's allowance the owner of an address uses.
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

}  // namespace
}  // namespace hb::resource
