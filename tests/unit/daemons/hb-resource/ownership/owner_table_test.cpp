// OwnerTable: when the coordinator writes, and what its members take from it (T2, T6, T7, T11).
#include "daemons/hb-resource/ownership/owner_table.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

// Node a coordinates, and has found nothing running.
struct Coordinator : Parts {
    Coordinator() {
        enter({kA, kB});
        becomes(GroupState::kStopped);
    }
};

TEST(OwnerTable, IsWrittenWhenEveryMemberHasReported) {
    Coordinator a;
    a.table.write(kStart);
    EXPECT_EQ(a.table.ruling(), nullptr);
    a.reports(kB, GroupState::kStopped);
    a.table.write(kStart);
    ASSERT_NE(a.table.ruling(), nullptr);
    EXPECT_EQ(a.table.ruling()->rows.at("g").owner, kA);
    EXPECT_FALSE(a.table.is_published());
    EXPECT_EQ(a.table.times_written(), 1U);
    a.table.write(kStart);
    EXPECT_EQ(a.table.times_written(), 1U) << "nothing changed";
}

TEST(OwnerTable, AGroupOfUnknownStateHoldsUpTheOthersForAWhileOnly) {
    Coordinator a;
    a.reports(kB, GroupState::kUnknown);
    a.table.write(kStart);
    EXPECT_EQ(a.table.ruling(), nullptr);
    EXPECT_EQ(a.table.next_deadline(), kStart + kUnknownLimit);
    a.table.write(kStart + kUnknownLimit);
    ASSERT_NE(a.table.ruling(), nullptr);
    EXPECT_TRUE(a.table.ruling()->rows.empty());
    EXPECT_EQ(a.table.next_deadline(), kForever);
}

TEST(OwnerTable, AMemberThatDoesNotCoordinateWritesNothing) {
    Parts a;
    a.enter({kB, kA});
    a.reports(kB, GroupState::kStopped);
    a.becomes(GroupState::kStopped);
    a.table.write(kStart);
    EXPECT_EQ(a.table.own(), std::nullopt);
}

TEST(OwnerTable, ARowForAnotherNodeRaisesTheBar) {
    Parts a;
    a.enter({kB, kA});
    a.known.peers.at(kB).table =
        Table{.view = a.known.view->id, .rows = {{"g", Row{.version = 3, .owner = kB}}}};
    a.table.accept_rows();
    EXPECT_EQ(a.g().promise.bar(), 3U);
    a.known.peers.at(kB).table->rows["g"] = Row{.version = 4, .owner = kA, .pred = 3};
    a.table.accept_rows();
    EXPECT_EQ(a.g().row()->owner, kA);
    EXPECT_EQ(a.g().promise.bar(), 3U);
}

TEST(OwnerTable, KnowsWhichNodeComesNext) {
    Coordinator a;
    a.reports(kB, GroupState::kStopped);
    a.table.write(kStart);
    a.table.accept_rows();
    EXPECT_EQ(a.table.successor(a.g(), a.table.loads(), kStart), kB);
    a.known.peers.at(kB).report->standby = true;
    EXPECT_EQ(a.table.successor(a.g(), a.table.loads(), kStart), std::nullopt);
    View alone = *a.known.view;
    alone.members.pop_back();
    EXPECT_EQ(a.table.forecast(alone, kStart).at("g"), kA);
}

}  // namespace
}  // namespace hb::resource::test
