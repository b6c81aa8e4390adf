#include "common/config/proofs.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/shared_disks.hpp"

namespace hb::config {
namespace {

Group group_with(const std::vector<Resource>& resources) {
    return {.name = "g", .resources = resources};
}

Resource mount_of(const std::string& device, const std::string& type = "ext4") {
    return {.type = "Filesystem", .args = {device, "/srv", type}};
}

bool is_protected(const std::string& ha_cf, const std::vector<Resource>& resources) {
    const Settings settings = parse_ha_cf("node a b\nbcast eth1\n" + ha_cf).settings;
    return suffice(configured_proofs(settings), kind_of(group_with(resources)));
}

TEST(Proofs, AGroupWithoutAnAddressNeedsAMajority) {
    EXPECT_TRUE(is_protected("", {{.type = "IPaddr2"}}));
    EXPECT_FALSE(is_protected("", {{.type = "batch"}}));
    EXPECT_FALSE(is_protected("watchdog /dev/watchdog\n", {{.type = "batch"}}));
    EXPECT_TRUE(is_protected("witness w\n", {{.type = "batch"}}));
    EXPECT_TRUE(is_protected("node c\n", {{.type = "batch"}}));
}

TEST(Proofs, ASharedDiskNeedsAHostThatIsOff) {
    const std::vector<Resource> disk{{.type = "IPaddr2"}, mount_of("/dev/sdb")};
    const std::string watchdogs = "witness w\nwatchdog /dev/watchdog\n";
    for (const std::string& too_little :
         {std::string(), std::string("node c\n"), watchdogs, std::string("accept_disk_risk on\n"),
          std::string("stonith_host * meatware a\n")})
        EXPECT_FALSE(is_protected(too_little, disk)) << too_little;
    EXPECT_TRUE(is_protected(watchdogs + "watchdog_evidence on\n", disk));
    EXPECT_TRUE(is_protected("stonith_host * meatware a b\n", disk));
}

TEST(Proofs, AResetProvesNothingAboutReplicatedData) {
    EXPECT_FALSE(suffice({.address = true, .watchdog = true}, GroupKind::kReplicatedData));
    EXPECT_TRUE(suffice({.majority = true}, GroupKind::kReplicatedData));
    EXPECT_TRUE(suffice({.fencing = true}, GroupKind::kReplicatedData));
}

TEST(SharedDisks, AreNotThoseThatManyHostsMayMountOrThatAreReplicated) {
    for (const Resource& other : {mount_of("server:/export", "nfs"), mount_of("/dev/sdb", "gfs2"),
                                  mount_of("tmpfs", "tmpfs")})
        EXPECT_TRUE(shared_disks(group_with({other})).empty()) << other.args.front();
    EXPECT_TRUE(
        shared_disks(group_with({{.type = "drbddisk", .is_drbd = true}, mount_of("UUID=1")}))
            .empty());
}

TEST(SharedDisks, IncludeDrbdWithoutTheBuiltInDriverAndNeverOpenIt) {
    for (const Resource& drbd : {Resource{.type = "drbddisk"}, mount_of("/dev/drbd0")}) {
        EXPECT_EQ(kind_of(group_with({drbd})), GroupKind::kSharedDisk);
        EXPECT_EQ(shared_disks(group_with({drbd})).at(0).path, "");
    }
}

TEST(SharedDisks, AreVisibleOnAStandbyUnlessAnEarlierResourceMayProvideThem) {
    const std::vector<SharedDisk> disks = shared_disks(group_with(
        {{.type = "IPaddr2"},
         mount_of("LABEL=data"),
         {.type = "ocf", .args = {"heartbeat:Filesystem", "device=/dev/sdc", "directory=/b"}},
         {.type = "LVM", .args = {"vg"}, .word = "LVM::vg"},
         mount_of("/dev/vg/logs")}));
    ASSERT_EQ(disks.size(), 4U);
    EXPECT_EQ(disks[0].path, "/dev/disk/by-label/data");
    EXPECT_TRUE(disks[0].may_lack_path());
    EXPECT_EQ(disks[1].path, "/dev/sdc");
    EXPECT_FALSE(disks[1].may_lack_path());
    EXPECT_EQ(disks[2].path, "");
    EXPECT_TRUE(disks[3].needs_group);
}

}  // namespace
}  // namespace hb::config
