// Which files count as local data, how their places are named, and what a node remembers of them.
#include "daemons/lib/shared/local_data.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "common/config/files_lines.hpp"
#include "common/config/parser.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tests/test_directory.hpp"

namespace hb {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class WrittenFiles : public ::testing::Test {
  protected:
    using Kind = WorkPlace::Kind;

    [[nodiscard]] std::string at(const std::string& name) const { return root_ / name; }
    void work_in(const std::string& name, Kind kind = Kind::kWorking) {
        work_.places.push_back({.path = at(name), .kind = kind, .is_state = kind == Kind::kStore});
    }
    void date(const std::string& name, Duration from_now) const {
        std::filesystem::last_write_time(at(name),
                                         std::filesystem::last_write_time(at(name)) + from_now);
    }
    [[nodiscard]] std::vector<std::string> found(std::optional<FileTime> since,
                                                 bool with_older_state = false) const {
        std::vector<std::string> names;
        for (const WrittenPlace& place : written_places(work_, scope_, since, with_older_state))
            names.push_back(std::filesystem::path(place.path).lexically_relative(at("")));
        return names;
    }
    [[nodiscard]] std::vector<std::string> found() const { return found(earlier_); }

    const TestDirectory root_;
    const FileTime earlier_ = file_time_now() - 1h;
    const FileTime later_ = file_time_now() + 1h;
    SearchScope scope_{.settings = "/etc", .caches = "/var/cache"};
    ServiceAtWork work_;
};

TEST_F(WrittenFiles, OnlyAChangeSinceTheStartCounts) {
    root_.write("app/db.sqlite3", "rows");
    work_in("app");
    EXPECT_THAT(found(), ElementsAre("app"));
    EXPECT_THAT(found(later_), IsEmpty());
    EXPECT_THAT(found(std::nullopt), IsEmpty());
}

TEST_F(WrittenFiles, ANewServiceIsAlsoRefusedForOlderFilesInItsStores) {
    root_.write("app/main.py", "code");
    root_.write("state/deep/order", "1");
    work_in("app");
    work_in("state", Kind::kStore);
    EXPECT_THAT(found(later_), IsEmpty());
    EXPECT_THAT(found(std::nullopt, true), ElementsAre("state"));
}

TEST_F(WrittenFiles, WhatAPackageHasBroughtIsNoData) {
    work_.places = {{.path = "/usr/share/common-licenses", .kind = Kind::kStore, .is_state = true}};
    EXPECT_THAT(found(std::nullopt, true), IsEmpty());
}

TEST_F(WrittenFiles, ALinkLeadsOutOfARelease) {
    root_.write("shared/storage/2027/01/upload", "picture");
    std::filesystem::create_directories(at("release"));
    std::filesystem::create_directory_symlink("../shared/storage", at("release/storage"));
    std::filesystem::create_directory_symlink(at("release"), at("shared/storage/back"));
    std::filesystem::create_directory_symlink("/", at("release/root"));
    work_in("release");
    EXPECT_THAT(found(), ElementsAre("shared/storage/2027"));
    scope_.covered = {at("shared")};
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(WrittenFiles, LogsCachesAndMarksAreNoData) {
    for (const char* name : {"app/error.log", "app/access_log.1", "app/logs/catalina.out",
                             "app/run/app.pid", "app/lib/__pycache__/a.pyc", "app/own-logs/x",
                             "app/thumbs/CACHEDIR.TAG", "app/thumbs/1.png", "app/accepted/1"})
        root_.write(name, "123\n");
    root_.write("app/LOCK", "");
    work_.remade = {"__pycache__"};
    work_.passing = {at("app/own-logs")};
    scope_.covered = {at("app/accepted")};
    work_in("app");
    EXPECT_THAT(found(), IsEmpty());
    root_.write("app/topic/00000.log", std::string("\0\0\0\1", 4));
    EXPECT_THAT(found(), ElementsAre("app/topic")) << "a name does not make a log";
}

TEST_F(WrittenFiles, ACheckoutIsNoWrite) {
    root_.write("app/html/index.html", "new");
    root_.write("app/.git/index", "files");
    date("app/.git/index", 1min);
    work_in("app/html", Kind::kBound);
    EXPECT_THAT(found(), IsEmpty());
    date("app/.git/index", -2min);
    EXPECT_THAT(found(), ElementsAre("app/html"));
    root_.write("app/.git/index.lock", "");
    EXPECT_THAT(found(), IsEmpty()) << "the checkout is under way";
}

TEST_F(WrittenFiles, TheServiceMustBeAbleToWriteTheFile) {
    root_.write("app/main.py", "code");
    ASSERT_EQ(::chmod(at("app/main.py").c_str(), 0664), 0);
    work_in("app");
    work_.places[0].users = {::geteuid() + 1};
    EXPECT_THAT(found(), IsEmpty());
    work_.places[0].groups = {::getegid()};
    EXPECT_THAT(found(), ElementsAre("app"));
}

TEST_F(WrittenFiles, TheMountOfAFileDecides) {
    root_.write("app/uploads/1", "picture");
    work_in("app");
    for (const auto& [type, count] : {std::pair("xfs", 1U),
                                      {"nfs4", 0U},
                                      {"fuse.glusterfs", 0U},
                                      {"gfs2", 0U},
                                      {"tmpfs", 0U}}) {
        scope_.mounts = {{.target = "/", .fstype = "ext4"},
                         {.target = at("app/uploads"), .fstype = type}};
        EXPECT_EQ(found().size(), count) << type;
    }
}

TEST_F(WrittenFiles, APlaceIsNamedByTheCommonParentOfItsFiles) {
    for (const char* name : {"app/var/a/1", "app/var/b/c/2"})
        root_.write(name, "x");
    work_in("app");
    EXPECT_THAT(found(), ElementsAre("app/var"));
    EXPECT_THAT(
        by_common_parents({{"/srv/data/1"},
                           {"/srv/shop"},
                           {"/srv/data/2/x"},
                           {"/var/lib/a"},
                           {"/var/lib/b"},
                           {"/home/ann/a"},
                           {"/home/ann/b"},
                           {"/v/one/_data", "one"},
                           {"/v/two/_data", "two"}}),
        ::testing::AllOf(::testing::SizeIs(8), ::testing::Contains(WrittenPlace{"/srv/data"})));
}

TEST_F(WrittenFiles, OnlyAFileThatIsOpenForWritingAndHasANameCounts) {
    std::vector<runtime::UniqueFd> files;
    for (const auto& [name, mode] : {std::pair("rows/app.db", O_RDWR),
                                     {"read/app.db", O_RDONLY},
                                     {"gone/sort", O_RDWR},
                                     {"covered/app.db", O_WRONLY}}) {
        root_.write(name, "x");
        files.emplace_back(::open(at(name).c_str(), mode | O_CLOEXEC));
    }
    std::filesystem::remove(at("gone/sort"));
    scope_.covered = {at("covered")};
    work_ = work_of_processes({"/proc/self"}, scope_);
    std::erase_if(work_.places,
                  [&](const WorkPlace& one) { return !config::is_below(one.path, at("")); });
    EXPECT_LE(work_.started, file_time_now());
    EXPECT_THAT(found(), ElementsAre("rows"));
}

TEST_F(WrittenFiles, NeitherTheRootNorAHomeNorSettingsAreSearched) {
    std::filesystem::create_directories(at("7"));
    for (const char* name : {"stat", "status"})
        std::filesystem::create_symlink(std::string("/proc/self/") + name, at("7/") + name);
    std::filesystem::create_directory_symlink("/proc/self/ns", at("7/ns"));
    scope_.passing = {"/var/cache", "/tmp"};
    for (const auto& [directory, is_searched] : {std::pair("/srv/app", true),
                                                 {"/home/ann/app", true},
                                                 {"/var/cache/bind", true},
                                                 {"/", false},
                                                 {"/srv", false},
                                                 {"/home/ann", false},
                                                 {"/tmp/x", false},
                                                 {"/etc/openvpn", false}}) {
        std::filesystem::remove(at("7/cwd"));
        std::filesystem::create_directory_symlink(directory, at("7/cwd"));
        EXPECT_EQ(std::ranges::contains(work_of_processes({at("7")}, scope_).places, directory,
                                        &WorkPlace::path),
                  is_searched)
            << directory;
    }
}

class RememberedData : public ::testing::Test {
  protected:
    // No such agents are installed, so nothing runs.
    [[nodiscard]] std::size_t left_with(const std::string& ha_cf,
                                        const std::string& resources = "shop") const {
        config::Parsed parsed = config::parse_ha_cf("node a b\nucast eth0 10.0.0.2\n" + ha_cf);
        config::parse_haresources("a app = 10.0.0.5 " + resources, parsed.settings,
                                  parsed.diagnostics);
        EXPECT_FALSE(parsed.diagnostics.has_errors());
        return look_for_writes(parsed.settings, memory_, root_.string(), "").places.size();
    }

    const TestDirectory root_;
    const std::uint64_t scripts_ = config::files_key("group 10.0.0.5");
    LocalDataMemory memory_{
        .places =
            {{scripts_, 1, "shop", "app", {"/srv/my shop/rows", "", true, "/srv/my shop/rows/1"}},
             {scripts_, 2, "shop", "app", {"/var/lib/docker/volumes/db/_data", "db"}}},
        .running = {{7,
                     {FileTime(5s),
                      {{"/srv/app", WorkPlace::Kind::kWorking, true, "", {0, 33}, {}}},
                      {"/srv/app/out"},
                      {"*.pyc"}}}}};
};

TEST_F(RememberedData, StaysUntilItIsCovered) {
    EXPECT_EQ(left_with(""), 2U);
    EXPECT_EQ(left_with("local_data /srv/my\n"), 2U);
    EXPECT_EQ(left_with("local_data \"/srv/my shop/\"\n"), 1U);
    EXPECT_EQ(left_with("local_data volume:db\n"), 1U);
    EXPECT_EQ(left_with("files app /var/lib/docker/volumes/db\n"), 1U);
    EXPECT_EQ(left_with("", "Filesystem::/dev/sdb1::/var/lib/docker::ext4 shop"), 1U);
    EXPECT_EQ(left_with("", ""), 0U) << "the service is gone";
}

TEST_F(RememberedData, ACleanupConcernsOneGroupAndSurvivesARestart) {
    memory_.clean_up(2, FileTime(9s));
    ASSERT_EQ(memory_.places.size(), 1U);
    EXPECT_EQ(local_data_of(memory_.places[0]).word, "\"/srv/my shop/rows\"");
    EXPECT_EQ(LocalDataMemory::parse(memory_.text()).value_or(LocalDataMemory()), memory_);
    EXPECT_FALSE(LocalDataMemory::parse(memory_.text() + "place\t1\t2\n"));
}

}  // namespace
}  // namespace hb
