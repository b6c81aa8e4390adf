#include "daemons/guards/hb-health/process_list.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <filesystem>
#include <ranges>
#include <vector>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/guards/hb-health/process_name.hpp"

namespace hb::health {

namespace {

// Empty: the process has gone, or is hidden.
std::string head_of_file(const std::filesystem::path& path) {
    const runtime::UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, 4096> bytes;
    const ssize_t got = file ? ::read(file.get(), bytes.data(), bytes.size()) : 0;
    return {bytes.data(), got > 0 ? static_cast<std::size_t>(got) : 0};
}

bool is_process_of(const std::filesystem::path& directory, const std::string& name) {
    // The kernel makes `comm` much faster than `stat`.
    if (head_of_file(directory / "comm") != name.substr(0, kCommBytes) + "\n") return false;
    if (!is_alive(head_of_file(directory / "stat"))) return false;
    if (name.size() <= kCommBytes) return true;
    std::error_code error;  // only its own user and root can read the link
    return names_program(head_of_file(directory / "cmdline"), name) ||
           std::filesystem::read_symlink(directory / "exe", error).filename() == name;
}

}  // namespace

bool process_runs(const std::string& name) {
    std::error_code error;
    const std::filesystem::directory_iterator end;
    for (std::filesystem::directory_iterator at("/proc", error); at != end; at.increment(error)) {
        const auto pid = whole_number<pid_t>(at->path().filename().native());
        if (pid && *pid != ::getpid() && is_process_of(at->path(), name)) return true;
    }
    return false;
}

void kill_descendants(pid_t pid) {
    std::vector<pid_t> family = {pid};
    // Each is stopped before its children are listed, so that it can neither fork nor reap them.
    for (std::size_t i = 0; i < family.size(); ++i) {
        if (::kill(family[i], SIGSTOP) != 0) continue;
        std::error_code error;
        const std::filesystem::directory_iterator end;
        for (std::filesystem::directory_iterator task(
                 "/proc/" + std::to_string(family[i]) + "/task", error);
             task != end; task.increment(error)) {
            const std::string children = head_of_file(task->path() / "children");
            // Each number is followed by a blank, unless the list was cut off.
            for (std::string_view left = children; left.contains(' ');)
                if (const auto child = whole_number<pid_t>(take_until(left, ' ')))
                    family.push_back(*child);
        }
    }
    for (const pid_t member : family | std::views::reverse)
        ::kill(member, SIGKILL);
}

}  // namespace hb::health
