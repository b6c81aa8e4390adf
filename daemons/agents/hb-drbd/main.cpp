// hb-drbd, the built-in driver for DRBD (docs/interfaces/drivers.md), which is also
// DRBD's fence-peer handler.
#include <fmt/format.h>

#include <cstdlib>
#include <functional>

#include "common/base/text.hpp"
#include "common/base/version_option.hpp"
#include "daemons/agents/hb-drbd/actions.hpp"
#include "daemons/agents/hb-drbd/handler.hpp"
#include "daemons/agents/hb-drbd/options.hpp"
#include "daemons/agents/hb-drbd/tools.hpp"

namespace hb::drbd {
namespace {

constexpr const char* kDriverUsage =
    "usage: hb-drbd ACTION RESOURCE [ARGUMENT]\n"
    "  status RESOURCE           print the state of the DRBD resource\n"
    "  check RESOURCE            list unsafe settings in drbd.conf\n"
    "  watch RESOURCE STATE      wait until 'status' no longer prints state=STATE\n"
    "  up RESOURCE               bring the resource up and connect to the peer\n"
    "  promote RESOURCE [force]  make the local copy primary\n"
    "  demote RESOURCE           make the local copy secondary\n"
    "  outdate RESOURCE [force]  mark the local copy as outdated\n"
    "  abandon RESOURCE          make blocked writes fail\n"
    "  rejoin RESOURCE           discard local changes and resync from the peer\n"
    "  wait RESOURCE VERDICT     set whether writes must wait for the peer\n"
    "VERDICTs that keep writes waiting: peer, stale, abandoned\n"
    "VERDICTs that let writes continue: inconsistent, outdated, unreachable, fenced\n";

// The table is printed here, because main() puts the text of a failure on one line.
Result<std::string> usage() {
    fmt::print("{}", kDriverUsage);
    return failure("hb-drbd is an internal program that ha-suite runs for you.");
}

using Step = std::function<Result<void>(const std::string& resource)>;

// Returns an empty function for an action that does not exist.
Step step_named(const std::string& action, const std::string& argument) {
    const bool by_force = argument == "force";
    if (action == "up") return bring_up;
    if (action == "demote") return demote;
    if (action == "abandon") return abandon;
    if (action == "rejoin") return rejoin;
    if (action == "promote")
        return [=](const std::string& name) { return promote(name, by_force); };
    if (action == "outdate")
        return [=](const std::string& name) { return outdate(name, by_force); };
    const std::optional<PeerVerdict> verdict = mirror_value<PeerVerdict>(argument);
    if (action != "wait" || !verdict) return nullptr;
    return [given = *verdict](const std::string& name) { return give_verdict(name, given); };
}

Result<std::string> run_action(const Words& words) {
    if (words.size() < 2 || words.size() > 3 || words[1].contains('/') || words[1].starts_with('-'))
        return usage();
    const std::string& action = words[0];
    const std::string argument = words.size() == 3 ? words[2] : "";
    if (action == "status") return status_of(words[1]);
    const Step step = step_named(action, argument);
    if (!step && action != "check" && action != "watch") return usage();
    const bool gives_up = action == "demote" || action == "outdate" || action == "abandon";
    const Result<Words> resources =
        gives_up ? resources_to_give_up(words[1]) : resources_of(words[1]);
    if (!resources) return std::unexpected(resources.error());
    if (action == "check") return check_options(*resources);
    Result<void> done = action == "watch" ? watch(*resources, argument) : Result<void>();
    // One resource that fails does not keep the others from being demoted or released.
    for (const std::string& resource : step ? *resources : Words())
        if (Result<void> one = step(resource); !one) done = std::move(one);
    if (!done) return std::unexpected(done.error());
    return std::string();
}

}  // namespace
}  // namespace hb::drbd

int main(int argc, char** argv) {
    if (argc < 1) return 1;
    const char* const handler = hb::drbd::handler_named_in(argv[0]);
    if (hb::answers_version(handler != nullptr ? handler : "hb-drbd", argc, argv)) return 0;
    ::setenv("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", 0);
    const hb::drbd::Words words(argv + 1, argv + argc);
    if (handler != nullptr) return hb::drbd::run_handler(handler, words);
    const hb::Result<std::string> output = hb::drbd::run_action(words);
    fmt::print("{}", output ? *output : hb::plain_text(output.error().text, 1000) + "\n");
    return output ? 0 : 1;
}
