#include "daemons/hb-resource/observers/disk_trial.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

namespace hb::resource {
namespace {

constexpr unsigned kTestsPerWrite = 20;
// Each test of a volume costs several writes to the journal of its file system.
constexpr unsigned kTurnsPerIdleTest = 10;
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

// Any other error, such as a reservation of the owner or a container's limit, says nothing.
Finding finding_of_device(int error, const std::string& path) {
    if (error == 0) return {.is_read = true};
    if (error == ENOENT)
        return {.ailment = Ailment::kFails, .text = path + " does not exist", .is_missing = true};
    for (const int fault : {EIO, ENXIO, ENODEV, ENOMEDIUM, EREMOTEIO, ENOLINK, ETIMEDOUT})
        if (error == fault)
            return {Ailment::kFails,
                    fmt::format("{} cannot be read ({})", path, std::strerror(error))};
    return {};
}

}  // namespace

DiskTrial::DiskTrial(runtime::EventLoop& loop, const TestPlan& plan, std::string directory,
                     SelfTest kind, std::function<void()> on_change)
    : plan_(plan),
      directory_(std::move(directory)),
      kind_(kind),
      on_change_(std::move(on_change)),
      process_(loop, {.on_end = [this](const runtime::ChildEnd& last) { exited(last); },
                      .on_message = [this](std::string_view bytes) { read(bytes); }}),
      timer_(loop, [this]() noexcept { on_time(); }) {
    finding_.is_first = kind == SelfTest::kDevice;
    // Most doubts about a volume are over before then, and cost no process.
    timer_.arm(runtime::now() +
               (kind == SelfTest::kVolume ? plan.pace.interval : Duration::zero()));
}

void DiskTrial::on_time() noexcept {
    if (!waited_) return begin();
    *waited_ += kWaitStep;
    if (*waited_ >= plan_.pace.lasting)
        return tell(
            {Ailment::kHangs, fmt::format("the disk {}{} does not answer",
                                          kind_ == SelfTest::kDevice ? "" : "of ", directory_)});
    timer_.arm(runtime::now() + kWaitStep);
    if (finding_.ailment < Ailment::kLate)
        tell({.ailment = Ailment::kLate, .is_first = finding_.is_first});
}

void DiskTrial::begin() {
    if (kind_ == SelfTest::kVolume && !plan_.doubted.contains(directory_) &&
        tests_ % kTurnsPerIdleTest != 0) {
        ++tests_;
        return end(finding_);
    }
    if (!process_.runs())
        process_.start({.argv = {"hb-selftest", directory_},
                        .program = runtime::kOwnProgram,
                        .death_signal = SIGKILL});
    // Only a write shows that a disk which has failed a write works again.
    const bool writes =
        tests_ % kTestsPerWrite == 0 || plan_.must_write || finding_.ailment == Ailment::kFails;
    ++tests_;
    const SelfTest test = kind_ == SelfTest::kRead && writes ? SelfTest::kWrite : kind_;
    process_.send(std::string(1, static_cast<char>(test)));
    waited_ = Duration::zero();
    timer_.arm(runtime::now() + kWaitStep);
}

void DiskTrial::exited(const runtime::ChildEnd& last) {
    const auto& status = last.status;
    // That somebody has killed the process is no fault of the host.
    if (status && status->signalled && (status->code == SIGKILL || status->code == SIGTERM))
        return end(finding_);
    end({Ailment::kNoProcesses,
         fmt::format("it cannot {} ({})", status ? "run hb-selftest" : "start a process",
                     last.why())});
}

void DiskTrial::read(std::string_view bytes) {
    SelfTestResult result;
    if (bytes.size() != sizeof result) return;
    std::memcpy(static_cast<void*>(&result), bytes.data(), sizeof result);
    end(kind_ == SelfTest::kDevice ? finding_of_device(result.disk, directory_)
                                   : finding_of(result, directory_));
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
