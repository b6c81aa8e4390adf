#include "daemons/hb-drbd/tools.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <fstream>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-drbd/orders.hpp"

namespace hb::drbd {
namespace {

constexpr const char* kModuleFile = "/proc/drbd";

[[noreturn]] void become(const Words& command, int output, int errors) {
    std::vector<char*> arguments;
    for (const std::string& word : command)
        arguments.push_back(const_cast<char*>(word.c_str()));
    arguments.push_back(nullptr);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(errors, STDERR_FILENO);
    ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
    ::execvp(arguments[0], arguments.data());
    ::dprintf(errors, "%s; install drbd-utils\n", std::strerror(errno));
    ::_exit(127);
}

// Returns false if `take_line` has had enough.
bool read_lines(int input, const std::function<bool(std::string_view)>& take_line) {
    std::string line;
    std::array<char, 4096> buffer{};
    for (ssize_t got = 0; (got = ::read(input, buffer.data(), buffer.size())) > 0;)
        for (const char c : std::string_view(buffer.data(), static_cast<std::size_t>(got))) {
            if (c != '\n')
                line += c;
            else if (!take_line(std::exchange(line, "")))
                return false;
        }
    return line.empty() || take_line(line);
}

// drbdadm gives advice on the rights that dopd needed, and ends by repeating the command.
std::string complaint_in(int errors) {
    Words lines;
    ::lseek(errors, 0, SEEK_SET);
    read_lines(errors, [&](std::string_view line) {
        const bool is_noise = line.empty() || line.starts_with(' ') || line.starts_with("WARN") ||
                              line.starts_with("Command '") ||
                              line.starts_with("dpkg-statoverride");
        if (!is_noise) lines.emplace_back(line.substr(line.starts_with('\t') ? 1 : 0));
        return true;
    });
    return lines.empty() ? "the command printed no error message"
                         : fmt::format("{}", fmt::join(lines, " "));
}

Words words_in(std::string_view text) {
    Words words;
    for (const std::string_view line : split(text, '\n'))
        for (const std::string_view word : split(line, ' '))
            if (!word.empty()) words.emplace_back(word);
    return words;
}

Words drbdadm_command(Words words, const std::string& resource) {
    words.emplace(words.begin(), "drbdadm");
    words.push_back(resource);
    return words;
}

}  // namespace

Result<void> follow_tool(const Words& command,
                         const std::function<bool(std::string_view)>& take_line) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return errno_failure(command[0]);
    const runtime::UniqueFd reading(ends[0]);
    runtime::UniqueFd writing(ends[1]);
    const runtime::UniqueFd errors(::memfd_create("errors", MFD_CLOEXEC));
    if (!errors) return errno_failure(command[0]);
    const pid_t child = ::fork();
    if (child < 0) return errno_failure(command[0]);
    if (child == 0) become(command, writing.get(), errors.get());
    writing.reset();
    const bool has_ended = read_lines(reading.get(), take_line);
    if (!has_ended) ::kill(child, SIGKILL);
    int status = 0;
    if ((::waitpid(child, &status, 0) == child && status == 0) || !has_ended) return {};
    return failure(
        fmt::format("'{}' failed: {}", fmt::join(command, " "), complaint_in(errors.get())));
}

Result<std::string> run_tool(const Words& command) {
    std::string output;
    const Result<void> ran = follow_tool(command, [&](std::string_view line) {
        output.append(line).push_back('\n');
        return true;
    });
    if (!ran) return std::unexpected(ran.error());
    return output;
}

Result<void> drbdadm(Words words, const std::string& resource) {
    return follow_tool(drbdadm_command(std::move(words), resource),
                       [](std::string_view) { return true; });
}

Result<std::string> ask_kernel(const Words& words, const std::string& resource) {
    KernelResource known{resource, present_state({resource}).value_or(State{}), is_drbd_9()};
    if (!known.is_drbd_9 && words.front() == "disconnect")
        known.shown = run_tool({"drbdsetup", "show", resource}).value_or("");
    const std::vector<Words> commands = kernel_commands(words, known);
    if (commands.empty()) return run_tool(drbdadm_command(words, resource));
    std::string output;
    for (const Words& command : commands) {
        Result<std::string> said = run_tool(command);
        if (!said) return said;
        output += *said;
    }
    return output;
}

Result<void> tell_kernel(const Words& words, const std::string& resource) {
    if (const auto said = ask_kernel(words, resource); !said) return std::unexpected(said.error());
    return {};
}

bool is_drbd_9() {
    std::string line;
    std::getline(std::ifstream(kModuleFile), line);
    return line.starts_with("version: 9");
}

Result<std::string> present_events() {
    if (::access(kModuleFile, F_OK) != 0) return std::string();
    return run_tool({"drbdsetup", "events2", "--now", "--statistics", "all"});
}

Result<State> present_state(const Words& resources) {
    const Result<std::string> events = present_events();
    if (!events) return std::unexpected(events.error());
    return state_of(*events, resources);
}

Result<Words> resources_of(const std::string& instance) {
    const bool may_be_device =
        instance.starts_with("drbd") && whole_number<unsigned>(instance.substr(4));
    if (instance != kAllOfDrbd && !may_be_device) return Words{instance};
    const Result<std::string> listed = run_tool({"drbdadm", "sh-resources"});
    if (!listed) return std::unexpected(listed.error());
    Words all = words_in(*listed);
    if (all.empty()) return failure("drbd.conf has no resource for this host");
    if (instance == kAllOfDrbd) return all;
    // The script datadisk took the name of a resource, which was usually that of its device.
    if (std::ranges::find(all, instance) != all.end()) return Words{instance};
    for (const std::string& name : all)
        if (run_tool({"drbdadm", "sh-dev", name}).value_or("").contains("/dev/" + instance + "\n"))
            return Words{name};
    return failure(
        fmt::format("drbd.conf has neither a resource {0} nor a device /dev/{0}", instance));
}

Result<Words> resources_to_give_up(const std::string& instance) {
    Result<Words> configured = resources_of(instance);
    if (configured) return configured;
    const Result<std::string> events = present_events();
    if (!events) return configured;
    return resources_in(*events, instance);
}

}  // namespace hb::drbd
