// What the kernel knows of the processes of a unit. `path` is its control group, as systemd names
// it.
#pragma once

#include <string>

namespace hb::health {

// Unless the unit names a slice of its own, or this is an alias.
[[nodiscard]] std::string usual_control_group(const std::string& unit);

[[nodiscard]] bool has_process(const std::string& path);
// As during the freeze for a snapshot, or while the host thrashes.
[[nodiscard]] bool waits_for_disk(const std::string& path);
// These ask whether processes were stopped by a signal, or frozen.
[[nodiscard]] bool is_any_stopped(const std::string& path);
[[nodiscard]] bool are_all_stopped(const std::string& path);

}  // namespace hb::health
