#include "daemons/hb-resource/observers/disk_trial.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

namespace hb::resource {
namespace {

constexpr unsigned kTestsPerWrite = 20;
// The wait is added up from these steps, so that a pause of the whole host counts as only one.
constexpr Duration kWaitStep = 500ms;

// Any other error, such as that of an NFS server which squashes root, says nothing about the disk.
Finding finding_of(const SelfTestResult& result, const std::string& directory) {
    const auto of_disk = [&](Ailment ailment) {
        return Finding{ailment, fmt::format("it cannot write to {} ({})", directory,
                                            std::strerror(result.disk))};
    };
    if (result.disk == EIO || result.disk == EROFS || result.disk == EUCLEAN ||
        result.disk == EBADMSG || result.disk == ESTALE)
        return of_disk(Ailment::kFails);
    if (result.process != 0)
        return {Ailment::kNoProcesses,
                fmt::format("it cannot start a process ({})", std::strerror(result.process))};
    if (result.disk == ENOSPC || result.disk == EDQUOT)
        return {Ailment::kFull, "there is no room left in " + directory};
    return {};
}

}  // namespace

DiskTrial::DiskTrial(runtime::EventLoop& loop, const TestPlan& plan, std::string directory,
                     bool is_volume, std::function<void()> on_change)
    : loop_(loop),
      plan_(plan),
      directory_(std::move(directory)),
      is_volume_(is_volume),
      on_change_(std::move(on_change)),
      readable_(loop, [this](runtime::Readiness) noexcept { read(); }),
      timer_(loop, [this]() noexcept { on_time(); }) {
    // Most doubts about a volume are over before then, and cost no process.
    timer_.arm(runtime::now() + (is_volume ? plan.pace.interval : Duration::zero()));
}

void DiskTrial::on_time() noexcept {
    if (!waited_) return begin();
    *waited_ += kWaitStep;
    if (*waited_ >= plan_.pace.lasting)
        return tell({Ailment::kHangs, fmt::format("the disk of {} does not answer", directory_)});
    timer_.arm(runtime::now() + kWaitStep);
    if (finding_.ailment < Ailment::kLate) tell({Ailment::kLate});
}

void DiskTrial::begin() {
    if (is_volume_ && !plan_.doubted.contains(directory_) &&
        tests_ % unsigned{TestPace::kIdleIntervals} != 0) {
        ++tests_;
        return end(finding_);
    }
    if (const Result<void> started = process_ ? Result<void>() : start_process(); !started)
        return end({Ailment::kNoProcesses,
                    fmt::format("it cannot start a process ({})", started.error().text)});
    // Only a write shows that a disk which has failed a write works again.
    const bool writes =
        tests_ % kTestsPerWrite == 0 || plan_.must_write || finding_.ailment == Ailment::kFails;
    ++tests_;
    const SelfTest test = is_volume_ ? SelfTest::kVolume
                          : writes   ? SelfTest::kWrite
                                     : SelfTest::kRead;
    ::send(socket_.get(), &test, sizeof test, MSG_DONTWAIT | MSG_NOSIGNAL);
    waited_ = Duration::zero();
    timer_.arm(runtime::now() + kWaitStep);
}

Result<void> DiskTrial::start_process() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return errno_failure("socketpair");
    readable_.cancel();
    socket_.reset(ends[0]);
    const runtime::UniqueFd theirs(ends[1]);
    const auto exited = [this](const runtime::ExitStatus& status) noexcept {
        const std::unique_ptr<runtime::ChildProcess> gone = std::move(process_);
        // That somebody has killed the process is no fault of the host.
        if (status.signalled && (status.code == SIGKILL || status.code == SIGTERM))
            return end(finding_);
        end({Ailment::kNoProcesses,
             fmt::format("it cannot run hb-selftest ({})",
                         complaint_.empty() ? status.to_string() : complaint_)});
    };
    auto started = runtime::ChildProcess::start(
        loop_,
        {.argv = {"hb-selftest", directory_},
         .program = "/proc/self/exe",  // of this build, also after an upgrade
         .fds = {{.fd = theirs.get(), .as = kSelfTestFd}},
         .death_signal = SIGKILL},
        {.on_line = [this](std::string_view line) noexcept { complaint_ = line; },
         .on_exit = exited});
    if (!started) return std::unexpected(started.error());
    process_ = std::move(*started);
    readable_.watch(socket_.get(), runtime::Interest::kRead);
    return {};
}

void DiskTrial::read() noexcept {
    SelfTestResult result;
    const ssize_t size = ::recv(socket_.get(), &result, sizeof result, MSG_DONTWAIT);
    if (size == sizeof result) return end(finding_of(result, directory_));
    if (size == 0 || errno != EAGAIN) readable_.cancel();
}

void DiskTrial::end(Finding found) {
    waited_.reset();
    timer_.arm(runtime::now() + plan_.pace.interval);
    tell(std::move(found));
}

void DiskTrial::tell(Finding found) {
    if (found == finding_) return;
    finding_ = std::move(found);
    on_change_();
}

}  // namespace hb::resource
