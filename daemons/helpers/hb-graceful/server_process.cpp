#include "daemons/helpers/hb-graceful/server_process.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <thread>

#include "common/base/text.hpp"
#include "common/model/drain.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::graceful {
namespace {

std::string proc_text(pid_t pid, const std::string& file) {
    return runtime::read_state_file(fmt::format("/proc/{}/{}", pid, file))
        .value_or(std::nullopt)
        .value_or("");
}

bool runs_program(pid_t pid, const config::KnownProgram& server) {
    return proc_text(pid, "comm") == fmt::format("{}\n", server.name);
}

// The kernel counts in whole ticks. This is the end of the tick, so that a file which was written
// just before a reload does not seem newer.
std::optional<MonoTime> start_of(pid_t pid) {
    constexpr std::size_t kStartField = 20;  // behind the name
    const std::string text = proc_text(pid, "stat");
    const std::vector<std::string_view> fields =
        split(std::string_view(text).substr(text.rfind(')') + 1), ' ');
    const auto ticks =
        fields.size() > kStartField ? whole_number<long>(fields[kStartField]) : std::nullopt;
    if (!ticks) return std::nullopt;
    return MonoTime(Duration(1s) / ::sysconf(_SC_CLK_TCK) * (*ticks + 1));
}

bool catches(pid_t pid, int signal) {
    constexpr std::string_view kCaught = "SigCgt:\t";
    const std::string status = proc_text(pid, "status");
    for (const std::string_view line : split(status, '\n'))
        if (line.starts_with(kCaught))
            return (whole_number<std::uint64_t>(line.substr(kCaught.size()), 16).value_or(0) &
                    (std::uint64_t{1} << (signal - 1))) != 0;
    return false;
}

}  // namespace

Result<ServerProcess> ServerProcess::find(const std::string& unit,
                                          const config::KnownProgram& server) {
    std::string said;
    runtime::run_program({"systemctl", "show", "--value", "--property=MainPID", "--", unit}, &said);
    const pid_t pid = whole_number<pid_t>(said.substr(0, said.find('\n'))).value_or(0);
    runtime::UniqueFd handle(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    if (!handle) return failure(fmt::format("systemd names no main process of {}", unit));
    if (!runs_program(pid, server))
        return failure(fmt::format("the main process of {} is not {} itself", unit, server.name));
    return ServerProcess(server, pid, std::move(handle));
}

ServerProcess::Workers ServerProcess::workers() const {
    Workers found;
    const std::string children = proc_text(pid_, fmt::format("task/{}/children", pid_));
    for (const std::string_view word : split(children, ' ')) {
        const auto pid = whole_number<pid_t>(word);
        if (!pid || !runs_program(*pid, *server_)) continue;
        // A worker that has ended has no title, and nginx renames those of an earlier reload.
        const std::string title = proc_text(*pid, "cmdline");
        if (title.empty() || title.contains("is shutting down")) continue;
        if (const auto start = start_of(*pid)) found.emplace(*start, *pid);
    }
    return found;
}

// systemd's time of the last reload would count a failed one, and miss `nginx -s reload`, which is
// what certbot runs.
Result<MonoTime> ServerProcess::loaded() const {
    const Workers all = workers();
    if (all.empty()) return failure(fmt::format("{} has no worker processes", server_->name));
    return server_->reload->replaces_workers ? all.begin()->first : all.rbegin()->first;
}

// The main process has a socket if its command line has "-S PATH[,OPTION]...", as on Debian.
Result<void> ServerProcess::expect_nothing_set_by_hand() const {
    if (!server_->reload->has_server_states) return {};
    const std::string command_line = proc_text(pid_, "cmdline");
    const std::vector<std::string_view> words = split(command_line, '\0');
    const auto option = std::ranges::find(words, "-S");
    if (words.end() - option < 2)
        return failure("HAProxy cannot be asked for its state, as it runs without the option -S");
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    std::string_view path = split(*(option + 1), ',').front();
    if (path.starts_with("unix@")) std::ignore = take_until(path, '@');
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    constexpr std::string_view kQuestion = "@1 show servers state\n";
    constexpr timeval kPatience{.tv_sec = 2, .tv_usec = 0};
    const runtime::UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    for (const int direction : {SO_RCVTIMEO, SO_SNDTIMEO})
        ::setsockopt(socket.get(), SOL_SOCKET, direction, &kPatience, sizeof kPatience);
    if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        ::send(socket.get(), kQuestion.data(), kQuestion.size(), MSG_NOSIGNAL) < 0 ||
        ::shutdown(socket.get(), SHUT_WR) != 0)
        return errno_failure("HAProxy cannot be asked for its state");
    std::string answer;
    std::array<char, 4096> part{};
    for (ssize_t size = 0; (size = ::recv(socket.get(), part.data(), part.size(), 0)) != 0;) {
        if (size < 0) return errno_failure("HAProxy does not tell its state");
        answer.append(part.data(), static_cast<std::size_t>(size));
    }
    const std::string why = config::state_against_reload(answer);
    return why.empty() ? Result<void>() : failure(why);
}

Result<void> ServerProcess::replace(const Workers& old) const {
    const int signal =
        server_->reload->signal == config::GentleReload::Signal::kHangUp ? SIGHUP : SIGUSR2;
    bool is_sent = false;
    for (const MonoTime end = runtime::now() + kReloadTime; runtime::now() < end;
         std::this_thread::sleep_for(10ms)) {
        if (!std::ranges::includes(old, workers())) return {};
        // HAProxy ignores the signal while it is finishing another reload.
        if (is_sent || !catches(pid_, signal)) continue;
        if (::syscall(SYS_pidfd_send_signal, handle_.get(), signal, nullptr, 0) != 0)
            return errno_failure(fmt::format("{} cannot be signalled", server_->name));
        is_sent = true;
    }
    return failure(fmt::format("{} has not reloaded within {}; see its log", server_->name,
                               to_string(kReloadTime)));
}

}  // namespace hb::graceful
