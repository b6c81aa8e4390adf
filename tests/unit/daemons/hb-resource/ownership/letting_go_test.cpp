// L11 and L12: the addresses go by the deadline, and the time of a stop is remembered.
#include "tests/unit/daemons/hb-resource/groups/runner_story.hpp"
#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

// Resources a and c are addresses.
Story with_two_addresses(std::size_t started) {
    std::vector<RunnerResource> resources(4);
    resources[0].is_address = resources[2].is_address = true;
    Story story(resources);
    story.say("start");
    for (std::size_t i = 0; i < started; i++)
        story.say(fmt::format("{} ok", static_cast<char>('a' + i)));
    return story;
}

TEST(EarlyRemoval, TheGroupHasStoppedOnlyWhenItsServicesHave) {
    Story s = with_two_addresses(4);
    EXPECT_EQ(s.say("stop"), "stop d");
    EXPECT_EQ(s.say("remove-addresses"), "stop c, stop a");
    EXPECT_EQ(s.say("c ok"), "");
    EXPECT_EQ(s.say("d ok"), "") << "a removal is still under way";
    EXPECT_EQ(s.say("a failed"), "stop c");
    EXPECT_EQ(s.say("c ok"), "stop b");
    EXPECT_EQ(s.say("b ok"), "stop a");
    EXPECT_EQ(s.say("a ok"), "= stopped");
    EXPECT_EQ(s.say("remove-addresses"), "");
}

TEST(EarlyRemoval, DoesNotWaitForAStartThatWillNotEnd) {
    Story s = with_two_addresses(1);
    s.say("stop");
    EXPECT_EQ(s.say("end-start"), "cancel b");
    EXPECT_EQ(s.say("remove-addresses"), "stop a");
}

TEST(EarlyRemoval, WaitsForAnAddressThatIsComingUp) {
    Story s = with_two_addresses(2);
    s.say("stop");
    EXPECT_EQ(s.say("remove-addresses"), "");
    EXPECT_EQ(s.say("c ok"), "stop c, stop a");
}

TEST(EarlyRemoval, FollowsAStopThatHasFailed) {
    Story s = with_two_addresses(4);
    for (const char* step : {"stop", "d failed", "wait", "d failed", "wait"})
        s.say(step);
    EXPECT_EQ(s.say("d failed"), "= failed");
    EXPECT_EQ(s.say("remove-addresses"), "stop c, stop a");
}

bool removes_addresses_at(Parts& parts, MonoTime now) {
    parts.contact.judge(true, now);
    parts.stopping.stop_what_must(now);
    return std::ranges::any_of(parts.took(), [](const OwnershipAction& action) {
        return std::holds_alternative<RemoveAddresses>(action);
    });
}

TEST(EarlyRemoval, IsDueBeforeThePeersTakeOverEvenIfTheLossIsNoticedLate) {
    OwnershipSettings to = three_nodes();
    to.config.deadtime = 1s;
    to.config.handover = 2s;
    Parts parts(to);
    parts.becomes(GroupState::kRunning);
    parts.acknowledges(kC, kStart);
    EXPECT_FALSE(removes_addresses_at(parts, kStart + 2700ms));
    EXPECT_TRUE(removes_addresses_at(parts, kStart + 2900ms));
    EXPECT_FALSE(removes_addresses_at(parts, kStart + 3s)) << "once is enough";
    EXPECT_EQ(parts.g().state(), GroupState::kStopping);
}

TEST(EarlyRemoval, IsCalledOffWhenContactReturns) {
    OwnershipSettings to = three_nodes();
    to.config.deadtime = 1s;
    Parts parts(to);
    parts.becomes(GroupState::kRunning);
    parts.acknowledges(kC, kStart);
    EXPECT_FALSE(removes_addresses_at(parts, kStart + 760ms));
    parts.acknowledges(kC, kStart + 800ms);
    EXPECT_FALSE(removes_addresses_at(parts, kStart + 1500ms));
    EXPECT_TRUE(removes_addresses_at(parts, kStart + 1700ms));
}

TEST(StopTimes, AreStoredInTheReleasedFormat) {
    OwnershipSettings to = three_nodes();
    to.stored.files = {{StateFile::kStopTimes, "1500 g\nnonsense\n900 removed\n"}};
    Parts parts(to);
    EXPECT_EQ(parts.stop_times.longest(parts.g()), 1500ms);
    parts.stop_times.note(parts.g(), 4s, kStart + 10s);
    parts.stop_times.note(parts.g(), 5s, kStart + 20s);
    std::vector<OwnershipAction> out;
    parts.stop_times.save_news(out);
    parts.stop_times.save_news(out);
    ASSERT_EQ(out.size(), 1U);
    EXPECT_EQ(std::get<ipc::Store>(out.front()).text, "5000 g\n");
}

TEST(StopTimes, TheLongestStaysAndAPauseDoesNotCount) {
    Parts parts;
    parts.stop_times.note(parts.g(), 5s, kStart + 10s);
    parts.stop_times.note(parts.g(), 1s, kStart + 20s);
    parts.contact.paused(8s, kStart + 29s);
    parts.stop_times.note(parts.g(), 9s, kStart + 30s);
    EXPECT_EQ(parts.stop_times.longest(parts.g()), 5s);
    EXPECT_TRUE(parts.stop_times.forget(parts.g()));
    EXPECT_EQ(parts.stop_times.longest(parts.g()), 0s);
}

}  // namespace
}  // namespace hb::resource::test
