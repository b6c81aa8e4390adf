// hactl: what the cluster does, why, and what an admin wants of it. docs/man/hactl.8.in.
#include "tools/hactl/command_table.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/frame/usage.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/programs.hpp"

int hb::hactl_main(int argc, char** argv) try {
    hactl::filter_standard_streams();
    const std::vector<hactl::Command> table = hactl::command_table();
    hactl::Session session;
    session.libexec_dir = hactl::own_libexec_dir();
    const auto command = parse_command_line(table, argc, argv, session);
    return static_cast<int>(command ? run_command(**command, session) : command.error());
} catch (const std::exception& e) {
    hactl::print_stop({hactl::ExitCode::kLost, e.what()});
    return static_cast<int>(hactl::ExitCode::kLost);
}
