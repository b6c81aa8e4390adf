#include "daemons/agents/hb-agent/filesystem_stop.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <signal.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "common/runtime/process_stat.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-agent/filesystem_system.hpp"
#include "daemons/agents/hb-agent/holders.hpp"

namespace hb::agent::filesystem {
namespace {

constexpr Duration kFastStop = 6s;
// A service that has just ended, or a passing look at the disk, need not be killed.
constexpr Duration kCourtesy = 500ms;
constexpr Duration kRetryPause = 100ms;
constexpr Duration kWalkTime = 5s;
constexpr Duration kReleaseTime = 2s;  // the kernel frees a device a moment after its unmount

void sleep_for(Duration time) {
    struct timespec spec = {.tv_sec = time / 1s, .tv_nsec = (time % 1s).count()};
    ::nanosleep(&spec, nullptr);
}

class Stop {
  public:
    Stop(const Request& request, const StopSettings& settings, MonoTime deadline)
        : request_(request), settings_(settings) {
        begin_ = runtime::now();
        deadline_ = request.fast_stop ? std::min(deadline, begin_ + kFastStop) : deadline;
        half_ = begin_ + (deadline_ - begin_) / 2;
    }

    Answer run() {
        for (;;) {
            const Result<MountTable> table = read_mount_table();
            if (!table) return {Code::kGenericError, table.error().text};
            request_.directory = real_directory(request_.directory, *table);
            const Device device = find_device(request_, *table, Duration::zero());
            const MountEntry* next = next_to_unmount(request_, device, *table);
            if (next == nullptr) return done(device, *table);
            note(*next, device, *table);
            if (device.kind == DeviceKind::kBind && next->target != request_.directory)
                follow_source(request_.directory);
            if (Answer answer = undo(*next, device); answer.code != Code::kSuccess) return answer;
        }
    }

  private:
    // A disk has to be free at the end, but for parts of it that are not unmounted with this one.
    void note(const MountEntry& entry, const Device& device, const MountTable& table) {
        if (entry.target != request_.directory || !may_be(entry, device) ||
            device.kind != DeviceKind::kBlock || !is_exclusive(device, entry.fstype))
            return;
        disk_ = device.path.empty() ? entry.source : device.path;
        has_other_parts_ = std::ranges::any_of(table, [&](const MountEntry& each) {
            return each.device == entry.device && each.target != request_.directory;
        });
    }

    // Unmounts one; back when it is gone, or when it will not go.
    Answer undo(const MountEntry& entry, const Device& device) {
        const bool is_remote = device.kind == DeviceKind::kNetwork;
        MonoTime signal_at = runtime::now() + kCourtesy;
        std::vector<Holder> holders;
        for (;;) {
            const bool force = is_remote && runtime::now() >= half_;
            // One that hangs in its server's silence is tried again with force, at half time.
            const MonoTime until = force || !is_remote ? deadline_ : half_;
            const Unmounted result =
                unmount(entry.target, force, std::max(until - runtime::now(), kRetryPause));
            if (result == Unmounted::kYes) {
                say(fmt::format("unmounted {}", entry.target));
                return {};
            }
            const MonoTime now = runtime::now();
            if (now >= deadline_) return given_up(entry, result);
            if (result == Unmounted::kBusy && now >= signal_at) {
                holders = find_holders(entry, std::min(kWalkTime, deadline_ - now));
                signal(entry, holders);
                signal_at = runtime::now() + settings_.signal_delay;
            }
            sleep_for(kRetryPause);
        }
    }

    Answer given_up(const MountEntry& entry, Unmounted result) {
        if (result == Unmounted::kHangs)
            return {
                Code::kGenericError,
                fmt::format("cannot unmount {}: timed out waiting for the kernel", entry.target)};
        std::vector<std::string> who = find_kernel_holders(entry);
        if (const std::vector<Holder> holders = find_holders(entry, kRetryPause * 10);
            !holders.empty())
            who.insert(who.begin(), describe(holders));
        return {Code::kGenericError,
                fmt::format("cannot unmount {}: {}", entry.target,
                            who.empty() ? "it is busy, but no process appears to be using it"
                                        : fmt::format("it is in use by {}", fmt::join(who, ", ")))};
    }

    // An interactive shell ignores SIGTERM. Only a process with a terminal gets SIGHUP, which would
    // cut the orderly end of a daemon short, and not before it has had time to obey.
    [[nodiscard]] std::vector<int> signals_for(const Holder& holder) const {
        if (runtime::now() >= half_) return settings_.kill_signals;
        std::vector<int> signals = settings_.term_signals;
        const auto process = runtime::read_process_stat(holder.pid);
        if (signalled_.contains({holder.pid, SIGTERM}) && process && process->terminal != 0)
            signals.push_back(SIGHUP);
        return signals;
    }

    void signal(const MountEntry& entry, const std::vector<Holder>& holders) {
        if (const std::string text = describe(holders); text != said_) {
            said_ = text;
            say(holders.empty()
                    ? fmt::format("{} is busy, but no process appears to be using it", entry.target)
                    : fmt::format("{} is in use by {}", entry.target, text));
        }
        if (request_.force == ForceUnmount::kNo) return;
        for (const Holder& holder : holders) {
            if (!holder.may_be_ended) continue;
            for (const int number : signals_for(holder)) {
                if (signalled_.emplace(holder.pid, number).second)
                    say(fmt::format("sending SIG{} to {}",
                                    ::sigabbrev_np(number) ? ::sigabbrev_np(number) : "?",
                                    describe({holder})));
                send_signal(holder, number);
            }
        }
    }

    // No mount is left that this namespace sees.
    Answer done(const Device& device, const MountTable& table) {
        Answer answer = after_stop(request_, device, table);
        if (answer.code != Code::kSuccess || has_other_parts_) return answer;
        return disk_.empty() ? left_by_others(device, table) : free_disk(device);
    }

    // This stop has unmounted nothing, but an earlier one may have left mounts in other namespaces.
    // They are named and not touched: they may also have nothing to do with this resource.
    [[nodiscard]] Answer left_by_others(const Device& device, const MountTable& table) {
        if (device.kind != DeviceKind::kBlock || device.path.empty() ||
            !is_exclusive(device, request_.fstype) || !is_in_use(device.path) ||
            std::ranges::any_of(table,
                                [&](const MountEntry& entry) { return may_be(entry, device); }))
            return {};
        disk_ = device.path;
        const std::vector<Copy> copies = copies_of(device);
        return copies.empty() ? Answer{} : still_used(device, copies);
    }

    [[nodiscard]] std::vector<Copy> copies_of(const Device& device) const {
        return find_copies([&](const MountEntry& entry) {
            return (is_exclusive(device, entry.fstype) && !device.path.empty() &&
                    may_be(entry, device)) ||
                   has_layer_in(entry, request_.directory);
        });
    }

    // Containers and services with a mount namespace of their own may have taken the disk along.
    Answer free_disk(const Device& device) {
        const MonoTime begin = runtime::now();
        MonoTime next_try = begin + kCourtesy;
        for (; is_in_use(disk_); sleep_for(kRetryPause)) {
            const MonoTime now = runtime::now();
            if (now < next_try) continue;
            next_try = now + settings_.signal_delay;
            const std::vector<Copy> copies = copies_of(device);
            const bool may_end = request_.force != ForceUnmount::kNo && !copies.empty();
            if (now >= (may_end ? deadline_ : begin + kReleaseTime))
                return still_used(device, copies);
            if (may_end) free_copies(copies);
        }
        return {};
    }

    void free_copies(const std::vector<Copy>& copies) {
        for (const Copy& copy : copies) {
            // The root of a namespace goes with its last process.
            const bool is_root = copy.mount.target == "/";
            if (!is_root &&
                unmount(copy.mount.target, false, kReleaseTime, copy.where.pid) == Unmounted::kYes)
                say(fmt::format("unmounted {} in the mount namespace of {} (pid {})",
                                copy.mount.target, copy.where.command, copy.where.pid));
            else
                signal(copy.mount, find_holders(copy.mount, kWalkTime));
        }
    }

    Answer still_used(const Device& device, const std::vector<Copy>& copies) {
        std::vector<Holder> who;
        for (const Copy& copy : copies)
            who.push_back(copy.where);
        if (!who.empty())
            return {Code::kGenericError, fmt::format("{} was unmounted on the host, but is still "
                                                     "mounted in the mount namespace of {}",
                                                     disk_, describe(who))};
        who = find_users(device.number, kWalkTime);
        if (!who.empty() || has_file_system(device))
            return {Code::kGenericError,
                    fmt::format("{} is no longer in the mount table, but is still in use by {}",
                                disk_, who.empty() ? "the kernel" : describe(who))};
        say(
            fmt::format("{} has been unmounted, but the device is still in use by something other "
                        "than a file system",
                        disk_));
        return {};
    }

    Request request_;
    const StopSettings& settings_;
    MonoTime begin_{};
    MonoTime half_{};
    MonoTime deadline_{};
    std::string disk_;  // to be free at the end
    bool has_other_parts_ = false;
    std::string said_;
    std::set<std::pair<pid_t, int>> signalled_;
};

}  // namespace

Answer stop_all(const Request& request, const StopSettings& settings, MonoTime deadline) {
    if (::chdir("/") != 0) return errno_answer("chdir /");  // this process may be called from there
    return Stop(request, settings, deadline).run();
}

}  // namespace hb::agent::filesystem
