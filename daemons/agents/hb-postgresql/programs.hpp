// Runs the programs of PostgreSQL. None of them gets the driver's input, output or environment.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "daemons/agents/hb-postgresql/files.hpp"

namespace hb::postgresql {

using Words = std::vector<std::string>;

// Starts a server in a session of its own, and returns at once.
[[nodiscard]] pid_t launch(const Words& command, const Words& environment, const Path& directory,
                           const Path& log);

// Runs a server in single-user mode to its end, and calls `meanwhile` again and again. It fails
// like a tool.
void run_server_alone(const Words& command, const Words& environment, const Path& log,
                      const std::function<void()>& meanwhile);

// Runs a tool to its end and hands over each line that it prints. A tool that fails is thrown as a
// Failure with its own complaint.
void run_tool(const Words& command, const Words& environment,
              const std::function<void(std::string_view)>& take_line = {},
              const Path& directory = "/");

// The last error in the output of a tool or in a server's log, with its detail.
[[nodiscard]] std::string last_complaint(std::string_view output);

}  // namespace hb::postgresql
