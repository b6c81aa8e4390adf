// Reads the texts of /proc/PID for the check `process`. Every local user can choose them. Pure.
#pragma once

#include <cstddef>
#include <string_view>

namespace hb::health {

inline constexpr std::size_t kCommBytes = 15;  // the kernel keeps so much of a name

// `stat`: the text of /proc/PID/stat. A zombie is not alive.
[[nodiscard]] bool is_alive(std::string_view stat);
// Whether the text of /proc/PID/cmdline has this whole name for its program or script.
[[nodiscard]] bool names_program(std::string_view cmdline, std::string_view name);

}  // namespace hb::health
