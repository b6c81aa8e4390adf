// Runs another program for an agent, and keeps its answer apart from its complaints. The caller of
// hb-agent sets the deadline, and kills the program together with the agent.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "daemons/agents/hb-agent/agent.hpp"

namespace hb::agent {

struct CommandResult {
    std::string program;
    int code = 0;
    std::vector<std::string> lines;       // of standard output, without the empty ones
    std::vector<std::string> complaints;  // the same of standard error

    [[nodiscard]] bool ok() const { return code == 0; }
    [[nodiscard]] std::string text() const;  // the lines
    // A failure is explained by the last complaint, and all complaints go to the log.
    [[nodiscard]] Answer answer() const;
};

// It is called after every two seconds for which the program goes on running.
using Meanwhile = std::function<void()>;

[[nodiscard]] CommandResult run_command(std::vector<std::string> words,
                                        const std::string& directory = ".",
                                        const Meanwhile& meanwhile = {},
                                        std::string_view input = {});

}  // namespace hb::agent
