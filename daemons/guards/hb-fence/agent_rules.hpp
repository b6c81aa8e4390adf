// The contract of fence agents (Debian's fence-agents): parameters as NAME=VALUE lines on standard
// input, an exit code and lines of output back. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/guards/hb-fence/fence_core.hpp"

namespace hb::fence {

// What the agent reads. `target` with the name of its node; none: the device as a whole.
[[nodiscard]] std::string agent_input(const config::FenceDevice& device, AgentAction action,
                                      const config::FenceTarget* target,
                                      const std::string& node_name);

// Only the exit code counts: 0 is success, and a status that ends with 2 says "off".
[[nodiscard]] Outcome judge(AgentAction action, const runtime::ExitStatus& status);

// Whether the agent has printed "Status: OFF", as Debian's agents do.
[[nodiscard]] bool spells_out_off(const std::vector<std::string>& lines);

// Adds a line of output, within a bound. Of a long output, this keeps the beginning, the last line,
// and every line that the other functions look for. `node` is the one that the call is about.
void keep_line(std::vector<std::string>& lines, std::string line, std::string_view node);

// The number of the outlet that is called as the node is, in what `list` prints. Upper and lower
// case are the same, as they were for Heartbeat's plugins.
[[nodiscard]] Result<std::string> outlet_of(std::string_view node,
                                            const std::vector<std::string>& lines);

// What went wrong, in a sentence: its first error, without time and level; else how it ended.
[[nodiscard]] std::string complaint(const runtime::ExitStatus& status,
                                    const std::vector<std::string>& lines);

// The line without the values of secret parameters.
[[nodiscard]] std::string without_secrets(std::string_view line, const config::FenceDevice& device);

}  // namespace hb::fence
