// How the command of a `health` or `notify` line reaches the process that runs it, and is started
// there, without standing in the command line of any process of the suite.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/command_words.hpp"
#include "common/runtime/child_process.hpp"

namespace hb::skeleton {

// Names the directory in which hb-role and hb-message remember what they have told.
inline constexpr char kRoleMemoryVariable[] = "HA_SUITE_ROLE_MEMORY";

struct PrivateLines {
    std::vector<std::string> lines;  // as written in ha.cf
    config::SecretTexts secrets;
};
// For one of our own programs, which then calls read_lines().
void give_lines(const PrivateLines& lines, runtime::ChildSpec& to);
[[nodiscard]] Result<PrivateLines> read_lines();

// Whether the command is that program of the suite, in whichever directory.
[[nodiscard]] bool is_program(const config::CommandWords& command, std::string_view name);

// Sets the program and its arguments. An admin's own program gets them on its command line, as it
// expects; a shell, hb-message and hb-role get theirs privately.
void set_command(const config::CommandWords& command, runtime::ChildSpec& to);

}  // namespace hb::skeleton
