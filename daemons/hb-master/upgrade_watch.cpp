#include "daemons/hb-master/upgrade_watch.hpp"

#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <filesystem>

#include "common/runtime/system_clock.hpp"

namespace hb::master {

namespace {

constexpr Duration kUpgradeLook = 60s;

// Watches the directories of the program's link and of its file. Empty if the kernel refuses.
runtime::UniqueFd watch_new_files(const std::filesystem::path& program) {
    runtime::UniqueFd changes(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    std::error_code missing;
    for (const auto& path : {program, std::filesystem::canonical(program, missing)})
        if (!changes || ::inotify_add_watch(changes.get(), path.parent_path().c_str(),
                                            IN_CREATE | IN_MOVED_TO) < 0)
            return {};
    return changes;
}

}  // namespace

UpgradeWatch::UpgradeWatch(Suite& suite)
    : suite_(suite),
      path_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      running_(installed()),
      changes_(watch_new_files(path_)),
      changed_(suite.loop, [this](runtime::Readiness) noexcept { look(); }),
      again_(suite.loop, [this]() noexcept { look(); }) {
    if (changes_) changed_.watch(changes_.get(), runtime::Interest::kRead);
    look();
}

std::optional<UpgradeWatch::FileId> UpgradeWatch::installed() const {
    struct stat file{};
    if (::stat(path_.c_str(), &file) != 0) return std::nullopt;
    return FileId(file.st_dev, file.st_ino);
}

void UpgradeWatch::look() noexcept {
    // Which file has changed is of no interest. What does not fit makes the loop call again.
    std::array<char, sizeof(inotify_event) + NAME_MAX + 1> events{};
    if (!changes_)
        again_.arm(runtime::now() + kUpgradeLook);
    else if (::read(changes_.get(), events.data(), events.size()) < 0)
        return;
    const std::optional<FileId> now = installed();
    if (!now) return;  // between two steps of an installation
    const bool are_replaced = now != running_;
    if (std::exchange(are_replaced_, are_replaced) == are_replaced) return;
    if (are_replaced)
        suite_.log.log(Level::kNotice, "restart-due",
                       "the ha-suite binaries were replaced on disk; the old version keeps running "
                       "until you run 'hactl upgrade'");
    tell();
}

void UpgradeWatch::tell_newcomer() {
    if (are_replaced_) tell();
}

void UpgradeWatch::tell() {
    if (DaemonProcess* membership = suite_.find(Program::kMembership))
        membership->send(ipc::ProgramsOnDisk{are_replaced_});
}

}  // namespace hb::master
