// `hb-agent --accounts DIRECTORY UNIT...` prints the number of each account with which these units
// run, followed by " files" if that account owns something near the top of the directory.
#pragma once

#include <sys/types.h>

#include <set>
#include <span>
#include <string>

#include "daemons/agents/hb-agent/agent.hpp"

namespace hb::agent {

// Of the directory itself, and of a limited number of entries below it, the highest ones first. It
// follows no link, and stays on that file system.
[[nodiscard]] std::set<uid_t> owners_near_top(const std::string& directory);

[[nodiscard]] Answer print_accounts(const std::string& directory,
                                    std::span<const std::string> units);

}  // namespace hb::agent
