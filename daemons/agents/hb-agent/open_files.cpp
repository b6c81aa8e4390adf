#include "daemons/agents/hb-agent/open_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-agent/filesystem_core.hpp"
#include "daemons/agents/hb-agent/mount_tree.hpp"

namespace hb::agent {
namespace {

using runtime::UniqueFd;

constexpr unsigned long kFileOfSocket = SIOCPROTOPRIVATE;  // SIOCUNIXFILE of linux/un.h
constexpr std::pair<const char*, const char*> kLinks[] = {{"/cwd", "its working directory is "},
                                                          {"/root", "its root is "},
                                                          {"/exe", "it runs the program "}};

// 0: the process or its file is gone.
int mount_in(const std::string& fdinfo) {
    constexpr std::string_view kName = "mnt_id:\t";
    std::ifstream file(fdinfo);
    for (std::string line; std::getline(file, line);)
        if (line.starts_with(kName))
            return whole_number<int>(line.substr(kName.size())).value_or(0);
    return 0;
}

int mount_of_file(const UniqueFd& file) {
    return mount_in(fmt::format("/proc/self/fdinfo/{}", file.get()));
}

// Each mapped file once: the link that leads to it, and its path. `look` answers: go on.
void each_mapped(pid_t pid,
                 const std::function<bool(const std::string&, const std::string&)>& look) {
    std::ifstream maps(fmt::format("/proc/{}/maps", pid));
    std::set<std::string> seen;
    for (std::string line; std::getline(maps, line);) {
        // from-to perms offset major:minor inode path
        unsigned long long from = 0;
        unsigned long long to = 0;
        int device = 0;
        int path = 0;
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the kernel wrote it
        if (std::sscanf(line.c_str(), "%llx-%llx %*s %*s %n%*s %*s %n", &from, &to, &device,
                        &path) != 2 ||
            path == 0 || line[static_cast<std::size_t>(path)] != '/')
            continue;
        if (!seen.insert(line.substr(static_cast<std::size_t>(device))).second) continue;
        if (!look(fmt::format("/proc/{}/map_files/{:x}-{:x}", pid, from, to),
                  line.substr(static_cast<std::size_t>(path))))
            return;
    }
}

std::vector<std::string> open_numbers(pid_t pid) {
    std::vector<std::string> result;
    std::error_code problem;
    std::filesystem::directory_iterator entries(fmt::format("/proc/{}/fd", pid), problem);
    for (; !problem && entries != std::filesystem::directory_iterator(); entries.increment(problem))
        result.push_back(entries->path().filename());
    return result;
}

// Of the process's network namespace: inode and path of what is bound to a path.
std::map<std::string, std::string> bound_sockets(pid_t pid) {
    std::map<std::string, std::string> result;
    std::ifstream file(fmt::format("/proc/{}/net/unix", pid));
    for (std::string line; std::getline(file, line);) {
        // number: references protocol flags type state inode path
        int inode = 0;
        int end = 0;
        int path = 0;
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the kernel wrote it
        std::sscanf(line.c_str(), "%*s %*s %*s %*s %*s %*s %n%*s%n %n", &inode, &end, &path);
        if (path > end && static_cast<std::size_t>(path) < line.size() &&
            line[static_cast<std::size_t>(path)] != '@')
            result[line.substr(static_cast<std::size_t>(inode),
                               static_cast<std::size_t>(end - inode))] =
                line.substr(static_cast<std::size_t>(path));
    }
    return result;
}

}  // namespace

std::string link_text(const std::string& path) {
    std::array<char, PATH_MAX> text{};
    const ssize_t size = ::readlink(path.c_str(), text.data(), text.size());
    return size <= 0 ? std::string() : std::string(text.data(), static_cast<std::size_t>(size));
}

std::optional<std::string> file_on_device(pid_t pid, std::uint64_t device) {
    const auto is_there = [device](const std::string& link) {
        struct statx status{};
        return ::statx(AT_FDCWD, link.c_str(), AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &status) ==
                   0 &&
               makedev(status.stx_dev_major, status.stx_dev_minor) == device;
    };
    const std::string process = fmt::format("/proc/{}", pid);
    for (const auto& [link, words] : kLinks)
        if (const std::string path = process + link; is_there(path))
            return fmt::format("{}{}", words, link_text(path));
    for (const std::string& number : open_numbers(pid))
        if (const std::string path = fmt::format("{}/fd/{}", process, number); is_there(path))
            return link_text(path);
    std::optional<std::string> result;
    each_mapped(pid, [&](const std::string& link, const std::string& path) {
        if (is_there(link)) result = "it has memory-mapped " + path;
        return !result;
    });
    return result;
}

const MountEntry* OpenFiles::by_path(const std::string& path) {
    const auto [known, is_new] = by_path_.emplace(path, nullptr);
    if (is_new) known->second = mount_of(table_, path);
    return known->second;
}

int OpenFiles::mount_behind(const std::string& link, const std::string& path) {
    const MountEntry* seen = by_path(path);
    const int by_name = seen == nullptr ? 0 : seen->id;
    if (seen != nullptr && filesystem::may_hang(seen->fstype)) return by_name;
    const UniqueFd file(::open(link.c_str(), O_PATH | O_CLOEXEC));
    if (file) return mount_of_file(file);
    return errno == EPERM ? by_name : 0;  // map_files wants more than root in a container has
}

int OpenFiles::mount_of_socket(pid_t pid, const std::string& name, const std::string& path) {
    const UniqueFd process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    if (!process) return 0;
    const UniqueFd socket(static_cast<int>(
        ::syscall(SYS_pidfd_getfd, process.get(), whole_number<int>(name).value_or(-1), 0)));
    if (!socket) return 0;
    const UniqueFd file(::ioctl(socket.get(), kFileOfSocket));
    if (file) return mount_of_file(file);
    const MountEntry* seen = path.starts_with('/') ? by_path(path) : nullptr;
    return seen == nullptr || errno != EPERM ? 0 : seen->id;
}

std::optional<std::string> OpenFiles::among_open(pid_t pid, const std::set<int>& ids) {
    constexpr std::string_view kSocket = "socket:[";
    for (const std::string& number : open_numbers(pid)) {
        std::string text = link_text(fmt::format("/proc/{}/fd/{}", pid, number));
        if (text.starts_with('/')) {
            if (ids.contains(mount_in(fmt::format("/proc/{}/fdinfo/{}", pid, number)))) return text;
            continue;
        }
        if (!text.starts_with(kSocket)) continue;
        const std::string network = link_text(fmt::format("/proc/{}/ns/net", pid));
        if (!sockets_.contains(network)) sockets_[network] = bound_sockets(pid);
        const auto& bound = sockets_[network];
        const auto found =
            bound.find(text.substr(kSocket.size(), text.size() - kSocket.size() - 1));
        if (found != bound.end() && ids.contains(mount_of_socket(pid, number, found->second)))
            return "its socket is " + found->second;
    }
    return std::nullopt;
}

std::optional<std::string> OpenFiles::among_mapped(pid_t pid, const std::set<int>& ids) {
    std::optional<std::string> result;
    each_mapped(pid, [&](const std::string& link, const std::string& path) {
        if (ids.contains(mount_behind(link, path))) result = "it has memory-mapped " + path;
        return !result;
    });
    return result;
}

std::optional<std::string> OpenFiles::on_mount(pid_t pid, const std::set<int>& ids) {
    for (const auto& [link, words] : kLinks) {
        const std::string path = fmt::format("/proc/{}{}", pid, link);
        const std::string text = link_text(path);
        if (!text.empty() && ids.contains(mount_behind(path, text))) return words + text;
    }
    if (auto how = among_open(pid, ids)) return how;
    return among_mapped(pid, ids);
}

}  // namespace hb::agent
