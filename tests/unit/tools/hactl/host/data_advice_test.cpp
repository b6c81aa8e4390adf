// Which data a new mount would hide.
#include "tools/hactl/host/data_advice.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "common/config/parser.hpp"
#include "tests/test_directory.hpp"

namespace hb::hactl {
namespace {

class DataAdvice : public ::testing::Test {
  protected:
    static config::Settings with(const std::string& resources, const std::string& ha_cf = "") {
        config::Parsed parsed = config::parse_ha_cf("node a b\nucast eth0 10.0.0.2\n" + ha_cf);
        config::parse_haresources("a app = 10.0.0.5 " + resources, parsed.settings,
                                  parsed.diagnostics);
        EXPECT_FALSE(parsed.diagnostics.has_errors());
        return parsed.settings;
    }
    // A directory stands in for the disk.
    [[nodiscard]] std::string mount(const std::string& disk) const {
        return "Filesystem::" + disk + "::" + (root_ / "point").string() + "::none::bind";
    }
    static bool hides(const std::string& resources, const std::string& before = "") {
        config::Diagnostics found;
        const bool asks = !name_hidden_data(with(resources), with(before), found).empty();
        EXPECT_EQ(found.sorted().size(), asks ? 1U : 0U);
        return asks;
    }

    const TestDirectory root_;
};

TEST_F(DataAdvice, ANewMountHidesFilesUnlessItsDiskIsKnownToHaveSome) {
    const std::string disk = root_ / "disk";
    std::filesystem::create_directories(root_ / "point/empty");
    std::filesystem::create_directories(root_ / "disk/lost+found");
    EXPECT_FALSE(hides(mount(disk)));
    root_.write("point/uploads/contract", "x");
    EXPECT_TRUE(hides(mount(disk)));
    EXPECT_TRUE(hides("Filesystem::nas:/export::" + (root_ / "point").string() + "::nfs"));
    EXPECT_FALSE(hides(mount(disk), mount(disk))) << "a standby may have a fresh database there";
    root_.write("disk/uploads/contract", "x");
    EXPECT_FALSE(hides(mount(disk)));
}

TEST_F(DataAdvice, DebugfsSaysWhetherAFileSystemIsEmpty) {
    const std::string empty =
        "debugfs 1.47.0 (5-Feb-2023)\n/2/040755/0/0/.//\n/2/040755/0/0/..//\n"
        "/11/040700/0/0/lost+found//\n/0/000000/0/0//0/\n";
    EXPECT_EQ(lists_any_file(empty), false);
    EXPECT_EQ(lists_any_file(empty + "/12/100644/33/33/contract/9/\n"), true);
    EXPECT_EQ(lists_any_file("/dev/disk/by-id/a/b/c: Bad magic number in super-block\n"),
              std::nullopt);
}

}  // namespace
}  // namespace hb::hactl
