// The Filesystem agent with real file systems: ext4 and btrfs on loop devices, tmpfs, bind mounts,
// processes that keep them busy. Called as OCF tools call it.
#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <map>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::netns {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

constexpr int kSuccess = 0;
constexpr int kFailed = 1;
constexpr int kNotInstalled = 5;
constexpr int kNotRunning = 7;

// A process of the test's that has a file open, or its directory, on a file system.
class Holder {
  public:
    // kTold: in a mount namespace that is told of mounts and unmounts, as services have it;
    // kContainer: in one that is not.
    enum class Way {
        kDirectory,
        kFile,
        kDeafFile,
        kShell,
        kMapped,
        kSocket,
        kNamespace,
        kTold,
        kContainer
    };
    Holder(Way way, const std::string& path) {
        int ready[2];
        if (pipe(ready) != 0) return;
        pid_ = fork();
        if (pid_ == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            prctl(PR_SET_NAME, "busybody");
            if (way == Way::kDeafFile || way == Way::kShell) signal(SIGTERM, SIG_IGN);
            const bool good = hold(way, path);
            if (write(ready[1], good ? "y" : "n", 1) != 1) _exit(1);
            for (;;)
                pause();
        }
        close(ready[1]);
        char answer = 0;
        EXPECT_EQ(read(ready[0], &answer, 1), 1);
        EXPECT_EQ(answer, 'y') << path;
        close(ready[0]);
    }
    ~Holder() {
        if (pid_ <= 0) return;
        kill(pid_, SIGKILL);
        waitpid(pid_, nullptr, 0);
    }
    Holder(const Holder&) = delete;
    Holder& operator=(const Holder&) = delete;
    [[nodiscard]] pid_t pid() const { return pid_; }
    // By which signal it ended; 0: it lives.
    int ended_by() {
        int status = 0;
        if (waitpid(pid_, &status, WNOHANG) != pid_) return 0;
        pid_ = -1;
        return WIFSIGNALED(status) ? WTERMSIG(status) : -1;
    }

  private:
    static bool hold(Way way, const std::string& path) {
        const auto enter = [](unsigned long how) {
            return unshare(CLONE_NEWNS) == 0 &&
                   mount(nullptr, "/", nullptr, MS_REC | how, nullptr) == 0;
        };
        switch (way) {
            case Way::kDirectory:
                return chdir(path.c_str()) == 0;
            case Way::kShell: {
                const int terminal = posix_openpt(O_RDWR);
                return setsid() > 0 && unlockpt(terminal) == 0 &&
                       ::open(ptsname(terminal), O_RDWR) >= 0 &&
                       signal(SIGHUP, SIG_DFL) != SIG_ERR && chdir(path.c_str()) == 0;
            }
            case Way::kNamespace:
                return enter(MS_PRIVATE);
            case Way::kTold:
                return enter(MS_SLAVE) && chdir(path.c_str()) == 0;
            case Way::kContainer:
                return enter(MS_PRIVATE) && chdir(path.c_str()) == 0;
            case Way::kSocket: {
                struct sockaddr_un name{};
                name.sun_family = AF_UNIX;
                path.copy(name.sun_path, sizeof(name.sun_path) - 1);
                const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
                return bind(fd, reinterpret_cast<struct sockaddr*>(&name), sizeof(name)) == 0;
            }
            case Way::kFile:
            case Way::kDeafFile:
                return ::open(path.c_str(), O_RDWR | O_CREAT, 0644) >= 0;
            case Way::kMapped: {
                const int fd = ::open(path.c_str(), O_RDWR | O_CREAT, 0644);
                const bool good = ftruncate(fd, 4096) == 0 &&
                                  mmap(nullptr, 4096, PROT_READ, MAP_SHARED, fd, 0) != MAP_FAILED;
                return close(fd) == 0 && good;
            }
        }
        return false;
    }
    pid_t pid_ = -1;
};

class Filesystem : public testing::Test {
  protected:
    Filesystem() { parameters_ = {{"directory", at("mnt")}}; }
    ~Filesystem() override {
        shell("umount -R " + at("mnt") + " " + at("other"));
        for (const std::string& loop : loops_)
            shell("losetup -d " + loop);
    }
    [[nodiscard]] std::string at(const std::string& name) const { return dir_ / name; }

    std::string image(const std::string& name, const std::string& type = "ext4") {
        must(fmt::format("truncate -s 16M {0} && mkfs.{1} -q {0}", at(name), type));
        return at(name);
    }
    // A block device with that on it.
    std::string disk(const std::string& name, const std::string& type = "ext4") {
        loops_.push_back(must("losetup -f --show " + image(name, type)));
        return loops_.back();
    }
    ShellResult call(const std::string& action, const std::string& more = "") {
        std::string command =
            "env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin OCF_RESOURCE_INSTANCE=fs "
            "OCF_RESKEY_CRM_meta_timeout=60000 " +
            more;
        for (const auto& [name, value] : parameters_)
            command += fmt::format(" 'OCF_RESKEY_{}={}'", name, value);
        return shell(fmt::format("{} {} Filesystem {}", command, built_agent(), action));
    }
    void expect(const std::string& action, int code, const std::string& text = "",
                const std::string& more = "") {
        const ShellResult got = call(action, more);
        EXPECT_EQ(got.code, code) << action << ": " << got.output;
        EXPECT_THAT(got.output, HasSubstr(text)) << action;
    }
    static std::string mounts(const std::string& directory) {
        return shell("findmnt -rn -o SOURCE,FSTYPE -M " + directory).output;
    }

    const TestDirectory dir_;
    std::vector<std::string> loops_;
    std::map<std::string, std::string> parameters_;
};

TEST_F(Filesystem, MountsADiskAndLetsItGo) {
    parameters_["device"] = disk("a");
    expect("monitor", kNotRunning);
    expect("start", kSuccess, "made the directory");
    EXPECT_EQ(mounts(at("mnt")), parameters_["device"] + " ext4\n");
    expect("monitor", kSuccess);
    expect("monitor", kSuccess, "", "OCF_CHECK_LEVEL=10");
    expect("monitor", kSuccess, "", "OCF_CHECK_LEVEL=20");
    EXPECT_TRUE(fs::exists(at("mnt/.Filesystem_status")));
    must("echo precious > " + at("mnt/file"));
    expect("stop", kSuccess, "unmounted", "OCF_CHECK_LEVEL=20");
    EXPECT_EQ(mounts(at("mnt")), "");
    expect("monitor", kNotRunning);
    expect("start", kSuccess);
    EXPECT_EQ(must("cat " + at("mnt/file")), "precious");
    expect("stop", kSuccess);
}

TEST_F(Filesystem, FindsItByUuidByLabelThroughLinksAndInAFile) {
    const std::string device = disk("a");
    must("e2label " + device + " hb-" + std::to_string(getpid()));
    const std::string uuid = must("blkid -p -s UUID -o value " + device);
    fs::create_symlink(device, at("by-id"));
    must("mkdir -p " + at("real/mnt") + "; ln -s real " + at("alias"));
    for (const std::string& name :
         {"UUID=" + uuid, "-U" + uuid, "LABEL=hb-" + std::to_string(getpid()), at("by-id")})
        for (const std::string& directory : {at("mnt"), at("alias/mnt/")}) {
            parameters_ = {{"device", name}, {"directory", directory}};
            expect("start", kSuccess);
            expect("monitor", kSuccess);
            expect("start", kSuccess);
            expect("stop", kSuccess);
            expect("monitor", kNotRunning);
        }
    parameters_ = {{"device", image("b")}, {"directory", at("mnt")}, {"options", "noatime"}};
    expect("start", kSuccess);
    expect("monitor", kSuccess);
    expect("stop", kSuccess);
    EXPECT_EQ(shell("losetup -j " + at("b")).output, "") << "its loop device went with it";
}

TEST_F(Filesystem, RefusesAnOccupiedDirectoryAndADeviceThatIsElsewhere) {
    const std::string device = disk("a");
    parameters_["device"] = device;
    must("mkdir -p " + at("mnt") + " " + at("other"));
    must("mount -t tmpfs somebody " + at("mnt"));
    expect("start", kFailed, "somebody (tmpfs) is already mounted there");
    expect("monitor", kNotRunning);
    expect("stop", kSuccess);
    EXPECT_EQ(mounts(at("mnt")), "somebody tmpfs\n") << "not ours";
    must("umount " + at("mnt"));

    must("mount " + device + " " + at("other"));
    const std::string where = at("other") + " on this host";
    expect("start", kFailed, "the device is already mounted at " + where);
    expect("monitor", kFailed, "but is still mounted at " + where);
    expect("stop", kFailed, "but is still mounted at " + where);
    must("umount " + at("other"));
    expect("stop", kSuccess);

    must("mkdir -p " + at("mnt/in"));
    must("mount -t tmpfs inner " + at("mnt/in"));
    expect("start", kFailed,
           "the new mount would hide inner (tmpfs), which is mounted at " + at("mnt/in"));
    must("umount " + at("mnt/in"));
}

TEST_F(Filesystem, UnmountsWhatIsInsideAndTheSameDiskElsewhere) {
    parameters_["device"] = disk("a");
    expect("start", kSuccess);
    must("mkdir -p " + at("mnt/one/two") + " " + at("other"));
    must("mount -t tmpfs one " + at("mnt/one") + " && mkdir " + at("mnt/one/two"));
    must("mount -t tmpfs two " + at("mnt/one/two"));
    must("mount --bind " + at("mnt") + " " + at("other"));
    expect("stop", kSuccess, "unmounted " + at("mnt/one/two"));
    EXPECT_EQ(mounts(at("other")), "");
    EXPECT_EQ(mounts(at("mnt")), "");
}

TEST_F(Filesystem, EndsWhoKeepsItBusyFirstPolitely) {
    parameters_["device"] = disk("a");
    expect("start", kSuccess);
    {
        Holder sitting(Holder::Way::kDirectory, at("mnt"));
        expect("stop", kSuccess,
               fmt::format(
                   "sending SIGTERM to busybody (pid {}, user root; its working directory is {})",
                   sitting.pid(), at("mnt")));
        EXPECT_EQ(sitting.ended_by(), SIGTERM);
    }
    expect("start", kSuccess);
    Holder deaf(Holder::Way::kDeafFile, at("mnt/open"));
    expect("stop", kSuccess, "sending SIGKILL to busybody", "OCF_RESKEY_CRM_meta_timeout=10000");
    EXPECT_EQ(deaf.ended_by(), SIGKILL);
}

TEST_F(Filesystem, HangsUpOnAnIdleShell) {
    parameters_["device"] = disk("a");
    expect("start", kSuccess);
    Holder idle(Holder::Way::kShell, at("mnt"));
    expect("stop", kSuccess);
    EXPECT_EQ(idle.ended_by(), SIGHUP);
}

TEST_F(Filesystem, NamesWhoKeepsItBusyWhenItMayNotEndThem) {
    parameters_["device"] = disk("a");
    parameters_["force_unmount"] = "no";
    parameters_["fast_stop"] = "yes";
    expect("start", kSuccess);
    Holder holder(Holder::Way::kFile, at("mnt/open"));
    expect(
        "stop", kFailed,
        fmt::format("cannot unmount {0}: it is in use by busybody (pid {1}, user root; {0}/open)",
                    at("mnt"), holder.pid()),
        "OCF_RESKEY_CRM_meta_timeout=3000");
    EXPECT_EQ(holder.ended_by(), 0) << "it lives";
    expect("monitor", kSuccess);
    must("umount -l " + at("mnt"));
    expect("monitor", kNotRunning);
}

TEST_F(Filesystem, ADiskInAnotherMountNamespaceIsNotStopped) {
    parameters_["device"] = disk("a");
    expect("start", kSuccess);
    {
        Holder container(Holder::Way::kNamespace, "");
        expect("stop", kSuccess, "in the mount namespace of busybody");
        EXPECT_EQ(container.ended_by(), 0);
    }
    parameters_["force_unmount"] = "no";
    expect("start", kSuccess);
    Holder container(Holder::Way::kNamespace, "");
    expect("stop", kFailed, "still mounted in the mount namespace of busybody");
}

TEST_F(Filesystem, AnErrorThatMadeItReadOnlyIsAFailure) {
    parameters_["device"] = disk("a");
    parameters_["options"] = "errors=remount-ro";
    expect("start", kSuccess);
    const std::string name = parameters_["device"].substr(5);
    const ShellResult broken = shell("echo broken > /sys/fs/ext4/" + name + "/trigger_fs_error");
    if (broken.code != 0) must("mount -o remount,ro " + at("mnt"));  // looks the same from outside
    expect("monitor", kFailed, "read-only after an error");
    expect("start", kFailed, "Stop the resource before starting it again");
    expect("stop", kSuccess);
    must("e2fsck -fy " + parameters_["device"] + " >/dev/null || test $? -lt 4");
    parameters_["options"] = "ro";
    expect("start", kSuccess);
    expect("monitor", kSuccess);
    expect("stop", kSuccess);
}

TEST_F(Filesystem, AWriteProtectedDiskIsNoDiskToTakeOver) {
    loops_.push_back(must("losetup -r -f --show " + image("a")));
    parameters_["device"] = loops_.back();
    expect("start", kFailed, "cannot mount");
    expect("monitor", kNotRunning);
}

TEST_F(Filesystem, ChecksTypesWithoutAJournalBeforeTheyAreMounted) {
    parameters_["device"] = disk("a", "ext2");
    expect("start", kSuccess, "checking /dev/loop");
    expect("stop", kSuccess);
    parameters_["run_fsck"] = "no";
    EXPECT_THAT(call("start").output, Not(HasSubstr("checking")));
    expect("stop", kSuccess);
    parameters_["device"] = disk("b", "ext4");
    parameters_["run_fsck"] = "force";
    expect("start", kSuccess, "checking /dev/loop");
}

TEST_F(Filesystem, BindsADirectory) {
    must("mkdir -p " + at("from/sub") + " && touch " + at("from/sub/here"));
    parameters_["device"] = at("from/sub");
    parameters_["fstype"] = "none";
    parameters_["options"] = "bind,ro";
    expect("monitor", kNotRunning);
    expect("start", kSuccess);
    EXPECT_TRUE(fs::exists(at("mnt/here")));
    EXPECT_NE(shell("touch " + at("mnt/new")).code, 0) << "read-only";
    expect("monitor", kSuccess);
    expect("start", kSuccess);
    expect("stop", kSuccess);
    EXPECT_TRUE(fs::exists(at("from/sub/here")));
    expect("monitor", kNotRunning);
}

TEST_F(Filesystem, SaysWhatIsMissing) {
    parameters_["device"] = "/dev/disk/by-id/not-there";
    expect("start", kNotInstalled, "the device /dev/disk/by-id/not-there does not exist");
    expect("stop", kSuccess);
    expect("monitor", kNotRunning);
    parameters_["device"] = "UUID=00000000-0000-4000-8000-00000000dead";
    expect("start", kNotInstalled, "the device " + parameters_["device"] + " does not exist");
    parameters_["device"] = disk("a");
    parameters_["fstype"] = "nosuchfs";
    expect("start", kNotInstalled, "nosuchfs");
    parameters_["fstype"] = "xfs";
    expect("start", kFailed, "cannot mount");
    parameters_.erase("fstype");
    must("touch " + at("mnt-file"));
    parameters_["directory"] = at("mnt-file");
    expect("start", kNotInstalled, "is not a directory");
}

TEST_F(Filesystem, AnUnpluggedDiskIsStopped) {
    const std::string device = disk("a");
    fs::create_symlink(device, at("by-id"));
    parameters_["device"] = at("by-id");
    expect("start", kSuccess);
    fs::remove(at("by-id"));
    expect("monitor", kSuccess);
    expect("stop", kSuccess, "unmounted");
    EXPECT_EQ(mounts(at("mnt")), "");
    expect("stop", kSuccess);
}

TEST_F(Filesystem, ABusyBoundDirectoryEndsOnlyWhoIsInIt) {
    must("mkdir -p " + at("from/other") + " '" + at("mnt x") + "'");
    parameters_ = {{"device", at("from")}, {"directory", at("mnt x")}, {"options", "bind"}};
    Holder root(Holder::Way::kDirectory, "/");
    Holder same_disk(Holder::Way::kFile, at("file"));
    Holder in_source(Holder::Way::kDirectory, at("from/other"));
    for (const auto& [way, path, how] :
         {std::tuple(Holder::Way::kDirectory, "other",
                     "its working directory is " + at("mnt x/other")),
          std::tuple(Holder::Way::kFile, "open", at("mnt x/open")),
          std::tuple(Holder::Way::kMapped, "mapped", "it has memory-mapped " + at("mnt x/mapped")),
          std::tuple(Holder::Way::kSocket, "socket", "its socket is " + at("mnt x/socket"))}) {
        expect("start", kSuccess);
        Holder inside(way, at("mnt x/") + path);
        expect(
            "stop", kSuccess,
            fmt::format("sending SIGTERM to busybody (pid {}, user root; {})", inside.pid(), how));
        EXPECT_EQ(inside.ended_by(), SIGTERM);
    }
    EXPECT_EQ(root.ended_by() + same_disk.ended_by() + in_source.ended_by(), 0);
}

TEST_F(Filesystem, EndsHoldersInOtherMountNamespaces) {
    must("mkdir -p " + at("mnt") + " " + at("from"));
    must(fmt::format("mount -t tmpfs shared {0} && mount --make-shared {0}", at("mnt")));
    must("mkdir " + at("mnt/www") + " " + at("mnt/disk"));
    for (const auto& [device, directory, options] :
         {std::tuple(at("from"), at("mnt/www"), "bind"),
          std::tuple(disk("a"), at("mnt/disk"), "noatime")}) {
        parameters_ = {{"device", device}, {"directory", directory}, {"options", options}};
        expect("start", kSuccess);
        Holder service(Holder::Way::kTold, directory);
        Holder neighbour(Holder::Way::kTold, "/");
        expect("stop", kSuccess, "its working directory is " + directory);
        EXPECT_EQ(service.ended_by(), SIGTERM);
        EXPECT_EQ(neighbour.ended_by(), 0);
    }
    expect("start", kSuccess);
    Holder container(Holder::Way::kContainer, at("mnt/disk"));
    Holder neighbour(Holder::Way::kContainer, "/");
    expect("stop", kSuccess, "sending SIGTERM to busybody");
    EXPECT_EQ(container.ended_by(), SIGTERM);
    EXPECT_EQ(neighbour.ended_by(), 0);
}

TEST_F(Filesystem, WhatIsMountedInTheSourceOfABoundDirectoryStays) {
    must("mkdir -p " + at("mnt"));
    must(fmt::format("mount -t tmpfs shared {0} && mount --make-shared {0}", at("mnt")));
    must("mkdir -p " + at("mnt/data/sub") + " " + at("mnt/www"));
    must("mount -t tmpfs before " + at("mnt/data/sub"));
    for (const char* options : {"bind", "rbind"}) {
        parameters_ = {
            {"device", at("mnt/data")}, {"directory", at("mnt/www")}, {"options", options}};
        expect("start", kSuccess);
        must("mkdir -p " + at("mnt/data/later") + " && mount -t tmpfs later " +
             at("mnt/data/later"));
        expect("stop", kSuccess);
        EXPECT_EQ(mounts(at("mnt/www")), "");
        EXPECT_EQ(mounts(at("mnt/data/sub")), "before tmpfs\n");
        EXPECT_EQ(mounts(at("mnt/data/later")), "later tmpfs\n");
        must("umount " + at("mnt/data/later"));
    }
}

TEST_F(Filesystem, NeverEndsADaemonOfTheSuite) {
    must("mkdir -p " + at("from"));
    parameters_ = {{"device", at("from")}, {"directory", at("mnt")}, {"options", "bind"}};
    expect("start", kSuccess);
    must(
        fmt::format("cd {} && (env OCF_RESKEY_startdelay=60 {} Delay start >/dev/null 2>&1 & "
                    "echo $! > {})",
                    at("mnt"), built_agent(), at("pid")));
    expect("stop", kFailed, "ha-suite will not kill this process",
           "OCF_RESKEY_CRM_meta_timeout=3000");
    must("kill $(cat " + at("pid") + ")");
    expect("stop", kSuccess);
}

TEST_F(Filesystem, NamesALoopDeviceThatHoldsItAndEndsNoProcess) {
    parameters_ = {{"device", disk("a")}, {"directory", at("mnt")}};
    expect("start", kSuccess);
    Holder bystander(Holder::Way::kFile, at("file"));
    must("truncate -s 1M '" + at("mnt/an image") + "'");
    const std::string loop = must("losetup -f --show '" + at("mnt/an image") + "'");
    expect("stop", kFailed, loop + " with the file " + at("mnt/an image"),
           "OCF_RESKEY_CRM_meta_timeout=3000");
    must("losetup -d " + loop);
    expect("stop", kSuccess);
    EXPECT_EQ(bystander.ended_by(), 0);
}

TEST_F(Filesystem, ADiskBelowAnotherMountOrAnOverlayIsNotStopped) {
    parameters_["device"] = disk("a");
    expect("start", kSuccess);
    must("mkdir -p " + at("mnt/lower") + " " + at("other"));
    must("mount -t tmpfs hiding " + at("mnt"));
    expect("monitor", kFailed, "hidden by another mount");
    expect("stop", kSuccess);
    EXPECT_EQ(mounts(at("mnt")), "");
    expect("start", kSuccess);
    must(fmt::format("mount -t overlay merged -o lowerdir={0}:{1} {1}", at("mnt/lower"),
                     at("other")));
    expect("stop", kSuccess, "unmounted " + at("other"));
    EXPECT_EQ(shell("e2fsck -n " + parameters_["device"]).code, 0) << "it is free";
}

TEST_F(Filesystem, ASecondStopDoesNotForgetAMountInAContainer) {
    parameters_["device"] = disk("a");
    parameters_["force_unmount"] = "no";
    expect("start", kSuccess);
    Holder container(Holder::Way::kNamespace, "");
    expect("stop", kFailed, "still mounted in the mount namespace of busybody");
    expect("stop", kFailed, "still mounted in the mount namespace of busybody");
}

class Btrfs : public Filesystem {
  protected:
    void SetUp() override {
        if (shell("command -v mkfs.btrfs btrfs && grep btrfs /proc/filesystems").code != 0)
            GTEST_SKIP() << "no btrfs here (btrfs-progs)";
        for (const char* name : {"a", "b"})
            loops_.push_back(
                must(fmt::format("truncate -s 130M {0} && losetup -f --show {0}", at(name))));
    }
};

TEST_F(Btrfs, OfSeveralDevicesIsKnownByEachOfThem) {
    must(fmt::format("mkfs.btrfs -q -f -d raid1 -m raid1 {0} {1} && btrfs device scan {0} {1}",
                     loops_[0], loops_[1]));
    const std::string uuid = must("blkid -p -s UUID -o value " + loops_[0]);
    for (const std::string& device : {loops_[0], loops_[1], "UUID=" + uuid}) {
        parameters_["device"] = device;
        expect("monitor", kNotRunning);
        expect("start", kSuccess);
        expect("monitor", kSuccess);
        expect("start", kSuccess);
        parameters_["directory"] = at("other");
        expect("start", kFailed, "the device is already mounted at " + at("mnt"));
        expect("stop", kFailed, "but is still mounted at " + at("mnt"));
        parameters_["directory"] = at("mnt");
        expect("stop", kSuccess, "unmounted " + at("mnt"));
        EXPECT_EQ(mounts(at("mnt")), "");
    }
}

TEST_F(Btrfs, WhoUsesAnotherSubvolumeIsLeftAlone) {
    must(
        fmt::format("mkfs.btrfs -q -f {0} && mkdir {1} && mount {0} {1} && btrfs subvolume create "
                    "{1}/a && btrfs subvolume create {1}/b && umount {1}",
                    loops_[0], at("mnt")));
    parameters_ = {{"device", loops_[0]}, {"directory", at("other")}, {"options", "subvol=a"}};
    expect("start", kSuccess);
    Holder of_a(Holder::Way::kMapped, at("other/file"));
    parameters_ = {{"device", loops_[0]}, {"directory", at("mnt")}, {"options", "subvol=b"}};
    expect("start", kSuccess);
    Holder of_b(Holder::Way::kDirectory, at("mnt"));
    expect("stop", kSuccess, "sending SIGTERM");
    EXPECT_EQ(of_b.ended_by(), SIGTERM);
    EXPECT_EQ(of_a.ended_by(), 0);
    EXPECT_NE(mounts(at("other")), "");
}

}  // namespace
}  // namespace hb::netns
