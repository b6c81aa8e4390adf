#include "daemons/hb-master/mount_guard.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <ranges>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/host/fstab.hpp"
#include "common/config/host/mount_units.hpp"
#include "common/config/secrets.hpp"
#include "common/config/shared_disks.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-master/files_watch.hpp"
#include "daemons/lib/shared/pulled_mounts.hpp"

namespace hb::master {
namespace {

constexpr const char* kMountsCheck = "hb-mounts-check";
// Nothing tells of a new unit, or of a device that has appeared.
constexpr Duration kBetweenMountLooks = 5min;
constexpr Duration kBetweenTroubledLooks = 1min;
constexpr Duration kMountLookWithin = 5min;
constexpr std::size_t kMostMountTroubles = 4;  // the host's other troubles need room too

// Each line of the child has the number of a kind and two texts, with tabs between them.
constexpr auto kFstabEdited = HostTrouble::Kind::kUnknown;

void tell_of_mount(HostTrouble::Kind kind, const std::string& about, const std::string& text) {
    fmt::print("{}\t{}\t{}\n", std::to_underlying(kind), plain_text(about, 1000),
               plain_text(text, 1000));
    std::fflush(stdout);
}

std::string text_of_fstab() {
    return runtime::read_state_file(config::kFstab).value_or(std::nullopt).value_or("");
}

// Returns whether it has changed the file.
bool guard_fstab(const config::Settings& settings) {
    using enum config::BootMount::Cure;
    constexpr const char* kOldFile = ".before-ha-suite";
    const std::string before = text_of_fstab();
    const std::vector<config::BootMount> mounts = config::boot_mounts(settings, before);
    std::string edited = before;
    for (const config::BootMount& mount : std::views::reverse(mounts))  // an edit may add a line
        edited = config::with_cure(edited, mount);
    const Result<void> done =
        edited == before ? Result<void>()
                         : runtime::replace_keeping(config::kFstab, edited, kOldFile, ACCESSPERMS);
    for (const config::BootMount& mount : mounts)
        if (done && mount.cure <= kNoauto)
            tell_of_mount(
                kFstabEdited, "",
                fmt::format("line {1} of {0} has {2}, because {3}, even while another node runs "
                            "that group. The old file is {0}{4}",
                            config::kFstab, mount.line,
                            mount.cure == kComment ? "become a comment" : "got the option noauto",
                            mount.why, kOldFile));
    for (const config::BootMount& mount : config::boot_mounts(settings, text_of_fstab()))
        if (mount.cure != kOptional)
            tell_of_mount(HostTrouble::Kind::kMountsAtBoot,
                          fmt::format("{}:{}", config::kFstab, mount.line),
                          done ? mount.why : fmt::format("{} ({})", mount.why, done.error().text));
    return done && edited != before;
}

// The mount units that have the disk or the mount point of a Filesystem resource. One from fstab
// counts only if its line has gone, because systemd keeps it until it reloads its files.
std::vector<config::MountUnit> rival_mount_units(const config::Settings& settings,
                                                 const config::AgentDirectories& directories) {
    const std::string fstab = text_of_fstab();
    std::vector<config::Mount> disks;
    std::vector<std::string> of_units;
    for (const config::Group& group : settings.groups)
        for (const config::Resource& resource : group.resources)
            if (const auto mount = config::mount_of(resource); config::is_mount_unit(resource))
                of_units.push_back(mount->directory);
            else if (mount && mount->is_exclusive())
                disks.push_back(*mount);
    if (disks.empty()) return {};
    std::vector<config::MountUnit> all = config::all_mount_units(directories);
    std::erase_if(all, [&](const config::MountUnit& unit) {
        const auto is_rival_of = [&](const config::Mount& disk) {
            return disk.directory == unit.mount.directory || config::is_same_disk(disk, unit.mount);
        };
        return unit.mount.directory.empty() || std::ranges::none_of(disks, is_rival_of) ||
               std::ranges::contains(of_units, unit.mount.directory) ||
               (unit.is_from_fstab && config::has_line_for(fstab, unit.mount.directory));
    });
    return all;
}

}  // namespace

int guard_mounts(const Options& options) {
    using enum HostTrouble::Kind;
    ::prctl(PR_SET_NAME, kMountsCheck);
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);  // it reads the keys
    const auto texts =
        config::parse_file_set(std::string(std::istreambuf_iterator<char>(std::cin), {}));
    if (!texts) return kExitUsage;
    const config::Settings settings =
        config::load_directory(options.config_dir, options.node, {&*texts}).settings;
    const config::AgentDirectories directories = config::agent_directories(options.config_dir);
    const bool has_edited = guard_fstab(settings);
    if (std::error_code absent; !std::filesystem::exists(directories.systemd_runs, absent))
        return 0;
    // The reload unmounts nothing. systemd then knows a mounted disk from the kernel's table alone.
    if (std::string ignored;
        has_edited || std::ranges::any_of(rival_mount_units(settings, directories),
                                          &config::MountUnit::is_from_fstab))
        runtime::run_program({"systemctl", "daemon-reload"}, &ignored);
    for (const config::MountUnit& unit : rival_mount_units(settings, directories))
        tell_of_mount(kMountsAtBoot, unit.path,
                      "a mount unit has the device or the mount point of a Filesystem resource");
    const auto pulled = find_pulled_mounts(settings, directories);
    if (!pulled) return kExitFailed;
    for (const PulledMount& one : *pulled)
        tell_of_mount(one.is_listed ? kPullsMount : kUnlistedDisk,
                      one.is_listed ? one.unit : one.directory, one.text());
    const std::string path = state_path(options.run_dir, StateFile::kUnlistedMounts);
    const std::string text = unlisted_mounts_text(*pulled);
    if (text == runtime::read_state_file(path).value_or(std::nullopt).value_or("")) return 0;
    return runtime::replace_state_file(path, text) ? 0 : kExitFailed;
}

MountGuard::MountGuard(Suite& suite, std::function<void()> on_change)
    : suite_(suite),
      on_change_(std::move(on_change)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      timer_(suite.loop, [this]() noexcept { look(); }),
      child_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) { looked(end); },
                          .on_line = [this](std::string_view line) { take_line(line); }}) {}

// A look that is under way is left to end, because it may be between its edit and the reload.
void MountGuard::look_soon() {
    is_due_ = true;
    if (!child_.runs()) timer_.arm(runtime::now());
}

void MountGuard::look() noexcept {
    const Prepared& prepared = suite_.prepared;
    is_due_ = false;
    if (suite_.core.is_stopping() || program_.empty()) return;
    const auto may_mount = [](const config::Group& group) {
        return config::mounts_file_system(group) ||
               std::ranges::contains(group.resources, config::ResourceRole::kService,
                                     config::role_of);
    };
    if (std::ranges::none_of(prepared.loaded.settings.groups, may_mount)) {
        if (!std::exchange(troubles_, {}).empty()) on_change_();
        return;
    }
    runtime::ChildSpec spec = helper_of_master(prepared.options, program_, "--guard-mounts");
    spec.timeout = kMountLookWithin;
    spec.input = to_text(prepared.loaded.texts);
    found_.clear();
    child_.start(spec);
    config::wipe(spec.input);
}

void MountGuard::take_line(std::string_view line) {
    const auto number = whole_number<std::uint8_t>(take_until(line, '\t'));
    const std::string about(take_until(line, '\t'));
    if (!number) return;
    const auto kind = static_cast<HostTrouble::Kind>(*number);
    if (kind == kFstabEdited)
        suite_.log.log(Level::kNotice, "fstab-edited", std::string(line));
    else if (found_.size() < kMostMountTroubles &&
             !std::ranges::contains(found_, about, &HostTrouble::about))
        found_.push_back({kind, about, std::string(line)});
}

void MountGuard::looked(const runtime::ChildEnd& end) {
    if (end.ok() || found_.size() > troubles_.size()) troubles_ = found_;
    if (std::exchange(has_failed_, !end.ok()) && !end.ok() &&
        !std::ranges::contains(troubles_, kMountsCheck, &HostTrouble::about))
        troubles_.push_back({HostTrouble::Kind::kProgramFails, kMountsCheck, end.how});
    const bool is_well = end.ok() && troubles_.empty();
    timer_.arm(runtime::now() + (is_due_   ? Duration()
                                 : is_well ? kBetweenMountLooks
                                           : kBetweenTroubledLooks));
    on_change_();
}

}  // namespace hb::master
