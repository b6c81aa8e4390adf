#include "daemons/agents/hb-drbd/events.hpp"

#include <fmt/format.h>

#include <set>

#include "tests/unit/daemons/agents/hb-drbd/recordings.hpp"

namespace hb::drbd {
namespace {

State recorded_state(const std::string& name, const Words& resources = {"r0"}) {
    return state_of(recorded(name + ".events"), resources);
}

std::string in_words(const State& state) {
    const MirrorState& mirror = state.mirror;
    return fmt::format("{} {}/{} {}{}{}", state.has_primary ? "primary" : "secondary",
                       to_string(mirror.disk), to_string(mirror.peer_disk), to_string(mirror.link),
                       mirror.peer_is_primary ? " to a primary" : "",
                       mirror.is_frozen ? " frozen" : "");
}

TEST(DrbdEvents, EachRecordedStateIsRead) {
    for (const auto& [name, expected] : std::initializer_list<std::pair<const char*, const char*>>{
             {"no-resource", "secondary Unconfigured/DUnknown StandAlone"},
             {"primary-in-sync", "primary UpToDate/UpToDate Connected"},
             {"secondary-in-sync", "secondary UpToDate/UpToDate Connected to a primary"},
             {"primary-frozen", "primary UpToDate/DUnknown Connecting frozen"},
             {"primary-frozen-diskless", "primary Diskless/DUnknown Connecting frozen"},
             {"primary-peer-outdated", "primary UpToDate/Outdated Connecting"},
             {"secondary-link-lost", "secondary UpToDate/DUnknown Connecting"},
             {"secondary-outdated", "secondary Outdated/DUnknown Connecting"},
             {"consistent-alone", "secondary Consistent/DUnknown Connecting"},
             {"sync-source", "primary UpToDate/Inconsistent Connected"},
             {"sync-target", "secondary Inconsistent/UpToDate Connected to a primary"},
             {"secondary-of-diskless", "secondary UpToDate/Diskless Connected to a primary"},
             {"split-brain-secondary", "secondary UpToDate/Outdated StandAlone"},
             {"two-volumes-primary-in-sync", "primary UpToDate/UpToDate Connected"},
             {"two-volumes-peer-lacks-one", "primary UpToDate/Diskless Connected"}})
        EXPECT_EQ(in_words(recorded_state(name)), expected) << name;
}

TEST(DrbdEvents, AResyncTellsItsProgressAndWhatIsLeft) {
    EXPECT_EQ(recorded_state("sync-target").progress, 71U);
    EXPECT_EQ(recorded_state("sync-source").progress, std::nullopt);
    EXPECT_EQ(recorded_state("sync-source").behind, 9680U * 1024);
}

TEST(DrbdEvents, OneResourceThatIsDownSpoilsAll) {
    const State state = recorded_state("primary-in-sync", {"r0", "r1"});
    EXPECT_EQ(state.mirror.disk, DiskState::kDown);
    EXPECT_TRUE(state.has_primary);
    EXPECT_FALSE(state.is_all_primary);
    EXPECT_EQ(recorded_state("primary-in-sync", {"r"}).mirror.disk, DiskState::kDown);
}

TEST(DrbdEvents, AFailedDiskIsNotYetDetached) {
    EXPECT_TRUE(recorded_state("primary-frozen-diskless").is_detached);
    const State failed = state_of("exists device name:r0 volume:0 minor:0 disk:Failed\n", {"r0"});
    EXPECT_EQ(failed.mirror.disk, DiskState::kDiskless);
    EXPECT_FALSE(failed.is_detached);
}

TEST(DrbdEvents, CopiesAreNotInSyncWhileAResyncIsBeingAgreed) {
    for (const std::string replication :
         {"WFBitMapS", "WFBitMapT", "WFSyncUUID", "PausedSyncS", "Ahead", "Behind"}) {
        std::string events = recorded("both-secondary-in-sync.events");
        events.replace(events.find("Established"), std::size("Established") - 1, replication);
        EXPECT_FALSE(state_of(events, {"r0"}).mirror.is_in_sync()) << replication;
    }
}

// These lines are written after the manual of DRBD 9, and were not recorded.
TEST(DrbdEvents, ANodeWithoutADiskIsNoPeerInDrbd9) {
    const State state = state_of(
        "exists resource name:r0 role:Secondary suspended:no may_promote:no promotion_score:10101\n"
        "exists connection name:r0 peer-node-id:1 conn-name:node2 connection:Connected "
        "role:Primary\n"
        "exists connection name:r0 peer-node-id:2 conn-name:third connection:Connecting "
        "role:Unknown\n"
        "exists device name:r0 volume:0 minor:0 backing_dev:/dev/vda disk:UpToDate client:no "
        "quorum:yes\n"
        "exists peer-device name:r0 peer-node-id:1 conn-name:node2 volume:0 "
        "replication:Established peer-disk:UpToDate peer-client:no resync-suspended:no\n"
        "exists path name:r0 peer-node-id:1 conn-name:node2 local:ipv4:10.0.1.1:7788 "
        "peer:ipv4:10.0.1.2:7788 established:yes\n"
        "exists peer-device name:r0 peer-node-id:2 conn-name:third volume:0 replication:Off "
        "peer-disk:DUnknown peer-client:yes resync-suspended:no\n"
        "exists -\n",
        {"r0"});
    EXPECT_EQ(in_words(state), "secondary UpToDate/UpToDate Connected to a primary");
}

TEST(DrbdEvents, AWatchEndsForItsOwnResourceOnly) {
    EXPECT_TRUE(concerns("change connection name:r0 connection:NetworkFailure", {"r0"}));
    EXPECT_FALSE(concerns("change connection name:r1 connection:NetworkFailure", {"r0"}));
    EXPECT_FALSE(concerns("call helper name:r0 helper:fence-peer", {"r0"}));
    std::set<std::string> words;
    for (const char* name : {"primary-in-sync", "secondary-in-sync", "both-secondary-in-sync",
                             "primary-frozen", "primary-peer-outdated"})
        EXPECT_TRUE(words.insert(state_word(recorded_state(name))).second) << name;
}

TEST(DrbdEvents, OnlyACopyThatWasPrimaryAloneHasOwnWrites) {
    for (const std::string name :
         {"primary-wrote-alone", "split-brain-primary", "split-brain-secondary"})
        EXPECT_TRUE(has_own_writes(recorded(name + ".gi"))) << name;
    for (const std::string name :
         {"primary-frozen", "crashed-primary-alone", "secondary-outdated", "two-volumes"})
        EXPECT_FALSE(has_own_writes(recorded(name + ".gi"))) << name;
}

TEST(DrbdHandler, AFrozenPrimaryWaitsUntilItIsReleased) {
    using enum PeerVerdict;
    const State frozen = recorded_state("primary-frozen");
    EXPECT_EQ(handler_exit(std::nullopt, frozen), std::nullopt);
    EXPECT_EQ(handler_exit(kAwaited, frozen), std::nullopt);
    EXPECT_EQ(handler_exit(kAbandoned, frozen), 1);
    EXPECT_EQ(handler_exit(kInconsistent, frozen), 3);
    EXPECT_EQ(handler_exit(kOutdated, frozen), 4);
    EXPECT_EQ(handler_exit(kUnreachable, frozen), 5);
    EXPECT_EQ(handler_exit(kStale, frozen), 6);
    EXPECT_EQ(handler_exit(kFenced, frozen), 7);
    EXPECT_EQ(handler_exit(kAwaited, recorded_state("primary-in-sync")), 1);
}

TEST(DrbdHandler, APromotionIsAnsweredAtOnce) {
    const State alone = recorded_state("consistent-alone");
    EXPECT_EQ(handler_exit(std::nullopt, alone), 1);
    EXPECT_EQ(handler_exit(PeerVerdict::kAwaited, alone), 1);
    EXPECT_EQ(handler_exit(PeerVerdict::kUnreachable, alone), 4);
}

}  // namespace
}  // namespace hb::drbd
