#include "common/config/host/mount_units.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/proofs.hpp"
#include "common/config/shared_disks.hpp"
#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

class MountUnits : public ::testing::Test {
  protected:
    [[nodiscard]] Group group_with(const std::string& unit, const std::string& ha_cf = "",
                                   const std::string& earlier = "") const {
        dir_.write("generator/srv-data.mount", "[Mount]\nWhere=/srv/data\n" + unit, 0644);
        Parsed parsed = parse_ha_cf("node a b\nbcast eth0\n" + ha_cf);
        parse_haresources("a 10.0.0.5 " + earlier + " srv-data.mount", parsed.settings,
                          parsed.diagnostics);
        read_mount_units(parsed.settings, {.units = {dir_ / "etc", dir_ / "generator"}});
        return parsed.settings.groups.at(0);
    }
    const TestDirectory dir_;
};

TEST_F(MountUnits, ABlockDeviceIsASharedDisk) {
    const Group group = group_with("What = /dev/sdx1\nType=ext4\nOptions=noauto\n");
    EXPECT_EQ(kind_of(group), GroupKind::kSharedDisk);
    EXPECT_EQ(shared_disks(group).at(0).path, "/dev/sdx1");
    EXPECT_TRUE(shared_disks(group).at(0).may_lack_path());
    EXPECT_EQ(identity_of(group.resources.back()), "srv-data.mount");
    EXPECT_EQ(shared_disks(group_with("What=LABEL=data\n")).at(0).path, "/dev/disk/by-label/data");
}

TEST_F(MountUnits, TheExemptionsAreThoseOfAFilesystem) {
    for (const char* unit : {"What=nas:/a\nType=nfs\n", "What=//nas/a\nType=cifs\n",
                             "What=/dev/sdx1\nType=gfs2\n", "What=tmpfs\nType=tmpfs\n",
                             "What=/dev/shm/a\nOptions=noauto,bind\n", "#What=/dev/sdx1\n"})
        EXPECT_EQ(kind_of(group_with(unit)), GroupKind::kWithAddress) << unit;
    EXPECT_TRUE(shared_disks(group_with("What=/dev/drbd0\n", "", "Replicated::drbd::r0")).empty());
}

TEST_F(MountUnits, OnlyItsOwnMountPointInLocalDataMakesADiskLocal) {
    EXPECT_TRUE(shared_disks(group_with("What=/dev/sdx1\n", "local_data /srv/data/\n")).empty());
    for (const char* line : {"local_data /srv\n", "local_data /srv/data/cache\n"})
        EXPECT_FALSE(shared_disks(group_with("What=/dev/sdx1\n", line)).empty()) << line;
}

TEST_F(MountUnits, ADropInCounts) {
    dir_.write("etc/srv-data.mount.d/disk.conf", "[Mount]\nWhat=/dev/sdy\n", 0644);
    dir_.write("generator/srv-data.mount.d/disk.conf", "[Mount]\nWhat=/dev/sdz\n", 0644);
    EXPECT_EQ(shared_disks(group_with("What=nas:/a\n")).at(0).path, "/dev/sdy");
}

}  // namespace
}  // namespace hb::config
