// Which data would stay behind in a move, and which a new mount would hide.
#include "tools/hactl/host/data_advice.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "common/config/parser.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/lib/shared/local_data.hpp"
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

    static std::vector<std::string> left_of(const std::vector<DataPlace>& places,
                                            const config::Settings& settings) {
        std::vector<std::string> words;
        for (const DataPlace& place : places_left_behind(places, settings, settings.groups.front()))
            words.push_back(place.words);
        return words;
    }

    const TestDirectory root_;
};

TEST_F(DataAdvice, OnlyLastingDataOutsideTheGroupsFileSystemsStaysBehind) {
    const config::Settings settings =
        with("Filesystem::/dev/sdb1::/srv/disk/::ext4", "files app /opt/conf\n");
    std::vector<DataPlace> places = {{"", "new volume"}, {"", "other volume"}};
    for (const char* path : {"/var/lib/db/shop", "/srv/disk/rows", "/srv/disk2", "/var/lib/db",
                             "/var/log/app", "/run/app", "/opt/conf/a", "/srv/disk", "/srv/disk2"})
        places.push_back({path, path});
    EXPECT_EQ(left_of(places, settings), (std::vector<std::string>{"new volume", "other volume",
                                                                   "/srv/disk2", "/var/lib/db"}));
}

TEST_F(DataAdvice, ALineAcceptsTheLossOfAPathOrAVolume) {
    const std::vector<DataPlace> places = {
        {"/var/lib/my shop/cache", "cache"},
        {"/var/lib/shop", "shop"},
        {"", "named", "shop_cache"},
        {"", "other", "shop_db"},
        {"/var/lib/docker/volumes/1f/_data", "unnamed", "/data"}};
    EXPECT_EQ(left_of(places, with("",
                                   "local_data \"/var/lib/my shop/\" volume:shop_cache\n"
                                   "local_data volume:/data\n")),
              (std::vector<std::string>{"other", "shop"}));
}

TEST_F(DataAdvice, AStateDirectoryCountsOnlyWithFilesAndWebServersNeedNoLine) {
    EXPECT_EQ(left_of({{"/var/lib/never-made", "empty", "", true},
                       {"/usr/bin", "full", "", true},
                       {"/var/lib/haproxy", "chroot"},
                       {"/var/lib/nginx/body", "upload"}},
                      with("")),
              std::vector<std::string>{"full"});
}

TEST_F(DataAdvice, ALinkLeadsToTheGroupsFileSystem) {
    std::filesystem::create_directory_symlink("/usr/lib", root_ / "link");
    std::filesystem::create_directory_symlink("/usr/bin", root_ / "other");
    const config::Settings settings = with("Filesystem::/dev/sdb1::/usr/lib::ext4");
    EXPECT_EQ(left_of({{root_ / "link/rows", "link"}, {root_ / "other", "other"}}, settings),
              std::vector<std::string>{"other"});
}

TEST_F(DataAdvice, OnlyAFileThatIsOpenForWritingAndHasANameCounts) {
    std::vector<runtime::UniqueFd> files;
    for (const auto& [name, mode] : {std::pair("rows/app.db", O_RDWR),
                                     {"read/app.db", O_RDONLY},
                                     {"logs/app.log", O_WRONLY},
                                     {"gone/sort", O_RDWR}}) {
        root_.write(name, "x");
        files.emplace_back(::open((root_ / name).c_str(), mode | O_CLOEXEC));
    }
    std::filesystem::remove(root_ / "gone/sort");
    std::vector<std::string> found;
    for (const DataPlace& place : places_open_in("/proc/self"))
        if (place.path.starts_with(root_.string())) found.push_back(place.path);
    EXPECT_EQ(found, std::vector<std::string>{root_ / "rows"});
}

TEST_F(DataAdvice, AWorkingDirectoryCountsOnlyWhereServicesKeepData) {
    for (const auto& [directory, count] : {std::pair("/var/spool/postfix", 1U),
                                           {"/var/lib/redis", 1U},
                                           {"/srv/app", 0U},
                                           {"/", 0U}}) {
        std::filesystem::remove(root_ / "cwd");
        std::filesystem::create_directory_symlink(directory, root_ / "cwd");
        EXPECT_EQ(places_open_in(root_.string()).size(), count) << directory;
    }
}

TEST_F(DataAdvice, TheWorkingDirectoryOfAWorkerDoesNotCount) {
    for (const char* process : {"1", "2"}) {
        root_.write(std::string(process) + "/status",
                    "Name:\tphp\nPPid:\t" + std::string(*process == '2' ? "1" : "0"));
        std::filesystem::create_symlink("/bin/sh", root_ / (std::string(process) + "/exe"));
        std::filesystem::create_directory_symlink("/var/lib/wiki",
                                                  root_ / (std::string(process) + "/cwd"));
    }
    EXPECT_EQ(places_open_in(root_ / "1").size(), 1U);
    EXPECT_EQ(places_open_in(root_ / "2").size(), 0U);
}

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
