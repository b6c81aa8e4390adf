#include "daemons/hb-membership/views/record_steps.hpp"

#include <gtest/gtest.h>

namespace hb::membership {
namespace {

using ipc::DataStep;

constexpr NodeId kFirst = node_id(0), kSecond = node_id(1), kThird = node_id(2);

DataEntry entry_of_pair(NodeId self, NodeSet yielded = {}) {
    return {.name = "db",
            .record = {.id = {64, 5},
                       .set = {{kFirst, 10}, {kSecond, 11}},
                       .yielded = yielded,
                       .lineage = "l"},
            .copy = 10 + rank(self)};
}

DataEntry after_step(DataEntry entry, NodeId self, DataStep step,
                     const DataEntry* other = nullptr) {
    const ipc::DataWish wish{"db", entry.record.id, step, kSecond, entry.copy, "l"};
    take_step(entry, wish, {.self = self, .generation = 7, .unix_time = 1000, .of_other = other});
    return entry;
}

TEST(RecordSteps, ADropNeedsTheYieldOfTheOtherAndNoneOfItsOwn) {
    for (const NodeSet yielded : {NodeSet{}, NodeSet{kFirst}, NodeSet{kFirst, kSecond}})
        EXPECT_EQ(after_step(entry_of_pair(kFirst, yielded), kFirst, DataStep::kDrop),
                  entry_of_pair(kFirst, yielded));
    const DataRecord next =
        after_step(entry_of_pair(kFirst, {kSecond}), kFirst, DataStep::kDrop).record;
    EXPECT_EQ(next.id.number, 6U);
    EXPECT_EQ(next.set, (std::vector<DataMember>{{kFirst, 10}}));
}

TEST(RecordSteps, AContradictingRecordIsTakenOnlyWithTheCopyPreserved) {
    DataEntry own = entry_of_pair(kFirst);
    own.record.set = {{kFirst, 10}};
    const DataEntry before = own;
    DataEntry theirs = entry_of_pair(kSecond, {kFirst});
    merge_entry(own, theirs, {.self = kFirst});
    EXPECT_EQ(own, before);

    const ipc::DataWish split{"db", own.record.id, DataStep::kSplit, kSecond};
    take_step(own, split, {.self = kFirst, .of_named = &theirs});
    EXPECT_EQ(own.record, before.record) << "their record names this node";
    theirs.record.set = {{kSecond, 11}};
    theirs.record.yielded = {};
    take_step(own, split, {.self = kFirst, .of_named = &theirs});
    EXPECT_EQ(own.record, theirs.record);
    EXPECT_TRUE(own.is_split && own.is_preserved);
    EXPECT_FALSE(after_step(own, kFirst, DataStep::kForce).is_split);
}

TEST(RecordSteps, AWishAboutAnotherRecordDoesNothing) {
    DataEntry entry = entry_of_pair(kFirst);
    take_step(entry, {"db", {64, 4}, DataStep::kYield}, {.self = kFirst});
    EXPECT_EQ(entry, entry_of_pair(kFirst));
}

TEST(RecordSteps, OfTwoThatHaveYieldedTheFirstWritesOnTheOthersOwnWord) {
    const NodeSet both{kFirst, kSecond};
    const DataEntry first = entry_of_pair(kFirst, both);
    DataEntry second = entry_of_pair(kSecond, both);
    EXPECT_EQ(after_step(second, kSecond, DataStep::kRenew, &first), second);
    EXPECT_TRUE(after_step(first, kFirst, DataStep::kRenew, &second).record.yielded.empty());
    second.is_relearned = true;
    EXPECT_EQ(after_step(first, kFirst, DataStep::kRenew, &second), first);
}

TEST(RecordSteps, TheThirdNodeSpeaksOnce) {
    EXPECT_EQ(after_step(entry_of_pair(kThird), kThird, DataStep::kYieldAsThirdNode).record.yielded,
              NodeSet{kSecond});
    const DataEntry spoken = entry_of_pair(kThird, {kFirst});
    EXPECT_EQ(after_step(spoken, kThird, DataStep::kYieldAsThirdNode), spoken);
}

TEST(RecordSteps, AMemberKeepsItsCopyNumber) {
    EXPECT_EQ(after_step(entry_of_pair(kFirst), kFirst, DataStep::kNewCopy).copy, 10U);
    // The generation keeps a node whose state was restored from using a number twice.
    const DataEntry renewed = after_step(entry_of_pair(kThird), kThird, DataStep::kNewCopy);
    EXPECT_EQ(renewed.copy, 7000U);
    EXPECT_EQ(after_step(renewed, kThird, DataStep::kNewCopy).copy, 7001U);
}

TEST(RecordSteps, ANodeWithoutRecordsAssumesThatItHasGoneOnAlone) {
    const DataEntry heard = entry_of_pair(kSecond);
    const DataEntry own = relearn_entry({&heard}, {.self = kFirst, .generation = 7});
    EXPECT_FALSE(own.is_member(kFirst));
    EXPECT_TRUE(own.is_preserved);
    EXPECT_EQ(own.record.yielded, NodeSet{kSecond});
    for (const DataStep step : {DataStep::kYield, DataStep::kRenew, DataStep::kNewCopy})
        EXPECT_EQ(after_step(own, kFirst, step), own);
}

TEST(RecordSteps, TwoForcedRecordsOfOneSecondDoNotCollide) {
    DataEntry first = after_step(entry_of_pair(kFirst), kFirst, DataStep::kForce);
    const DataEntry second = after_step(entry_of_pair(kSecond), kSecond, DataStep::kForce);
    first = after_step(first, kFirst, DataStep::kAdd);
    merge_entry(first, second, {.self = kFirst});
    EXPECT_EQ(first.record, second.record);
    EXPECT_TRUE(first.is_preserved);
}

TEST(RecordSteps, APrimaryThatHadNotGoneOnAloneRejoinsByItselfAfterAForce) {
    DataEntry old = entry_of_pair(kFirst, {kSecond});
    merge_entry(old, after_step(entry_of_pair(kSecond, {kSecond}), kSecond, DataStep::kForce),
                {.self = kFirst});
    EXPECT_FALSE(old.is_member(kFirst));
    EXPECT_FALSE(old.is_preserved);
}

}  // namespace
}  // namespace hb::membership
