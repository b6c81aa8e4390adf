// hactl node reset: sets the configuration and the stored state of this host aside.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdio>

#include "common/config/data_spec.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/hactl/setup/join_talk.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {
namespace {

// ha.cf comes first, so that the suite does not start after an interruption.
std::vector<std::string> files_of_cluster(const Session& session) {
    std::vector<std::string> paths;
    for (const std::string_view name : kGivenFiles)
        paths.push_back(fmt::format("{}/{}", session.config_dir, name));
    for (const StateRow& row : kStateTable) {
        // These describe what stays on the host: copies of data, and resources that may still run.
        using enum StateFile;
        if (row.file == kData || row.file == kDataMarks || row.file == kGroups ||
            row.file == kCalls || row.file == kRoutes)
            continue;
        paths.push_back(state_path(
            row.survives == Survives::kPowerLoss ? session.state_dir : session.run_dir, row.file));
    }
    std::erase_if(paths, [](const std::string& path) { return ::access(path.c_str(), F_OK) != 0; });
    return paths;
}

}  // namespace

ExitCode run_node_reset(const Session& session) {
    const config::Settings settings = config::load_directory(session.config_dir).settings;
    if (const auto data = config::data_specs(settings); !data.empty())
        refuse(fmt::format(
            "this cluster replicates {}. Run 'hactl data remove GROUP' first, while ha-suite runs",
            data.front().name));
    const runtime::UniqueFd lock(
        ::open((session.run_dir + "/suite.lock").c_str(), O_RDONLY | O_CLOEXEC));
    if (lock && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
        refuse(
            "ha-suite is running on this host. Run 'systemctl stop ha-suite' first, which also "
            "stops the groups here");
    const std::vector<std::string> paths = files_of_cluster(session);
    if (paths.empty()) {
        fmt::print("Nothing has changed: this host belongs to no cluster.\n");
        return ExitCode::kDone;
    }
    const std::string suffix = fmt::format(".before-reset-{}", runtime::wall_time().seconds);
    const auto plan = [&] {
        std::string text = fmt::format(
            "This host will forget its cluster. These files will get the suffix {}:\n", suffix);
        for (const std::string& path : files_of_cluster(session)) {
            must(check_writable(path));
            text += fmt::format("  {}\n", path);
        }
        return Plan{text, Consent::kNeeded, "these files would be set aside"};
    };
    if (!session.decide(plan)) return ExitCode::kDone;
    const Uninterrupted all_files;
    for (const std::string& path : paths)
        if (std::rename(path.c_str(), (path + suffix).c_str()) != 0)
            refuse(errno_failure("cannot rename " + path).error().text);
    for (const std::string& unit : moving_units(settings))
        fmt::print("To run {0} without a cluster: systemctl enable --now {0}\n", unit);
    fmt::print("This host is ready for 'hactl init' or 'hactl join'.\n");
    return ExitCode::kDone;
}

}  // namespace hb::hactl
