#include "daemons/agents/hb-postgresql/history.hpp"

#include <gtest/gtest.h>

namespace hb::postgresql {
namespace {

const Timeline kFirst{};
const Timeline kByA{2, 100, "a", "t1"};

TEST(PostgresqlHistory, PositionsHaveTwoHalves) {
    EXPECT_EQ(parse_lsn("1A/FF"), 0x1a000000ffU);
    EXPECT_EQ(lsn_text(0x1a000000ffU), "1A/FF");
    for (const auto* text : {"", "1", "1/", "/1", "1/100000000", "1/2/3", "-1/0"})
        EXPECT_FALSE(parse_lsn(text)) << text;
}

TEST(PostgresqlHistory, AMarkBelongsToTheTimelineThatBeginsBeforeIt) {
    const auto text = "1\t0/64\tno recovery target specified\n" + promotion_mark("a", "t1") +
                      "\n# a remark\n2\t0/C8\tby hand\n";
    EXPECT_EQ(parse_history(5, text), (History{kFirst, kByA, {5, 200}}));
    EXPECT_EQ(parse_history(1, ""), History{kFirst});
}

TEST(PostgresqlHistory, MalformedFilesAreRefused) {
    for (const auto* text : {"", "1\n", "x 0/1\n", "2 0/1\n1 0/2\n", "3 0/1\n", "0 0/1\n",
                             "# ha-suite promotion t a\n", "1 0/1\n# ha-suite promotion T' a\n"})
        EXPECT_FALSE(parse_history(3, text)) << text;
}

TEST(PostgresqlHistory, AForkBelongsToTheNewTimeline) {
    EXPECT_EQ(timeline_at({kFirst, kByA}, 99), 1U);
    EXPECT_EQ(timeline_at({kFirst, kByA}, 100), 2U);
}

TEST(PostgresqlHistory, ACopyFollowsUpToTheFork) {
    const History copy{kFirst, kByA};
    const History primary{kFirst, kByA, {3, 200, "b", "t2"}};
    EXPECT_EQ(relate(copy, 200, primary, 900), Relation::kContained);
    EXPECT_EQ(relate(copy, 201, primary, 900), Relation::kDiverged);
    EXPECT_EQ(relate(primary, 900, primary, 900), Relation::kContained);
    EXPECT_TRUE(rewind_finds_fork(copy, primary));
}

TEST(PostgresqlHistory, OnlyTheMarksTellTwinTimelinesApart) {
    const History copy{kFirst, {2, 100, "b", "t0"}};
    const History primary{kFirst, kByA};
    EXPECT_EQ(relate(copy, 150, primary, 900), Relation::kDiverged);
    EXPECT_FALSE(rewind_finds_fork(copy, primary));
    EXPECT_FALSE(rewind_finds_fork(copy, {kFirst, kByA, {3, 200, "a", "t2"}}));
}

TEST(PostgresqlHistory, ARestoredPrimaryLacksItsOwnWrites) {
    const History copy{kFirst, kByA};
    EXPECT_EQ(relate(copy, 300, {kFirst, kByA, {3, 200, "a", "t2"}}, 900), Relation::kPrimaryLost);
    EXPECT_EQ(relate(copy, 300, {kFirst, {2, 50, "a", "t2"}}, 900), Relation::kPrimaryLost);
    EXPECT_EQ(relate(copy, 300, copy, 299), Relation::kPrimaryLost);
}

TEST(PostgresqlHistory, ANodeThatRejoinedAfterATakeoverHasLostNothing) {
    const History primary{kFirst, kByA, {3, 200, "b", "t2"}, {4, 400, "a", "t3"}};
    EXPECT_EQ(relate({kFirst, kByA}, 300, primary, 900), Relation::kDiverged);
}

}  // namespace
}  // namespace hb::postgresql
