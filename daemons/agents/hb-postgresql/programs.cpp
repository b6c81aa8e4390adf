#include "daemons/agents/hb-postgresql/programs.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-postgresql/deadline.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

runtime::UniqueFd open_log(const Path& log) {
    runtime::UniqueFd output(::open(log.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640));
    if (!output) fail_with_errno("write", log);
    return output;
}

}  // namespace

pid_t launch(const Words& command, const Words& environment, const Path& directory,
             const Path& log) {
    const auto output = open_log(log);
    if (::access(command[0].c_str(), X_OK) != 0) fail_with_errno("run", command[0]);
    const pid_t child = runtime::start_program(
        {command, runtime::Invocation::Bond::kLivesOn, environment, directory, output.get()});
    if (child < 0) fail_with_errno("run", command[0]);
    return child;
}

void run_server_alone(const Words& command, const Words& environment, const Path& log,
                      const std::function<void()>& meanwhile) {
    const auto prompts = open_log("/dev/null");
    const auto errors = open_log(log);
    const auto log_start = size_of(log);
    const pid_t child = runtime::start_program({command, runtime::Invocation::Bond::kDiesWithCaller,
                                                environment, "/", prompts.get(), errors.get()});
    if (child < 0) fail_with_errno("run", command[0]);
    int status = -1;
    wait_until(kUnlimited, [&] {
        meanwhile();
        return ::waitpid(child, &status, WNOHANG) != 0;
    });
    if (status != 0)
        fail("postgres failed: {}", last_complaint(read_text(log, log_start).value_or("")));
}

void run_tool(const Words& command, const Words& environment,
              const std::function<void(std::string_view)>& take_line, const Path& directory) {
    std::string tail;
    const auto keep_line = [&](std::string_view line) {
        if (take_line) take_line(line);
        tail.append(line) += '\n';
        if (tail.size() > 65536) tail.erase(0, 32768);
        return true;
    };
    if (runtime::follow_program(
            {command, runtime::Invocation::Bond::kDiesWithCaller, environment, directory},
            keep_line) != 0)
        fail("{} failed: {}", Path(command[0]).filename().string(), last_complaint(tail));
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
