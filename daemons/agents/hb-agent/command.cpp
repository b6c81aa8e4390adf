#include "daemons/agents/hb-agent/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "common/runtime/program.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::agent {
namespace {

constexpr std::size_t kMostCommandLines = 1'000'000;

std::vector<std::string> lines_written_to(const runtime::UniqueFd& file) {
    std::vector<std::string> lines;
    ::lseek(file.get(), 0, SEEK_SET);
    runtime::read_lines(file.get(), [&](std::string_view line) {
        if (!line.empty()) lines.emplace_back(line);
        return lines.size() < kMostCommandLines;
    });
    return lines;
}

bool become_standard_input(std::string_view text) {
    const runtime::UniqueFd file(::memfd_create("input", MFD_CLOEXEC));
    return ::pwrite(file.get(), text.data(), text.size(), 0) == std::ssize(text) &&
           ::dup2(file.get(), STDIN_FILENO) >= 0;
}

void repeat_until_end_of(pid_t pid, const Meanwhile& meanwhile) {
    constexpr int kMilliseconds = 2000;
    const runtime::UniqueFd process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    pollfd end{.fd = process.get(), .events = POLLIN, .revents = 0};
    while (process && ::poll(&end, 1, kMilliseconds) == 0)
        meanwhile();
}

}  // namespace

std::string CommandResult::text() const {
    return fmt::format("{}", fmt::join(lines, "\n"));
}

Answer CommandResult::answer() const {
    if (ok()) return {};
    std::ranges::for_each(complaints, say);
    return {Code::kGenericError, complaints.empty()
                                     ? fmt::format("{} exited with the code {}", program, code)
                                     : complaints.back()};
}

// Files take the output, because a process that the program leaves behind would keep a pipe open.
CommandResult run_command(std::vector<std::string> words, const std::string& directory,
                          const Meanwhile& meanwhile, std::string_view input) {
    const auto give_input = [input] { return input.empty() || become_standard_input(input); };
    CommandResult result{.program = words.at(0), .code = runtime::kNotStarted};
    const runtime::UniqueFd output(::memfd_create("output", MFD_CLOEXEC));
    const runtime::UniqueFd errors(::memfd_create("errors", MFD_CLOEXEC));
    const pid_t pid =
        output && errors
            ? runtime::start_program({.words = std::move(words),
                                      .bond = runtime::Invocation::Bond::kDiesWithCaller,
                                      .directory = directory,
                                      .output = output.get(),
                                      .errors = errors.get(),
                                      .prepare = give_input})
            : -1;
    if (pid >= 0 && meanwhile) repeat_until_end_of(pid, meanwhile);
    int status = 0;
    if (pid < 0 || ::waitpid(pid, &status, 0) != pid) {
        result.complaints = {errno_answer("cannot run " + result.program).reason};
        return result;
    }
    result.code =
        WIFEXITED(status) ? WEXITSTATUS(status) : runtime::kEndedBySignal + WTERMSIG(status);
    result.lines = lines_written_to(output);
    result.complaints = lines_written_to(errors);
    return result;
}

}  // namespace hb::agent
