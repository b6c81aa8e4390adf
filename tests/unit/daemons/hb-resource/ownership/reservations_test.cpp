// When a reservation is given up, and what is remembered of it (G19). The simulator has the
// contest.
#include "daemons/hb-resource/ownership/reservations.hpp"

#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource {
namespace {

using namespace test;

constexpr std::uint64_t kKeyOfA = kKeyPrefix << 32U | 2U;
constexpr std::uint64_t kKeyOfB = kKeyOfA + 1;

class ReservedDisk : public testing::Test {
  protected:
    static OwnershipSettings with_disk() {
        OwnershipSettings s = settings(kA);
        s.groups[0].disks = {{.name = "/dev/sdb5", .path = "/dev/sdb5"}};
        s.groups[0].reserves_disk = true;
        s.stored.files = {
            {StateFile::kReservations, "ha-suite reservations 1\n/dev/sdb5\tnaa.2\n"}};
        return s;
    }
    // Returns the next order, which is answered with the state of the disk.
    std::optional<DiskCommand> step() {
        now_ += 1s;
        a_.reservations.judge();
        a_.reservations.act(now_);
        for (const OwnershipAction& action : a_.took())
            if (const auto* asked = std::get_if<OrderDisk>(&action)) {
                const bool is_refused = refuses_test_ && asked->order.command == DiskCommand::kTest;
                const DiskResult result = is_refused ? DiskResult::kRefused : DiskResult::kDone;
                a_.reservations.heard({"/dev/sdb5", {.result = result, .state = disk_}}, now_);
                return asked->order.command;
            }
        return std::nullopt;
    }
    void peer_says(GroupState state, bool takes_part) {
        a_.reports(kB, state);
        if (takes_part) a_.known.peers.at(kB).report->groups["g"].reservation = {.is_fit = true};
    }
    void fail_own_test() {
        a_.enter({kA, kB});
        a_.hears(kB);
        a_.acknowledges(kB, now_);
        a_.becomes(GroupState::kRunning);
        peer_says(GroupState::kStopping, /*takes_part=*/true);
        refuses_test_ = true;
        step();
        EXPECT_EQ(step(), DiskCommand::kReserve);
        EXPECT_EQ(step(), DiskCommand::kTest);
    }

    bool refuses_test_ = false;
    Parts a_{with_disk()};
    MonoTime now_ = kStart;
    DiskKeys disk_{.id = "naa.2", .holder = kKeyOfA, .keys = {kKeyOfA}};
};

TEST_F(ReservedDisk, TheSavedTestCountsOnlyForThatDisk) {
    EXPECT_FALSE(a_.reservations.is_proof(a_.g()));
    step();
    EXPECT_TRUE(a_.reservations.is_proof(a_.g()));
    disk_.id = "naa.3";
    step();
    EXPECT_FALSE(a_.reservations.is_proof(a_.g()));
}

TEST_F(ReservedDisk, AForeignKeyEndsTheProof) {
    disk_.keys.push_back(0x1234);
    step();
    EXPECT_FALSE(a_.reservations.is_proof(a_.g()));
}

TEST_F(ReservedDisk, ItIsReleasedForAnEarlierVersionOnceThatHasStoppedTheGroup) {
    a_.enter({kA, kB});
    a_.becomes(GroupState::kStopped);
    peer_says(GroupState::kStopped, /*takes_part=*/true);
    step();
    EXPECT_EQ(step(), DiskCommand::kLook);
    peer_says(GroupState::kStopping, /*takes_part=*/false);
    EXPECT_EQ(step(), DiskCommand::kLook);
    peer_says(GroupState::kStopped, /*takes_part=*/false);
    EXPECT_EQ(step(), DiskCommand::kRelease);
}

TEST_F(ReservedDisk, ItIsNotReleasedWhileThePeerIsMissing) {
    a_.enter({kA});
    a_.becomes(GroupState::kStopped);
    peer_says(GroupState::kStopped, /*takes_part=*/false);
    step();
    EXPECT_EQ(step(), DiskCommand::kLook);
}

TEST_F(ReservedDisk, AHolderWhoseWriteIsRefusedReleasesItOnceThePeerHasUnmountedIt) {
    fail_own_test();
    EXPECT_EQ(step(), DiskCommand::kReserve);
    peer_says(GroupState::kStopped, /*takes_part=*/true);
    a_.enter({kA});
    EXPECT_EQ(step(), DiskCommand::kReserve);
    a_.enter({kA, kB});
    disk_ = {.id = "naa.2"};
    EXPECT_EQ(step(), DiskCommand::kRelease);
    EXPECT_EQ(step(), DiskCommand::kLook) << "it must not reserve the disk again";
    EXPECT_FALSE(a_.reservations.is_lost(a_.g()));
}

TEST_F(ReservedDisk, AHolderWhoseWriteIsRefusedHasNoProofAndTakesNoPart) {
    fail_own_test();
    GroupReport report;
    a_.reservations.describe(a_.g(), report);
    EXPECT_FALSE(report.reservation);
    EXPECT_NE(report.no_reservation, "");
    EXPECT_FALSE(a_.reservations.is_proof(a_.g()));
}

TEST_F(ReservedDisk, AHolderWhoseWriteWasRefusedCanStillTakeItFromALostPeer) {
    fail_own_test();
    a_.becomes(GroupState::kStopping);
    a_.becomes(GroupState::kStopped);
    a_.enter({kA});
    disk_ = {.id = "naa.2", .holder = kKeyOfB, .keys = {kKeyOfB}};
    step();
    std::ignore = a_.reservations.try_to_win(a_.g(), {}, now_);
    EXPECT_EQ(step(), DiskCommand::kRegister);
}

TEST_F(ReservedDisk, ThePeersKeyAsTheHolderIsALoss) {
    step();
    EXPECT_FALSE(a_.reservations.is_lost(a_.g()));
    disk_ = {.id = "naa.2", .holder = kKeyOfB, .keys = {kKeyOfB}};
    step();
    EXPECT_TRUE(a_.reservations.is_lost(a_.g()));
}

TEST(SavedReservations, AnotherFormatIsRefused) {
    EXPECT_FALSE(parse_reservations("ha-suite reservations 2\n"));
    EXPECT_FALSE(parse_reservations("ha-suite reservations 1\nsdb5\n"));
}

}  // namespace
}  // namespace hb::resource
