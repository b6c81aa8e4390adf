#include "common/runtime/program.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {
namespace {

std::vector<char*> c_strings_of(std::vector<std::string>& words) {
    std::vector<char*> pointers;
    for (std::string& word : words)
        pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

int await_program(pid_t pid) {
    if (pid < 0) return kNotStarted;
    int status = -1;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : kEndedBySignal;
}

}  // namespace

std::string find_in_path(const std::string& name) {
    const char* const path = std::getenv("PATH");
    const std::string directories =
        std::string(path != nullptr ? path : "") + ":/usr/sbin:/sbin:/usr/bin:/bin:/usr/lib";
    for (const std::string_view directory : split(directories, ':')) {
        std::string file = std::string(directory) + "/" + name;
        if (directory.starts_with('/') && ::access(file.c_str(), X_OK) == 0) return file;
    }
    return {};
}

pid_t start_program(Invocation invocation) {
    using enum Invocation::Bond;
    const std::vector<char*> arguments = c_strings_of(invocation.words);
    std::vector<char*> variables;
    if (invocation.environment) variables = c_strings_of(*invocation.environment);
    if (const pid_t child = ::fork(); child != 0) return child;
    if (invocation.output >= 0) {
        ::dup2(invocation.output, STDOUT_FILENO);
        ::dup2(invocation.errors >= 0 ? invocation.errors : invocation.output, STDERR_FILENO);
    }
    if (invocation.bond == kLivesOn) ::setsid();
    if (invocation.bond == kDiesWithCaller) ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (invocation.bond != kShares) {
        sigset_t none;
        ::sigemptyset(&none);
        ::sigprocmask(SIG_SETMASK, &none, nullptr);
        ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
        ::closefrom(3);
    }
    if ((!invocation.prepare || invocation.prepare()) &&
        (invocation.directory == "." || ::chdir(invocation.directory.c_str()) == 0))
        ::execvpe(arguments[0], arguments.data(), variables.empty() ? environ : variables.data());
    if (invocation.bond != kShares) ::perror(arguments[0]);
    ::_exit(kNotStarted);
}

bool read_lines(int input, const TakeLine& take_line) {
    std::string line;
    std::array<char, 4096> buffer{};
    for (;;) {
        const ssize_t got = ::read(input, buffer.data(), buffer.size());
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return line.empty() || take_line(line);
        for (const char c : std::string_view(buffer.data(), static_cast<std::size_t>(got))) {
            if (c != '\n' && c != '\r')
                line += c;
            else if (!take_line(std::exchange(line, "")))
                return false;
        }
    }
}

int follow_program(Invocation invocation, const TakeLine& take_line) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return kNotStarted;
    const UniqueFd reader(ends[0]);
    invocation.output = ends[1];
    const pid_t pid = start_program(std::move(invocation));
    ::close(ends[1]);
    if (pid < 0 || read_lines(reader.get(), take_line)) return await_program(pid);
    ::kill(pid, SIGKILL);
    await_program(pid);
    return 0;
}

int run_program(std::vector<std::string> words, std::string* output) {
    if (output == nullptr) return await_program(start_program({.words = std::move(words)}));
    return follow_program({.words = std::move(words), .environment = std::vector<std::string>()},
                          [output](std::string_view line) {
                              output->append(line).push_back('\n');
                              return true;
                          });
}

}  // namespace hb::runtime
