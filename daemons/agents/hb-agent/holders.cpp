#include "daemons/agents/hb-agent/holders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "common/base/text.hpp"
#include "common/runtime/process_stat.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-agent/mount_tree.hpp"
#include "daemons/agents/hb-agent/open_files.hpp"

namespace hb::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostNamed = 5;
constexpr char kBetween = '\x1f';  // fields of a record; a record ends with a zero
constexpr std::uint64_t kKernelThread = 0x00200000;  // PF_KTHREAD of the kernel

using Tell = std::function<void(const Holder&)>;

std::string first_line(const std::string& path) {
    std::ifstream file(path);
    std::string line;
    std::getline(file, line);
    return line;
}

std::string user_of(const std::string& process) {
    struct stat status{};
    if (::stat(process.c_str(), &status) != 0) return "?";
    const struct passwd* entry = ::getpwuid(status.st_uid);
    return entry != nullptr ? entry->pw_name : std::to_string(status.st_uid);
}

runtime::ProcessStat facts_of(pid_t pid) {
    return runtime::read_process_stat(pid).value_or(runtime::ProcessStat{});
}

std::vector<pid_t> processes() {
    std::vector<pid_t> result;
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator("/proc", ignored)) {
        const std::string name = entry.path().filename();
        if (const auto pid = whole_number<pid_t>(name)) result.push_back(*pid);
    }
    return result;
}

// The file that a process runs, also when an upgrade has replaced it.
std::string program_of(pid_t pid) {
    constexpr std::string_view kReplaced = " (deleted)";
    std::string path = link_text(fmt::format("/proc/{}/exe", pid));
    if (path.ends_with(kReplaced)) path.resize(path.size() - kReplaced.size());
    return path;
}

// Processes that are not ended, whatever they hold.
class Spared {
  public:
    Spared() : suite_(program_of(::getpid())) {
        for (pid_t pid = ::getpid(); pid > 1 && ancestors_.insert(pid).second;)
            pid = facts_of(pid).parent;
    }
    // All daemons of the suite are one program file, this one.
    [[nodiscard]] bool has(pid_t pid) const {
        return pid <= 1 || ancestors_.contains(pid) || program_of(pid) == suite_;
    }

  private:
    std::string suite_;
    std::set<pid_t> ancestors_;
};

Holder holder_of(pid_t pid, const Spared& spared, std::string how) {
    const std::string process = fmt::format("/proc/{}", pid);
    const bool may_be_ended = !spared.has(pid);
    if (!may_be_ended) how += "; ha-suite will not kill this process";
    return {.pid = pid,
            .begun = facts_of(pid).started,
            .may_be_ended = may_be_ended,
            .command = first_line(process + "/comm"),
            .user = user_of(process),
            .how = std::move(how)};
}

std::string record_of(const Holder& holder) {
    std::string record =
        fmt::format("{1}{0}{2}{0}{3}{0}{4}{0}{5}{0}{6}", kBetween, holder.pid, holder.begun,
                    holder.may_be_ended ? 1 : 0, holder.command, holder.user, holder.how);
    record.push_back('\0');
    return record;
}

Holder read_record(std::string_view record) {
    std::array<std::string, 6> fields;
    for (std::string& field : fields) {
        const std::size_t cut = &field == &fields.back() ? record.npos : record.find(kBetween);
        field = record.substr(0, cut);
        record.remove_prefix(cut == record.npos ? record.size() : cut + 1);
    }
    return {.pid = std::atoi(fields[0].c_str()),
            .begun = std::strtoull(fields[1].c_str(), nullptr, 10),
            .may_be_ended = fields[2] == "1",
            .command = fields[3],
            .user = fields[4],
            .how = fields[5]};
}

// Runs `walk` in a child and gives back the holders that it had told of when its time was over.
std::vector<Holder> in_child(Duration patience, const std::function<void(const Tell&)>& walk) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return {};
    runtime::UniqueFd ours(ends[0]);
    runtime::UniqueFd theirs(ends[1]);
    const pid_t child = ::fork();
    if (child == 0) {
        walk([&](const Holder& holder) {
            const std::string record = record_of(holder);
            if (::write(theirs.get(), record.data(), record.size()) < 0) ::_exit(1);
        });
        ::_exit(0);
    }
    theirs.reset();
    std::string text;
    const MonoTime limit = runtime::now() + patience;
    while (child > 0) {
        struct pollfd wait = {.fd = ours.get(), .events = POLLIN, .revents = 0};
        const auto left = to_ms(limit - runtime::now());
        if (left <= 0 || ::poll(&wait, 1, static_cast<int>(left)) <= 0) break;
        std::array<char, 4096> buffer{};
        const ssize_t size = ::read(ours.get(), buffer.data(), buffer.size());
        if (size <= 0) break;
        text.append(buffer.data(), static_cast<std::size_t>(size));
    }
    if (child > 0) {
        ::kill(child, SIGKILL);
        ::waitpid(child, nullptr, WNOHANG);  // one that hangs in the kernel is not waited for
    }
    std::vector<Holder> result;
    for (std::size_t end; (end = text.find('\0')) != std::string::npos; text.erase(0, end + 1))
        result.push_back(read_record(std::string_view(text).substr(0, end)));
    return result;
}

// One process of each mount namespace; this one of its own.
std::map<std::string, pid_t> namespaces() {
    std::map<std::string, pid_t> result = {{link_text("/proc/self/ns/mnt"), ::getpid()}};
    std::set<std::string> whole = {link_text("/proc/self/ns/mnt")};
    for (const pid_t pid : processes()) {
        const std::string space = link_text(fmt::format("/proc/{}/ns/mnt", pid));
        if (space.empty() || whole.contains(space)) continue;
        // One with a root of its own does not see all mounts.
        if (link_text(fmt::format("/proc/{}/root", pid)) == "/") {
            result[space] = pid;
            whole.insert(space);
        } else {
            result.emplace(space, pid);
        }
    }
    return result;
}

// "/srv/a\040b", as /proc/swaps has it.
std::string plain(std::string_view text) {
    std::string result;
    for (std::size_t i = 0; i < text.size(); i++) {
        int code = 0;
        if (text[i] == '\\' && i + 3 < text.size() &&
            std::from_chars(&text[i + 1], &text[i + 4], code, 8).ptr == &text[i + 4]) {
            result += static_cast<char>(code);
            i += 3;
        } else {
            result += text[i];
        }
    }
    return result;
}

}  // namespace

std::vector<Holder> find_holders(const MountEntry& mount, Duration patience) {
    const Spared spared;
    return in_child(patience, [&](const Tell& tell) {
        std::map<std::string, MountTable> tables;
        std::vector<MountTable> all;
        for (const auto& [space, pid] : namespaces())
            if (Result<MountTable> table = read_mount_table(pid)) {
                all.push_back(*table);
                tables[space] = std::move(*table);
            }
        const std::set<int> ids = unmounted_with(mount, all);
        std::map<std::string, OpenFiles> files;
        for (const auto& [space, table] : tables)
            files.emplace(space, OpenFiles(table));
        for (const pid_t pid : processes()) {
            const auto known = files.find(link_text(fmt::format("/proc/{}/ns/mnt", pid)));
            if (known == files.end() || pid == ::getpid() ||
                (facts_of(pid).flags & kKernelThread) != 0)
                continue;
            if (const auto how = known->second.on_mount(pid, ids))
                tell(holder_of(pid, spared, *how));
        }
    });
}

std::vector<Holder> find_users(std::uint64_t device, Duration patience) {
    const Spared spared;
    return in_child(patience, [&](const Tell& tell) {
        for (const pid_t pid : processes())
            if (pid != ::getpid() && (facts_of(pid).flags & kKernelThread) == 0)
                if (const auto how = file_on_device(pid, device))
                    tell(holder_of(pid, spared, *how));
    });
}

std::vector<std::string> find_kernel_holders(const MountEntry& mount) {
    std::vector<std::string> result;
    const Result<MountTable> table = read_mount_table();
    if (!table) return result;
    const auto is_there = [&](const std::string& file) {
        const MountEntry* seen = file.starts_with('/') ? mount_of(*table, file) : nullptr;
        return seen != nullptr && seen->id == mount.id;
    };
    std::ifstream swaps("/proc/swaps");
    for (std::string line; std::getline(swaps, line);)
        if (const std::string file = plain(line.substr(0, line.find(' '))); is_there(file))
            result.push_back("swap file " + file);
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator("/sys/block", ignored)) {
        const std::string file = first_line(entry.path() / "loop/backing_file");
        if (is_there(file))
            result.push_back(
                fmt::format("/dev/{} with the file {}", entry.path().filename().string(), file));
    }
    return result;
}

void send_signal(const Holder& holder, int number) {
    if (!holder.may_be_ended) return;
    const runtime::UniqueFd process(static_cast<int>(::syscall(SYS_pidfd_open, holder.pid, 0)));
    if (process && facts_of(holder.pid).started == holder.begun)
        ::syscall(SYS_pidfd_send_signal, process.get(), number, nullptr, 0);
}

std::vector<Copy> find_copies(const std::function<bool(const MountEntry&)>& is_meant) {
    const Spared spared;
    std::vector<Copy> result;
    for (const auto& [space, pid] : namespaces()) {
        if (pid == ::getpid()) continue;
        const Result<MountTable> table = read_mount_table(pid);
        if (!table) continue;
        for (const MountEntry& entry : mounts_with(*table, is_meant))
            result.push_back({holder_of(pid, spared, entry.target), entry});
    }
    return result;
}

std::string describe(const std::vector<Holder>& holders) {
    std::string text;
    for (std::size_t i = 0; i < std::min(holders.size(), kMostNamed); i++)
        text += fmt::format("{}{} (pid {}, user {}; {})", i == 0 ? "" : ", ", holders[i].command,
                            holders[i].pid, holders[i].user, holders[i].how);
    if (holders.size() > kMostNamed)
        text += fmt::format(" and {} more", holders.size() - kMostNamed);
    return text;
}

}  // namespace hb::agent
