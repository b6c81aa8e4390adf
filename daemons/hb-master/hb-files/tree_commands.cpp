#include "daemons/hb-master/hb-files/tree_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "common/base/text.hpp"
#include "common/config/host/bound_addresses.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/shared/files_command.hpp"

namespace hb::master {
namespace {

constexpr Duration kSurvivesReload = 2s;

// Returns the empty text unless the unit runs. Each start gives it another one.
std::string invocation_of(const std::string& unit) {
    std::string said;
    runtime::run_program({"systemctl", "show", "--property=ActiveState,InvocationID", "--", unit},
                         &said);
    const std::vector<std::string_view> lines = split(said, '\n');
    const auto runs = [](std::string_view line) {
        return line == "ActiveState=active" || line == "ActiveState=reloading";
    };
    const auto id = std::ranges::find_if(
        lines, [](std::string_view line) { return line.starts_with("InvocationID="); });
    return id != lines.end() && std::ranges::any_of(lines, runs) ? std::string(*id) : "";
}

bool can_reload(const std::string& unit) {
    std::string said;
    runtime::run_program({"systemctl", "show", "--value", "--property=CanReload", "--", unit},
                         &said);
    return !said.starts_with("no");
}

std::string restart_unit(const std::string& unit) {
    return failure_of_command({"systemctl", "try-restart", "--", unit}, {});
}

// Apache passes its test with a certificate that does not fit the key, reports the reload as done,
// and ends a moment later. The other nodes must not keep such files.
std::string reload_unit(const std::string& unit, bool may_be_stopped) {
    const std::string before = invocation_of(unit);
    if (may_be_stopped && before.empty()) return {};
    if (std::string failure = failure_of_command({"systemctl", "reload", "--", unit}, {});
        !failure.empty())
        return failure;
    for (const MonoTime end = runtime::now() + kSurvivesReload; runtime::now() < end;) {
        std::this_thread::sleep_for(100ms);
        if (invocation_of(unit) != before)
            return fmt::format("{0} has ended after it read the files: see 'journalctl -u {0}'",
                               unit);
    }
    return {};
}

// A web server that starts before the group's address, or runs on all nodes, must not bind it.
// `said` is the failure of the line's test.
std::string harmful_binding(const TreeJob& job, const config::FilesLine& line,
                            const std::string& said) {
    for (const std::string& path : line.paths) {
        const config::KnownProgram* const server =
            config::web_server_named(path.substr(path.rfind('/') + 1));
        if (server == nullptr || !line.user.empty()) continue;
        for (const std::string& text :
             line.reloads_everywhere ? job.addresses : job.late_addresses) {
            const IpAddress address = IpAddress::parse(text).value();
            if (config::allows_absent_address(address)) continue;
            const std::string file = config::file_that_binds(*server, path, address, line);
            const bool is_named = said.contains(address.is_v4() ? "bind() to " + text + ":"
                                                                : "bind() to [" + text + "]");
            if (server->test_binds ? is_named : !file.empty())
                return config::why_it_cannot_start(*server, file, address);
        }
    }
    return {};
}

}  // namespace

std::string run_tests(const TreeJob& job) {
    for (const config::FilesLine& line : job.lines) {
        if (line.test.empty()) continue;
        const std::vector<std::string> words = {"/bin/sh", "-c", line.test};
        std::string failure = failure_of_command(words, line.user);
        if (std::string why = harmful_binding(job, line, failure); !why.empty()) return why;
        // `nginx -t` binds its sockets, and a standby lacks the group's addresses.
        const auto is_named = [&](const std::string& address) { return failure.contains(address); };
        if (!job.is_owner && std::ranges::any_of(job.addresses, is_named))
            failure = failure_of_command(words, line.user, true);
        if (!failure.empty()) return failure;
    }
    return {};
}

std::string run_reloads(const TreeJob& job) {
    for (const std::string& unit : job.restarts)
        if (std::string failure = restart_unit(unit); !failure.empty()) return failure;
    for (const config::FilesLine& line : job.lines) {
        if (line.reload.empty() || !(job.is_owner || line.reloads_everywhere) ||
            std::ranges::contains(job.restarts, line.reload))
            continue;
        const bool is_unit = line.reload.ends_with(".service") &&
                             line.reload.find_first_of(" \t/") == std::string::npos;
        std::string failure;
        if (!is_unit)
            failure = failure_of_command({"/bin/sh", "-c", line.reload}, line.user);
        else if (!line.reloads_everywhere || can_reload(line.reload))
            failure = reload_unit(line.reload, line.reloads_everywhere);
        else if (!job.is_owner)  // on the owner, a restart would cut the clients off
            failure = restart_unit(line.reload);
        if (!failure.empty()) return failure;
    }
    return {};
}

}  // namespace hb::master
