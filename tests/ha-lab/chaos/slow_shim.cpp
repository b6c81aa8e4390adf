// Stands in for a large database. Every program of a node loads it, and only PostgreSQL is
// affected: while a condition is set, a recovery pauses before each page that it reads, or a
// checkpoint before each page that it writes. So the work is slow, but always advances.
//
// Each pause is noted in the diary that slow_work.hpp describes.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include "tests/ha-lab/chaos/slow_files.hpp"

// The server exports these. In other programs their addresses are null.
extern "C" {
[[gnu::weak]] extern bool InRecovery;
[[gnu::weak]] extern int MyBackendType;
[[gnu::weak]] const char* GetBackendTypeDesc(int type);

// The labels keep the C library's headers from renaming these to pread64 and pwrite64.
ssize_t slowed_pread(int fd, void* bytes, size_t size, off_t offset) __asm__("pread");
ssize_t slowed_pwrite(int fd, const void* bytes, size_t size, off_t offset) __asm__("pwrite");
}

namespace {

using namespace hb::chaos;

const char* slowed_work = nullptr;  // of this process

void note(const char* word) {
    timespec now{};
    ::clock_gettime(CLOCK_BOOTTIME, &now);
    std::array<char, 96> line{};
    const int size =
        std::snprintf(line.data(), line.size(), "%ld %d %s %s\n",
                      now.tv_sec * 1000 + now.tv_nsec / 1'000'000, ::getpid(), slowed_work, word);
    const int diary = ::open(kWorkDiary, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (diary < 0) return;
    [[maybe_unused]] const ssize_t written =
        ::write(diary, line.data(), static_cast<std::size_t>(size));
    ::close(diary);
}

void note_exit(int status, void* /*unused*/) {
    if (status != 0) note(kWorkQuits);
}

void slow_down(const char* work) {
    std::array<char, 64> path{};
    std::snprintf(path.data(), path.size(), "%s%s", kSlowConditions, work);
    const int error_before = errno;
    struct stat condition{};
    if (::stat(path.data(), &condition) == 0 && condition.st_size > 0) {
        if (slowed_work == nullptr) ::on_exit(note_exit, nullptr);
        slowed_work = work;
        note(kWorkPauses);
        timespec left{0, kMillisecondsOfPage * 1'000'000};
        while (::nanosleep(&left, &left) != 0) {
        }
        note(kWorkGoesOn);
    }
    errno = error_before;
}

}  // namespace

ssize_t slowed_pread(int fd, void* bytes, size_t size, off_t offset) {
    // A replica reads the newest page of its WAL again for each record.
    static off_t last = -1;
    if (&InRecovery != nullptr && InRecovery && offset != last) {
        last = offset;
        slow_down(kRecoveryWork);
    }
    return ::syscall(SYS_pread64, fd, bytes, size, offset);
}

ssize_t slowed_pwrite(int fd, const void* bytes, size_t size, off_t offset) {
    if (&MyBackendType != nullptr &&
        std::strcmp(GetBackendTypeDesc(MyBackendType), "checkpointer") == 0)
        slow_down(kCheckpointWork);
    return ::syscall(SYS_pwrite64, fd, bytes, size, offset);
}
