// Filesystem: the three actions, from the core's decisions and the system calls.
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/agents/signals.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-agent/agent.hpp"
#include "daemons/agents/hb-agent/filesystem_core.hpp"
#include "daemons/agents/hb-agent/filesystem_stop.hpp"
#include "daemons/agents/hb-agent/filesystem_system.hpp"

namespace hb::agent {
namespace {

using namespace filesystem;

constexpr Duration kUdevTime = 5s;  // a device that has just come has its names by then
constexpr unsigned kReadLevel = 10;
constexpr unsigned kWriteLevel = 20;

// As the other agents of this kind name it.
std::string status_file(const Call& call, const Request& request) {
    return fmt::format("{}/{}{}_{}", request.directory, call["statusfile_prefix"], call.instance,
                       host_name());
}

// Is what is seen at the directory, and was not there before the start?
bool is_new(const std::string& directory, const MountTable& before, const MountTable& table) {
    const MountEntry* seen = find_mount(table, directory);
    return seen != nullptr && std::ranges::find(before, seen->id, &MountEntry::id) == before.end();
}

// A start that failed leaves nothing mounted: another host is tried next.
Answer take_back(const Request& request, const MountTable& before, Duration patience,
                 Answer failed) {
    const Result<MountTable> table = read_mount_table();
    if (!table || !is_new(request.directory, before, *table)) return failed;
    if (unmount(request.directory, false, patience) != Unmounted::kYes)
        failed.reason += fmt::format(". The attempt to unmount {} also failed", request.directory);
    return failed;
}

Answer start_filesystem(const Call& call) {
    Request request = request_of(call);
    Result<MountTable> table = read_mount_table();
    if (!table) return {Code::kGenericError, table.error().text};
    const std::string written = request.directory;
    request.directory = real_directory(request.directory, *table);
    const Duration patience = std::min(kUdevTime, (call.deadline - runtime::now()) / 2);
    const Device device = find_device(request, *table, patience);
    if (const auto answer = before_start(request, device, *table)) return *answer;

    std::string fstype = request.fstype;
    if (fstype.empty() && !device.path.empty() && device.kind != DeviceKind::kBind)
        fstype = type_on(device.path);
    if (wants_fsck(request, device, fstype))
        if (Answer checked = check_and_repair(request, device, fstype);
            checked.code != Code::kSuccess)
            return checked;
    if (Answer links = check_links(written); links.code != Code::kSuccess) return links;
    if (Answer made = make_directory(request.directory); made.code != Code::kSuccess) return made;
    request.directory = real_directory(request.directory, *table);
    const MountTable before = std::move(*table);
    const auto fail = [&](Answer answer) {
        return take_back(request, before, (call.deadline - runtime::now()) / 2, std::move(answer));
    };
    if (Answer mounted = mount_device(request, device, fstype); mounted.code != Code::kSuccess)
        return fail(std::move(mounted));
    if (device.kind == DeviceKind::kBind) follow_source(request.directory);

    table = read_mount_table();
    if (!table) return fail({Code::kGenericError, table.error().text});
    Answer seen = filesystem::monitor(request, find_device(request, *table, {}), *table);
    if (seen.code == Code::kNotRunning)
        seen = {Code::kGenericError,
                fmt::format(
                    "mounting {} at {} seemed to succeed, but the mount is not in the mount table",
                    request.device, request.directory)};
    return seen.code == Code::kSuccess ? seen : fail(std::move(seen));
}

Answer stop_filesystem(const Call& call) {
    const Request request = request_of(call);
    if (call.check_level == kWriteLevel) {
        const Result<MountTable> table = read_mount_table();
        if (table && mounted_at(*table, request.directory) != nullptr) {
            std::error_code ignored;
            std::filesystem::remove(status_file(call, request), ignored);
        }
    }
    StopSettings settings{.term_signals = config::signals_of(call["term_signals"]),
                          .kill_signals = config::signals_of(call["kill_signals"])};
    settings.signal_delay =
        std::chrono::seconds(whole_number<unsigned>(call["signal_delay"]).value_or(1));
    return stop_all(request, settings, call.deadline);
}

Answer monitor_filesystem(const Call& call) {
    Request request = request_of(call);
    const Result<MountTable> table = read_mount_table();
    if (!table) return {Code::kGenericError, table.error().text};
    request.directory = real_directory(request.directory, *table);
    const Device device = find_device(request, *table, Duration::zero());
    Answer answer = filesystem::monitor(request, device, *table);
    const bool is_local = device.kind == DeviceKind::kBlock || device.kind == DeviceKind::kImage;
    if (answer.code == Code::kSuccess && is_local) answer = open_directory(request.directory);
    if (answer.code == Code::kSuccess && is_local)
        answer = accepts_writes(*mounted_at(*table, request.directory));
    if (answer.code == Code::kSuccess && call.check_level == kReadLevel &&
        device.kind == DeviceKind::kBlock)
        answer = read_device(mounted_at(*table, request.directory)->source);
    if (answer.code == Code::kSuccess && call.check_level == kWriteLevel)
        answer = write_status_file(status_file(call, request), call.instance + "\n", is_local);
    return answer;
}

}  // namespace

const Agent kFilesystemActions = {"Filesystem", start_filesystem, stop_filesystem,
                                  monitor_filesystem};

}  // namespace hb::agent
