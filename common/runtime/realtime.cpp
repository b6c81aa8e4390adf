#include <fmt/format.h>
#include <link.h>
#include <malloc.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/privileges.hpp"
#include "common/runtime/sanitized.hpp"

namespace hb::runtime {

namespace {

// The deepest stack of any daemon was 36 KiB, with 200 groups of five addresses each.
constexpr std::size_t kStackBytes = 128 * 1024;
// A daemon uses 125 KiB of heap for one address. For 200 groups of five addresses it is 1 to 2 MiB,
// and 6 in hb-resource: what a configuration needs is taken, and locked, when it is read.
constexpr std::size_t kHeapBytes = 1024 * 1024;
constexpr int kHeapStep = 512 * 1024;  // more of it, when it has to grow

// Makes the stack as deep as it is ever needed. A locked stack that has to grow past the limit on
// locked memory would be a crash, so it is grown while growing is free.
[[gnu::noinline]] void grow_stack() {
    std::array<volatile char, kStackBytes> pages;
    for (std::size_t i = 0; i < pages.size(); i += 1024)
        pages[i] = 0;
}

// Heap that is there before it is needed. A very large block, such as the files of a group on their
// way to a peer, is given back when it is freed.
void grow_heap() {
    ::mallopt(M_TRIM_THRESHOLD, -1);
    ::mallopt(M_TOP_PAD, kHeapStep);
    ::mallopt(M_MMAP_THRESHOLD, 2 * kHeapBytes);
    void* heap = ::malloc(kHeapBytes);
    if (heap != nullptr) std::memset(heap, 1, kHeapBytes);
    // Not optimised away: the compiler sees that somebody may look.
    asm volatile("" : : "r"(heap) : "memory");
    ::free(heap);
}

// The libraries that this program itself asks for, and the loader, which finds thread-local data.
std::vector<std::string> own_libraries() {
    const char* names = nullptr;
    for (const ElfW(Dyn)* d = _DYNAMIC; d->d_tag != DT_NULL; ++d)
        if (d->d_tag == DT_STRTAB) names = reinterpret_cast<const char*>(d->d_un.d_ptr);
    std::vector<std::string> own = {"ld-"};
    for (const ElfW(Dyn)* d = _DYNAMIC; names != nullptr && d->d_tag != DT_NULL; ++d)
        if (d->d_tag == DT_NEEDED) own.emplace_back(names + d->d_un.d_val);
    return own;
}

// What is there now: data, the program, and the libraries that it calls. What only libraries ask
// for (libsystemd alone brings five, to read compressed journals) is never called, and a quarter of
// all.
bool lock_present() {
    const std::vector<std::string> own = own_libraries();
    const auto is_foreign = [&](std::string_view file) {
        return file.contains(".so") && std::ranges::none_of(own, [&](const std::string& name) {
                   return file.starts_with(name);
               });
    };
    bool locked = true;
    std::ifstream maps("/proc/self/maps");
    for (std::string line; std::getline(maps, line);) {
        std::uintptr_t from = 0, to = 0;
        std::array<char, 5> access{};
        if (std::sscanf(line.c_str(), "%lx-%lx %4s", &from, &to, access.data()) != 3) return false;
        const bool is_kernels = line.contains("[v");  // [vvar], [vdso], [vsyscall]
        if (access[0] != 'r' || is_kernels || is_foreign(line.substr(line.rfind('/') + 1)))
            continue;
        locked = ::mlock(reinterpret_cast<const void*>(from), to - from) == 0 && locked;
    }
    return locked;
}

void leave_realtime() {
    const sched_param normal{};
    ::sched_setscheduler(0, SCHED_OTHER | SCHED_RESET_ON_FORK, &normal);
}

}  // namespace

std::string lock_memory() {
    // A sanitizer's shadow memory is terabytes of address space: nothing to lock.
    if (kSanitized) return {};
    const rlimit unlimited{RLIM_INFINITY, RLIM_INFINITY};
    const bool no_limit = ::setrlimit(RLIMIT_MEMLOCK, &unlimited) == 0;
    grow_stack();
    grow_heap();
    // With a limit that will hold once the capability is gone, MCL_FUTURE would make later
    // allocations fail. What is there now is what a heartbeat needs.
    if (lock_present() && (!no_limit || ::mlockall(MCL_FUTURE) == 0)) return {};
    return fmt::format("cannot lock the process's memory into RAM: {}", std::strerror(errno));
}

void give_memory_back() {
    ::malloc_trim(kHeapStep);
}

std::vector<std::string> apply_realtime(int priority) {
    std::vector<std::string> refused;
    sched_param wanted{};
    wanted.sched_priority = priority;
    // Agents and whatever else is started from here run at normal priority.
    if (::sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &wanted) != 0)
        refused.push_back(fmt::format("cannot set a real-time priority: {}", std::strerror(errno)));
    // The leak check spins until its helper has ended, which has a normal priority. That would take
    // a processor from everybody else for a second.
    if (kSanitized) std::atexit(leave_realtime);
    if (std::string problem = lock_memory(); !problem.empty()) refused.push_back(problem);
    return refused;
}

}  // namespace hb::runtime
