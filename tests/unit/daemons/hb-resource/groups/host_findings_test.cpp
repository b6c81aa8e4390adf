// What single looks at ports and commits come to (H2, H7).
#include <gtest/gtest.h>

#include "daemons/hb-resource/data/commit_watch.hpp"
#include "daemons/hb-resource/groups/port_record.hpp"

namespace hb::resource {
namespace {

TEST(PortRecord, MissesAPortBeforeItIsBadAndForAsLongAsItIsTried) {
    for (const Ports& reached : {Ports{80}, Ports{}}) {
        const ServicePlan plan{.ports = {80}, .reached = reached};
        PortRecord record;
        EXPECT_EQ(record.next_tries(plan), Ports{80});
        EXPECT_EQ(record.missed(), Ports{});
        EXPECT_EQ(record.next_tries(plan), Ports{80});
        EXPECT_EQ(record.missed(), Ports{80});
        EXPECT_EQ(record.bad(), Ports{});
        for (int look = 0; look < 10; ++look)
            std::ignore = record.next_tries(plan);
        EXPECT_EQ(record.missed(), reached);
        record.works(80);
        EXPECT_EQ(record.missed(), Ports{});
    }
}

TEST(PortRecord, CountsOnlyNewClientsOfTheGroupAndLearnsTheirPauses) {
    const IpAddress own = *IpAddress::parse("fd00::5");
    const IpAddress client = *IpAddress::parse("fd00::99");
    const ServicePlan plan{.addresses = {own}, .missed = {80}};
    PortRecord record;
    std::vector<TcpConnection> open = {{own, 80, client, 1}, {own, 80, client, 2}};
    const auto visited_after = [&](int looks) {
        for (int look = 0; look < looks; ++look)
            record.see_visits(plan, open);
        return record.visited();
    };
    EXPECT_EQ(visited_after(1), Ports{});
    open = {
        {own, 80, client, 1}, {own, 22, client, 3}, {*IpAddress::parse("fd00::1"), 80, client, 4}};
    EXPECT_EQ(visited_after(1), Ports{});
    open = {{own, 80, client, 5}};
    EXPECT_EQ(visited_after(10), Ports{80});
    EXPECT_EQ(visited_after(20), Ports{});
    open = {{own, 80, client, 6}};
    EXPECT_EQ(visited_after(50), Ports{80});
    record.see_visits({}, open);
    EXPECT_EQ(record.visited(), Ports{});
}

TEST(PortRecord, LearnsOnlyOwnPortsThatStay) {
    PortRecord record;
    record.see({}, {80, 2121, 40000}, {22, 80, 2121, 40000});
    record.see({}, {80, 40000}, {22, 80, 40000});
    EXPECT_EQ(record.good(), Ports{80});
}

TEST(PortRecord, AnEditThatIsUndoneLeavesNoAlarm) {
    const ServicePlan plan{.ports = {80}};
    PortRecord record;
    record.see(plan, {80}, {80});
    record.see(plan, {81}, {81});
    EXPECT_EQ(record.bad(), Ports{});
    record.see(plan, {81}, {81});
    EXPECT_EQ(record.bad(), Ports{80});
    record.see(plan, {80}, {80});
    EXPECT_EQ(record.good(), Ports{80});
    EXPECT_EQ(record.bad(), Ports{});
}

TEST(PortRecord, GivesUpOnlyAPortThatWasNeverReached) {
    const ServicePlan plan{.ports = {80, 5432}, .reached = {80}};
    PortRecord record;
    Ports tried = record.next_tries(plan);
    EXPECT_EQ(tried, plan.ports);
    for (int look = 0; look < 10; ++look)
        tried = record.next_tries(plan);
    EXPECT_EQ(tried, Ports{80});
    record.works(80);
    EXPECT_FALSE(record.bad().contains(80));
}

TEST(CommitWatch, TheCommitsOfClientsMakeTestWritesNeedless) {
    CommitWatch watch;
    MonoTime now{};
    for (std::uint64_t position = 1; position < 60; ++position, now += 1s) {
        EXPECT_GT(watch.test_due(), now);
        watch.see(DataPosition{1, "t", position}, TestPace(), now);
    }
    EXPECT_EQ(watch.test_due(), now + 2s);
}

TEST(CommitWatch, AnIdleDatabaseIsTestedOnlyWhenItIsNoLongerCalm) {
    CommitWatch watch;
    MonoTime now{};
    for (; now < MonoTime{} + 1h; now += 1s) {
        ASSERT_GT(watch.test_due(), now);
        watch.see(DataPosition{1, "t", 8}, TestPace(), now);
        watch.see_calm(TestPace(), now);
    }
    now += 4s;
    EXPECT_EQ(watch.test_due(), now);
    watch.test_begins(now);
    watch.see_calm(TestPace(), now + 1s);
    EXPECT_EQ(watch.test_due(), now) << "only a commit ends the wait";
}

TEST(CommitWatch, ItsOwnWriteIsNotTakenForThatOfAClient) {
    CommitWatch watch;
    const MonoTime now{};
    watch.test_begins(now);
    EXPECT_EQ(watch.waits_since(), now);
    watch.test_passed(TestPace(), now);
    watch.see(DataPosition{1, "t", 8}, TestPace(), now + 1s);
    EXPECT_FALSE(watch.waits_since());
    EXPECT_EQ(watch.test_due(), now + 15s);
}

}  // namespace
}  // namespace hb::resource
