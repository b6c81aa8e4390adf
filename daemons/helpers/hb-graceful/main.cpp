// hb-graceful: makes nginx or HAProxy let its clients go in a drain (K7). hb-resource starts it on
// the old host during the trial, with the `files` lines on its standard input. It examines the
// servers at once, so that no time is lost when hb-resource orders the reload. In doubt it sends no
// signal.
#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/parser.hpp"
#include "common/model/drain.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/helpers/hb-graceful/loaded_files.hpp"
#include "daemons/helpers/hb-graceful/server_process.hpp"
#include "daemons/lib/shared/files_command.hpp"
#include "daemons/programs.hpp"

namespace hb::graceful {
namespace {

struct Server {
    const config::KnownProgram& row;
    std::vector<config::FilesLine> lines;
    ServerProcess process;
    Directories directories;

    // Returns its stop timeout.
    [[nodiscard]] Result<Duration> examine() const {
        const Result<MonoTime> loaded = process.loaded();
        if (!loaded) return std::unexpected(loaded.error());
        if (const Result<void> plain = process.expect_nothing_set_by_hand(); !plain)
            return std::unexpected(plain.error());
        const Duration age = runtime::now() - *loaded;
        const runtime::WallTime now = runtime::wall_time();
        return examine_files(lines, row,
                             std::chrono::seconds(now.seconds) + Duration(now.nanoseconds) - age,
                             directories);
    }

    [[nodiscard]] Result<void> test() const {
        for (const config::FilesLine& line : lines) {
            if (line.test.empty()) continue;
            const std::string said =
                master::failure_of_command({"/bin/sh", "-c", line.test}, line.user);
            if (!said.empty())
                return failure(fmt::format("the files of {} fail their test: {}", row.name, said));
        }
        return {};
    }
};

Result<Server> find_server(const std::string& unit, const std::vector<config::FilesLine>& all,
                           Directories directories) {
    if (!config::can_let_clients_go(unit)) return failure(unit + " is neither nginx nor HAProxy");
    const config::KnownProgram& row = *config::web_server_named(unit);
    std::vector<config::FilesLine> lines = config::files_of_server(all, row);
    if (std::ranges::all_of(lines, &std::string::empty, &config::FilesLine::test))
        return failure(fmt::format("ha.cf has no 'files' line with a test for {}", row.name));
    Result<ServerProcess> process = ServerProcess::find(unit, row);
    if (!process) return std::unexpected(process.error());
    return Server{row, std::move(lines), std::move(*process), directories};
}

void tell_parent(ReloadWord word, const std::string& text = {}) {
    const std::string message = static_cast<char>(word) + plain_text(text, 1000);
    ::send(runtime::kParentFd, message.data(), message.size(), MSG_NOSIGNAL);
}

// Several groups may leave one server together, and one reload then serves all that have waited.
Result<void> reload_servers(const std::vector<Server>& servers) {
    std::vector<ServerProcess::Workers> old;
    for (const Server& server : servers)
        old.push_back(server.process.workers());
    if (::lockf(kReloadLockFd, F_LOCK, 0) != 0) return errno_failure("the lock cannot be taken");
    for (std::size_t i = 0; i < servers.size(); i++) {
        // `hactl apply` may have put other files in place since the first look.
        if (const auto same = servers[i].examine(); !same) return std::unexpected(same.error());
        if (Result<void> done = servers[i].process.replace(old[i]); !done) return done;
    }
    return {};
}

Result<void> let_clients_go(const std::vector<std::string>& units, Directories directories) {
    std::string text;
    runtime::read_lines(STDIN_FILENO, [&text](std::string_view line) {
        text.append(line).push_back('\n');
        return true;
    });
    const std::vector<config::FilesLine> lines = config::parse_ha_cf(text).settings.files;
    std::vector<Server> servers;
    Duration stop_timeout = Duration::max();
    for (const std::string& unit : units) {
        Result<Server> server = find_server(unit, lines, directories);
        if (!server) return std::unexpected(server.error());
        const Result<Duration> own = server->examine();
        if (!own) return std::unexpected(own.error());
        if (Result<void> passed = server->test(); !passed) return passed;
        stop_timeout = std::min(stop_timeout, *own);
        servers.push_back(std::move(*server));
    }
    tell_parent(ReloadWord::kPossible, std::to_string(stop_timeout.count()));
    if (char order = 0; ::recv(runtime::kParentFd, &order, 1, 0) <= 0)
        return failure("hb-resource has ended");
    return reload_servers(servers);
}

}  // namespace
}  // namespace hb::graceful

int hb::graceful_main(int argc, char** argv) {
    using enum graceful::Directories;
    bool is_edited = false;
    std::vector<std::string> units;
    const runtime::CommandLine line = {
        .program = "hb-graceful",
        .about = "hb-graceful is an internal program of ha-suite, started by hb-resource.",
        .options = {{"edited", "the files differ from those on which the nodes agree", &is_edited}},
        .rest = &units};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    if (const Result<void> done = graceful::let_clients_go(units, is_edited ? kCounted : kIgnored))
        graceful::tell_parent(ReloadWord::kDone);
    else
        graceful::tell_parent(ReloadWord::kFailed, done.error().text);
    return 0;
}
