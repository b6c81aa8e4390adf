// Runs the test or the reload of a `files` line. It blocks for up to 30 s, so no daemon calls it.
#pragma once

#include <string>
#include <vector>

namespace hb::master {

// Returns what the command has said if it fails, and otherwise the empty text. The empty `user` is
// root. With `pretends_binds`, the command can bind to addresses that this host lacks.
[[nodiscard]] std::string failure_of_command(std::vector<std::string> words,
                                             const std::string& user, bool pretends_binds = false);

}  // namespace hb::master
