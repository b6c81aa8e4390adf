// Every command of hactl, with its options and what it needs. hactl(8) is made from this.
// A command that changes something has the option --dry-run.
#pragma once

#include <vector>

#include "tools/hactl/frame/command.hpp"

namespace hb::hactl {

[[nodiscard]] std::vector<Command> command_table();

}  // namespace hb::hactl
