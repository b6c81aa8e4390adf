// hb-selftest PATH: tries the disk of that directory and the start of a process, or reads that
// device, whenever hb-resource asks. It is a process of its own because a disk that hangs stops its
// caller for good.
#include <fcntl.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <string>

#include "common/model/self_test.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/privileges.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "daemons/programs.hpp"

namespace hb::selftest {
namespace {

constexpr std::size_t kBlockBytes = 4096;
constexpr std::uint64_t kLeastRoom = std::uint64_t{128} * 1024;

struct alignas(kBlockBytes) Block : std::array<char, kBlockBytes> {};

int write_block(int fd) {
    Block block{};
    block.fill('\n');
    return ::pwrite(fd, block.data(), block.size(), 0) < 0 || ::fdatasync(fd) != 0 ? errno : 0;
}

// An empty write reaches no disk, but waits for a frozen file system like any other.
int read_block(int fd) {
    Block block{};
    if (::write(fd, block.data(), 0) < 0) return errno;
    ::fcntl(fd, F_SETFL, O_DIRECT);  // where this is refused, only the writes reach the disk
    return ::pread(fd, block.data(), block.size(), 0) < 0 ? errno : 0;
}

int test_state(const std::string& directory, bool writes) {
    if (writes)
        for (const StateFile file :
             {StateFile::kGenerations, StateFile::kData, StateFile::kDataMarks})
            if (!runtime::reserve_room(state_path(directory, file)) && errno == EROFS) return EROFS;
    const std::string path = directory + "/" + runtime::kReserveDirectory + "/self-test";
    const runtime::UniqueFd file(
        ::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_NOATIME | O_CLOEXEC, 0600));
    if (!file) return errno;
    return writes ? write_block(file.get()) : read_block(file.get());
}

int test_volume(const std::string& directory) {
    runtime::UniqueFd file(::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
    if (!file && errno == EOPNOTSUPP) {
        std::string path = directory + "/.ha-suite-XXXXXX";
        file.reset(::mkostemp(path.data(), O_CLOEXEC));
        if (file) ::unlink(path.c_str());
    }
    return file ? write_block(file.get()) : errno;
}

// The device is not kept open, because its volume group or its paths could not be removed then.
int test_device(const std::string& path) {
    const runtime::UniqueFd device(
        ::open(path.c_str(), O_RDONLY | O_DIRECT | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
    struct stat facts{};
    if (!device || ::fstat(device.get(), &facts) != 0) return errno;
    if (!S_ISBLK(facts.st_mode)) return ENOTBLK;
    Block block{};
    const ssize_t got = ::pread(device.get(), block.data(), block.size(), 0);
    if (got < 0) return errno;
    return got == 0 ? ENXIO : 0;
}

// The room that only root may use does not count, because services do not run as root.
bool is_full(const std::string& directory) {
    struct statvfs disk{};
    return ::statvfs(directory.c_str(), &disk) == 0 &&
           ((disk.f_blocks > 0 && disk.f_bavail * disk.f_frsize < kLeastRoom) ||
            (disk.f_files > 0 && disk.f_favail == 0));
}

// The new process ends at once, because no program has the empty name.
int test_process() {
    std::string name;
    const std::array<char*, 2> words{name.data(), nullptr};
    pid_t child = 0;
    const int error =
        ::posix_spawn(&child, name.c_str(), nullptr, nullptr, words.data(), &words[1]);
    return error == EAGAIN || error == ENOMEM ? error : 0;
}

SelfTestResult run(SelfTest test, const std::string& directory) {
    if (test == SelfTest::kDevice) return {.disk = test_device(directory)};
    SelfTestResult result{.disk = test == SelfTest::kVolume
                                      ? test_volume(directory)
                                      : test_state(directory, test == SelfTest::kWrite),
                          .process = test_process()};
    if ((result.disk == 0 || result.disk == ENOENT) && is_full(directory)) result.disk = ENOSPC;
    return result;
}

}  // namespace
}  // namespace hb::selftest

int hb::selftest_main(int argc, char** argv) {
    if (argc != 2) return 2;
    runtime::PrivilegePlan plan = skeleton::privileges_of(skeleton::Role::kSelfTest, {});
    // A container may lack the right to enter a volume of another user, which then goes untested.
    std::erase_if(plan.capabilities,
                  [](int number) { return ::prctl(PR_CAPBSET_READ, number, 0, 0, 0) != 1; });
    if (::geteuid() == 0)
        if (const auto dropped = runtime::drop_privileges(plan); !dropped) {
            std::puts(dropped.error().text.c_str());
            return 1;
        }
    for (SelfTest test{}; ::recv(runtime::kParentFd, &test, sizeof test, 0) > 0;) {
        const SelfTestResult result = selftest::run(test, argv[1]);
        if (::send(runtime::kParentFd, &result, sizeof result, MSG_NOSIGNAL) < 0) break;
    }
    return 0;
}
