#include "daemons/hb-postgresql/programs.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <array>
#include <csignal>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

std::vector<char*> pointers_to(const Words& words) {
    std::vector<char*> pointers;
    for (const auto& word : words)
        pointers.push_back(const_cast<char*>(word.c_str()));
    pointers.push_back(nullptr);
    return pointers;
}

pid_t spawn(const Words& command, const Words& environment, const Path& directory, int output,
            bool lives_on) {
    if (::access(command[0].c_str(), X_OK) != 0) fail_with_errno("run", command[0]);
    const auto arguments = pointers_to(command);
    const auto variables = pointers_to(environment);
    const pid_t child = ::fork();
    if (child < 0) fail_with_errno("run", command[0]);
    if (child > 0) return child;
    if (lives_on)
        ::setsid();
    else
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
    ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
    ::closefrom(3);
    if (::chdir(directory.c_str()) == 0) ::execve(arguments[0], arguments.data(), variables.data());
    ::perror(arguments[0]);
    ::_exit(127);
}

}  // namespace

pid_t launch(const Words& command, const Words& environment, const Path& directory,
             const Path& log) {
    const runtime::UniqueFd output(
        ::open(log.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640));
    if (!output) fail_with_errno("write", log);
    return spawn(command, environment, directory, output.get(), true);
}

void run_tool(const Words& command, const Words& environment,
              const std::function<void(std::string_view)>& take_line) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) fail_with_errno("run", command[0]);
    const runtime::UniqueFd reading(ends[0]);
    runtime::UniqueFd writing(ends[1]);
    const pid_t child = spawn(command, environment, "/", writing.get(), false);
    writing.reset();
    std::string tail;
    std::string line;
    std::array<char, 4096> buffer{};
    for (ssize_t got = 0; (got = ::read(reading.get(), buffer.data(), buffer.size())) > 0;) {
        for (const char c : std::string_view(buffer.data(), static_cast<std::size_t>(got))) {
            if (c != '\n' && c != '\r') {
                line += c;
                continue;
            }
            if (take_line) take_line(line);
            tail.append(std::exchange(line, "")) += '\n';
        }
        if (tail.size() > 65536) tail.erase(0, 32768);
    }
    int status = 0;
    if (::waitpid(child, &status, 0) != child || status != 0)
        fail("{} failed: {}", Path(command[0]).filename().string(), last_complaint(tail + line));
}

std::string last_complaint(std::string_view output) {
    std::string complaint;
    std::string_view last = "no error message was found";
    bool follows_complaint = false;
    while (!output.empty()) {
        const auto line = take_until(output, '\n');
        if (!line.empty()) last = line;
        if (const auto at = line.find("DETAIL:  "); at != line.npos && follows_complaint)
            complaint.append(": ").append(line.substr(at + 9));
        follows_complaint = false;
        // Clients that knock too early are no reason for anything.
        if (line.contains("the database system is")) continue;
        for (const std::string_view level : {"FATAL:  ", "PANIC:  ", "error: "}) {
            const auto at = line.find(level);
            if (at == line.npos) continue;
            complaint = line.substr(at + level.size());
            follows_complaint = true;
        }
    }
    return complaint.empty() ? std::string(last) : complaint;
}

}  // namespace hb::postgresql
