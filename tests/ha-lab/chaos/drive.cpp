#include "tests/ha-lab/chaos/drive.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace hb::chaos {
namespace {

constexpr off_t kBlockBytes = 4096;

lab::Fd empty_image(off_t bytes) {
    lab::Fd image(lab::must(::memfd_create("drive", MFD_CLOEXEC), "an image"));
    lab::must(::ftruncate(image.get(), bytes), "the size of an image");
    return image;
}

}  // namespace

Drive::Drive(const lab::Vault& vault, const std::string& inside, off_t bytes)
    : device_(empty_image(bytes)) {
    // It stays mounted while its node is off, so a journal would only cost time.
    lab::run_command({"mkfs.ext4", "-q", "-m0", "-b", std::to_string(kBlockBytes), "-O",
                      "^has_journal", device_.path()});
    vault.make_directory(inside);
    const std::string target = fmt::format("{}/{}", lab::Vault::mount_point(), inside);
    lab::in_new_thread([&] {
        lab::must(::unshare(CLONE_FS), "a root of its own for a thread");
        lab::must(::setns(vault.mount_namespace(), CLONE_NEWNS), "the vault's mounts");
        lab::must(::mount(device_.path().c_str(), target.c_str(), "ext4", MS_NOATIME,
                          "nobarrier,noinit_itable"),
                  target);
        root_ =
            lab::Fd(lab::must(::open(target.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC), target));
    });
    // No other file system may ever be filled or frozen.
    struct stat found{};
    lab::must(::fstat(root_.get(), &found), target);
    if (found.st_dev != device_.number()) throw lab::LabError(target + " is not the lab's drive");
    lab::must(::unlinkat(root_.get(), "lost+found", AT_REMOVEDIR), target);
    post_guard();
}

Drive::~Drive() {
    alive_.reset();
    while (::waitpid(guard_, nullptr, 0) < 0 && errno == EINTR) {
    }
}

void Drive::post_guard() {
    lab::Pipe pipe = lab::make_pipe();
    guard_ = lab::must(::fork(), "a guard for a drive");
    if (guard_ == 0) {
        ::setsid();
        ::signal(SIGTERM, SIG_IGN);
        ::dup2(pipe.read.get(), 0);
        ::dup2(root_.get(), 1);
        ::close_range(2, ~0U, 0);
        char byte = 0;
        while (::read(0, &byte, 1) < 0 && errno == EINTR) {
        }
        ::ioctl(1, FITHAW, 0);
        ::_exit(0);
    }
    alive_ = std::move(pipe.write);
}

void Drive::fill(bool full) {
    ballast_.reset();
    grows_ = full;
    takes_only_crumbs_ = false;
    if (!full) return;
    ballast_ = lab::Fd(
        lab::must(::openat(root_.get(), ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600), "a ballast"));
    taken_ = 0;
    keep_full();
}

void Drive::keep_full() {
    if (!grows_ || hangs_) return;
    if (takes_only_crumbs_) {
        constexpr fsblkcnt_t kBlocksOfLargeFile = 256;
        struct statvfs room{};
        lab::must(::fstatvfs(root_.get(), &room), "the room on a drive");
        grows_ = room.f_bavail < kBlocksOfLargeFile;
        for (fsblkcnt_t left = room.f_bavail; grows_ && left > 0; --left)
            if (::fallocate(ballast_.get(), 0, taken_, kBlockBytes) == 0) taken_ += kBlockBytes;
        return;
    }
    for (const off_t piece : {kBlockBytes << 10, kBlockBytes})
        while (::fallocate(ballast_.get(), 0, taken_, piece) == 0)
            taken_ += piece;
    if (errno != ENOSPC) lab::throw_errno("filling a drive");
}

void Drive::hang(bool hangs) {
    if (hangs == hangs_) return;
    lab::must(::ioctl(root_.get(), hangs ? FIFREEZE : FITHAW, 0), "freezing or thawing a drive");
    hangs_ = hangs;
}

}  // namespace hb::chaos
