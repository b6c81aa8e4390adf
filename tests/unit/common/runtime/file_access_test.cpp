// A copy or a new version of a file is open to nobody who could not read the file.
#include "common/runtime/file_access.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>

#include "common/runtime/state_file.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {
namespace {

constexpr uid_t kSomebody = 4711;
constexpr gid_t kSomeGroup = 4712;

class FileCopies : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
        ASSERT_EQ(::chmod(directory_.c_str(), 0755), 0);
    }
    void TearDown() override { std::filesystem::remove_all(directory_); }

    [[nodiscard]] std::string at(const std::string& name) const { return directory_ + "/" + name; }
    void put(const std::string& name, mode_t mode) const {
        std::ofstream(at(name)) << "old";
        ASSERT_EQ(::chmod(at(name).c_str(), mode), 0);
    }
    void replace(const std::string& name, mode_t mode) const {
        const auto done = replace_keeping(at(name), "new", ".kept", mode);
        ASSERT_TRUE(done) << done.error().text;
        EXPECT_EQ(read_state_file(at(name)), "new");
    }
    [[nodiscard]] FileAccess of(const std::string& name) const {
        return access_of(at(name)).value().value_or(FileAccess{.mode = 0});
    }
    // Somebody may read, and the group may not. False: the file system has no such lists.
    [[nodiscard]] bool let_somebody_read(const std::string& name, const char* list) const {
        const struct {
            posix_acl_xattr_header head{POSIX_ACL_XATTR_VERSION};
            std::array<posix_acl_xattr_entry, 5> entries{{{ACL_USER_OBJ, ACL_READ | ACL_WRITE, 0},
                                                          {ACL_USER, ACL_READ, kSomebody},
                                                          {ACL_GROUP_OBJ, 0, 0},
                                                          {ACL_MASK, ACL_READ, 0},
                                                          {ACL_OTHER, 0, 0}}};
        } acl;
        return ::setxattr(at(name).c_str(), list, &acl, sizeof acl, 0) == 0;
    }

  private:
    std::string directory_ = "/tmp/file-copies-XXXXXX";
};

TEST_F(FileCopies, HaveTheNarrowerOfTheOldAndTheWantedMode) {
    for (const auto [old, wanted, expected] : {std::array<mode_t, 3>{0600, 0644, 0600},
                                               {0644, 0600, 0600},
                                               {0640, 0644, 0640},
                                               {0644, 0644, 0644}}) {
        const std::string name = std::to_string(old) + "-" + std::to_string(wanted);
        put(name, old);
        replace(name, wanted);
        EXPECT_EQ(of(name).mode, expected);
        EXPECT_EQ(of(name + ".kept").mode, expected);
        EXPECT_EQ(read_state_file(at(name + ".kept")), "old");
    }
}

TEST_F(FileCopies, WithTheSameTextAreClosedAndNotKept) {
    put("a", 0644);
    ASSERT_TRUE(replace_keeping(at("a"), "old", ".kept", 0600));
    EXPECT_EQ(of("a").mode, 0600U);
    EXPECT_FALSE(std::filesystem::exists(at("a.kept")));
}

TEST_F(FileCopies, DoNotOpenAnEarlierBackup) {
    put("a", 0644);
    put("a.kept", 0600);
    replace("a", 0644);
    EXPECT_EQ(of("a.kept").mode, 0600U);
}

TEST_F(FileCopies, KeepTheirGroupAndGiveNoSecretToTheOldOwner) {
    put("a", 0640);
    if (::chown(at("a").c_str(), kSomebody, kSomeGroup) != 0) GTEST_SKIP() << "needs root";
    replace("a", 0644);
    for (const char* name : {"a", "a.kept"}) {
        EXPECT_EQ(of(name).owner, kSomebody);
        EXPECT_EQ(of(name).group, kSomeGroup);
    }
    ASSERT_TRUE(rewrite_file(at("a"), "secret", 0600));
    EXPECT_EQ(of("a").owner, ::geteuid());
}

TEST_F(FileCopies, KeepTheirAccessListAndInheritNone) {
    put("listed", 0600);
    put("plain", 0640);
    if (!let_somebody_read("listed", "system.posix_acl_access"))
        GTEST_SKIP() << "/tmp has no access control lists";
    ASSERT_TRUE(let_somebody_read("", "system.posix_acl_default"));
    const std::string list = of("listed").acl;
    replace("listed", 0644);
    replace("plain", 0644);
    EXPECT_EQ(of("listed").acl, list) << "without it, the group would read";
    EXPECT_EQ(of("listed.kept").acl, list);
    EXPECT_EQ(of("plain").acl, "");
    EXPECT_EQ(of("plain.kept").acl, "");
    ASSERT_TRUE(rewrite_file(at("listed"), "secret", 0600));
    EXPECT_EQ(of("listed").mode, 0600U);
}

TEST_F(FileCopies, LeaveALinkAndDoNotBringItsTextIntoTheOpen) {
    ASSERT_EQ(::mkdir(at("closed").c_str(), 0700), 0);
    put("closed/a", 0644);
    std::filesystem::create_symlink("closed/a", at("a"));
    replace("a", 0644);
    EXPECT_TRUE(std::filesystem::is_symlink(at("a")));
    EXPECT_EQ(of("a.kept").mode, 0600U);
    std::filesystem::create_symlink("nothing", at("b"));
    EXPECT_FALSE(rewrite_file(at("b"), "new", 0644));
    ASSERT_EQ(::mkfifo(at("pipe").c_str(), 0600), 0);
    EXPECT_FALSE(replace_keeping(at("pipe"), "new", ".kept", 0644));
}

TEST_F(FileCopies, AreNotWrittenIntoAFileThatSomebodyHoldsOpen) {
    put("a.new", 0666);
    const UniqueFd held(::open(at("a.new").c_str(), O_RDONLY | O_CLOEXEC));
    replace("a", 0600);
    std::string seen(3, '\0');
    ASSERT_EQ(::read(held.get(), seen.data(), seen.size()), 3);
    EXPECT_EQ(seen, "old");
}

TEST_F(FileCopies, ElsewhereAreOpenOnlyIfEverybodyReadsTheOriginal) {
    put("open", 0644);
    put("group", 0640);
    put("not-the-group", 0604);
    ASSERT_EQ(::mkdir(at("closed").c_str(), 0750), 0);
    put("closed/a", 0644);
    EXPECT_EQ(mode_for_copy(at("open")), kOpenFile);
    for (const char* name : {"group", "not-the-group", "closed/a", "none"})
        EXPECT_EQ(mode_for_copy(at(name)), kClosedFile) << name;
}

}  // namespace
}  // namespace hb::runtime
