// A group with a file system, for real: started by hb-agent, and put back at once when somebody
// unmounts it behind our back.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mount.h>

#include <filesystem>
#include <fstream>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/groups_in_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::resource {
namespace {

using testing::HasSubstr;
using Answer = GroupAnswer;

class MountWatchTest : public testing::Test, protected netns::GroupsInTest {
  protected:
    MountWatchTest() {
        std::filesystem::create_directory(dir_ / "real");
        std::filesystem::create_symlink("real", dir_ / "link");
    }
    ~MountWatchTest() override {
        agents_.reset();
        umount2((dir_ / "real/mnt").c_str(), MNT_DETACH);
    }
    void open(const std::string& directory, const std::string& device = "tmpfs",
              const std::string& fstype = "tmpfs") {
        settings_.monitoring.interval = 1h;  // what is seen is not seen by asking now and then
        GroupsInTest::open(
            "Filesystem::it",
            {{.type = "Filesystem",
              .args = {device, dir_ / directory, fstype},
              .word = "Filesystem::it"}},
            {.self = node_id(0),
             .config_dir = dir_.string(),
             .directories = {
                 .resource_d = dir_.string(), .init_d = dir_.string(), .hb_agent = built_agent()}});
    }
    [[nodiscard]] bool is_mounted() const {
        std::ifstream table("/proc/self/mountinfo");
        for (std::string line; std::getline(table, line);)
            if (line.find(" " + dir_.string() + "/real/mnt ") != std::string::npos) return true;
        return false;
    }

    const TestDirectory dir_;
};

TEST_F(MountWatchTest, WhatIsUnmountedBehindOurBackIsPutBackAtOnce) {
    for (const char* directory : {"real/mnt", "link/mnt/"}) {
        open(directory);
        ASSERT_EQ(start().answer, Answer::kRunning) << log_;
        ASSERT_TRUE(is_mounted());
        ASSERT_EQ(umount((dir_ / "real/mnt").c_str()), 0);
        EXPECT_EQ(result().answer, Answer::kRunning);
        EXPECT_TRUE(is_mounted());
        EXPECT_THAT(
            troubles_,
            HasSubstr("Filesystem::it failed (not running) and was restarted (attempt 1 of 3)"));
        EXPECT_EQ(stop().answer, Answer::kStopped);
        EXPECT_FALSE(is_mounted());
        troubles_.clear();
    }
}

TEST_F(MountWatchTest, ARefusalIsSaidInTheAgentsWords) {
    open("real/mnt", "/dev/not-there", "ext4");
    const GroupDone done = start();
    EXPECT_EQ(done.answer, Answer::kStopped);
    EXPECT_EQ(done.detail,
              "Filesystem::it failed to start: not installed (5): the device /dev/not-there does "
              "not exist");
    EXPECT_THAT(log_, HasSubstr("Running " + built_agent() + " Filesystem start"));
    EXPECT_THAT(log_, HasSubstr("Filesystem::it: ocf-exit-reason:"));
}

}  // namespace
}  // namespace hb::resource
