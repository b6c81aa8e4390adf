#include "tools/hactl/frame/command.hpp"

#include <cstdio>

namespace hb::hactl {

ExitCode run_command(const Command& command, Session& session) try {
    if (command.needs.root) expect_root();
    return command.run(session);
} catch (const Stop& stop) {
    if (session.json && command.needs.json_failure != nullptr)
        command.needs.json_failure(session, stop);
    else
        print_stop(stop);
    return stop.code;
}

void print_stop(const Stop& stop) {
    std::fflush(stdout);
    std::fprintf(stderr, "hactl: %s\n", stop.what());
}

}  // namespace hb::hactl
