// Finds the reasons for which a `notify` line of hb-message or hb-role would do nothing on this
// host. They are warnings, because a node without alerts is better than one that does not start.
// None of them quotes a URL or an address.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// Each passes over the lines of other programs, and the words of a line that a shell reads.
void check_message_line(const NotifyLine& line, Diagnostics& diagnostics);
void check_role_line(const NotifyLine& line, const Settings& settings, Diagnostics& diagnostics);

// The program that hb-message needs for that line, if this host lacks it; otherwise empty.
[[nodiscard]] std::string missing_message_program(const NotifyLine& line);

}  // namespace hb::config
