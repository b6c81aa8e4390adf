// What can be told of a resource script before it is called: from its text, and from the systemd
// unit that may stand behind it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/config/host/find_agent.hpp"

namespace hb::config {

[[nodiscard]] bool is_init_script(const FoundAgent& script, const AgentDirectories& directories);

// False: it does not ask for `status`, nor hands its arguments on, so that `status` does what
// another word does, a stop perhaps.
[[nodiscard]] bool knows_status(std::string_view text);

// One of Heartbeat's package: calls the OCF agent of its name, and does nothing else.
[[nodiscard]] bool is_heartbeat_wrapper(std::string_view text);

// It reads shell functions of the package resource-agents, or calls an agent of that package.
[[nodiscard]] bool needs_resource_agents(std::string_view text);

// Files that it reads in any case, by `. FILE` at the beginning of a line.
[[nodiscard]] std::vector<std::string> files_read(std::string_view text);

// It starts programs as another user with su(1), which takes them out of the suite's unit where
// systemd runs: they die first at a shutdown.
[[nodiscard]] bool starts_by_su(std::string_view text);

// Its first 64 KiB; empty: it cannot be read.
[[nodiscard]] std::string script_text(const std::string& path);

// Why an init script does nothing on this host; empty: it does. Debian's scripts hand what they are
// told on to the unit of their name, and leave masked ones alone.
[[nodiscard]] std::string why_idle(const FoundAgent& script, const AgentDirectories& directories);

// What its user should know, each a sentence.
[[nodiscard]] std::vector<std::string> script_warnings(const FoundAgent& script,
                                                       const AgentDirectories& directories);

}  // namespace hb::config
