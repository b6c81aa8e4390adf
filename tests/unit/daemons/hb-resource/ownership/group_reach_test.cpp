#include "daemons/hb-resource/ownership/group_reach.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

constexpr Duration kShortest = 2s;
const NodeId kOwner = node_id(1);

MonoTime at(Duration after) {
    return MonoTime{1000s} + after;
}

TEST(GroupReach, EachMoveMakesTheNextOneWaitTwiceAsLong) {
    GroupReach reach;
    EXPECT_EQ(reach.next_move_waits(at(0s), kShortest), 0s) << "the first one never waits";
    reach.moved(at(0s));
    EXPECT_EQ(reach.next_move_waits(at(500ms), kShortest), 1500ms);
    reach.moved(at(3s));
    EXPECT_EQ(reach.next_move_waits(at(3s), kShortest), 4s);
    for (int i = 0; i < 20; i++)
        reach.moved(at(10s));
    EXPECT_EQ(reach.next_move_waits(at(10s), kShortest), 5min) << "and no longer";
    reach.forget_old_moves(at(10s + 14min), kShortest);
    EXPECT_EQ(reach.hold(kShortest), 5min);
    reach.forget_old_moves(at(10s + 15min), kShortest);
    EXPECT_EQ(reach.hold(kShortest), kShortest) << "left alone for ten minutes and the hold";
}

TEST(GroupReach, ThePreferredNodeIsWorseOffForTheHoldAfterItWas) {
    GroupReach reach;
    EXPECT_FALSE(reach.preferred_is(true, at(0s)));
    EXPECT_TRUE(reach.preferred_is(false, at(5s)));
    EXPECT_FALSE(reach.preferred_is(false, at(6s))) << "said once";
    EXPECT_TRUE(reach.preferred_was_worse(at(6s), kShortest));
    EXPECT_EQ(reach.next_deadline(at(6s), kShortest, 10ms), at(7s));
    EXPECT_FALSE(reach.preferred_was_worse(at(7s), kShortest));
}

TEST(GroupReach, AnotherOwnerWasNeverCut) {
    GroupReach reach;
    reach.owner_is_cut(true, at(0s));
    reach.owner_is_cut(true, at(5ms));
    EXPECT_FALSE(reach.owner_is_cut_for(10ms, at(9ms)));
    EXPECT_TRUE(reach.owner_is_cut_for(10ms, at(10ms)));
    reach.another_owner();
    EXPECT_FALSE(reach.owner_is_cut_for(10ms, at(10ms)));
}

TEST(GroupReach, IsReadBackFromARowByTheClockOfItsOwnHostOnly) {
    GroupReach author;
    author.moved(at(0s));
    author.moved(at(1s));
    author.wanted(kOwner, AsWanted{.no_carrier = false, .reached = 2});
    Row row{.version = 4, .owner = kOwner};
    author.put_into(row);
    const GroupReach::RowId id{{.number = 7, .coordinator = kOwner}, row.version};

    GroupReach next_life;
    EXPECT_TRUE(next_life.recall(row, id, /*own=*/true, /*knows_wish=*/true, at(3s), kShortest));
    EXPECT_EQ(next_life.next_move_waits(at(3s), kShortest), 2s);
    EXPECT_EQ(next_life.as_wanted(), author.as_wanted());
    EXPECT_FALSE(next_life.recall(row, id, true, true, at(3s), kShortest)) << "read before";

    GroupReach another;
    EXPECT_TRUE(another.recall(row, id, /*own=*/false, /*knows_wish=*/false, at(3s), kShortest));
    EXPECT_EQ(another.next_move_waits(at(3s), kShortest), 4s) << "from when it was told";
    EXPECT_FALSE(another.as_wanted());
}

TEST(GroupReach, AMoveThatTheOtherSideOfASplitHasMadeStartsTheHoldOnce) {
    GroupReach reach;
    reach.moved(at(0s));
    Row row{.version = 2, .owner = kOwner};
    reach.put_into(row);
    const GroupReach::RowId id{{.number = 2, .coordinator = kOwner}, row.version};
    reach.note_move_of_peer(row, id, /*was_apart=*/true, at(5s));
    EXPECT_EQ(reach.next_move_waits(at(5s), kShortest), 0s) << "that row is no move";
    row.cause.kind = CauseKind::kNoCarrier;
    reach.note_move_of_peer(row, id, true, at(5s));
    reach.note_move_of_peer(row, id, true, at(6s));
    EXPECT_EQ(reach.next_move_waits(at(6s), kShortest), 1s);
}

}  // namespace
}  // namespace hb::resource
