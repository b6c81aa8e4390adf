#include "daemons/lib/skeleton/arguments.hpp"

#include <algorithm>
#include <cstdlib>

namespace hb::skeleton {

void add_arguments(const Accounts& accounts, std::vector<std::string>& argv) {
    argv.insert(argv.end(),
                {"--uid", std::to_string(accounts.hacluster), "--gid",
                 std::to_string(accounts.haclient), "--reader-uid", std::to_string(accounts.reader),
                 "--reader-gid", std::to_string(accounts.readers)});
}

void add_options(Accounts& accounts, bool are_required, runtime::CommandLine& line) {
    line.options.insert(line.options.end(),
                        {{"uid", "the user ID of hacluster", &accounts.hacluster, are_required},
                         {"gid", "the group ID of haclient", &accounts.haclient, are_required},
                         {"reader-uid", "the user ID of hareader", &accounts.reader},
                         {"reader-gid", "the group ID of hareader", &accounts.readers}});
}

std::vector<std::string> to_argv(const std::string& program, const Arguments& a) {
    std::vector<std::string> argv = {
        program, "--log", a.log == log::Target::kJournal ? "journal" : "stderr", "--host", a.host};
    add_arguments(a.accounts, argv);
    if (a.binds_low_port) argv.emplace_back("--low-port");
    if (a.debug) argv.emplace_back("--debug");
    if (a.realtime > 0) {
        argv.emplace_back("--realtime");
        argv.push_back(std::to_string(a.realtime));
    }
    return argv;
}

Arguments parse_arguments(int argc, char** argv, const std::string& program) {
    Arguments a;
    std::string target = "stderr";
    unsigned realtime = 0;
    a.accounts.reader = a.accounts.readers = kNobody;
    runtime::CommandLine line = {
        .program = program,
        .about = program +
                 " is part of ha-suite. Do not start it by hand: it needs a connection to "
                 "hb-master on file descriptor 3.",
        .options = {
            {"log", "stderr or journal", &target, false, {"stderr", "journal"}},
            {"debug",
             "log debug messages, and report any system call that the seccomp filter blocks",
             &a.debug},
            {"realtime",
             "lock memory and use real-time scheduling, with this base priority (1 to 99)",
             &realtime},
            {"host", "name of this node", &a.host, true},
            {"low-port", "keep the right to bind a port below 1024", &a.binds_low_port},
        }};
    add_options(a.accounts, true, line);
    if (const auto end = runtime::parse_command_line(argc, argv, line)) std::exit(*end);
    a.log = target == "journal" ? log::Target::kJournal : log::Target::kStderr;
    a.realtime = static_cast<int>(std::min(realtime, 99U));
    return a;
}

}  // namespace hb::skeleton
