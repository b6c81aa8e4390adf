// hb-agent: the agents whose system calls may hang, as OCF agents. `hb-agent TYPE ACTION`, or by a
// link that is named like the type: `TYPE ACTION`. docker.service runs `hb-agent --before-docker`,
// and ha-suite-containers.service runs `hb-agent --at-boot`. hb-resource and the removal of the
// package run `hb-agent --give-back [INSTANCE]...`, with the resources that stay in the cluster.
// hb-resource also runs `hb-agent --accounts` (service_accounts.hpp).
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/command_line.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/agents/hb-agent/docker_store.hpp"
#include "daemons/agents/hb-agent/run.hpp"
#include "daemons/agents/hb-agent/service_accounts.hpp"
#include "daemons/programs.hpp"

namespace hb::agent {
namespace {

constexpr std::string_view kOwnName = "hb-agent";

std::string known_types() {
    std::string types;
    for (const Agent& each : agents())
        types += (types.empty() ? "" : " ") + std::string(each.type);
    return types;
}

std::string help(const std::string& program, bool is_named) {
    return "Runs one action of one built-in resource agent (OCF 1.1). Agents: " + known_types() +
           "\nusage: " + program + (is_named ? "" : " TYPE") +
           " ACTION\n"
           "ACTION: start, stop, monitor, status, validate-all, meta-data or usage; pass "
           "parameters in environment variables named OCF_RESKEY_...\n";
}

Answer answer_to(const std::string& type, const std::string& action) {
    for (const Agent& each : agents())
        if (each.type == type)
            return run(
                each, action, [](const char* name) { return std::getenv(name); }, runtime::now());
    return {Code::kNotInstalled,
            "there is no built-in agent '" + type + "'; the built-in agents are " + known_types()};
}

}  // namespace
}  // namespace hb::agent

int hb::agent_main(int argc, char** argv) {
    using namespace agent;
    const std::string program(runtime::program_name(argc, argv));
    const bool is_named = program != kOwnName;
    std::vector<std::string> words(argv + 1, argv + argc);
    if (!words.empty() && (words[0] == "--help" || words[0] == "-h")) {
        std::fputs(help(program, is_named).c_str(), stdout);
        return static_cast<int>(Code::kSuccess);
    }
    if (is_named) words.insert(words.begin(), program);
    if (words.size() > 2 && words[0] == "--accounts")
        return static_cast<int>(print_accounts(words[1], std::span(words).subspan(2)).code);
    const bool is_for_docker = words.size() == 1 && words[0] == "--before-docker";
    const bool is_for_boot = words.size() == 1 && words[0] == "--at-boot";
    const bool gives_back = !words.empty() && words[0] == "--give-back";
    if (words.size() != 2 && !is_for_docker && !is_for_boot && !gives_back) {
        std::fputs(help(program, is_named).c_str(), stderr);
        return static_cast<int>(Code::kWrongArguments);
    }
    const Answer answer = is_for_docker ? before_docker_starts()
                          : is_for_boot ? guard_at_boot()
                          : gives_back  ? give_back_policies({words.begin() + 1, words.end()})
                                        : answer_to(words[0], words[1]);
    if (!answer.reason.empty() && !gives_back) say("ocf-exit-reason:" + answer.reason);
    return static_cast<int>(answer.code);
}
