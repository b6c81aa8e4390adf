#include "daemons/agents/hb-drbd/handler.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "common/base/time.hpp"
#include "daemons/agents/hb-drbd/tools.hpp"
#include "daemons/agents/hb-drbd/verdict_file.hpp"

namespace hb::drbd {
namespace {

constexpr Duration kLookAtVerdict = 20ms;
constexpr int kLooksForOneState = 100;

// Heartbeat's options -t and -p are accepted. No time limit holds, because giving up would leave
// the writes frozen just as waiting does.
std::string asked_resource(const Words& arguments) {
    const auto option = std::ranges::find(arguments, "-r");
    if (option != arguments.end() && option + 1 != arguments.end()) return *(option + 1);
    const char* const name = std::getenv("DRBD_RESOURCE");
    return name == nullptr ? "" : name;
}

}  // namespace

int run_handler(const char* name, const Words& arguments) {
    const std::string resource = asked_resource(arguments);
    if (resource.empty() || resource.contains('/')) {
        fmt::print(stderr,
                   "usage: {} [-t SECONDS] [-p PEER] [-r RESOURCE]\n"
                   "This program is normally run by DRBD.\n"
                   "  -r RESOURCE  the DRBD resource (default: $DRBD_RESOURCE)\n"
                   "  -t, -p       ignored; accepted for compatibility with Heartbeat\n",
                   name);
        return 1;
    }
    for (;;) {
        const std::optional<PeerVerdict> verdict = read_verdict(resource);
        if (const auto code = handler_exit(verdict, present_state({resource}).value_or(State{}))) {
            if (!releases(verdict))
                fmt::print(stderr,
                           "{}: ha-suite does not allow the DRBD resource {} to "
                           "accept writes without its peer; run 'hactl data' for details\n",
                           name, resource);
            return *code;
        }
        for (int look = 0; look < kLooksForOneState && read_verdict(resource) == verdict; ++look)
            std::this_thread::sleep_for(kLookAtVerdict);
    }
}

}  // namespace hb::drbd
