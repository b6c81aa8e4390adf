// ProviderAddress: calls the admin's two programs. When to call them, and what a failure means, is
// decided by ProviderWatch in hb-resource.
#include <fmt/format.h>

#include <cstdlib>
#include <sstream>

#include "common/config/lexer.hpp"
#include "common/config/provider_addresses.hpp"
#include "common/config/values.hpp"
#include "daemons/agents/hb-agent/command.hpp"
#include "daemons/agents/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

std::string own_node_name() {
    const char* const given = std::getenv("HA_CURHOST");
    return config::to_lower(given == nullptr ? host_name() : given);
}

Answer route_to_this_node(const Call& call) {
    const Answer marked = Marker(config::kProviderAddressType, call).set();
    if (marked.code != Code::kSuccess) say(marked.reason);
    return run_command({call["route"], own_node_name()}).answer();
}

Answer leave_with_provider(const Call& call) {
    return Marker(config::kProviderAddressType, call).clear();
}

Answer ask_provider(const Call& call) {
    if (!call.is_trial && !Marker(config::kProviderAddressType, call).is_set())
        return {Code::kNotRunning, {}};
    const CommandResult where = run_command({call["where"]});
    if (!where.ok()) return where.answer();
    if (call.is_trial) return {Code::kNotRunning, {}};
    for (const std::string& line : where.lines) {
        std::istringstream words(line);
        for (std::string word; words >> word;)
            if (config::to_lower(word) == own_node_name()) return {};
    }
    say(where.lines.empty() ? "the address points nowhere"
                            : "the address points to " + config::printable(where.lines.front()));
    return {Code::kNotRunning, {}};
}

}  // namespace

const Agent kProviderAddressActions = {config::kProviderAddressType, route_to_this_node,
                                       leave_with_provider, ask_provider};

}  // namespace hb::agent
