#include "common/model/data_history.hpp"

#include <gtest/gtest.h>

namespace hb {
namespace {

// The adopted database, a promotion of a at 100, and whatever follows.
DataHistory after_a(std::uint64_t end, const std::vector<DataTimeline>& later = {}) {
    DataHistory history{{{1, 0, ""}, {2, 100, "a"}}, end};
    history.timelines.insert(history.timelines.end(), later.begin(), later.end());
    return history;
}

TEST(DataHistory, APositionIsReachedOnlyOnItsOwnTimeline) {
    EXPECT_TRUE(has_reached(after_a(200), {2, "a", 200}));
    EXPECT_FALSE(has_reached(after_a(200), {2, "a", 201}));
    EXPECT_FALSE(has_reached(after_a(200), {2, "b", 150}));
    EXPECT_FALSE(has_reached(after_a(200), {3, "b", 150}));
    EXPECT_TRUE(has_reached(after_a(900, {{3, 150, "b"}}), {2, "a", 150}));
    EXPECT_FALSE(has_reached(after_a(900, {{3, 150, "b"}}), {2, "a", 151}));
    EXPECT_FALSE(has_reached({}, {2, "a", 0}));
}

TEST(DataHistory, AHigherOffsetOnAnotherTimelineIsNotAhead) {
    const DataHistory taken_over = after_a(160, {{3, 150, "b"}});
    EXPECT_EQ(kinship(after_a(200), after_a(200)), Kinship::kEqual);
    EXPECT_EQ(kinship(after_a(150), taken_over), Kinship::kBehind);
    EXPECT_EQ(kinship(taken_over, after_a(150)), Kinship::kAhead);
    EXPECT_EQ(kinship(after_a(900), taken_over), Kinship::kFork);
    EXPECT_EQ(kinship(after_a(160, {{3, 150, "c"}}), taken_over), Kinship::kFork);
    EXPECT_EQ(fork_offset(after_a(900), taken_over), 150U);
}

TEST(DataHistory, AForkThatTheSuiteDidNotMakeIsToldApart) {
    const DataHistory by_hand = after_a(300, {{3, 150, ""}, {4, 200, "b"}});
    EXPECT_EQ(kinship(after_a(151), by_hand), Kinship::kForeignFork);
    EXPECT_EQ(kinship(by_hand, after_a(151)), Kinship::kForeignFork);
    EXPECT_EQ(kinship(by_hand, after_a(150)), Kinship::kAhead);
    EXPECT_EQ(loss_by_rewind(by_hand, {}, after_a(150)), RewindLoss::kUnexplained);
    EXPECT_EQ(loss_by_rewind(after_a(151), {}, by_hand), RewindLoss::kUnexplained);
    EXPECT_EQ(loss_by_rewind(after_a(150), {}, by_hand), RewindLoss::kNothing);
}

TEST(DataHistory, TwoPromotionsByHandAtOnePositionAreAFork) {
    const DataHistory by_hand = after_a(180, {{3, 150, ""}});
    const DataHistory adopted = after_a(300, {{3, 150, ""}, {4, 200, "b"}});
    EXPECT_EQ(kinship(by_hand, after_a(200, {{3, 150, ""}})), Kinship::kForeignFork);
    EXPECT_EQ(loss_by_rewind(by_hand, {}, adopted), RewindLoss::kUnexplained);
    EXPECT_EQ(kinship({adopted.timelines, 250}, adopted), Kinship::kBehind);
    const std::vector<DataTimeline> before_the_suite = {{1, 0, ""}, {2, 100, ""}};
    EXPECT_EQ(kinship({before_the_suite, 120}, {before_the_suite, 130}), Kinship::kBehind);
}

TEST(DataHistory, AReportMayLackTheOldTimelines) {
    const DataHistory newest{{{20, 700, "x"}, {21, 800, "y"}}, 900};
    EXPECT_TRUE(has_reached(newest, {2, "a", 200}));
    EXPECT_EQ(kinship(after_a(200), newest), Kinship::kBehind);
    EXPECT_EQ(kinship(newest, after_a(200)), Kinship::kAhead);
}

TEST(DataHistory, ARewindMayDiscardOnlyWhatLiesAfterTheSavedPosition) {
    const auto loss = [](std::uint64_t end, std::uint64_t saved) {
        return loss_by_rewind(after_a(end), DataPosition{2, "a", saved},
                              after_a(900, {{3, 150, "b"}}));
    };
    EXPECT_EQ(loss(200, 150), RewindLoss::kTail);
    EXPECT_EQ(loss(200, 151), RewindLoss::kAcknowledged);
    EXPECT_EQ(loss(151, 500), RewindLoss::kAcknowledged);
    EXPECT_EQ(loss(150, 500), RewindLoss::kNothing);
}

TEST(DataHistory, ACopyThatEndsBeforeItsSavedTimelineKeepsWhatARestoredPrimaryLacks) {
    const DataPosition saved{3, "b", 400};
    EXPECT_EQ(loss_by_rewind(after_a(200), saved, after_a(900, {{3, 150, "restored"}})),
              RewindLoss::kAcknowledged);
    EXPECT_EQ(loss_by_rewind(after_a(200), saved, after_a(300, {{3, 150, "b"}})),
              RewindLoss::kTail);
}

TEST(DataHistory, APositionIsOneWord) {
    const DataPosition position{7, "1x2f_a", 123456789012};
    EXPECT_EQ(parse_data_position(to_string(position)), position);
    for (const char* wrong : {"", "7", "7//1", "7/a", "7/a/", "7/a b/1", "-7/a/1", "7/a/1/2"})
        EXPECT_FALSE(parse_data_position(wrong).has_value()) << wrong;
}

}  // namespace
}  // namespace hb
