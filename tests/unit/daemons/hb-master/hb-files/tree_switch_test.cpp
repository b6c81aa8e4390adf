// The files of a group on a real disk: what is listed and read, and that a kill or a power failure
// at any system call of a switch leaves the old set or the new set.
#include "daemons/hb-master/hb-files/tree_switch.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <functional>

#include "common/runtime/program.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-master/hb-files/tree_scan.hpp"
#include "tests/test_directory.hpp"

namespace hb::master {
namespace {

constexpr const char* kOldTree = R"(mkdir -p site/gone/deep site/to-file site/mode
    echo old >site/changed; echo same >site/same; echo x >site/gone/deep/file; echo own >site/local
    echo x >site/to-file/inner; echo x >site/to-directory; ln -s same site/link)";
constexpr const char* kNewTree = R"(mkdir -p site/added/deep site/to-directory site/mode second
    echo new >site/changed; echo same >site/same; echo y >site/added/deep/file; echo own >site/local
    echo y >site/to-file; echo y >site/to-directory/inner; ln -s changed site/link
    echo k >second/key; chmod 750 site/mode; chown daemon:daemon second/key; chmod 600 second/key)";

// Runs `work` in a child, and kills that before its system call number `last`, of those that can
// change a disk. Returns true if the child has ended before.
bool ends_before_call(unsigned last, const std::function<void()>& work) {
    constexpr std::array<std::uint64_t, 10> kChanging = {
        SYS_write,     SYS_fsync,   SYS_syncfs, SYS_linkat, SYS_unlinkat,
        SYS_renameat2, SYS_mkdirat, SYS_fchmod, SYS_fchown, SYS_symlinkat};
    const pid_t child = ::fork();
    if (child == 0) {
        ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
        std::ignore = ::raise(SIGSTOP);
        work();
        ::_exit(0);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    ::ptrace(PTRACE_SETOPTIONS, child, nullptr, PTRACE_O_TRACESYSGOOD);
    for (unsigned calls = 0; calls < last;) {
        ::ptrace(PTRACE_SYSCALL, child, nullptr, nullptr);
        ::waitpid(child, &status, 0);
        if (!WIFSTOPPED(status)) return true;
        __ptrace_syscall_info call{};
        ::ptrace(PTRACE_GET_SYSCALL_INFO, child, sizeof call, &call);
        if (call.op != PTRACE_SYSCALL_INFO_ENTRY) continue;
        const std::uint64_t number = call.entry.nr;
#ifdef SYS_rename
        calls += number == SYS_rename || number == SYS_renameat || number == SYS_unlink ? 1U : 0U;
#endif
        calls += static_cast<unsigned>(std::ranges::count(kChanging, number));
    }
    ::kill(child, SIGKILL);
    ::waitpid(child, &status, 0);
    return false;
}

class TreeOnDisk : public testing::Test {
  protected:
    void SetUp() override {
        if (::geteuid() != 0) GTEST_SKIP() << "needs root";
        shell("chmod 755 .; mkdir etc state");
    }
    void TearDown() override {
        for (const char* name : {"etc", "state"})
            ::umount2((top_ / name).c_str(), MNT_DETACH);
    }

    void shell(const std::string& commands) const {
        std::string said;
        ASSERT_EQ(
            runtime::run_program({"sh", "-ec", "cd " + top_.string() + ";" + commands}, &said), 0)
            << commands << ": " << said;
    }
    void make(const char* tree) const {
        shell(fmt::format("rm -rf state/* etc/* etc/.ha-*; cd etc; umask 022; {}", tree));
    }
    [[nodiscard]] static bool has_own_mounts() {
        return ::unshare(CLONE_NEWNS) == 0 &&
               ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
    }
    [[nodiscard]] Result<Tree> scan(const Tree& earlier = {}) const {
        return scan_tree(lines_, earlier, -1);
    }
    [[nodiscard]] std::uint64_t digest() const { return tree_digest(scan().value()); }

    // Leaves the old tree on disk.
    [[nodiscard]] TreeChange change_to(const char* tree, const char* old = kOldTree) const {
        make(tree);
        Tree after = scan().value();
        std::vector<TreeEntry*> all;
        for (TreeEntry& entry : after.entries)
            all.push_back(&entry);
        EXPECT_TRUE(read_contents(lines_, all));
        const TreeVersion version{2, tree_digest(after)};
        make(old);
        const Tree before = scan().value();
        return {digest(),
                version,
                with_writable_directories(steps_between(before, after), before),
                {.versions = {version}}};
    }
    void play(const TreeChange& change) const {
        if (store_.stage(change, lines_, true) && store_.switch_over())
            std::ignore = store_.keep(change.record);
    }
    void expect_old_or_new(const TreeChange& change, unsigned call) const {
        const Result<bool> recovered = store_.recover();
        ASSERT_TRUE(recovered) << call << ": " << recovered.error().text;
        EXPECT_EQ(digest(), store_.record() == change.record ? change.to.digest : change.from)
            << call;
        shell("grep -qx own etc/site/local");
    }

    TestDirectory top_;
    FilesLines lines_ = {{.group = "web",
                          .paths = {top_ / "etc/site", top_ / "etc/second"},
                          .exceptions = {"local"}}};
    const TreeStore store_{top_ / "state", 7};
};

TEST_F(TreeOnDisk, a_directory_that_comes_later_is_noticed) {
    lines_.front().paths = {top_ / "etc/volume/data/settings"};
    const runtime::UniqueFd watches(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    for (const char* step :
         {"mkdir etc/volume", "mkdir etc/volume/data", "touch etc/volume/data/settings"}) {
        EXPECT_TRUE(scan_tree(lines_, {}, watches.get()).value().entries.empty());
        shell(fmt::format("umask 022; {}", step));
        std::array<char, 4096> events{};
        EXPECT_GT(::read(watches.get(), events.data(), events.size()), 0) << step;
    }
}

TEST_F(TreeOnDisk, a_switch_brings_the_new_set_and_keeps_what_it_replaces) {
    const TreeChange change = change_to(kNewTree);
    play(change);
    EXPECT_EQ(digest(), change.to.digest);
    shell(
        R"sh(test "$(stat -c %U:%a etc/second/key)" = daemon:600
        test -z "$(find etc -name '.ha-*')"
        cd state/replaced-files/*"$PWD"/etc/site; grep -qx old changed; test -f gone/deep/file)sh");
    store_.remove_old_copies();
    shell("ls -d state/replaced-files/*; touch -d '31 days ago' state/replaced-files/*");
    store_.remove_old_copies();
    shell("rmdir state/replaced-files");
}

TEST_F(TreeOnDisk, marked_lines_stay_on_their_node_only_in_the_files_of_a_driver) {
    lines_.front().driver_files = {top_ / "etc/second", "*hba*"};
    const auto tree = [](const char* word) {
        return fmt::format(R"(mkdir site second; for f in site/shop site/my_hba second/db; do
            printf '{0} # managed by ha-suite\n{0}\n' >$f; done)",
                           word);
    };
    const TreeChange change = change_to(tree("new").c_str(), tree("old").c_str());
    play(change);
    EXPECT_EQ(digest(), change.to.digest);
    shell(R"sh(cd etc; test "$(cut -c1-3 site/shop | xargs)" = 'new new'
        test "$(cut -c1-3 site/my_hba second/db | xargs)" = 'old new old new')sh");
}

TEST_F(TreeOnDisk, a_kill_at_any_step_leaves_the_old_set_or_the_new) {
    const TreeChange change = change_to(kNewTree);
    unsigned call = 1;
    for (; !ends_before_call(call, [&] { play(change); }) && !HasFailure(); ++call) {
        // The recovery is killed too, at a step that moves along.
        std::ignore = ends_before_call(1 + (call % 23), [&] { std::ignore = store_.recover(); });
        expect_old_or_new(change, call);
        shell("test -z \"$(find etc -name '.ha-*')\"");
        make(kOldTree);
    }
    EXPECT_GT(call, 2 * change.steps.size());
    EXPECT_EQ(digest(), change.to.digest);
}

// The tree and the state directory are on two disks, each of which loses what was not flushed.
TEST_F(TreeOnDisk, a_power_failure_at_any_step_leaves_the_old_set_or_the_new) {
    constexpr const char* kMount = "mount -o loop etc.img etc; mount -o loop state.img state";
    if (!has_own_mounts() || ::access("/dev/loop-control", W_OK) != 0)
        GTEST_SKIP() << "no mounts of our own here";
    shell(fmt::format("for d in etc state; do truncate -s 8M $d.img; mkfs.ext4 -q $d.img; done; {}",
                      kMount));
    const auto lose_power = [this](const char* name, bool has_flushed) {
        constexpr unsigned long kShutdown = _IOR('X', 125, std::uint32_t);
        const std::uint32_t flags = has_flushed ? 1 : 2;  // only its journal, or nothing
        const runtime::UniqueFd disk(::open((top_ / name).c_str(), O_RDONLY | O_CLOEXEC));
        ASSERT_EQ(::ioctl(disk.get(), kShutdown, &flags), 0);
    };
    const TreeChange change = change_to(kNewTree);
    for (unsigned call = 1, has_ended = 0; has_ended == 0 && !HasFailure(); ++call) {
        shell("sync -f etc state");
        has_ended = ends_before_call(call, [&] { play(change); }) ? 1 : 0;
        lose_power("etc", call % 2 == 0);
        lose_power("state", call % 4 < 2);
        shell(fmt::format("umount etc state; {}", kMount));
        expect_old_or_new(change, call);
        EXPECT_TRUE(has_ended == 0 || digest() == change.to.digest);
        make(kOldTree);
    }
}

TEST_F(TreeOnDisk, a_full_disk_refuses_a_switch_and_does_not_hinder_its_undoing) {
    if (!has_own_mounts()) GTEST_SKIP() << "no mounts of our own here";
    shell("mount -t tmpfs -o size=256k,mode=755 none etc; mount -t tmpfs -o size=256k none state");
    const TreeChange change = change_to(kNewTree);
    for (const char* disk : {"etc", "state"}) {
        shell(fmt::format("! cat /dev/zero >{}/filler", disk));
        EXPECT_FALSE(store_.stage(change, lines_, true)) << disk;
        expect_old_or_new(change, 0);
        shell(fmt::format("rm {}/filler", disk));
    }
    ASSERT_TRUE(store_.stage(change, lines_, true) && store_.switch_over());
    shell("! cat /dev/zero >etc/filler; ! cat /dev/zero >state/filler");
    EXPECT_EQ(store_.recover(), true);
    EXPECT_EQ(digest(), change.from);
}

TEST_F(TreeOnDisk, what_another_program_writes_meanwhile_is_not_lost) {
    const TreeChange change = change_to(kNewTree);
    ASSERT_TRUE(store_.stage(change, lines_, true));
    shell("echo edit >etc/site/changed");
    EXPECT_FALSE(store_.switch_over());
    EXPECT_TRUE(store_.recover());
    shell("grep -qx edit etc/site/changed; echo old >etc/site/changed");
    EXPECT_EQ(digest(), change.from);

    ASSERT_TRUE(store_.stage(change, lines_, true) && store_.switch_over());
    shell("echo edit >etc/site/changed; echo more >etc/site/added/more");
    EXPECT_TRUE(store_.recover());
    shell(
        "grep -qx edit etc/site/changed; test -f etc/site/added/more -a -f "
        "etc/site/gone/deep/file");
}

TEST_F(TreeOnDisk, an_unknown_owner_or_a_file_of_this_host_in_the_way_changes_nothing) {
    TreeChange change = change_to(kNewTree);
    TreeChange of_stranger = change;
    of_stranger.steps.back().after->owner = "no-such-user";
    EXPECT_FALSE(store_.stage(of_stranger, lines_, true));
    expect_old_or_new(change, 0);

    std::ranges::find(change.steps, top_.string() + "/etc/site/gone", &TreeStep::path)
        ->before->hides_others = true;
    EXPECT_FALSE(store_.stage(change, lines_, true));
    expect_old_or_new(change, 0);
}

TEST_F(TreeOnDisk, a_look_at_unchanged_files_opens_none_of_them) {
    make("mkdir site; cd site; seq 30000 | split -a 4 -l 1");
    // A file is read again as long as its time of change is not surely in the past.
    Tree known;
    const auto is_fresh = [](const TreeEntry& entry) { return entry.stamp == 0; };
    while (known.entries.empty() || std::ranges::any_of(known.entries, is_fresh))
        known = scan(known).value();
    const runtime::UniqueFd watch(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    ASSERT_GE(::inotify_add_watch(watch.get(), (top_ / "etc/site").c_str(), IN_OPEN), 0);
    EXPECT_EQ(scan(known), known);
    std::array<char, 4096> events{};
    // Only the directory itself was opened, and its event has no name.
    EXPECT_EQ(::read(watch.get(), events.data(), events.size()), ssize_t{sizeof(inotify_event)});

    shell("cd etc/site; touch -r xaaaa ../time; echo 2 >xaaaa; touch -r ../time xaaaa");
    EXPECT_NE(tree_digest(scan(known).value()), tree_digest(known));
    shell("touch etc/site/one-too-many");
    EXPECT_FALSE(scan(known));
}

TEST_F(TreeOnDisk, what_cannot_be_copied_safely_is_refused) {
    lines_[0].test = "true";
    for (const char* fault :
         {"mknod site/x c 1 3", "mkfifo site/x", "touch site/x; chmod u+s site/x",
          "truncate -s 97M site/x", "chmod o+w site", "mkdir site/x; chown daemon site/x",
          "touch site/x; chown daemon site/x", "ln -s site second",
          "mkdir other; chown daemon other; ln -s ../other/x site/x"}) {
        make("mkdir site");
        EXPECT_TRUE(scan());
        shell(fmt::format("cd etc; {}", fault));
        EXPECT_FALSE(scan()) << fault;
    }
}

TEST_F(TreeOnDisk, what_cannot_be_copied_may_be_tested_unless_a_user_can_write_it) {
    lines_[0].test = "true";
    make("mkdir site; cd site; mkfifo pipe; truncate -s 1G large; touch setuid; chmod 4755 setuid");
    EXPECT_FALSE(scan());
    EXPECT_TRUE(check_writers(lines_));
    shell("chmod o+w etc/site/setuid");
    EXPECT_FALSE(check_writers(lines_));
}

TEST_F(TreeOnDisk, a_line_with_a_user_reaches_only_what_that_user_can) {
    lines_[0].user = "daemon";
    make(
        "mkdir site closed; echo secret >closed/key; chmod 700 closed; ln -s ../closed site/link; "
        "chown -h daemon site site/link");
    const Tree tree = scan().value();
    EXPECT_EQ(tree.entries.size(), 2U);
    const TreeEntry file{
        .path = top_ / "etc/site/link/key", .mode = 0644, .mark = hash_of(""), .content = ""};
    const TreeChange through_link{.steps = {{std::nullopt, file}}, .record = {.agreed_at = 1}};
    EXPECT_FALSE(store_.stage(through_link, lines_, true) && store_.switch_over());
    EXPECT_TRUE(store_.recover());
    shell("grep -qx secret etc/closed/key; ln etc/closed/key etc/site/key; chmod 600 etc/site/key");
    EXPECT_FALSE(scan());
    EXPECT_EQ(::geteuid(), 0U);
}

TEST_F(TreeOnDisk, a_user_changes_read_only_directories_and_keeps_the_owners_that_matter) {
    lines_[0].user = "daemon";
    const TreeChange change = change_to(
        R"(mkdir -p site/stays site/new; cd site; echo 2 | tee stays/a new/a key shared
        chown -R daemon: .; chmod 555 stays new; chmod 640 key shared
        chown root key; chgrp bin shared)",
        R"(mkdir -p site/stays site/gone; cd site; echo own | tee stays/a gone/a local
        chown -R daemon: .; chmod 555 stays gone)");
    ASSERT_TRUE(store_.stage(change, lines_, true) && store_.switch_over());
    expect_old_or_new(change, 0);
    play(change);
    EXPECT_EQ(digest(), change.to.digest);
    shell(
        R"sh(cd etc/site
        test "$(stat --printf %U:%G:%a, key shared)" = root:daemon:640,daemon:bin:640,)sh");
}

TEST_F(TreeOnDisk, a_directory_is_removed_from_the_lower_layer_of_an_overlay) {
    if (!has_own_mounts()) GTEST_SKIP() << "no mounts of our own here";
    const TreeChange change = change_to(kNewTree);
    shell(R"(mount -t tmpfs none state; cd state; cp -a ../etc lower; mkdir -m 755 up work
        mount -t overlay -o lowerdir=lower,upperdir=up,workdir=work,redirect_dir=off none ../etc)");
    ASSERT_TRUE(store_.stage(change, lines_, true) && store_.switch_over());
    EXPECT_EQ(digest(), change.to.digest);
    expect_old_or_new(change, 0);
}

}  // namespace
}  // namespace hb::master
