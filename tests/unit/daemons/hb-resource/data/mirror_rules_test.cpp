#include "daemons/hb-resource/data/mirror_rules.hpp"

#include <gmock/gmock.h>

#include "daemons/agents/hb-drbd/events.hpp"
#include "tests/unit/daemons/agents/hb-drbd/recordings.hpp"

namespace hb::resource {
namespace {

using testing::HasSubstr;

// This node is node1. Both nodes are members, and have been in sync.
class Mirror : public testing::Test {
  protected:
    static constexpr NodeId kSelf = node_id(0);
    static constexpr NodeId kPeer = node_id(1);

    Mirror() {
        facts_.entry = {
            .record = {.id = {64, 2}, .set = {{kSelf, 1}, {kPeer, 1}}, .lineage = "drbd"},
            .copy = 1};
        facts_.is_settled = facts_.has_view = true;
        said_ = {.entry = facts_.entry, .role = DataRole::kReplica, .state = CopyState::kGood};
        facts_.peers = {{.node = kPeer, .name = "node2", .report = &said_}};
    }

    static DriverStatus status_in(const std::string& state, const std::string& identifiers = {}) {
        drbd::State read = drbd::state_of(drbd::recorded(state + ".events"), {"r0"});
        read.mirror.has_own_writes =
            !identifiers.empty() && drbd::has_own_writes(drbd::recorded(identifiers + ".gi"));
        return parse_driver_status(drbd::status_lines(read) + "waits=peer\n").value();
    }
    MirrorRules in(const std::string& state, const std::string& identifiers = {}) {
        status_ = status_in(state, identifiers);
        return {facts_, status_, memory_, status_.role == DataRole::kPrimary};
    }
    void peer_falls_silent() {
        facts_.peers = {{.node = kPeer, .name = "node2", .is_absent = true, .is_silent = true}};
    }
    void leave_only(NodeId member) {
        said_.entry.record.set = facts_.entry.record.set = {{member, 1}};
    }

    config::DataSpec spec_{.name = "drbd::r0", .driver = "drbd"};
    DataRulesDropped dropped_;
    DataFacts facts_{.spec = spec_, .dropped = dropped_, .self = kSelf};
    DataReport said_;
    DriverStatus status_;
    MirrorMemory memory_{.has_been_up = true, .has_been_in_sync = true};
};

TEST_F(Mirror, OnlyAWholeAndCurrentDiskIsFit) {
    EXPECT_EQ(in("secondary-in-sync").unfit(), "");
    EXPECT_EQ(in("secondary-of-diskless").unfit(), "");
    EXPECT_EQ(in("secondary-outdated").unfit(), "its copy is outdated");
    EXPECT_EQ(in("sync-target").unfit(), "its copy is being rebuilt");
    EXPECT_EQ(in("primary-diskless").unfit(), "its copy is missing");
    EXPECT_EQ(in("no-resource").unfit(), "its copy is not up");
}

TEST_F(Mirror, AContradictedRecordVouchesForNoDisk) {
    leave_only(kSelf);
    said_.entry.record.set = {{kPeer, 1}};
    EXPECT_EQ(in("secondary-link-lost").state(), CopyState::kSplit);
    peer_falls_silent();
    EXPECT_EQ(in("secondary-link-lost").state(), CopyState::kGood);
    facts_.entry.is_split = true;
    EXPECT_EQ(in("secondary-link-lost").state(), CopyState::kSplit);
}

TEST_F(Mirror, AStandbyWithoutLinkIsFitOnlyWhenTheOwnerIsSilent) {
    said_.role = DataRole::kPrimary;
    EXPECT_THAT(in("secondary-link-lost").unfit(), HasSubstr("not connected"));
    EXPECT_FALSE(in("secondary-link-lost").must_outdate());
    said_.wants_alone = true;
    EXPECT_TRUE(in("secondary-link-lost").must_outdate());
    EXPECT_TRUE(in("secondary-in-sync").must_outdate());  // it has not noticed the cut yet
    peer_falls_silent();
    EXPECT_EQ(in("secondary-link-lost").unfit(), "");
    EXPECT_THAT(in("secondary-in-sync").start_waits(), HasSubstr("still connected"));
}

TEST_F(Mirror, ANodeThatHasBootedAloneNeedsTheWitnessOrItsOwnRecord) {
    memory_.has_been_in_sync = false;
    peer_falls_silent();
    // Without a fencing policy such a disk is UpToDate.
    for (const char* state : {"consistent-alone", "secondary-link-lost"})
        EXPECT_THAT(in(state).unfit(), HasSubstr("node2 may have newer data"));
    facts_.witness_counts = facts_.has_arbiter = true;
    EXPECT_EQ(in("consistent-alone").unfit(), "");
    facts_.witness_counts = facts_.has_arbiter = false;
    leave_only(kSelf);
    EXPECT_EQ(in("consistent-alone").unfit(), "");
}

TEST_F(Mirror, AFrozenPrimaryGoesOnWhenThePeerIsOutdatedAndDropped) {
    EXPECT_TRUE(in("primary-frozen").wants_alone());
    EXPECT_FALSE(in("primary-frozen").wants_drop());
    said_.is_down = true;
    EXPECT_TRUE(in("primary-frozen").wants_drop());
    EXPECT_EQ(in("primary-frozen").verdict(), PeerVerdict::kAwaited);
    leave_only(kSelf);
    EXPECT_EQ(in("primary-frozen").verdict(), PeerVerdict::kOutdated);
    facts_.is_settled = false;
    EXPECT_EQ(in("primary-frozen").verdict(), std::nullopt);
}

TEST_F(Mirror, APrimaryWithoutADiskDoesNotDropTheGoodCopy) {
    EXPECT_FALSE(in("primary-diskless").wants_alone());
}

TEST_F(Mirror, AFrozenPrimaryGivesUpItsDiskOnlyToStop) {
    peer_falls_silent();
    EXPECT_FALSE(in("primary-frozen").must_abandon());
    facts_.is_stopping = facts_.must_hurry = true;
    EXPECT_TRUE(in("primary-frozen").must_abandon());
    EXPECT_FALSE(in("primary-in-sync").must_abandon());
}

TEST_F(Mirror, AFrozenPrimaryThatHasYieldedDoesNotWaitToStop) {
    facts_.is_stopping = true;
    EXPECT_FALSE(in("primary-frozen").must_abandon());
    facts_.entry.record.yielded.insert(kSelf);
    EXPECT_TRUE(in("primary-frozen").must_abandon());
}

TEST_F(Mirror, ASplitBrainIsShownAndNotResolved) {
    said_.mirror = status_in("split-brain-primary", "split-brain-primary").mirror;
    EXPECT_EQ(in("split-brain-secondary", "split-brain-secondary").state(), CopyState::kSplit);
    EXPECT_EQ(in("secondary-link-lost").state(), CopyState::kOutdated);
    leave_only(kSelf);
    EXPECT_EQ(in("split-brain-secondary", "split-brain-secondary").state(), CopyState::kGood);
}

TEST_F(Mirror, ALinkThatWasGivenUpIsConnectedAgainAfterAPause) {
    said_.role = DataRole::kPrimary;
    said_.mirror = status_in("split-brain-primary", "split-brain-primary").mirror;
    memory_.reconnect_at = facts_.now + 2s;
    // Without its identifiers, this recording shows a standby that has no writes of its own.
    EXPECT_FALSE(in("split-brain-secondary").must_reconnect());
    facts_.now += 2s;
    EXPECT_TRUE(in("split-brain-secondary").must_reconnect());
    EXPECT_FALSE(in("split-brain-secondary", "split-brain-secondary").must_reconnect());
    EXPECT_FALSE(in("no-resource").must_reconnect());
    facts_.in_maintenance = true;
    EXPECT_FALSE(in("split-brain-secondary").must_reconnect());
}

TEST_F(Mirror, WithoutARecordAPrimaryGoesOnOnlyIfThePeerHasNone) {
    facts_.entry = {};
    EXPECT_EQ(in("primary-frozen").verdict(), PeerVerdict::kAwaited);
    said_.entry = {};
    EXPECT_TRUE(releases(in("primary-frozen").verdict()));
    peer_falls_silent();
    EXPECT_EQ(in("primary-frozen").verdict(), PeerVerdict::kAwaited);
    facts_.is_stopping = true;
    EXPECT_TRUE(in("primary-frozen").must_abandon());
    facts_.peers.front().ran_heartbeat = true;
    EXPECT_TRUE(releases(in("primary-frozen").verdict()));
    EXPECT_FALSE(in("primary-frozen").must_abandon());
}

TEST_F(Mirror, WithoutARecordDrbdsOwnStateDecides) {
    facts_.entry = {};
    peer_falls_silent();
    EXPECT_EQ(in("both-secondary-in-sync").unfit(), "");
    EXPECT_TRUE(in("both-secondary-in-sync").may_promote());
    EXPECT_NE(in("consistent-alone").unfit(), "");
    EXPECT_NE(in("secondary-link-lost").unfit(), "");
    facts_.peers.front().is_older = true;
    EXPECT_EQ(in("secondary-link-lost").unfit(), "");
}

}  // namespace
}  // namespace hb::resource
