#include "daemons/agents/hb-drbd/tools.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/agents/hb-drbd/orders.hpp"

namespace hb::drbd {
namespace {

constexpr const char* kModuleFile = "/proc/drbd";

// drbdadm gives advice on the rights that dopd needed, and ends by repeating the command.
std::string complaint_in(int errors) {
    Words lines;
    ::lseek(errors, 0, SEEK_SET);
    runtime::read_lines(errors, [&](std::string_view line) {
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
    const runtime::UniqueFd errors(::memfd_create("errors", MFD_CLOEXEC));
    if (!errors) return errno_failure(command[0]);
    const int code = runtime::follow_program({.words = command,
                                              .bond = runtime::Invocation::Bond::kDiesWithCaller,
                                              .errors = errors.get()},
                                             take_line);
    if (code == 0) return {};
    return failure(fmt::format("'{}' failed: {}{}", fmt::join(command, " "),
                               complaint_in(errors.get()),
                               code == runtime::kNotStarted ? "; install drbd-utils" : ""));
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
    if (std::ranges::contains(all, instance)) return Words{instance};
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
