#include "daemons/hb-resource/host/processes.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <ranges>
#include <vector>

#include "common/runtime/cgroup.hpp"

namespace hb::resource {
namespace {

// A server may have thousands of threads, and the event loop waits while they are read.
constexpr int kMostThreadsRead = 256;

std::vector<std::string> cgroups_in(const std::string& path) {
    std::vector<std::string> found;
    std::error_code gone;
    for (std::filesystem::directory_iterator at(path, gone), end; !gone && at != end;
         at.increment(gone))
        if (std::error_code unknown; at->is_directory(unknown)) found.push_back(at->path());
    return found;
}

std::vector<std::shared_ptr<runtime::Cgroup>> open_cgroups(const std::string& top) {
    std::vector<std::shared_ptr<runtime::Cgroup>> all;
    std::vector<std::string> paths{top};
    for (std::size_t i = 0; i < paths.size(); ++i) {
        const auto opened = runtime::Cgroup::open(paths[i]);
        if (!opened) continue;
        all.push_back(*opened);
        std::ranges::move(cgroups_in(paths[i]), std::back_inserter(paths));
    }
    return all;
}

std::vector<pid_t> threads_of(const std::string& path) {
    std::vector<pid_t> all;
    for (const auto& cgroup : open_cgroups(path))
        std::ranges::copy(cgroup->threads(), std::back_inserter(all));
    return all;
}

// /proc/PID/stat would wait for a process that is stuck in its exec. This file does not.
std::string status_field(pid_t thread, const std::string& name) {
    std::ifstream status("/proc/" + std::to_string(thread) + "/status");
    for (std::string line; std::getline(status, line);)
        if (line.starts_with(name + ":\t")) return line.substr(name.size() + 2);
    return {};
}

bool can_run_again(pid_t thread) {
    const std::string pending = status_field(thread, "SigPnd");
    std::uint64_t signals = 0;
    std::from_chars(pending.data(), pending.data() + pending.size(), signals, 16);
    // A thread that has taken the signal is exiting, and soon gives its memory back.
    return (signals >> (SIGKILL - 1) & 1U) == 0 && !status_field(thread, "VmSize").empty();
}

bool controls_container(pid_t thread) {
    constexpr std::array kPrograms{"docker",  "podman", "conmon",  "containerd",
                                   "nerdctl", "lxc",    "libvirt", "virsh"};
    const std::string name = status_field(thread, "Name");
    return std::ranges::any_of(kPrograms,
                               [&](const char* program) { return name.starts_with(program); });
}

}  // namespace

std::string cgroup_of_unit(const std::string& unit) {
    std::vector<std::string> slices{"/sys/fs/cgroup/system.slice", "/sys/fs/cgroup",
                                    "/sys/fs/cgroup/unified"};
    for (std::size_t i = 0; i < slices.size(); ++i) {
        if (std::string path = slices[i] + "/" + unit; runtime::Cgroup::open(path)) return path;
        for (std::string& below : cgroups_in(slices[i]))
            if (below.ends_with(".slice") && below != slices.front())
                slices.push_back(std::move(below));
    }
    return {};
}

std::set<std::uint64_t> cgroup_ids(const std::string& path) {
    std::set<std::uint64_t> ids;
    for (const auto& cgroup : open_cgroups(path))
        ids.insert(cgroup->id());
    return ids;
}

bool holds_whole_service(const std::string& path) {
    const std::vector<pid_t> threads = threads_of(path);
    return !threads.empty() &&
           std::ranges::none_of(threads | std::views::take(kMostThreadsRead), controls_container);
}

std::set<std::string> waiting_threads(const std::set<std::string>& paths, std::string_view states) {
    std::set<std::string> marks;
    for (const std::string& path : paths)
        for (const pid_t thread : threads_of(path) | std::views::take(kMostThreadsRead))
            if (status_field(thread, "State").find_first_of(states) == 0)
                marks.insert(std::to_string(thread) + " " +
                             status_field(thread, "voluntary_ctxt_switches"));
    return marks;
}

bool kill_for_good(const std::string& path) {
    const auto cgroup = runtime::Cgroup::open(path);
    std::error_code unknown;
    if (!cgroup) return !std::filesystem::exists(path, unknown) && !unknown;
    (*cgroup)->kill();
    return std::ranges::none_of(threads_of(path), can_run_again);
}

}  // namespace hb::resource
