#include "daemons/lib/shared/disk_layout.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "tests/test_directory.hpp"

namespace hb::reserve {
namespace {

// The disk of Heartbeat's tutorials: one logical partition in an extended one.
class Layout : public testing::Test {
  protected:
    Layout() {
        std::filesystem::create_directory(root_ / "block");
        add_disk("sda", "naa.1");
        add_partition("sda", "sda1", "9000");
        add_disk("sdb", "naa.2");
        add_partition("sdb", "sdb1", "2");
        add_partition("sdb", "sdb5", "9000");
    }
    void add_device(const std::filesystem::path& place) const {
        std::filesystem::create_directories(root_ / place / "holders");
        std::filesystem::create_symlink(root_ / place, root_ / "block" / place.filename());
    }
    void add_disk(const std::string& name, const std::string& id) const {
        add_device(name);
        std::filesystem::create_directories(root_ / name / "device/scsi_disk");
        std::ofstream(root_ / name / "device/wwid") << id << '\n';
    }
    void add_partition(const std::string& disk, const std::string& name, const char* size) const {
        add_device(disk + "/" + name);
        std::ofstream(root_ / disk / name / "partition") << "1\n";
        std::ofstream(root_ / disk / name / "size") << size << '\n';
    }
    [[nodiscard]] DiskLayout of(const std::vector<std::string>& devices) const {
        return layout_of(devices, root_ / "block");
    }

    TestDirectory directory_;
    std::filesystem::path root_ = directory_.path();
};

TEST_F(Layout, ADiskWithOnlyTheGroupsDataIsFit) {
    const DiskLayout found = of({"sdb5"});
    EXPECT_EQ(found.disk, "sdb");
    EXPECT_EQ(found.id, "naa.2");
    EXPECT_EQ(found.unfit, "");
}

TEST_F(Layout, EveryPartitionHasToBeTheGroups) {
    add_partition("sdb", "sdb6", "9000");
    EXPECT_THAT(of({"sdb5"}).unfit, testing::HasSubstr("sdb6"));
    EXPECT_EQ(of({"sdb5", "sdb6"}).unfit, "");
    EXPECT_NE(of({"sdb5", "sdb6", "sda1"}).unfit, "");
}

TEST_F(Layout, ASecondPathIsUnfit) {
    add_disk("sdc", "naa.2");
    EXPECT_THAT(of({"sdb5"}).unfit, testing::HasSubstr("sdc"));
}

TEST_F(Layout, ADiskBelowAnotherDeviceIsUnfit) {
    std::ofstream(root_ / "sdb/holders/dm-0") << '\n';
    EXPECT_NE(of({"sdb5"}).unfit, "");
}

TEST_F(Layout, OtherDisksGetNoScsiCommand) {
    add_device("vdb");
    EXPECT_EQ(of({"vdb"}).disk, "");
    EXPECT_NE(of({"vdb"}).unfit, "");
}

}  // namespace
}  // namespace hb::reserve
